package io.balsa.kv.machine;

import io.balsa.kv.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds what keys held at one revision by following their version chains (see {@link RecordedChange}).
 *
 * <p>A reader serves one request. Its work depends only on the state, so a command can use it with a fixed limit and
 * get the same result on every server. Entries may be applied between calls, but the caller must then check that the
 * revision is still retained. Owned by the state machine's thread.
 */
final class PastReader {
    /** How much of a key's past version the caller needs. Needing less makes the lookup cheaper. */
    enum Need {
        EXISTENCE,
        METADATA,
        VALUE
    }

    /**
     * Thrown if history lacks a change that it should still contain. This server's state has then diverged from that of
     * the other servers, which comparing state hashes will detect.
     */
    static final class BrokenChainException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private static final int CACHED_BLOCKS = 4;
    private static final int STEP_WORK = 512;

    /** Up to this size, reading a record's metadata costs about as much as reading the whole record. */
    private static final int SMALL_RECORD_BYTES = 32 << 10;

    /** The maximum size of {@link #locations}, which then takes about 3 MiB of heap. */
    private static final int LOCATIONS_MAX = 32_768;

    /** Identifies a change by its revision and the hash of its key. Two changes may collide. */
    private record ChangeId(long revision, int keyHash) {}

    final long revision;
    final HistoryBlocks blocks;

    private final MeteredState state;

    /** Recently read closed blocks, indexed by block number modulo the cache size. */
    private final List<List<RecordedChange>> cache = new ArrayList<>(Collections.nCopies(CACHED_BLOCKS, List.of()));

    /**
     * The version of the key at which {@link #find} stopped when it reached its work limit, and at which its next call
     * resumes. Null if no search is unfinished.
     */
    private byte @Nullable [] reached;

    private long blockBytes;

    /** Set once a large record has turned out to be too new, so that no further ones are read in vain. */
    private boolean readsMetadataFirst;

    /** The block number of each change seen so far, so that a large revision is not rescanned for every key. */
    private final Map<ChangeId, Long> locations =
            new TreeMap<>(Comparator.comparingLong(ChangeId::revision).thenComparingInt(ChangeId::keyHash));

    private final int locationsMax;

    /** Creates a reader for a query. */
    PastReader(MeteredState state, HistoryBlocks blocks, long revision) {
        this(state, blocks, revision, LOCATIONS_MAX);
    }

    /**
     * Creates a reader for a transaction, without the {@link #locations} cache. The bytes that a transaction reads from
     * history ({@link #blockBytes()}) count toward its read limit. The cache would reduce them, so replaying an old log
     * entry could turn a rejected transaction into a successful one.
     */
    static PastReader ofCommand(MeteredState state, HistoryBlocks blocks, long revision) {
        return new PastReader(state, blocks, revision, 0);
    }

    private PastReader(MeteredState state, HistoryBlocks blocks, long revision, int locationsMax) {
        this.locationsMax = locationsMax;
        this.state = state;
        this.blocks = blocks;
        this.revision = revision;
    }

    /**
     * Returns the key's version at the revision being read: a record if the key existed, otherwise a tombstone or
     * {@link RecordedChange#NO_VERSION}. The search walks back through the key's history, and may pause. For
     * {@link Need#EXISTENCE}, only {@link RecordedChange#isRecord} of the result is meaningful.
     *
     * @param latest the version to walk back from: the start of the key's record, or its tombstone, as of that revision
     *     or a later one; null to look it up
     * @param workEnd the {@link MeteredState#work} at which to pause, after at least one step
     * @return null if the search paused; the next call must be for the same key
     */
    byte @Nullable [] find(Key key, byte @Nullable [] latest, Need need, long workEnd) {
        byte[] version = reached != null ? reached : start(key, latest, need);
        reached = null;
        boolean stepped = false;
        while (RecordedChange.revisionOf(version) > revision) {
            boolean isRecord = RecordedChange.isRecord(version);
            long created = isRecord ? Tables.createRevision(version) : 0;
            if (isRecord && created <= revision && need == Need.EXISTENCE) {
                break;
            }
            if (stepped && state.work() >= workEnd) {
                reached = version;
                return null;
            }
            // If the key was created after the requested revision, skip its updates and go directly to its creation.
            version = (created > revision ? required(changeAt(key, created)) : changeOf(key, version)).before();
            state.addWork(STEP_WORK + version.length);
            stepped = true;
        }
        return version;
    }

