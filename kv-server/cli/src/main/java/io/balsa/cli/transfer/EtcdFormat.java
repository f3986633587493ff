package io.balsa.cli.transfer;

import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;

/**
 * Reads the output of {@code etcdctl get -w json}: one range response, or several in a row. Keys and values are base64,
 * and fields with default values are omitted.
 */
final class EtcdFormat {
    /** The fields of a range response, any of which identifies the format. */
    static final Set<String> FIELDS = Set.of("header", "kvs", "more", "count");

    private final JsonInput in;
    private final Entry.Sink sink;
    private boolean hasKeys;
    private boolean hasValues;
    private long revision;

    EtcdFormat(JsonInput in, Entry.Sink sink) {
        this.in = in;
        this.sink = sink;
    }

    /**
     * Reads the rest of the file, starting at the value of the first response's first field.
     *
     * @param allowNoValues whether to accept a file that looks like the output of {@code --keys-only}
     */
    void read(String firstField, boolean allowNoValues) throws IOException {
        boolean more = readResponse(firstField);
        while (in.next() != null) {
            in.expect(JsonToken.START_OBJECT, "a JSON object");
            more = readResponse(in.nextField());
        }
        if (more) {
            throw new InvalidFileException(
                    "the etcd output is incomplete (\"more\":true); run etcdctl get without --limit");
        }
        if (hasKeys && !hasValues && !allowNoValues) {
            throw new InvalidFileException("no key in the etcd output has a value; run etcdctl get without"
                    + " --keys-only, or use --allow-empty-values if all values are really empty");
        }
    }

    /** Returns the highest revision that was read, or 0. */
    long revision() {
        return revision;
    }

    /** Reads one range response, and returns whether etcd had more keys in the range. */
    private boolean readResponse(@Nullable String firstField) throws IOException {
        boolean more = false;
        boolean counted = false;
        boolean listed = false;
        for (String name = firstField; name != null; name = in.nextField()) {
            switch (name) {
                case "header" -> readHeader();
                case "more" -> more = in.isAt(JsonToken.VALUE_TRUE);
                case "count" -> counted = in.isNonZero();
                case "kvs" -> {
                    in.expect(JsonToken.START_ARRAY, "an array in \"kvs\"");
                    while (in.next() != JsonToken.END_ARRAY) {
                        readEntry();
                        listed = true;
                    }
                }
                default ->
                    throw in.invalid("unknown field \"" + name + "\"; expected the output of etcdctl get -w json");
            }
        }
        if (counted && !listed) {
            throw in.invalid("the etcd output counts keys but lists none; run etcdctl get without --count-only");
        }
        return more;
    }

    private void readHeader() throws IOException {
        if (!in.isAt(JsonToken.START_OBJECT)) {
            in.skipValue();
            return;
        }
        for (String name = in.nextField(); name != null; name = in.nextField()) {
            if (name.equals("revision")) {
                readRevision();
            } else {
                in.skipValue();
            }
        }
    }

    private void readRevision() throws IOException {
        double found = in.numberOrZero(); // Exact, because the limit is below 2^53.
        if (found < 0 || found > (double) RevisionFloor.ETCD_REVISION_MAX) {
            throw in.invalid("a revision must be from 0 to " + RevisionFloor.ETCD_REVISION_MAX);
        }
        revision = Math.max(revision, (long) found);
    }

    private void readEntry() throws IOException {
        in.expect(JsonToken.START_OBJECT, "an object in \"kvs\"");
        Entry.Position position = in.newEntry(in.line());
        byte[] key = null;
        byte[] value = new byte[0];
        boolean leased = false;
        for (String name = in.nextField(); name != null; name = in.nextField()) {
            switch (name) {
                case "key" -> key = in.base64();
                case "value" -> value = in.base64();
                case "lease" -> leased = in.isNonZero();
                case "mod_revision" -> readRevision();
                case "create_revision", "version" -> in.skipValue();
                // A misspelled "value" would otherwise be imported as an empty value.
                default -> throw in.invalid("unknown field \"" + name + "\" in an etcd key");
            }
        }
        if (key == null) {
            throw new InvalidFileException(position + ": \"key\" is missing");
        }
        hasKeys = true;
        hasValues |= value.length > 0;
        sink.accept(new Entry(position, key, value, leased));
    }
}
