package io.balsa.cli.transfer;

import io.balsa.cli.support.Progress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import tools.jackson.core.JsonToken;

/**
 * Reads the output of {@code consul kv export}: an array of keys with base64 values. It also reads the response to
 * Consul's {@code GET /v1/kv/?recurse}, which has capitalized field names and, unlike the export, names the sessions.
 */
final class ConsulFormat {
    /** The flags with which Consul's client library marks the keys of its locks and semaphores. */
    private static final Set<String> LOCK_FLAGS = Set.of("3304740253564472344", "16210313421097356768");

    private final JsonInput in;
    private final Entry.Sink sink;
    private long flagged;
    private boolean omitsSessions;

    ConsulFormat(JsonInput in, Entry.Sink sink) {
        this.in = in;
        this.sink = sink;
    }

    /**
     * Reads the file, starting at the opening bracket of its JSON array. Returns warnings about information that the
     * import cannot preserve.
     */
    List<String> read() throws IOException {
        do {
            in.expect(JsonToken.START_ARRAY, "a JSON array");
            while (in.next() != JsonToken.END_ARRAY) {
                readEntry();
            }
        } while (in.next() != null);
        List<String> warnings = new ArrayList<>();
        if (flagged > 0) {
            warnings.add("Balsa does not store Consul's flags; the file has them on " + Progress.keys(flagged));
        }
        if (omitsSessions) {
            warnings.add("consul kv export omits sessions, so keys that a session held become permanent, except those"
                    + " of Consul's own locks and semaphores; to detect them, import the response to"
                    + " Consul's GET /v1/kv/?recurse instead");
        }
        return warnings;
    }

    private void readEntry() throws IOException {
        in.expect(JsonToken.START_OBJECT, "an object with \"key\", \"flags\" and \"value\"");
        Entry.Position position = in.newEntry(in.line());
        byte[] key = null;
        byte[] value = null;
        String flags = null;
        boolean hasSession = false;
        boolean hasEncoding = false;
        InvalidFileException notBase64 = null;
        for (String name = in.nextField(); name != null; name = in.nextField()) {
            hasEncoding |= name.equals("encoding");
            omitsSessions |= name.equals("flags");
            switch (name) {
                case "key", "Key" -> key = in.utf8();
                case "value", "Value" -> {
                    try {
                        value = in.base64();
                    } catch (InvalidFileException invalid) {
                        notBase64 = invalid; // The remaining fields show whether the value should be base64 at all.
                        in.skipValue();
                    }
                }
                case "flags", "Flags" -> flags = in.integer();
                case "Session" -> hasSession = !in.string().isEmpty();
                default -> in.skipValue();
            }
        }
        if (flags == null) { // Plain text such as "blue" can be valid base64, so do not guess.
            throw new InvalidFileException(
                    position
                            + ": expected one object per line, not a JSON array; convert the file with: jq -c '.[]' FILE."
                            + " Values are read as plain text, unless their object has \"encoding\":\"base64\""
                            + (value == null || hasEncoding
                                    ? ""
                                    : ". For Consul's base64 values, add the missing flags instead: jq 'map({flags: 0} + .)' FILE"));
        }
        if (notBase64 != null) {
            throw notBase64;
        }
        if (key == null || value == null) {
            throw new InvalidFileException(position + ": \"" + (key == null ? "key" : "value")
                    + "\" is missing; a JSON array must be the output of consul kv export");
        }
        boolean isLock = LOCK_FLAGS.contains(flags);
        flagged += isLock || flags.equals("0") ? 0 : 1;
        sink.accept(new Entry(position, key, value, hasSession || isLock));
    }
}
