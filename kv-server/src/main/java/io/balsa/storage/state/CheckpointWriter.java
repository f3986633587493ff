package io.balsa.storage.state;

import io.balsa.base.platform.NativeMemory;
import java.io.File;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Dbi;
import org.lmdbjava.Txn;

/**
 * Writes a memtable to LMDB within one transaction. Its records are appended to new segments, and the sorted key list
 * changes only for created or deleted keys. Updating a key thus writes only its record, not an entire page.
 *
 * <p>Overwritten records remain in their segments as garbage. When there is too much of it, the oldest segments are
 * cleaned: their live records are appended again, as in a log-structured file system (Rosenblum and Ousterhout, 1992).
 * Cleaning the oldest first makes it safe to drop removal records, because no older record of their key exists. A
 * segment whose records were copied is deleted only by the next checkpoint, because readers use the old locations until
 * the key index is updated.
 *
 * <p>Used only by the checkpointer thread.
 */
final class CheckpointWriter {
    /**
     * Limits segment cleaning per checkpoint to this multiple of the memtable's size, enough to outpace new garbage.
     */
    private static final int CLEANED_TIMES_MAX = 4;

    /**
     * The average record size above which segment cleaning is deferred. With records this large, disk bandwidth limits
     * throughput. Waiting saves bandwidth, because more of a segment's records are overwritten meanwhile and need not
     * be copied.
     */
    private static final int LARGE_CHANGE_BYTES = 2 << 10;

    /** The maximum extra garbage that deferred cleaning may leave, in multiples of the memtable size. */
    private static final int DEFERRED_TABLES_MAX = 32;

    /**
     * A segment is costly to clean if more than 1/8 of it consists of live records, which must be copied. After such a
     * segment, the checkpoint postpones further cleaning unless too much garbage remains.
     */
    private static final int COSTLY_SEGMENT_DIVISOR = 8;

    /**
     * New segments are prefaulted by reading one byte at this interval. Larger system pages are merely touched more
     * than once.
     */
    private static final int SYSTEM_PAGE_BYTES_MIN = 4 << 10;

    private final Dbi<ByteBuffer> dbi;
    private final StateLayout layout;
    private final Segments segments;
    private final KeyIndex index;
    private final Segment old;
    private final long tableBytes;
    private final long mapBytes;
    private final File file;
    private final ByteBuffer buffer = SegmentWriter.newBuffer();
    private ByteBuffer oldBytes = SegmentWriter.newBuffer();

    /**
     * The range of stored segments, from {@code first} up to but excluding {@code next}. Those before {@code firstUncleaned} have
     * been cleaned and await deletion. {@code usedBytes} is the size of the others.
     */
    private record Extent(long first, long firstUncleaned, long next, long usedBytes) {}

    /** Whether disk space was low during the last transaction. */
    private boolean tight;

    /** Accumulates the prefaulted bytes, so that the JIT compiler cannot eliminate the reads. */
    @SuppressWarnings("UnusedVariable")
    private int touched;

    /**
     * How much garbage the last checkpoint was allowed to leave beyond the normal limit. A checkpoint of large values
     * may postpone garbage collection if the disk has plenty of space.
     */
    private long deferredBytesMax;

    /** The disk space that is exempt from the quota, as of the last commit. */
    private QuotaExemption exemption;

    private QuotaExemption writtenExemption;

    private Extent extent;
    private Extent written;
    private IndexChanges changes = new IndexChanges();

    /**
     * @param tableBytes the capacity of a memtable; each checkpoint may garbage-collect at least this many bytes of
     *     segments
     */
    CheckpointWriter(
            Dbi<ByteBuffer> dbi, StateLayout layout, Segments.Contents contents, long tableBytes, long mapBytes) {
        this.dbi = dbi;
        this.layout = layout;
        this.segments = new Segments(dbi, layout);
        this.index = contents.index();
        this.old = new Segment(layout.file());
        this.tableBytes = tableBytes;
        this.mapBytes = mapBytes;
        this.file = layout.file().toFile();
        this.extent = new Extent(contents.first(), contents.first(), contents.next(), contents.bytes());
        this.written = extent;
        this.exemption = contents.exemption();
        this.writtenExemption = exemption;
    }

