package io.balsa.storage.state;

import java.io.File;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Dbi;
import org.lmdbjava.Txn;

/**
 * Appends changes to a state, in a transaction: their records go to new segments, however far apart their keys are, and only keys
 * that come or go are changed in the order of keys. So a change of a key among 10⁷ writes its own bytes, and not a page.
 *
 * <p>What was written before stays behind as garbage. When there is too much, the oldest segments are cleaned: what still counts in
 * them is appended again (the log-structured file system's way: Rosenblum and Ousterhout, 1992). Oldest first, so that a removal can be
 * dropped when it is met there: nothing older speaks of its key. A segment from which something was appended again is deleted by the
 * next checkpoint, since until the index has been told, readers look for records where they were.
 *
 * <p>Owned by the checkpointer's thread.
 */
final class CheckpointWriter {
    /** So many times what the changes take may be cleaned by one checkpoint: more than they leave behind, lest garbage grow. */
    private static final int CLEANED_TIMES_MAX = 4;

    /** From this average size of a change, disk bandwidth limits throughput, so copying fewer live records is worth space. */
    private static final int LARGE_CHANGE_BYTES = 2 << 10;

    /** The most additional garbage that large changes may leave, in tables. */
    private static final int DEFERRED_TABLES_MAX = 32;

    /** Compaction is deferred at a segment of which more than one part in so many had to be copied. */
    private static final int COSTLY_SEGMENT_DIVISOR = 8;

    /** Where they are larger, some are read more than once. */
    private static final int SYSTEM_PAGE_BYTES_MIN = 4 << 10;

    private final Dbi<ByteBuffer> dbi;
    private final StateLayout tables;
    private final Segments segments;
    private final KeyIndex index;
    private final Segment old;
    private final long tableBytes;
    private final File file;
    private final ByteBuffer buffer = SegmentWriter.newBuffer();
    private ByteBuffer oldBytes = SegmentWriter.newBuffer();

    /** Which segments there are. Those before {@code used} hold nothing that counts. */
    private record Extent(long first, long used, long next, long usedBytes) {}

    /** Whether the last transaction was written while room was scarce. */
    private boolean tight;

    /** Keeps the compiler from leaving out reads that nobody needs. */
    @SuppressWarnings("UnusedVariable")
    private int touched;

    /** Garbage beyond the usual amount that the last checkpoint was allowed to leave. */
    private long deferredBytesMax;

    /** See {@link HistoryFootprint}; as of the last commit, and including what was written last. */
    private long historyBytes;

    private long writtenHistoryBytes;

    private Extent extent;
    private Extent written;
    private IndexChanges changes = new IndexChanges();

    /** @param tableBytes what a table of changes may hold; so much may always be cleaned */
    CheckpointWriter(Dbi<ByteBuffer> dbi, StateLayout tables, Segments.Contents contents, long tableBytes) {
        this.dbi = dbi;
        this.tables = tables;
        this.segments = new Segments(dbi, tables);
        this.index = contents.index();
        this.old = new Segment(tables.file());
        this.tableBytes = tableBytes;
        this.file = tables.file().toFile();
        this.extent = new Extent(contents.first(), contents.first(), contents.next(), contents.bytes());
        this.written = extent;
        this.historyBytes = contents.historyBytes();
        this.writtenHistoryBytes = historyBytes;
    }

    /**
     * Determines how much a transaction cleans.
     *
     * @param copyBytesMax cleaning stops once it has copied this much; with 0, it removes only segments without live records
     * @param tight whether room is so scarce that even a little garbage is worth cleaning
     * @param forcedBefore segments with lower numbers are cleaned regardless of the amount of garbage
     */
    record Cleaning(long copyBytesMax, boolean tight, long forcedBefore) {}

