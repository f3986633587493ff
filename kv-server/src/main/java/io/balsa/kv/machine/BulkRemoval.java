package io.balsa.kv.machine;

import io.balsa.kv.State;
import java.util.function.BiPredicate;

/**
 * Removes any number of records in bounded memory, for a restore or recovery. The state can be flushed only between log
 * entries, so each slice of removals takes a log index.
 */
final class BulkRemoval {
    static final int SLICE_BYTES = 4 << 20;

    /** The memory that an unflushed removal needs in addition to its key. */
    private static final int OVERHEAD_BYTES = 128;

    private final State state;
    private final Records records;
    private final Runnable flush;
    private long sliceBytes;

    BulkRemoval(State state, Records records, Runnable flush) {
        this.state = state;
        this.records = records;
        this.flush = flush;
    }

    void removeAll(byte[] start, byte[] end) {
        removeIf(start, end, (key, record) -> true);
    }

    /** Removes the records of a range whose key and content match. */
    void removeIf(byte[] start, byte[] end, BiPredicate<byte[], byte[]> matches) {
        for (byte[] key : RecordKeys.between(state, start, end)) {
            byte[] record = records.get(key);
            if (record != null && matches.test(key, record)) {
                records.remove(key, record);
                changed(key.length);
            }
        }
    }

    /** Adds a complete change to the current slice, and flushes the slice if it is full. */
    void changed(int bytes) {
        sliceBytes += bytes + OVERHEAD_BYTES;
        if (sliceBytes >= SLICE_BYTES) {
            sliceBytes = 0;
            records.applied(state.lastApplied() + 1);
            flush.run();
        }
    }
}
