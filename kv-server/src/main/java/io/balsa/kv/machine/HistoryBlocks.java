package io.balsa.kv.machine;

import io.balsa.kv.State;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores recorded changes in consecutively numbered blocks, and a tombstone for each key whose last recorded change is
 * a delete.
 *
 * <p>Changes of the open block are stored in slots, one record each, so that the state is complete after every entry.
 * Closing the block copies them into a single record. The slots are then overwritten rather than removed, which is
 * cheaper for the storage engine; a slot is in use only if it carries the number of the open block. Call
 * {@link #reload} first. Owned by the state machine's thread.
 */
final class HistoryBlocks {
    private static final int SLOTS = 32;
    private static final int BLOCK_BYTES = 32 << 10;

    /**
     * A closed block of changes. These fields form the key of its record in the state.
     *
     * @param time the history clock when its changes were recorded
     */
    record Block(long number, long lastRevision, long time, int bytes) {
        byte[] key() {
            return Tables.historyBlockRecord(number, lastRevision, time, bytes);
        }

        static Block of(byte[] key) {
            ByteBuffer in = ByteBuffer.wrap(key).position(1);
            return new Block(in.getLong(), in.getLong(), in.getLong(), (int) in.getLong());
        }
    }

    private final Records records;
    private final State state;
    private final HistoryOverhead overhead;

    /** The closed blocks from index {@link #oldest} on. Dropped ones are removed in batches. */
    private final List<Block> closed = new ArrayList<>();

    private int oldest;

    /**
     * The stored changes of the block that is being filled, one per slot. The remaining slots hold stale changes of
     * earlier blocks.
     */
    private final List<byte[]> slots = new ArrayList<>();

    private int slotsUsed;
    private int openBytes;
    private long closedBytes;
    private long openNumber;
    private long dropped;

    HistoryBlocks(Records records, State state, HistoryOverhead overhead) {
        this.records = records;
        this.state = state;
        this.overhead = overhead;
    }

    /** Returns the position of a change. Positions increase with each change and are the same on every server. */
    static long position(long block, int index) {
        return block * SLOTS + index;
    }

    static long blockOf(long position) {
        return position / SLOTS;
    }

    void reload() {
        byte[] extent = records.get(Tables.HISTORY_EXTENT);
        dropped = extent == null ? 0 : Tables.number(extent, 0);
        openNumber = extent == null ? 0 : Tables.number(extent, Long.BYTES);
        closed.clear();
        slots.clear();
        oldest = 0;
        slotsUsed = 0;
        openBytes = 0;
        if (extent != null) {
            state.scanHeads(
                    Tables.historyBlocksFrom(),
                    Tables.historySlotRecord(0),
                    false,
                    0,
                    (key, none) -> closed.add(Block.of(key)));
            state.scan(
                    Tables.historySlotRecord(0),
                    Tables.historySlotRecord(SLOTS),
                    false,
                    (key, slot) -> slots.add(slot));
        }
        closedBytes = closed.stream().mapToLong(Block::bytes).sum();
        while (slotsUsed < slots.size() && Tables.number(slots.get(slotsUsed), 0) == openNumber) {
            openBytes += slots.get(slotsUsed++).length - Long.BYTES;
        }
    }

    /** Returns the newest dropped revision. The changes of all later revisions are present. */
    long dropped() {
        return dropped;
    }

    /**
     * Declares the changes up to a revision unavailable. Their blocks remain until {@link #dropOldest} reaches them.
     */
    void discardThrough(long revision) {
        dropped = Math.max(dropped, revision);
        writeExtent();
    }

    private void writeExtent() {
        records.put(Tables.HISTORY_EXTENT, Tables.numbers(dropped, openNumber));
    }

    long bytes() {
        return closedBytes + openBytes;
    }

    int closedBlocks() {
        return closed.size() - oldest;
    }

    boolean isEmpty() {
        return oldestBlock() == null && slots.isEmpty();
    }

    /** Records a change; {@code before} is {@link RecordedChange#NO_VERSION} if the key had no record. */
    void append(long revision, byte kind, byte[] keyRecord, byte[] after, byte[] before, long time) {
        boolean isPut = kind == ChangeLog.PUT || kind == RecordedChange.PUT_WITHOUT_VALUE;
        byte[] previous = isPut && before.length == 0 ? takeTombstone(keyRecord) : before;
        int size = RecordedChange.size(keyRecord, after, previous);
        if (openBytes + size > BLOCK_BYTES) {
            close(time);
        }
        if (kind == ChangeLog.REMOVED || kind == ChangeLog.EXPIRED) {
            putTombstone(Tables.tombstoneOf(keyRecord), Tables.numbers(revision, position(openNumber, slotsUsed)));
        }
        if (size > BLOCK_BYTES) {
            ByteBuffer block = ByteBuffer.allocate(size);
            RecordedChange.write(block, revision, kind, keyRecord, after, previous);
            addBlock(block.array(), revision, time);
            return;
        }
        ByteBuffer slot = ByteBuffer.allocate(Long.BYTES + size).putLong(openNumber);
        RecordedChange.write(slot, revision, kind, keyRecord, after, previous);
        fillSlot(slot.array());
        if (slotsUsed == SLOTS) {
            close(time);
        }
    }

    private void putTombstone(byte[] key, byte[] tombstone) {
        byte[] before = records.get(key);
        records.put(key, before, tombstone);
        overhead.tombstoneChanged(key, before, tombstone);
    }

    private void removeTombstone(byte[] key, byte @Nullable [] tombstone) {
        records.remove(key, tombstone);
        overhead.tombstoneChanged(key, tombstone, null);
    }

    private byte[] takeTombstone(byte[] keyRecord) {
        byte[] key = Tables.tombstoneOf(keyRecord);
        byte[] tombstone = records.get(key);
        if (tombstone == null) {
            return RecordedChange.NO_VERSION;
        }
        removeTombstone(key, tombstone);
        return tombstone;
    }

    private void fillSlot(byte[] slot) {
        byte[] overwritten = null;
        if (slotsUsed < slots.size()) {
            overwritten = slots.set(slotsUsed, slot);
        } else {
            slots.add(slot);
        }
        records.put(Tables.historySlotRecord(slotsUsed++), overwritten, slot);
        openBytes += slot.length - Long.BYTES;
    }

    private void close(long time) {
        if (slotsUsed > 0) {
            ByteBuffer block = ByteBuffer.allocate(openBytes);
            for (byte[] slot : slots.subList(0, slotsUsed)) {
                block.put(slot, Long.BYTES, slot.length - Long.BYTES);
            }
            addBlock(block.array(), Tables.number(slots.get(slotsUsed - 1), Long.BYTES), time);
            slotsUsed = 0;
            openBytes = 0;
        }
    }

    private void addBlock(byte[] changes, long lastRevision, long time) {
        Block block = new Block(openNumber++, lastRevision, time, changes.length);
        records.put(block.key(), null, changes);
        closed.add(block);
        closedBytes += changes.length;
        writeExtent();
    }

    /**
     * Closes the open block, and deletes the temporary records (slots) that held its changes. Otherwise they would keep
     * copies of values after those have been dropped from history.
     */
    void closeAndClearSlots(long time) {
        close(time);
        for (int i = 0; i < slots.size(); i++) {
            records.remove(Tables.historySlotRecord(i), slots.get(i));
        }
        slots.clear();
    }

    /** Returns the oldest closed block, or null if there is none. */
    @Nullable
    Block oldestBlock() {
        return oldest < closed.size() ? closed.get(oldest) : null;
    }

    /** Removes and returns the oldest closed block. Also removes the tombstones that still refer to its deletes. */
    Block dropOldest() {
        Block block = closed.get(oldest++);
        byte[] key = block.key();
        byte[] changes = records.get(key);
        for (RecordedChange change : split(block.number(), changes)) {
            if (change.isDelete()) {
                byte[] tombstoneKey = Tables.tombstoneOf(Tables.keyRecord(change.key()));
                byte[] tombstone = records.get(tombstoneKey);
                if (Arrays.equals(tombstone, change.after())) {
                    removeTombstone(tombstoneKey, tombstone);
                }
            }
        }
        records.remove(key, changes);
        closedBytes -= block.bytes();
        discardThrough(block.lastRevision());
        if (oldest > closed.size() / 2) {
            closed.subList(0, oldest).clear();
            oldest = 0;
        }
        return block;
    }

    /** Returns the number of the block that is being filled, which follows all closed ones. */
    long openNumber() {
        return openNumber;
    }

    /** Returns the number of the first block that can contain this revision or a later one. */
    long firstBlockReaching(long revision) {
        int low = oldest;
        int high = closed.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (closed.get(middle).lastRevision() < revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return openNumber - (closed.size() - low);
    }

    /** Returns the first closed block with this revision or a later one, or null if there is none. */
    @Nullable
    Block firstClosedReaching(long revision) {
        long following = openNumber - firstBlockReaching(revision);
        return following == 0 ? null : closed.get((int) (closed.size() - following));
    }

    /** Returns the changes of a block, or an empty list if it was dropped. */
    List<RecordedChange> read(long number) {
        if (number < openNumber) {
            long index = closed.size() - (openNumber - number);
            return split(
                    number,
                    index < oldest ? null : records.get(closed.get((int) index).key()));
        }
        List<RecordedChange> changes = new ArrayList<>(slotsUsed);
        for (int i = 0; i < slotsUsed; i++) {
            changes.add(new RecordedChange(slots.get(i), Long.BYTES, position(number, i)));
        }
        return changes;
    }

    private static List<RecordedChange> split(long number, byte @Nullable [] block) {
        List<RecordedChange> changes = new ArrayList<>(SLOTS);
        int at = 0;
        while (block != null && at < block.length) {
            RecordedChange change = new RecordedChange(block, at, position(number, changes.size()));
            changes.add(change);
            at = change.end();
        }
        return changes;
    }
}
