package io.balsa.storage.state;

import io.balsa.storage.lmdb.Corruption;
import java.nio.ByteBuffer;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/** Reads a state's segments from LMDB, and builds the key index from them. Not thread-safe. */
final class Segments {
    /**
     * The key index and statistics that result from reading all segments.
     *
     * @param first the number of the oldest segment
     * @param next the number that the next new segment will get
     * @param bytes the total size of all segments
     * @param exemption the disk space that is exempt from the quota
     */
    record Contents(KeyIndex index, long first, long next, long bytes, QuotaExemption exemption) {}

    private final Dbi<ByteBuffer> dbi;
    private final StateLayout layout;

    Segments(Dbi<ByteBuffer> dbi, StateLayout layout) {
        this.dbi = dbi;
        this.layout = layout;
    }

    /** Returns a segment's bytes, which are valid only until the next operation in the transaction. */
    ByteBuffer get(Txn<ByteBuffer> txn, long number) {
        ByteBuffer segment = dbi.get(txn, layout.segmentKey(number));
        if (segment == null) {
            throw Corruption.found(layout.file(), "segment " + number, "it is missing");
        }
        return segment;
    }

    /**
     * Verifies all segments, builds the key index, and checks that it has as many keys as the sorted key list.
     *
     * @param hashMask the hash bits that the {@link KeyIndex} uses
     */
    Contents read(Txn<ByteBuffer> txn, long hashMask) {
        KeyIndex index = new KeyIndex(hashMask);
        try {
            return readInto(index, txn);
        } catch (RuntimeException failure) {
            index.free();
            throw failure;
        }
    }

    private Contents readInto(KeyIndex index, Txn<ByteBuffer> txn) {
        int pageBytes = dbi.stat(txn).pageSize;
        MappedSegments mapped = new MappedSegments(number -> MappedSegments.retain(get(txn, number), pageBytes));
        RecordFinder finder = new RecordFinder(layout.file(), index, mapped);
        Segment segment = new Segment(layout.file());
        long first = 1;
        long next = 1;
        long bytes = 0;
        long segments = 0;
        QuotaExemption exemption = new QuotaExemption();
        try (Cursor<ByteBuffer> cursor = dbi.openCursor(txn)) {
            boolean more = cursor.get(layout.segmentKey(0), GetOp.MDB_SET_RANGE);
            for (; more; more = cursor.next()) {
                long number = layout.segmentOf(cursor.key());
                if (segments > 0 && number != next) {
                    throw Corruption.found(layout.file(), "segment " + next, "it is missing, the next is " + number);
                }
                first = segments == 0 ? number : first;
                next = number + 1;
                segments++;
                mapped.ensureCapacity(segments);
                bytes += cursor.val().remaining();
                segment.open(number, cursor.val());
                segment.forEach(index, hash -> add(finder, index, exemption, segment, hash));
            }
        }
        long keys = dbi.stat(txn).entries - segments - new KeyList(dbi, layout, txn).links();
        keys -= dbi.get(txn, layout.appliedKey()) == null ? 0 : 1;
        keys -= dbi.get(txn, layout.installedKey()) == null ? 0 : 1;
        if (keys != index.keys()) {
            throw Corruption.found(
                    layout.file(), "the state", "it lists " + keys + " keys but has records for " + index.keys());
        }
        return new Contents(index, first, next, bytes, exemption);
    }

    /** Applies a record to the key index and to the quota exemption. */
    private static void add(RecordFinder finder, KeyIndex index, QuotaExemption exemption, Segment record, long hash) {
        long known = finder.slotOf(record.key(), record.keyBytes(), hash);
        if (known != KeyIndex.NONE) {
            exemption.remove(record.key(), record.keyBytes(), index.bytesAt(known));
        }
        if (!record.isRemoval()) {
            exemption.add(record.key(), record.keyBytes(), KeyIndex.rounded(record.recordBytes()));
        }
        if (record.isRemoval()) {
            if (known != KeyIndex.NONE) {
                index.remove(known);
            }
        } else if (known != KeyIndex.NONE) {
            index.move(known, record.location(), record.recordBytes());
        } else {
            index.add(hash, record.location(), record.recordBytes());
        }
    }
}
