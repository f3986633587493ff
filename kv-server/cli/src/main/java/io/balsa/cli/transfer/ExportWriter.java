package io.balsa.cli.transfer;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Progress;
import io.balsa.client.internal.support.Utf8;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Writes the export format: a header, one line per key, and an end record that proves the file complete. It contains no
 * timestamp and no revisions of keys, so a diff of two exports shows only changed data.
 */
final class ExportWriter {
    static final int FORMAT = 1;
    static final String HEADER = "export";
    static final String END = "end";

    private static final JsonFactory JSON =
            new JsonFactoryBuilder().rootValueSeparator("").build();

    private final JsonGenerator json;
    private final Progress progress;
    private long keys;
    private long leased;

    ExportWriter(OutputStream out, String prefix, Progress progress) throws IOException {
        this.json = JSON.createGenerator(new OutputStreamWriter(out, StandardCharsets.UTF_8));
        this.progress = progress;
        json.writeStartObject();
        json.writeStringField("balsa", HEADER);
        json.writeNumberField("format", FORMAT);
        json.writeStringField("prefix", prefix);
        endLine();
    }

    /** Writes one key. {@code lease} is 0 if it has none. */
    void write(byte[] key, byte[] value, long lease) throws IOException {
        json.writeStartObject();
        Json.key(json, key);
        if (Utf8.isValid(value)) {
            json.writeStringField("value", new String(value, StandardCharsets.UTF_8));
        } else {
            json.writeStringField("value", Base64.getEncoder().encodeToString(value));
            json.writeStringField("encoding", "base64");
        }
        if (lease != 0) {
            json.writeNumberField("lease", lease);
            leased++;
        }
        endLine();
        progress.update("keys exported", ++keys);
    }

    /** Writes the end record, with the revision at which all keys were read. */
    Summary finish(long revision) throws IOException {
        json.writeStartObject();
        json.writeStringField("balsa", END);
        json.writeNumberField("keys", keys);
        json.writeNumberField("revision", revision);
        endLine();
        json.flush();
        return new Summary(keys, leased, revision);
    }

    private void endLine() throws IOException {
        json.writeEndObject();
        json.writeRaw('\n');
    }

    record Summary(long keys, long leased, long revision) {}
}