    /**
     * Determines how much segment garbage a transaction collects.
     *
     * @param copyBytesMax the amount of copied live data at which cleaning stops; 0 removes only fully dead segments
     * @param tight whether disk space is so low that even a little garbage should be collected
     * @param forcedBefore segments with lower numbers are cleaned regardless of the amount of garbage
     */
    record Cleaning(long copyBytesMax, boolean tight, long forcedBefore) {}

    /**
     * Cleans old segments and writes the memtable. Call {@link #committed} after a successful commit, or this method
     * again after a failed one.
     */
    void write(Txn<ByteBuffer> txn, MemTable table, Cleaning cleaning) {
        tight = cleaning.tight();
        changes = new IndexChanges();
        deferredBytesMax = deferrableBytes(table);
        writtenExemption = exemption.copy();
        for (long number = extent.first(); number < extent.firstUncleaned(); number++) {
            dbi.delete(txn, layout.segmentKey(number));
        }
        RecordFinder finder = new RecordFinder(layout.file(), index, number -> segments.get(txn, number));
        SegmentWriter writer = new SegmentWriter(dbi, layout, txn, extent.next(), buffer);
        long first = extent.firstUncleaned();
        long firstUncleaned = first;
        long usedBytes = extent.usedBytes();
        long usedBytesMin = usedBytes - CLEANED_TIMES_MAX * table.bytes() - tableBytes;
        while ((firstUncleaned < cleaning.forcedBefore() || hasTooMuchGarbage(usedBytes + writer.bytes()))
                && usedBytes > usedBytesMin
                && firstUncleaned < extent.next()) {
            long writtenBytes = writer.bytes();
            int segmentBytes = openOld(txn, firstUncleaned);
            if (writtenBytes >= cleaning.copyBytesMax() && oldHasLiveRecords(firstUncleaned)) {
                break;
            }
            copyLiveRecords(writer);
            usedBytes -= segmentBytes;
            // Delete the segment now if it had no live records and is the oldest. Other segments must stay for now,
            // because their removal records may hide values in an older segment.
            if (first == firstUncleaned && writer.bytes() == writtenBytes) {
                dbi.delete(txn, layout.segmentKey(firstUncleaned));
                first++;
            }
            firstUncleaned++;
            boolean wasCostly = writer.bytes() - writtenBytes > segmentBytes / COSTLY_SEGMENT_DIVISOR;
            if (wasCostly && !hasTooMuchGarbage(usedBytes + writer.bytes() - deferredBytesMax)) {
                // Cleaning freed little, and the next segments are probably similar. They will have more garbage later.
                break;
            }
        }
        put(new KeyList(dbi, layout, txn), writer, finder, table);
        writer.end();
        changes.setTransaction(txn.id());
        changes.setSegmentCount(writer.number() - first);
        written = new Extent(first, firstUncleaned, writer.number(), usedBytes + writer.bytes());
    }

    private long deferrableBytes(MemTable table) {
        if (table.bytes() <= (long) LARGE_CHANGE_BYTES * table.size()) {
            return 0;
        }
        long bytes = Math.min(liveBytes() / 2 * 3, DEFERRED_TABLES_MAX * tableBytes);
        // Deferring cleaning leaves more garbage on disk. DiskSpace counts garbage as free space and would not notice
        // the disk filling up, so defer only if there is plenty of real free space.
        return Math.min(file.getUsableSpace(), mapBytes - extent.usedBytes()) > 4 * bytes ? bytes : 0;
    }

    /**
     * Returns whether segments of this total size contain too much garbage. The limit is an eighth of a memtable plus,
     * unless disk space is low, half the size of the live records.
     */
    private boolean hasTooMuchGarbage(long segmentBytes) {
        return segmentBytes > (tight ? liveBytes() : liveBytes() / 2 * 3) + tableBytes / 8;
    }

    /** Opens a segment as {@link #old}, and returns its size. */
    private int openOld(Txn<ByteBuffer> txn, long number) {
        ByteBuffer stored = segments.get(txn, number);
        int bytes = stored.remaining();
        if (oldBytes.capacity() < bytes) {
            oldBytes = NativeMemory.replace(oldBytes, bytes);
        }
        old.open(number, oldBytes.clear().put(stored).flip()); // Copy it, because writes may move LMDB's pages.
        return bytes;
    }

