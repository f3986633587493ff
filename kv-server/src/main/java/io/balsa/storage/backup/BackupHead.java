package io.balsa.storage.backup;

import io.balsa.base.json.JsonFactories;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;

/**
 * The header of a backup: its first line, in JSON.
 *
 * @param cluster the cluster from which the backup was taken
 * @param clusterUuid that cluster's UUID, or an empty string if it is unknown, as in backups of 0.9.0 and earlier
 * @param index the index of the last log entry that the backup includes
 * @param time the time of the backup, on the clock of the server that produced it
 * @param isLastResort whether the server had lost its files and had no leader, so that acknowledged writes may be missing
 */
public record BackupHead(String cluster, String clusterUuid, long index, Instant time, boolean isLastResort) {
    private static final int FORMAT = 4;
    private static final int BYTES_MAX = 4_096;

    /** Returns the warning for the user of a last-resort backup. */
    public Optional<String> warning() {
        return isLastResort
                ? Optional.of(
                        "Warning: this is a last-resort backup from a server without a leader. It ends at log entry "
                                + index
                                + ", and may lack acknowledged writes. Keep all other backups and data directories."
                                + " A dry run of 'balsa recover' shows whether a directory is newer.")
                : Optional.empty();
    }

    /** Returns the encoded header, including its trailing newline. */
    public ByteBuffer line() {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        try (JsonGenerator json = JsonFactories.DEFAULT.createGenerator(ObjectWriteContext.empty(), line)) {
            json.writeStartObject();
            json.writeStringProperty("balsa", "backup");
            json.writeNumberProperty("format", FORMAT);
            json.writeStringProperty("cluster", cluster);
            if (!clusterUuid.isEmpty()) {
                json.writeStringProperty("clusterUuid", clusterUuid);
            }
            json.writeNumberProperty("index", index);
            json.writeStringProperty(
                    "time", time.truncatedTo(ChronoUnit.SECONDS).toString());
            if (isLastResort) {
                json.writeBooleanProperty("lastResort", true);
            }
            json.writeEndObject();
        }
        line.write('\n');
        return ByteBuffer.wrap(line.toByteArray());
    }

    /** Reads the header. Throws IOException if the input is not a backup, is corrupt, or has an unsupported format. */
    static BackupHead read(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        int next = in.read();
        if (next != '{') {
            throw new IOException("not a Balsa backup"
                    + (next < 0 ? ": it is empty" : "; if it is compressed or encrypted, decode it first"));
        }
        while (next != '\n') {
            if (next < 0 || line.size() == BYTES_MAX) {
                throw new IOException("not a Balsa backup");
            }
            line.write(next);
            next = in.read();
        }
        Map<String, String> fields = new HashMap<>();
        try (JsonParser json = JsonFactories.DEFAULT.createParser(ObjectReadContext.empty(), line.toByteArray())) {
            json.nextToken();
            while (json.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = json.currentName();
                json.nextToken();
                fields.put(name, json.getString());
            }
            if (!"backup".equals(fields.get("balsa"))) {
                throw new IOException("not a Balsa backup");
            }
            String format = fields.getOrDefault("format", "");
            if (!format.matches("[1-" + FORMAT + "]")) {
                throw new IOException("unsupported backup format " + format + " (expected 1 to " + FORMAT
                        + "); use the Balsa version that created it, or a newer one");
            }
            long index = Long.parseLong(fields.getOrDefault("index", ""));
            if (index < 1) {
                throw new IOException("the backup is empty: its server had applied no log entry");
            }
            return new BackupHead(
                    fields.getOrDefault("cluster", ""),
                    fields.getOrDefault("clusterUuid", ""),
                    index,
                    Instant.parse(fields.getOrDefault("time", "")),
                    "true".equals(fields.get("lastResort")));
        } catch (NumberFormatException | DateTimeParseException | JacksonException malformed) {
            throw new IOException("the backup header is corrupt", malformed);
        }
    }
}
