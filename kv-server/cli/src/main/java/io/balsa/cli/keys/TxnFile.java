package io.balsa.cli.keys;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.balsa.base.json.InvalidJsonException;
import io.balsa.client.internal.support.TextFile;
import io.balsa.kv.Command;
import io.balsa.port.http.txn.TxnParser;
import java.io.IOException;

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
        var unlimited = StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE);
        try (JsonParser json =
                new JsonFactory().setStreamReadConstraints(unlimited.build()).createParser(text)) {
            return new TxnFile(text, TxnParser.parse(json, Integer.MAX_VALUE));
        } catch (InvalidJsonException invalid) {
            String message = name + ": line " + invalid.line + ": " + invalid.getMessage();
            // Exceeding a limit gives the same exit code here as when the server detects it.
            throw invalid.limit < 0 ? new IllegalArgumentException(message) : new IllegalStateException(message);
        }
    }
}
