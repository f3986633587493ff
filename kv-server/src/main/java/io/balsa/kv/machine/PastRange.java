package io.balsa.kv.machine;

import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.State;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Scans the keys that a range had at a {@link PastReader}'s revision, and can pause between steps. Each such key either
 * still exists or has a tombstone, so the scan merges the table of current keys with the table of tombstones, one batch
 * at a time. Owned by the state machine's thread.
 */
final class PastRange {
    /**
     * The size of the first batch of keys. It is small because a listing with a delimiter may use only the first key of
     * a scan, and then skip all others with the same prefix.
     */
    private static final int BATCH_MIN = 4;

    private static final int BATCH_MAX = 256;

    private final MeteredState state;
    private final PastReader reader;
    private final boolean reverse;

    /** Whether the reader will fetch whole records, so that fetching their metadata first would read them twice. */
    private final boolean withValues;

    /** Present for a count. */
    private final @Nullable CreatedKeys created;

    /** The next keys to visit: maps each stored key to its tombstone, its current metadata, or nothing if unread. */
    private final TreeMap<byte[], byte[]> batch;

    private int batchSize = BATCH_MIN;
    private byte[] start;
    private byte[] end;

    /** Creates a scan between two bounds that include the key table's prefix. */
    static PastRange of(
            MeteredState state, PastReader reader, byte[] start, byte[] end, boolean reverse, boolean withValues) {
        return new PastRange(state, reader, start, end, reverse, withValues, null);
    }

    /** Creates a scan whose visitor needs only {@link PastReader.Need#EXISTENCE}, and may receive empty records. */
    static PastRange forCount(MeteredState state, PastReader reader, KeyRange range) {
        CreatedKeys created = new CreatedKeys(state, reader.blocks, range, reader.revision);
        return new PastRange(
                state, reader, Tables.keysFrom(range.start()), Tables.keysTo(range.end()), false, false, created);
    }

    private PastRange(
            MeteredState state,
            PastReader reader,
            byte[] start,
            byte[] end,
            boolean reverse,
            boolean withValues,
            @Nullable CreatedKeys created) {
        this.withValues = withValues;
        this.created = created;
        this.state = state;
        this.reader = reader;
        this.start = start;
        this.end = end;
        this.reverse = reverse;
        Comparator<byte[]> ascending = Arrays::compareUnsigned;
        this.batch = new TreeMap<>(reverse ? ascending.reversed() : ascending);
    }

    /**
     * Passes the record of each key that existed at the revision to the visitor, until the visitor returns false.
     *
     * @param needs tells for each key whether the visitor needs its value, its metadata or only its existence
     * @param workEnd the {@link MeteredState#work} at which to pause, after some progress
     * @return true if the scan is complete; false if it paused and must be called again
     */
    boolean proceed(Function<byte[], PastReader.Need> needs, State.Visitor visitor, long workEnd) {
        do {
            if (batch.isEmpty() && !fill()) {
                return true;
            }
            Map.Entry<byte[], byte[]> next = batch.firstEntry();
            byte[] record = next.getKey();
            Key key = Tables.key(record);
            byte[] latest = next.getValue().length == 0 ? null : next.getValue();
            boolean isKnownToExist = latest == null && created != null && !created.contains(key);
            byte[] version = isKnownToExist ? next.getValue() : reader.find(key, latest, needs.apply(record), workEnd);
            if (version == null) {
                return false;
            }
            batch.pollFirstEntry();
            if ((isKnownToExist || RecordedChange.isRecord(version)) && !visitor.visit(record, version)) {
                return true;
            }
        } while (state.work() < workEnd);
        return false;
    }

    private boolean fill() {
        collect(Tables.tombstoneOf(start), Tables.tombstoneOf(end), Tables.KEY_METADATA_BYTES);
        boolean skipsMetadata = withValues || (created != null && created.catchUp(batchSize));
        collectCurrent(skipsMetadata ? 0 : Tables.KEY_METADATA_BYTES);
        while (batch.size() > batchSize) {
            // Each of the two scans stops after batchSize keys, so the merged keys beyond that count may have gaps.
            batch.pollLastEntry();
        }
        if (batch.isEmpty()) {
            return false;
        }
        byte[] last = batch.lastKey();
        if (reverse) {
            end = last;
        } else {
            start = successor(last);
        }
        batchSize = Math.min(BATCH_MAX, 2 * batchSize);
        return true;
    }

    /**
     * Adds the current keys to the batch. If tombstones have already filled it, the scan ends at the last of them.
     * Otherwise, after a large delete, every batch would search the rest of the range for a current key, and storage
     * steps over each deleted key until its next checkpoint.
     */
    private void collectCurrent(int headBytes) {
        if (batch.size() < batchSize) {
            collect(start, end, headBytes);
        } else if (reverse) {
            collect(batch.lastKey(), end, headBytes);
        } else {
            collect(start, successor(batch.lastKey()), headBytes);
        }
    }

    private static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    private void collect(byte[] from, byte[] to, int headBytes) {
        int[] found = {0};
        Queries.scan(state, from, to, reverse, headBytes, (key, head) -> {
            batch.put(Tables.keyRecord(Tables.key(key)), head);
            return ++found[0] < batchSize;
        });
    }
}
