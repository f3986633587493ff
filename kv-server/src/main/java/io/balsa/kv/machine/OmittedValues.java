package io.balsa.kv.machine;

import io.balsa.kv.Key;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the record that a change wrote, if the change {@linkplain RecordedChange#omitsValue omits its value}. That
 * record is either current, or the previous version in the key's next change.
 *
 * <p>Changes have no link to the next one, so this class reads ahead in history and builds an index of the large
 * previous versions. All queries share the index and each block is indexed once, so a replay takes linear time however
 * often its keys were written. The index is local to this server, and affects only the cost of queries. It typically
 * takes 1% of the size of the blocks that were read. Owned by the state machine's thread.
 */
final class OmittedValues {
    private static final int REVISIONS_PER_BUCKET = 32;
    private static final int BUCKET_LENGTH_MIN = 2;

    private final MeteredState state;
    private final HistoryBlocks blocks;

    /**
     * The index, grouped by the revision that wrote each version. A bucket holds the number of its entries, followed by
     * the entries: {@code fingerprint of the version:4 | low half of the number of the block that holds it:4}.
     */
    private final TreeMap<Long, long[]> buckets = new TreeMap<>();

    /** The closed blocks that are in the index; bit 0 stands for {@link #firstBlock}. */
    private BitSet indexed = new BitSet();

    private long firstBlock;

    /** The closed block that was read last. It often serves consecutive changes. */
    private List<RecordedChange> lastRead = List.of();

    OmittedValues(MeteredState state, HistoryBlocks blocks) {
        this.state = state;
        this.blocks = blocks;
    }

    /** Discards the index, because the state was replaced. */
    void reset() {
        buckets.clear();
        indexed = new BitSet();
        firstBlock = 0;
        lastRead = List.of();
    }

    /**
     * Returns the complete record that a change wrote. Its revision must be readable or available to watches. The result
     * lacks its value if the key's next change has left that {@linkplain Tables#unrecorded unrecorded}.
     *
     * @param workEnd the {@link MeteredState#work} at which to pause, after indexing at least one block
     * @return null if the search paused. Its progress is kept, whichever searches follow
     * @throws PastReader.BrokenChainException if the state does not contain the record
     */
    byte @Nullable [] find(RecordedChange change, long workEnd) {
        forgetDroppedBlocks();
        Key key = change.key();
        long revision = change.revision();
        byte[] record = findInIndex(key, revision);
        if (record != null) {
            return record;
        }
        record = state.get(Tables.keyRecord(key));
        if (record != null && Tables.modRevision(record) == revision) {
            return record;
        }
        int from = (int) Math.max(0, HistoryBlocks.blockOf(change.position()) - firstBlock);
        for (int bit = indexed.nextClearBit(from);
                firstBlock + bit < blocks.openNumber();
                bit = indexed.nextClearBit(bit)) {
            List<RecordedChange> changes = read(firstBlock + bit);
            changes.forEach(this::addToIndex);
            indexed.set(bit);
            record = findIn(changes, key, revision);
            if (record != null || state.work() >= workEnd) {
                return record;
            }
        }
        record = findIn(blocks.read(blocks.openNumber()), key, revision);
        if (record == null) {
            throw new PastReader.BrokenChainException();
        }
        return record;
    }

    private void forgetDroppedBlocks() {
        long oldest = blocks.firstBlockReaching(0);
        if (oldest > firstBlock) {
            indexed = indexed.get((int) Math.min(oldest - firstBlock, indexed.length()), indexed.length());
            firstBlock = oldest;
            buckets.headMap(blocks.dropped() / REVISIONS_PER_BUCKET).clear();
        }
    }

    private void addToIndex(RecordedChange change) {
        long revision = change.revisionOfLargePrevious();
        if (revision == 0 || revision < blocks.dropped()) {
            return;
        }
        long[] bucket = buckets.computeIfAbsent(revision / REVISIONS_PER_BUCKET, absent -> new long[BUCKET_LENGTH_MIN]);
        int entries = (int) ++bucket[0];
        if (entries == bucket.length) {
            bucket = Arrays.copyOf(bucket, 2 * entries - 1);
            buckets.put(revision / REVISIONS_PER_BUCKET, bucket);
        }
        int block = (int) HistoryBlocks.blockOf(change.position());
        bucket[entries] = (long) fingerprint(change.key(), revision) << Integer.SIZE | Integer.toUnsignedLong(block);
    }

    private byte @Nullable [] findInIndex(Key key, long revision) {
        long[] bucket = buckets.get(revision / REVISIONS_PER_BUCKET);
        if (bucket == null) {
            return null;
        }
        state.addWork(bucket[0] * Long.BYTES);
        int fingerprint = fingerprint(key, revision);
        byte[] record = null;
        for (int i = 1; i <= bucket[0] && record == null; i++) {
            if (bucket[i] >> Integer.SIZE == fingerprint) {
                int blocksAfterFirst = (int) bucket[i] - (int) firstBlock;
                record = findIn(read(firstBlock + blocksAfterFirst), key, revision);
            }
        }
        return record;
    }

    private static int fingerprint(Key key, long revision) {
        return (int) StateHash.ofRecord(key.sharedBytes(), Tables.numbers(revision));
    }

    private static byte @Nullable [] findIn(List<RecordedChange> changes, Key key, long revision) {
        for (RecordedChange change : changes) {
            if (change.revisionOfLargePrevious() == revision && change.isChangeOf(key)) {
                return change.before();
            }
        }
        return null;
    }

    private List<RecordedChange> read(long closedBlock) {
        if (lastRead.isEmpty() || HistoryBlocks.blockOf(lastRead.getFirst().position()) != closedBlock) {
            lastRead = blocks.read(closedBlock);
        }
        return lastRead;
    }
}