    /** Writes all of the table, and cleans. Call {@link #committed} after the commit, or this again if that failed. */
    void write(Txn<ByteBuffer> txn, MemTable table, Cleaning cleaning) {
        tight = cleaning.tight();
        changes = new IndexChanges();
        deferredBytesMax = deferrableBytes(table);
        writtenHistoryBytes = historyBytes;
        for (long number = extent.first(); number < extent.used(); number++) {
            dbi.delete(txn, tables.segmentKey(number));
        }
        RecordFinder finder = new RecordFinder(tables.file(), index, number -> segments.get(txn, number));
        SegmentWriter writer = new SegmentWriter(dbi, tables, txn, extent.next(), buffer);
        long first = extent.used();
        long used = first;
        long usedBytes = extent.usedBytes();
        long least = usedBytes - CLEANED_TIMES_MAX * table.bytes() - tableBytes;
        while ((used < cleaning.forcedBefore() || isTooMuch(usedBytes + writer.bytes()))
                && usedBytes > least
                && used < extent.next()) {
            long writtenBytes = writer.bytes();
            int segmentBytes = openOld(txn, used);
            if (writtenBytes >= cleaning.copyBytesMax() && oldHasLiveRecords(used)) {
                break;
            }
            copyLiveRecords(writer);
            usedBytes -= segmentBytes;
            // Nothing in it was named by the index, and nothing older is left that its removals speak of.
            if (first == used && writer.bytes() == writtenBytes) {
                dbi.delete(txn, tables.segmentKey(used));
                first++;
            }
            used++;
            boolean wasCostly = writer.bytes() - writtenBytes > segmentBytes / COSTLY_SEGMENT_DIVISOR;
            if (wasCostly && !isTooMuch(usedBytes + writer.bytes() - deferredBytesMax)) {
                break; // The next segments are about as full. Waiting lets more of their records become obsolete.
            }
        }
        put(txn, writer, finder, table);
        writer.end();
        changes.countSegments(writer.number() - first);
        written = new Extent(first, used, writer.number(), usedBytes + writer.bytes());
    }

    private long deferrableBytes(MemTable table) {
        if (table.bytes() <= (long) LARGE_CHANGE_BYTES * table.size()) {
            return 0;
        }
        long bytes = Math.min(liveBytes() / 2 * 3, DEFERRED_TABLES_MAX * tableBytes);
        // DiskSpace counts garbage as room, so a nearly full disk must not collect more of it.
        return file.getUsableSpace() > 4 * bytes ? bytes : 0;
    }

    /** Garbage may take half as much as the live records, unless room is scarce. A small amount is always tolerated. */
    private boolean isTooMuch(long segmentBytes) {
        return segmentBytes > (tight ? liveBytes() : liveBytes() / 2 * 3) + tableBytes / 8;
    }

    /** Opens a segment as {@link #old}, and returns its size. */
    private int openOld(Txn<ByteBuffer> txn, long number) {
        ByteBuffer stored = segments.get(txn, number);
        int bytes = stored.remaining();
        if (oldBytes.capacity() < bytes) {
            oldBytes = ByteBuffer.allocateDirect(bytes);
        }
        old.open(number, oldBytes.clear().put(stored).flip()); // A copy, since what is appended may move it.
        return bytes;
    }

    private long slotOfOld(long hash) {
        return old.isRemoval() ? KeyIndex.NONE : index.find(hash, old.place());
    }

    private boolean oldHasLiveRecords(long number) {
        boolean[] found = {false};
        old.forEach(index, hash -> found[0] |= slotOfOld(hash) != KeyIndex.NONE);
        old.open(number, oldBytes.rewind());
        return found[0];
    }

    private void copyLiveRecords(SegmentWriter writer) {
        old.forEach(index, hash -> {
            long slot = slotOfOld(hash);
            if (slot != KeyIndex.NONE) {
                changes.move(slot, writer.copy(old), old.recordBytes());
            }
        });
    }

