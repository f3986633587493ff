package io.balsa.cli.transfer;

import io.balsa.cli.plan.Values;
import io.balsa.kv.Key;
import io.balsa.kv.machine.StateRecords;
import io.balsa.storage.backup.BackupReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Verifies a backup and counts its keys. Older backups include obsolete changes, so counting requires sorting. */
public final class BackupContents {
    private static final Entry.Position NOWHERE = new Entry.Position(0, 0);

    private long records;
    private long revision;
    private long keys;
    private @Nullable Entry previous;

    /** The number of keys that a restore removes, for each lease that has such keys. */
    private final Map<ByteBuffer, Integer> removedKeys = new HashMap<>();

    /** Why the keys could not be sorted. A lack of temporary space must not fail the verification. */
    private @Nullable IOException sortFailure;

    private BackupContents() {}

    /** Reads the entire backup, which error messages call {@code source}. */
    public static BackupContents read(BackupReader backup, Path source) throws IOException {
        BackupContents contents = new BackupContents();
        try (ExternalSort changes = new ExternalSort()) {
            contents.records = backup.replay(source, (key, record) -> contents.collect(changes, key, record));
            try {
                if (contents.sortFailure == null) {
                    changes.forEach(contents::count);
                }
            } catch (IOException noSpace) {
                contents.sortFailure = noSpace;
            }
        }
        return contents;
    }

    public long records() {
        return records;
    }

    /** Returns the number of keys that a restore removes with their leases. */
    public long removedKeys() {
        return removedKeys.values().stream().mapToLong(Integer::longValue).sum();
    }

    /** Returns the number of keys and the revision as a sentence. */
    public String describe() {
        return sortFailure == null
                ? "It has " + Values.count(keys, "key") + " at revision " + revision + "."
                : "It has revision " + revision + ". Its keys were not counted: " + sortFailure.getMessage();
    }

    private void collect(ExternalSort changes, byte[] recordKey, byte @Nullable [] record) {
        if (record != null) {
            revision = StateRecords.revision(recordKey, record).orElse(revision);
        }
        if (StateRecords.isLease(recordKey)) {
            int removed = record == null ? 0 : StateRecords.keysRemovedByRestore(recordKey, record);
            removedKeys.compute(ByteBuffer.wrap(recordKey), (lease, earlier) -> removed == 0 ? null : removed);
        }
        Key key = StateRecords.key(recordKey);
        if (key != null && sortFailure == null) {
            try {
                changes.add(new Entry(NOWHERE, key.sharedBytes(), new byte[record == null ? 0 : 1], false));
            } catch (IOException noSpace) {
                sortFailure = noSpace;
            }
        }
    }

    /** Counts the last change of each key. Its value has one byte if the key exists, and none otherwise. */
    private void count(Entry change) {
        if (previous != null && Arrays.equals(previous.key(), change.key())) {
            keys -= previous.value().length;
        }
        keys += change.value().length;
        previous = change;
    }
}
