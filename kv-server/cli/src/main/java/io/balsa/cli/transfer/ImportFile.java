package io.balsa.cli.transfer;

import io.balsa.base.json.JsonFactories;
import io.balsa.base.json.SyntaxErrors;
import io.balsa.cli.support.Progress;
import io.balsa.kv.Key;
import io.balsa.port.http.keys.KeyService;
import java.io.CharConversionException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Consumer;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;

/** The entries to import from a file in any supported format, validated and kept in a {@link Spool}. */
final class ImportFile implements Closeable {
    static final String FORMATS = "the output of balsa export, etcdctl get -w json or consul kv export";

    private static final String NOT_JSON = "the file does not start with a JSON object or array in UTF-8; expected "
            + FORMATS + ". Without -w json, etcdctl prints text that does not show where a value ends";

    private static final String NOT_TEXT =
            "this is not UTF-8 text; save the file as UTF-8, and check that it is not truncated";

    private static final JsonFactory JSON = JsonFactories.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private final FileOptions options;
    private final byte[] prefix;
    private final Progress progress;
    private final Consumer<String> warnings;
    private final Spool spool = new Spool();

    private String format = "";
    private BitSet repeats = new BitSet();
    private byte[] previousKey = {};
    private boolean ascending = true;
    private long otherPrefix;
    private long leased;
    private long oversized;
    private long etcdRevision;

    ImportFile(FileOptions options, Progress progress, Consumer<String> warnings) throws IOException {
        this.options = options;
        this.prefix = options.prefix.getBytes(StandardCharsets.UTF_8);
        this.progress = progress;
        this.warnings = warnings;
    }

    /**
     * Reads and validates the complete file.
     *
     * @throws InvalidFileException at the first problem
     */
    void load(InputStream bytes) throws IOException {
        try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), ImportText.of(Compression.reject(bytes)))) {
            JsonInput in = new JsonInput(json);
            try {
                parse(in);
            } catch (StreamReadException | StreamConstraintsException syntax) {
                String problem = SyntaxErrors.describe(syntax);
                if (problem.contains("CTRL-CHAR, code 0)")) { // See ImportText.
                    throw in.invalid(NOT_TEXT);
                }
                throw in.invalid(
                        problem.startsWith("Unexpected end-of-input")
                                ? "the file is truncated: it ends inside a JSON value"
                                : "invalid JSON: " + problem);
            }
        } catch (JacksonIOException unreadable) {
            throw unreadable.getCause();
        } catch (CharConversionException unsupportedEncoding) {
            throw new InvalidFileException("line 1: " + NOT_TEXT);
        }
        // Keys in strictly ascending order cannot repeat, so the search for duplicates is skipped for them. This is the
        // usual case, because Balsa, etcd and Consul all export in key order.
        repeats = ascending ? repeats : Duplicates.find(spool);
        warnOfChanges();
    }

    private void parse(JsonInput in) throws IOException {
        readOpeningBracket(in);
        if (in.isAt(JsonToken.START_ARRAY)) {
            format = "consul";
            new ConsulFormat(in, this::add).read().forEach(warnings);
            return;
        }
        int line = in.line();
        String field = in.nextField();
        if (field != null && EtcdFormat.FIELDS.contains(field)) {
            format = "etcd";
            EtcdFormat etcd = new EtcdFormat(in, this::add);
            etcd.read(field, options.allowEmptyValues);
            etcdRevision = etcd.revision();
        } else {
            format = "balsa";
            new BalsaFormat(in, this::add).read(line, field);
        }
    }

    private static void readOpeningBracket(JsonInput in) {
        try {
            JsonToken first = in.next();
            if (first == null) {
                throw new InvalidFileException("the file is empty; expected " + FORMATS);
            }
            if (!first.isStructStart()) {
                throw in.invalid(NOT_JSON);
            }
        } catch (StreamReadException | StreamConstraintsException text) {
            throw in.invalid(NOT_JSON);
        }
    }

    private void add(Entry entry) throws IOException {
        progress.update("keys validated", entry.position().number());
        byte[] key = entry.key();
        if (!Arrays.equals(key, 0, Math.min(key.length, prefix.length), prefix, 0, prefix.length)) {
            otherPrefix++;
            return;
        }
        if (entry.leased() && options.leased == null) {
            throw new InvalidFileException(
                    entry.describe() + ": the key had a lease or TTL, which a file does not"
                            + " contain; give such keys a new TTL such as --leased 10m, or use --leased permanent or --leased skip");
        }
        if (entry.leased() && options.leasePolicy().skip()) {
            leased++;
            return;
        }
        if (key.length == 0) {
            throw new InvalidFileException(entry.position() + ": the key is empty");
        }
        if (fits(entry, "key", entry.key(), Key.BYTES_MAX)
                && fits(entry, "value", entry.value(), KeyService.VALUE_BYTES_MAX)) {
            leased += entry.leased() ? 1 : 0;
            ascending &= Arrays.compareUnsigned(previousKey, entry.key()) < 0;
            previousKey = entry.key();
            spool.add(entry);
        }
    }

    private boolean fits(Entry entry, String part, byte[] bytes, int limit) {
        if (bytes.length <= limit) {
            return true;
        }
        String problem =
                entry.describe() + ": the " + part + " has " + bytes.length + " bytes, and the limit is " + limit;
        if (!options.skipOversized) {
            String alternative = format.equals("etcd") && part.equals("value")
                    ? "; an import from etcd's URL keeps values of up to 1.5 MiB"
                    : "";
            throw new InvalidFileException(problem + alternative + "; use --skip-oversized to import the other keys");
        }
        warnings.accept("skipping " + problem);
        oversized++;
        return false;
    }

    private void warnOfChanges() {
        if (leased > 0 && options.leasePolicy().skip()) {
            warnings.accept("skipping " + Progress.keys(leased) + " with a lease");
        }
        if (!repeats.isEmpty()) {
            warnings.accept("identical duplicate entries ignored: " + repeats.cardinality());
        }
        if (otherPrefix > 0 && size() + skipped() == 0) {
            warnings.accept("no key in the file has the prefix '" + options.prefix + "'");
        }
    }

    /** Returns {@code balsa}, {@code etcd} or {@code consul}. */
    String format() {
        return format;
    }

    /** Returns etcd's revision, or 0 if the file is not from etcd or names none. */
    long etcdRevision() {
        return etcdRevision;
    }

    /** Returns the number of distinct keys to import. */
    int size() {
        return spool.size() - repeats.cardinality();
    }

    /** Returns the number of leased and oversized entries that have the prefix but are not imported. */
    long skipped() {
        return oversized + (options.leasePolicy().skip() ? leased : 0);
    }

    void forEach(Entry.Sink sink) throws IOException {
        spool.forEach(entry -> {
            if (!repeats.get(entry.position().number())) {
                sink.accept(entry);
            }
        });
    }

    @Override
    public void close() throws IOException {
        spool.close();
    }
}