    private void put(Txn<ByteBuffer> txn, SegmentWriter writer, RecordFinder finder, MemTable table) {
        long[] hashes = new long[table.size()];
        for (int change = 0; change < hashes.length; change++) {
            byte[] key = table.key(change);
            hashes[change] = index.hash(key, key.length);
        }
        index.touch(hashes, hashes.length);
        List<byte[]> newKeys = new ArrayList<>();
        for (int change = 0; change < hashes.length; change++) {
            long hash = hashes[change];
            byte[] key = table.key(change);
            long slot = table.wasStored(change) ? index.findOnly(hash) : KeyIndex.NONE;
            if (slot == KeyIndex.NONE) {
                slot = finder.slotOf(key, key.length, hash);
            }
            ByteBuffer value = table.isRemoval(change) ? null : table.valueView(change);
            put(txn, writer, key, value, hash, slot);
            if (slot == KeyIndex.NONE && value != null) {
                newKeys.add(key);
            }
        }
        newKeys.sort(Arrays::compareUnsigned);
        for (byte[] key : newKeys) {
            tables.writeKey(dbi.reserve(txn, tables.key(key), StateLayout.CHECKSUM_BYTES), key);
        }
    }

    /**
     * @param value null removes the key
     * @param slot where the index has the key; {@link KeyIndex#NONE}: nowhere
     */
    private void put(
            Txn<ByteBuffer> txn, SegmentWriter writer, byte[] key, @Nullable ByteBuffer value, long hash, long slot) {
        boolean isKnown = slot != KeyIndex.NONE;
        writtenHistoryBytes -= isKnown ? HistoryFootprint.of(key, key.length, index.bytesAt(slot)) : 0;
        if (value == null) {
            if (isKnown) {
                writer.put(key, MemTable.REMOVED);
                dbi.delete(txn, tables.key(key));
                changes.remove(slot, hash);
                changes.grow(-index.bytesAt(slot));
            }
            return;
        }
        int bytes = Segment.sizeOf(key, value.remaining());
        long place = writer.put(key, value);
        writtenHistoryBytes += HistoryFootprint.of(key, key.length, KeyIndex.rounded(bytes));
        if (isKnown) {
            changes.move(slot, place, bytes);
            changes.grow(KeyIndex.rounded(bytes) - index.bytesAt(slot));
        } else {
            changes.add(hash, place, bytes);
            changes.grow(KeyIndex.rounded(bytes));
        }
    }

    /**
     * Reads a byte of each page of the segments that were written last, once they are durable: the first who does has to wait until the
     * system has mapped it (50 µs for 16 pages, on a virtual machine), and that should not be the thread that serves.
     */
    void touchWritten(Txn<ByteBuffer> txn) {
        for (long number = extent.next(); number < written.next(); number++) {
            ByteBuffer segment = segments.get(txn, number);
            for (int at = 0; at < segment.limit(); at += SYSTEM_PAGE_BYTES_MIN) {
                touched += segment.get(at);
            }
        }
    }

    /** What was written last is durable; returns what the index must be told. */
    IndexChanges committed() {
        extent = written;
        historyBytes = writtenHistoryBytes;
        return changes;
    }

    /** What the records that count take, with what was written last. */
    long liveBytes() {
        return index.recordBytes() + changes.moreBytes();
    }

    /** Returns a lower bound of what cleaning all segments would free. Valid between checkpoints. */
    long garbageBytes() {
        return extent.usedBytes() - index.recordBytes();
    }

    /** Returns the number of the oldest segment that has not been cleaned. */
    long oldestSegment() {
        return extent.used();
    }

    /** Returns the number that the next segment will get. */
    long nextSegment() {
        return extent.next();
    }

    /** Returns the size of history, including what was written last. */
    long historyBytes() {
        return writtenHistoryBytes;
    }

    /** Whether another checkpoint should follow though nothing changes: this one has left more than the changes of the next will. */
    boolean isBehind() {
        return isTooMuch(extent.usedBytes() - tableBytes - deferredBytesMax);
    }
}
