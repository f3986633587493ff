package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.node.Storage;
import io.balsa.raft.EntryId;
import io.balsa.raft.HardState;
import io.balsa.raft.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** An in-memory Raft log with hooks for write latency and for crashes just before or after a write becomes durable. */
final class SimulatedDisk implements Storage {
    /** Lets the server add checks, latency and crashes to each write. */
    interface Hooks {
        /** Called before each write. */
        void writing(SimulatedDisk disk, @Nullable HardState hardState, List<LogEntry> entries);

        /** May throw {@link Crash}. */
        void mayCrash(boolean beforeCommit);

        /** Called before each blocking write and each reset. */
        default void blocks() {}

        /** Starts a background flush, or returns null if the append must block. */
        default @Nullable Flush startFlush(List<LogEntry> entries) {
            return null;
        }
    }

    private final Hooks hooks;
    private static final int COMPACTED_PER_WRITE = 7;

    private final List<LogEntry> log = new ArrayList<>();
    private EntryId lastCompacted = EntryId.NONE;
    private long compactBefore;
    private long entryBytes;
    private final TreeSet<Long> memberships = new TreeSet<>();
    private HardState hardState = HardState.INITIAL;
    private long grantNanosMax;
    private long entriesRead;
    private long entriesReplaced;
    private long entriesCompacted;

    SimulatedDisk(Hooks hooks) {
        this.hooks = hooks;
    }

    /** Records the duration of a read lease grant, and returns the longest one recorded before it. */
    long recordLeaseGrant(long grantNanos) {
        long before = grantNanosMax;
        grantNanosMax = Math.max(before, grantNanos);
        return before;
    }

    @Override
    public HardState hardState() {
        return hardState;
    }

    @Override
    public void write(@Nullable HardState changed, List<LogEntry> entries) {
        hooks.blocks();
        hooks.writing(this, changed, entries);
        hooks.mayCrash(true);
        if (changed != null) {
            hardState = changed;
        }
        if (!entries.isEmpty()) {
            store(entries);
            compactUpTo(entries.get(0).index());
        }
        hooks.mayCrash(false);
    }

    @Override
    public @Nullable Flush startAppend(List<LogEntry> entries, Runnable onDone) {
        return hooks.startFlush(entries);
    }

    /** Makes the entries durable. */
    void store(List<LogEntry> entries) {
        List<LogEntry> replaced = log.subList(offsetOf(entries.get(0).index()), log.size());
        entriesReplaced += replaced.size();
        entryBytes -= bytesOf(replaced);
        replaced.clear();
        log.addAll(entries);
        entryBytes += bytesOf(entries);
        memberships.tailSet(entries.get(0).index(), true).clear();
        for (LogEntry entry : entries) {
            if (entry.kind() == LogEntry.Kind.MEMBERSHIP) {
                memberships.add(entry.index());
            }
        }
    }

    private static long bytesOf(List<LogEntry> entries) {
        return entries.stream().mapToLong(LogEntry::sizeBytes).sum();
    }

    /** Removes some of the entries that are due for compaction and precede {@code index}. */
    void compactUpTo(long index) {
        long before = Math.min(compactBefore, index);
        for (int i = 0; i < COMPACTED_PER_WRITE && lastCompacted.index() + 1 < before; i++) {
            LogEntry first = log.remove(0);
            entryBytes -= first.sizeBytes();
            lastCompacted = first.id();
            entriesCompacted++;
        }
    }

    @Override
    public void truncateBefore(long index) {
        require(
                index <= last().index() + 1,
                "StorageContract",
                "truncation before index %d, but the log ends at %s",
                index,
                last());
        compactBefore = Math.max(compactBefore, index);
    }

    @Override
    public void reset(EntryId lastIncluded) {
        hooks.blocks();
        hooks.mayCrash(true);
        log.clear();
        memberships.clear();
        entryBytes = 0;
        lastCompacted = lastIncluded;
        hooks.mayCrash(false);
    }

    @Override
    public long entryBytes() {
        return entryBytes;
    }

    @Override
    public EntryId lastCompacted() {
        return lastCompacted;
    }

    private int offsetOf(long index) {
        return (int) (index - lastCompacted.index() - 1);
    }

    @Override
    public EntryId last() {
        return idAt(lastCompacted.index() + log.size());
    }

    @Override
    public long termAt(long index) {
        return entry(index).term();
    }

    @Override
    public List<LogEntry> read(long firstIndex, long lastIndex, long bytesMax) {
        require(
                firstIndex > lastCompacted.index() && firstIndex <= lastIndex && lastIndex <= last().index(),
                "StoredLogContract",
                "entries %d to %d were requested, but the log starts after %s and ends at %s",
                firstIndex,
                lastIndex,
                lastCompacted,
                last());
        List<LogEntry> entries = new ArrayList<>();
        long bytes = 0;
        for (long index = firstIndex; index <= lastIndex; index++) {
            LogEntry entry = entry(index);
            bytes += entry.sizeBytes();
            if (!entries.isEmpty() && bytes > bytesMax) {
                break;
            }
            entries.add(entry);
        }
        entriesRead += entries.size();
        return entries;
    }

    LogEntry entry(long index) {
        require(
                index > lastCompacted.index() && index <= lastCompacted.index() + log.size(),
                "StoredLogContract",
                "entry %d was requested, but the log has %d entries after %s",
                index,
                log.size(),
                lastCompacted);
        return log.get(offsetOf(index));
    }

    /** Returns the indexes of the uncompacted membership entries after {@code index}. */
    SortedSet<Long> membershipsAfter(long index) {
        return memberships.tailSet(Math.max(lastCompacted.index(), index) + 1);
    }

    /** Returns the entry's ID, or {@link EntryId#NONE} for index 0. */
    EntryId idAt(long index) {
        return index == lastCompacted.index() ? lastCompacted : entry(index).id();
    }

    /** Returns whether the entry is in the log or has been compacted. */
    boolean contains(EntryId id) {
        return id.index() < lastCompacted.index()
                || (id.index() <= last().index() && idAt(id.index()).equals(id));
    }

    long entriesCompacted() {
        return entriesCompacted;
    }

    long entriesRead() {
        return entriesRead;
    }

    /** Returns the number of entries overwritten by a later leader. */
    long entriesReplaced() {
        return entriesReplaced;
    }

    /** Drops the entries from {@code index} on, as a damaged or rolled-back disk does. */
    void loseFrom(long index) {
        List<LogEntry> lost = log.subList(offsetOf(index), log.size());
        entryBytes -= bytesOf(lost);
        lost.clear();
        memberships.tailSet(index, true).clear();
    }
}
