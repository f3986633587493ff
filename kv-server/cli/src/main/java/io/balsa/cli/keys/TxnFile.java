package io.balsa.cli.keys;

import io.balsa.base.json.InvalidJsonException;
import io.balsa.base.json.JsonFactories;
import io.balsa.client.internal.support.TextFile;
import io.balsa.kv.Command;
import io.balsa.port.http.txn.TxnParser;
import java.io.IOException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * A validated transaction file for {@code balsa txn}.
 *
 * @param text the file's contents, which are sent unchanged
 */
record TxnFile(String text, Command.Txn parsed) {
    /** Parses the contents of the file {@code name}. The size limits for values are left to the server. */
    static TxnFile read(byte[] bytes, String name) throws IOException {
        String text = TextFile.decode(bytes, name);
        if (text.isBlank()) {
            throw new IllegalArgumentException(name + " is empty; expected a transaction such as " + TxnParser.EXAMPLE);
        }
        JsonFactory unlimited = JsonFactories.builder()
                .streamReadConstraints(JsonFactories.limits()
                        .maxStringLength(Integer.MAX_VALUE)
                        .build())
                .build();
        try (JsonParser json = unlimited.createParser(ObjectReadContext.empty(), text)) {
            return new TxnFile(text, TxnParser.parse(json, Integer.MAX_VALUE));
        } catch (InvalidJsonException invalid) {
            String message = name + ": line " + invalid.line + ": " + invalid.getMessage();
            // Exceeding a limit gives the same exit code here as when the server detects it.
            throw invalid.limit < 0 ? new IllegalArgumentException(message) : new IllegalStateException(message);
        }
    }
}