    private long slotOfOld(long hash) {
        return old.isRemoval() ? KeyIndex.NONE : index.find(hash, old.location());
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

    private void put(KeyList keys, SegmentWriter writer, RecordFinder finder, MemTable table) {
        byte[][] changedKeys = new byte[table.size()][];
        long[] hashes = new long[table.size()];
        Arrays.setAll(changedKeys, table::key);
        Arrays.setAll(hashes, change -> index.hash(changedKeys[change], changedKeys[change].length));
        index.prefetch(hashes, hashes.length);
        List<byte[]> newKeys = new ArrayList<>();
        for (int change = 0; change < hashes.length; change++) {
            long hash = hashes[change];
            byte[] key = changedKeys[change];
            long slot = table.wasStored(change) ? index.findUnique(hash) : KeyIndex.NONE;
            if (slot == KeyIndex.NONE) {
                slot = finder.slotOf(key, key.length, hash);
            }
            ByteBuffer value = table.isRemoval(change) ? null : table.valueView(change);
            put(keys, writer, key, value, hash, slot);
            if (slot == KeyIndex.NONE && value != null) {
                newKeys.add(key);
            }
        }
        newKeys.sort(Arrays::compareUnsigned);
        newKeys.forEach(keys::add);
    }

    /**
     * Appends one change, and records the resulting update to the key index.
     *
     * @param value the new value, or null to remove the key
     * @param slot the key's slot in the index, or {@link KeyIndex#NONE} if the key is not stored
     */
    private void put(KeyList keys, SegmentWriter writer, byte[] key, @Nullable ByteBuffer value, long hash, long slot) {
        boolean isKnown = slot != KeyIndex.NONE;
        if (isKnown) {
            writtenExemption.remove(key, key.length, index.bytesAt(slot));
        }
        if (value == null) {
            if (isKnown) {
                writer.put(key, null);
                keys.remove(key);
                changes.remove(slot, hash);
                changes.grow(-index.bytesAt(slot));
            }
            return;
        }
        int bytes = Segment.sizeOf(key, value.remaining());
        long location = writer.put(key, value);
        writtenExemption.add(key, key.length, KeyIndex.rounded(bytes));
        if (isKnown) {
            changes.move(slot, location, bytes);
            changes.grow(KeyIndex.rounded(bytes) - index.bytesAt(slot));
        } else {
            changes.add(hash, location, bytes);
            changes.grow(KeyIndex.rounded(bytes));
        }
    }

    /**
     * Prefaults the newly committed segments by reading one byte of each page. The first access to mapped pages is slow
     * (50 µs for 16 pages on a virtual machine), and should not happen on the Raft thread.
     */
    void prefaultWritten(Txn<ByteBuffer> txn) {
        for (long number = extent.next(); number < written.next(); number++) {
            ByteBuffer segment = segments.get(txn, number);
            for (int at = 0; at < segment.limit(); at += SYSTEM_PAGE_BYTES_MIN) {
                touched += segment.get(at);
            }
        }
    }

    /** Confirms that the last {@link #write} is durable, and returns the resulting updates to the key index. */
    IndexChanges committed() {
        extent = written;
        exemption = writtenExemption;
        return changes;
    }

    /** Returns the size of all live records, including those of the last {@link #write}. */
    long liveBytes() {
        return index.recordBytes() + changes.growthBytes();
    }

    /** Returns a lower bound on the size of the obsolete records in all segments. Valid between checkpoints. */
    long garbageBytes() {
        return extent.usedBytes() - index.recordBytes();
    }

    /** Returns the number of the oldest segment that has not been cleaned. */
    long oldestSegment() {
        return extent.firstUncleaned();
    }

    long nextSegment() {
        return extent.next();
    }

    /**
     * Returns the disk space that is exempt from the quota, including the records of the last {@link #write}.
     */
    QuotaExemption exemption() {
        return writtenExemption;
    }

    /** Returns whether so much garbage remains that another checkpoint should run even without new changes. */
    boolean needsCleaning() {
        // After large deletes, less may be deferred. Garbage would otherwise stay in an idle server's snapshots.
        long deferredBytes = Math.min(deferredBytesMax, liveBytes() / 2 * 3);
        return hasTooMuchGarbage(extent.usedBytes() - tableBytes - deferredBytes);
    }

    /** Frees the buffers, after the last checkpoint has ended. */
    void free() {
        NativeMemory.free(buffer);
        NativeMemory.free(oldBytes);
    }
}
