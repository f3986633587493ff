package io.balsa.cli.transfer;

import io.balsa.base.json.JsonFactories;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Progress;
import io.balsa.client.internal.support.Utf8;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;

/**
 * Writes the export format: a header, one line per key, and an end record that proves the file complete. It contains no
 * timestamp and no revisions of keys, so a diff of two exports shows only changed data.
 */
final class ExportWriter {
    static final int FORMAT = 1;
    static final String HEADER = "export";
    static final String END = "end";

    private static final JsonFactory JSON =
            JsonFactories.builder().rootValueSeparator("").build();

    private final JsonGenerator json;
    private final Progress progress;
    private long keys;
    private long leased;

    ExportWriter(OutputStream out, String prefix, Progress progress) throws IOException {
        this.json =
                JSON.createGenerator(ObjectWriteContext.empty(), new OutputStreamWriter(out, StandardCharsets.UTF_8));
        this.progress = progress;
        line(() -> {
            json.writeStringProperty("balsa", HEADER);
            json.writeNumberProperty("format", FORMAT);
            json.writeStringProperty("prefix", prefix);
        });
    }

    /** Writes one key. {@code lease} is 0 if it has none. */
    void write(byte[] key, byte[] value, long lease) throws IOException {
        line(() -> {
            Json.key(json, key);
            if (Utf8.isValid(value)) {
                json.writeStringProperty("value", new String(value, StandardCharsets.UTF_8));
            } else {
                json.writeStringProperty("value", Base64.getEncoder().encodeToString(value));
                json.writeStringProperty("encoding", "base64");
            }
            if (lease != 0) {
                json.writeNumberProperty("lease", lease);
                leased++;
            }
        });
        progress.update("keys exported", ++keys);
    }

    /** Writes the end record, with the revision at which all keys were read. */
    Summary finish(long revision) throws IOException {
        line(() -> {
            json.writeStringProperty("balsa", END);
            json.writeNumberProperty("keys", keys);
            json.writeNumberProperty("revision", revision);
        });
        write(json::flush);
        return new Summary(keys, leased, revision);
    }

    private void line(Runnable members) throws IOException {
        write(() -> {
            json.writeStartObject();
            members.run();
            json.writeEndObject();
            json.writeRaw('\n');
        });
    }

    private static void write(Runnable step) throws IOException {
        try {
            step.run();
        } catch (JacksonIOException unwritable) {
            throw unwritable.getCause();
        }
    }

    record Summary(long keys, long leased, long revision) {}
}