    private byte[] start(Key key, byte @Nullable [] latest, Need need) {
        byte[] known = latest == null && (need != Need.VALUE || readsMetadataFirst) ? metadataOf(key) : latest;
        if (known != null
                && (need != Need.VALUE || !RecordedChange.isRecord(known) || Tables.modRevision(known) > revision)) {
            return known;
        }
        byte[] keyRecord = Tables.keyRecord(key);
        byte[] record = state.get(keyRecord);
        readsMetadataFirst |=
                record != null && record.length > SMALL_RECORD_BYTES && Tables.modRevision(record) > revision;
        // A record takes precedence: a key that was created while history was off may have a stale tombstone.
        byte[] version = record != null ? record : state.get(Tables.tombstoneOf(keyRecord));
        return version != null ? version : RecordedChange.NO_VERSION;
    }

    private byte @Nullable [] metadataOf(Key key) {
        byte[] from = Tables.keyRecord(key);
        List<byte[]> heads = new ArrayList<>(1);
        state.scanHeads(
                from,
                Arrays.copyOf(from, from.length + 1),
                false,
                Tables.KEY_METADATA_BYTES,
                (record, head) -> heads.add(head));
        return heads.isEmpty() ? null : heads.getFirst();
    }

    /** Returns the change that wrote this version of the key. History must still contain it. */
    RecordedChange changeOf(Key key, byte[] version) {
        if (RecordedChange.isRecord(version)) {
            return required(changeAt(key, Tables.modRevision(version)));
        }
        // The version is a tombstone. It stores the position of its delete in history, because searching by revision
        // could mean scanning thousands of deletes.
        long position = RecordedChange.positionOf(version);
        long number = HistoryBlocks.blockOf(position);
        for (RecordedChange change : block(number)) {
            if (change.position() == position && change.revision() == RecordedChange.revisionOf(version)) {
                return change;
            }
        }
        throw new BrokenChainException();
    }

    /** Returns the key's change at exactly this revision, or null if none is recorded. */
    @Nullable
    RecordedChange changeAt(Key key, long changedAt) {
        long first = blocks.firstBlockReaching(changedAt);
        Long knownBlock = locations.isEmpty() ? null : locations.get(new ChangeId(changedAt, key.hashCode()));
        RecordedChange found = knownBlock == null ? null : findIn(block(knownBlock), key, changedAt);
        for (long number = first; found == null && number <= blocks.openNumber(); number++) {
            List<RecordedChange> changes = block(number);
            if (number > first) {
                remember(changes, changedAt, number);
            }
            found = findIn(changes, key, changedAt);
            if (!changes.isEmpty() && changes.getLast().revision() > changedAt) {
                break;
            }
        }
        return found;
    }

    private static @Nullable RecordedChange findIn(List<RecordedChange> changes, Key key, long changedAt) {
        for (RecordedChange change : changes) {
            if (change.revision() == changedAt && change.isChangeOf(key)) {
                return change;
            }
        }
        return null;
    }

    private void remember(List<RecordedChange> changes, long changedAt, long number) {
        for (RecordedChange change : changes) {
            if (change.revision() == changedAt && !change.isDelete() && locations.size() < locationsMax) {
                locations.put(new ChangeId(changedAt, change.key().hashCode()), number);
            }
        }
    }

    /** Returns the size of the blocks read so far, which is the same on every server. */
    long blockBytes() {
        return blockBytes;
    }

    private static RecordedChange required(@Nullable RecordedChange change) {
        if (change == null) {
            throw new BrokenChainException();
        }
        return change;
    }

    private List<RecordedChange> block(long number) {
        if (number == blocks.openNumber()) {
            return blocks.read(number);
        }
        int at = (int) (number % CACHED_BLOCKS);
        List<RecordedChange> cached = cache.get(at);
        if (cached.isEmpty() || HistoryBlocks.blockOf(cached.getFirst().position()) != number) {
            List<RecordedChange> changes = blocks.read(number);
            blockBytes += changes.isEmpty() ? 0 : changes.getLast().end();
            cache.set(at, changes);
        }
        return cache.get(at);
    }
}
