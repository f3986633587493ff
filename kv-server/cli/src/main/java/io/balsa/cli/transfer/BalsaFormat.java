package io.balsa.cli.transfer;

import io.balsa.cli.support.Progress;
import java.io.IOException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;

/**
 * Reads what {@link ExportWriter} writes. The header and the end record are optional as a pair, so that the output of
 * {@code balsa list -o json} and generated files can be imported too. Unknown fields of an entry are rejected, because
 * ignoring one such as {@code ttl} would change the data.
 */
final class BalsaFormat {
    private static final String EDITED = "; to import an edited export, remove its first and last line";

    private final JsonInput in;
    private final Entry.Sink sink;

    /** The line number of the header whose end record is still to come, or 0 if there is none. */
    private int headerLine;

    private long keys;

    BalsaFormat(JsonInput in, Entry.Sink sink) {
        this.in = in;
        this.sink = sink;
    }

    /** Reads the rest of the file, starting at the value of the first object's first field. */
    void read(int firstLine, @Nullable String firstField) throws IOException {
        readRecord(firstLine, firstField);
        while (in.next() != null) {
            in.expect(JsonToken.START_OBJECT, "a JSON object");
            int line = in.line();
            readRecord(line, in.nextField());
        }
        if (headerLine != 0) {
            throw truncated();
        }
    }

    private void readRecord(int line, @Nullable String firstField) throws IOException {
        Fields fields = new Fields();
        for (String name = firstField; name != null; name = in.nextField()) {
            fields.read(name);
        }
        if (fields.kind == null) {
            sink.accept(fields.toEntry(in.newEntry(line)));
            keys++;
            return;
        }
        switch (fields.kind) {
            case ExportWriter.HEADER -> begin(line, fields.format);
            case ExportWriter.END -> end(line, fields.count);
            case "backup" ->
                throw new InvalidFileException("this is a backup, not an export; to import keys from it, run"
                        + " 'balsa export --backup FILE --prefix PREFIX | balsa import -'");
            default -> throw invalid(line, "unknown record type \"" + fields.kind + "\"");
        }
    }

    private void begin(int line, String format) {
        if (headerLine != 0) {
            throw truncated();
        }
        if (!format.equals(Integer.toString(ExportWriter.FORMAT))) {
            throw invalid(
                    line,
                    "unsupported export format " + format + " (expected " + ExportWriter.FORMAT
                            + "); use the Balsa version that created the file, or a newer one");
        }
        headerLine = line;
        keys = 0;
    }

    private void end(int line, String count) {
        if (headerLine == 0) {
            throw invalid(line, "the export's first line is missing" + EDITED);
        }
        if (!count.equals(Long.toString(keys))) {
            throw invalid(line, "the export declares " + count + " keys but contains " + keys + EDITED);
        }
        headerLine = 0;
    }

    private InvalidFileException truncated() {
        return invalid(
                headerLine,
                "the export that starts here is truncated: it has no end record after " + Progress.keys(keys)
                        + "; export it again");
    }

    private static InvalidFileException invalid(int line, String problem) {
        return new InvalidFileException("line " + line + ": " + problem);
    }

    /** The fields of one record, which may come in any order. */
    private final class Fields {
        @Nullable
        String kind;

        String format = "(none)";
        String count = "no";
        byte @Nullable [] key;
        byte @Nullable [] value;
        String keyEncoding = "utf8";
        String encoding = "utf8";
        boolean leased;

        /** The name of the first field in this record that is not allowed in a key's record; null if there is none. */
        @Nullable
        String foreign;

        void read(String name) throws IOException {
            switch (name) {
                case "key" -> key = in.utf8();
                case "value" -> value = in.utf8();
                case "keyEncoding" -> keyEncoding = in.string();
                case "encoding" -> encoding = in.string();
                case "lease" -> leased = in.isNonZero();
                case "version", "createRevision", "modRevision" -> in.skipValue();
                default -> readFraming(name);
            }
        }

        private void readFraming(String name) throws IOException {
            foreign = foreign == null ? name : foreign;
            switch (name) {
                case "balsa" -> kind = in.string();
                case "format" -> format = in.integer();
                case "keys" -> count = in.integer();
                default -> in.skipValue();
            }
        }

        Entry toEntry(Entry.Position position) {
            if (foreign != null) {
                throw invalid(position.line(), "unknown field \"" + foreign + "\"; expected " + ImportFile.FORMATS);
            }
            if (key == null || value == null) {
                throw invalid(position.line(), "\"" + (key == null ? "key" : "value") + "\" is missing");
            }
            return new Entry(
                    position,
                    decoded(position.line(), "key", key, "keyEncoding", keyEncoding),
                    decoded(position.line(), "value", value, "encoding", encoding),
                    leased);
        }

        private byte[] decoded(int line, String field, byte[] text, String encodingField, String encodingName) {
            try {
                return switch (encodingName) {
                    case "utf8" -> text;
                    case "base64" -> Base64.getDecoder().decode(text);
                    default -> throw invalid(line, "\"" + encodingField + "\" must be \"utf8\" or \"base64\"");
                };
            } catch (IllegalArgumentException malformed) {
                throw invalid(line, "\"" + field + "\" is not valid base64");
            }
        }
    }
}
