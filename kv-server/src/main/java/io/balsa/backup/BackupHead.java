package io.balsa.backup;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;

/**
 * The first line of a backup.
 *
 * @param cluster whose state it is
 * @param index the last entry of the log that is in it
 * @param time of the server that gave it out
 */
public record BackupHead(String cluster, long index, Instant time) {
    private static final int FORMAT = 1;
    private static final int BYTES_MAX = 4_096;
    private static final JsonFactory JSON = new JsonFactory();

    /** With its end. */
    public ByteBuffer line() {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.createGenerator(line)) {
            json.writeStartObject();
            json.writeStringField("balsa", "backup");
            json.writeNumberField("format", FORMAT);
            json.writeStringField("cluster", cluster);
            json.writeNumberField("index", index);
            json.writeStringField("time", time.truncatedTo(ChronoUnit.SECONDS).toString());
            json.writeEndObject();
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
        line.write('\n');
        return ByteBuffer.wrap(line.toByteArray());
    }

    /** Throws IOException for what is no backup, or one of another format. */
    static BackupHead read(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        int next = in.read();
        while (next != '\n') {
            if (next < 0 || line.size() == BYTES_MAX || (line.size() == 0 && next != '{')) {
                throw new IOException("not a Balsa backup");
            }
            line.write(next);
            next = in.read();
        }
        Map<String, String> fields = new HashMap<>();
        try (JsonParser json = JSON.createParser(line.toByteArray())) {
            json.nextToken();
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String name = json.currentName();
                json.nextToken();
                fields.put(name, json.getText());
            }
            if (!"backup".equals(fields.get("balsa"))) {
                throw new IOException("not a Balsa backup");
            }
            if (!Integer.toString(FORMAT).equals(fields.get("format"))) {
                throw new IOException("unsupported backup format " + fields.get("format") + " (expected " + FORMAT
                        + "); use the Balsa version that created it, or a newer one");
            }
            return new BackupHead(
                    fields.getOrDefault("cluster", ""),
                    Long.parseLong(fields.getOrDefault("index", "")),
                    Instant.parse(fields.getOrDefault("time", "")));
        } catch (NumberFormatException | DateTimeParseException | com.fasterxml.jackson.core.JacksonException odd) {
            throw new IOException("the backup header is corrupt", odd);
        }
    }
}
