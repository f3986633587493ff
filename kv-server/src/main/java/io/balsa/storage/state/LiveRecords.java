package io.balsa.storage.state;

import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.lmdbjava.Env;
import org.lmdbjava.Txn;

/**
 * Tells a backup which records were live at its checkpoint, without a second {@link KeyIndex}. Such a record is either
 * still in the index, or a later checkpoint has displaced it, which is noted while the backup is open.
 * Looking up each record would cost a cache miss, so the index is scanned instead, once for each window of segments.
 *
 * <p>Thread-safe. The Raft thread takes the lock to update the index, so no holder may wait for the disk.
 */
final class LiveRecords {
    /** No record is smaller, so one bit for this many bytes identifies a record in its segment. */
    private static final int BYTES_PER_BIT = Segment.RECORD_HEADER_BYTES;

    private static final int SEGMENT_WORDS = Segment.BYTES_MAX / BYTES_PER_BIT / Long.SIZE + 1;
    /** The fewest segments that one scan of the index covers. A large index covers more, with about a byte per key. */
    static final int WINDOW_SEGMENTS_MIN = 128;

    private final KeyIndex index;
    private final List<View> views = new ArrayList<>();
    /** The LMDB transaction that the index reflects. It can lag behind the last commit by one. */
    private long indexedTransaction;

    LiveRecords(KeyIndex index, long transaction) {
        this.index = index;
        this.indexedTransaction = transaction;
    }

    /** Updates the index after a checkpoint. */
    synchronized void apply(IndexChanges changes) {
        for (View view : views) {
            if (changes.transaction() > view.transaction) {
                changes.forEachDisplaced(index, view::keep);
            }
        }
        changes.applyTo(index);
        indexedTransaction = changes.transaction();
        views.forEach(View::countIfIndexed);
        notifyAll();
    }

    /** Opens a view of the last checkpoint. The caller must close both the view and its transaction. */
    synchronized View open(Env<ByteBuffer> env) {
        View view = new View(env.txnRead());
        view.countIfIndexed();
        views.add(view);
        return view;
    }

    /** The live records of one checkpoint. One thread at a time queries its segments, in ascending order. */
    final class View implements AutoCloseable {
        final Txn<ByteBuffer> txn;
        private final long transaction;
        private final Map<Long, BitSet> displaced = new HashMap<>();
        private long nextSegment;
        private long lastSegment = Long.MAX_VALUE;
        private long records;
        private long[] window = {};
        private long windowStart;
        private long windowEnd;

        private View(Txn<ByteBuffer> txn) {
            this.txn = txn;
            this.transaction = txn.id();
        }

        private void countIfIndexed() {
            if (transaction == indexedTransaction) {
                records = index.keys();
            }
        }

        private void keep(long location) {
            long segment = Segment.segmentOf(location);
            if (segment >= nextSegment && segment <= lastSegment) {
                displaced.computeIfAbsent(segment, first -> new BitSet()).set(bitOf(location));
            }
        }

        private static int bitOf(long location) {
            return Segment.offsetOf(location) / BYTES_PER_BIT;
        }

        /** Ignores the segments of later checkpoints, which bounds the memory of a slow backup. */
        void endAt(long segment) {
            synchronized (LiveRecords.this) {
                lastSegment = segment;
            }
        }

        /** Blocks until the index includes this view's checkpoint, or the view is closed. */
        void awaitIndexed() throws InterruptedException {
            synchronized (LiveRecords.this) {
                while (indexedTransaction < transaction && views.contains(this)) {
                    LiveRecords.this.wait();
                }
            }
        }

        /** Returns a test of whether a location in this segment is live. */
        LongPredicate liveIn(long segment) {
            if (segment >= windowEnd) {
                scanFrom(segment);
            }
            BitSet live = BitSet.valueOf(
                    LongBuffer.wrap(window, (int) (segment - windowStart) * SEGMENT_WORDS, SEGMENT_WORDS));
            synchronized (LiveRecords.this) {
                BitSet kept = displaced.remove(segment);
                if (kept != null) {
                    live.or(kept);
                }
                nextSegment = segment + 1;
            }
            return location -> live.get(bitOf(location));
        }

        private void scanFrom(long first) {
            int segments = (int) Math.max(WINDOW_SEGMENTS_MIN, records() / (SEGMENT_WORDS * Long.BYTES));
            if (window.length == 0) {
                window = new long[segments * SEGMENT_WORDS];
            }
            Arrays.fill(window, 0);
            windowStart = first;
            windowEnd = first + segments;
            long[] locations = new long[KeyIndex.SLAB_SLOTS];
            for (int slab = 0, count = 0; count >= 0; slab++) {
                synchronized (LiveRecords.this) {
                    count = index.copyLocations(slab, locations);
                }
                mark(locations, count);
            }
        }

        private void mark(long[] locations, int count) {
            for (int i = 0; i < count; i++) {
                long segment = Segment.segmentOf(locations[i]);
                if (segment >= windowStart && segment < windowEnd) {
                    int bit = bitOf(locations[i]);
                    window[(int) (segment - windowStart) * SEGMENT_WORDS + bit / Long.SIZE] |= 1L << bit;
                }
            }
        }

        /** Returns the number of live records. */
        long records() {
            synchronized (LiveRecords.this) {
                return records;
            }
        }

        @Override
        public void close() {
            synchronized (LiveRecords.this) {
                views.remove(this);
                displaced.clear();
                LiveRecords.this.notifyAll();
            }
        }
    }
}
