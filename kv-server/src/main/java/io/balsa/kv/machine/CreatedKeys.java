package io.balsa.kv.machine;

import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Collects from history the keys of a range that were created after a revision. Every other current key existed at that
 * revision, so a count need not read its record. This pays off only for a recent revision, so the work is limited in
 * proportion to the keys that are counted. Owned by the state machine's thread.
 */
final class CreatedKeys {
    private static final int WORK_PER_KEY = 1 << 10;
    private static final long BYTES_MAX = 1 << 20;
    private static final int OVERHEAD_BYTES = 80;

    private final MeteredState state;
    private final HistoryBlocks blocks;
    private final KeyRange range;
    private final long revision;
    private final Set<Key> keys = new TreeSet<>();
    private long bytes;
    private long nextBlock;
    private long allowedWork;

    CreatedKeys(MeteredState state, HistoryBlocks blocks, KeyRange range, long revision) {
        this.state = state;
        this.blocks = blocks;
        this.range = range;
        this.revision = revision;
        this.nextBlock = blocks.firstBlockReaching(revision + 1);
    }

    /** Reads further changes before {@code countedKeys} more keys are counted. Returns whether it has read them all. */
    boolean catchUp(int countedKeys) {
        allowedWork += (long) countedKeys * WORK_PER_KEY;
        while (nextBlock < blocks.openNumber()) {
            if (allowedWork <= 0 || bytes > BYTES_MAX) {
                return false;
            }
            long before = state.work();
            collect(blocks.read(nextBlock++));
            allowedWork -= state.work() - before;
        }
        collect(blocks.read(nextBlock));
        return true;
    }

    private void collect(List<RecordedChange> changes) {
        for (RecordedChange change : changes) {
            if (change.revision() > revision && change.isCreation() && change.isIn(range)) {
                Key key = change.key();
                bytes += keys.add(key) ? OVERHEAD_BYTES + key.length() : 0;
            }
        }
    }

    /** Returns whether the key was created between the revision and the last successful {@link #catchUp}. */
    boolean contains(Key key) {
        return keys.contains(key);
    }
}
