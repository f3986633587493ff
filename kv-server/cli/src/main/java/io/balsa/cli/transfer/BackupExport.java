package io.balsa.cli.transfer;

import io.balsa.base.arguments.Arguments;
import io.balsa.cli.support.Progress;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.machine.StateRecords;
import io.balsa.storage.backup.BackupReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Exports the keys in a backup file. A backup stores changes in write order, including obsolete ones, so this sorts the
 * changes of the selected keys and exports the last one of each. No key is written before the whole backup is verified.
 */
final class BackupExport {
    private static final Entry.Position NOWHERE = new Entry.Position(0, 0);

    /** Marks a removed key. A real record is never empty, because it begins with the key's metadata. */
    private static final byte[] REMOVED = {};

    private final byte[] prefix;
    private final ExternalSort changes;
    private final Progress progress;
    private final ExportWriter out;
    private long records;
    private long revision;
    private @Nullable Entry latest;

    private BackupExport(String prefix, ExternalSort changes, Progress progress, ExportWriter out) {
        this.prefix = prefix.getBytes(StandardCharsets.UTF_8);
        this.changes = changes;
        this.progress = progress;
        this.out = out;
    }

    /** Opens a backup, which the caller closes. */
    interface Source {
        BackupReader open() throws IOException;
    }

    /** Exports the backup that messages call {@code name}. */
    static ExportWriter.Summary run(String name, Source source, String prefix, Progress progress, ExportWriter out)
            throws IOException {
        try (ExternalSort changes = new ExternalSort()) {
            BackupExport export = new BackupExport(prefix, changes, progress, out);
            try (BackupReader backup = source.open()) {
                backup.replay(Arguments.file(name), export::collect);
            } catch (UncheckedIOException unwritable) {
                throw unwritable.getCause();
            } catch (IOException unusable) {
                throw new IOException(name + ": " + unusable.getMessage(), unusable);
            }
            changes.forEach(export::next);
            export.writeLatest();
            return out.finish(export.revision);
        }
    }

    private void collect(byte[] recordKey, byte @Nullable [] record) {
        progress.update("backup records read", ++records);
        if (record != null) {
            revision = StateRecords.revision(recordKey, record).orElse(revision);
        }
        Key key = StateRecords.key(recordKey);
        if (key != null && key.startsWith(prefix)) {
            try {
                changes.add(new Entry(NOWHERE, key.sharedBytes(), record == null ? REMOVED : record, false));
            } catch (IOException unwritable) {
                throw new UncheckedIOException(unwritable);
            }
        }
    }

    private void next(Entry change) throws IOException {
        if (latest != null && !Arrays.equals(latest.key(), change.key())) {
            writeLatest();
        }
        latest = change;
    }

    private void writeLatest() throws IOException {
        if (latest != null && latest.value().length > 0) {
            KeyValue found = StateRecords.keyValue(Key.wrap(latest.key()), latest.value());
            byte[] value = new byte[found.value().remaining()];
            found.value().get(0, value);
            out.write(found.key().sharedBytes(), value, found.lease());
        }
    }
}
