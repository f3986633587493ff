package io.balsa.raft;

import java.util.ArrayList;
import java.util.List;

/**
 * One server's log. The newest entries are cached in memory, older ones are read from disk, and the oldest have been
 * compacted into the state. The index and term of the last compacted entry, {@link #lastCompacted}, remain known (§7). Indexes
 * have no gaps, and terms never decrease.
 *
 * <pre>
 *   1 ... lastCompacted ........... firstCached ......... written ... submitted ....... last
 *   |-- state only --|-- on disk only --|-- memory and disk --|- flushing -|-- memory only --|
 * </pre>
 *
 * <p>The commit index may be anywhere from {@code lastCompacted} on. Only a leader applies entries beyond {@code written}.
 */
final class RaftLog {
    private static final long SCAN_BYTES = 1 << 20;

    private final StoredLog stored;
    private final long cacheBytesMax;
    private final Memberships memberships;
    private final ArrayList<LogEntry> cached = new ArrayList<>();
    private long firstCachedIndex;
    private long cachedBytes;
    private EntryId last;
    private long writtenIndex;
    /** The last entry that is durable or being flushed in the background. */
    private long submittedIndex;
    /** The size of the entries that were appended since the last write began. */
    private long unsubmittedBytes;
    /** Whether the log has changed since the last blocking write in any other way than by appending commands. */
    private boolean needsBlockingWrite;

    private EntryId installed = EntryId.NONE;

    /**
     * @param membership the membership in effect at {@code lastApplied}
     */
    RaftLog(StoredLog stored, long cacheBytesMax, Membership membership, long lastApplied) {
        this.stored = stored;
        this.cacheBytesMax = cacheBytesMax;
        memberships = new Memberships(membership);
        last = stored.last();
        writtenIndex = last.index();
        submittedIndex = writtenIndex;
        firstCachedIndex = last.index() + 1;
        findMemberships(Math.max(lastApplied, membership.revision()));
    }

    private void findMemberships(long after) {
        long index = after;
        while (index < last.index()) {
            for (LogEntry entry : stored.read(index + 1, last.index(), SCAN_BYTES)) {
                trackMembership(entry);
                index = entry.index();
            }
        }
    }

    private void trackMembership(LogEntry entry) {
        if (entry.kind() == LogEntry.Kind.MEMBERSHIP) {
            memberships.appended(entry.membership());
        }
    }

    Memberships memberships() {
        return memberships;
    }

    EntryId last() {
        return last;
    }

    /** Returns the last compacted entry. It is committed and applied, so every later leader has it too. */
    EntryId lastCompacted() {
        EntryId onDisk = stored.lastCompacted();
        return installed.index() > onDisk.index() ? installed : onDisk;
    }

    long lastIndex() {
        return last.index();
    }

    /** Returns the last index that is durable on this server. */
    long writtenIndex() {
        return writtenIndex;
    }

    long termAt(long index) {
        if (index == last.index()) {
            return last.term();
        }
        EntryId lastCompacted = lastCompacted();
        if (index == lastCompacted.index()) {
            return lastCompacted.term();
        }
        Check.that(
                index > lastCompacted.index() && index < last.index(),
                "no entry %d in a log that starts after %s and ends at %s",
                index,
                lastCompacted,
                last);
        return index >= firstCachedIndex ? cachedAt(index).term() : stored.termAt(index);
    }

    EntryId idAt(long index) {
        return new EntryId(index, termAt(index));
    }

    /**
     * Returns whether the log contains this entry. An index before the last compacted entry always matches: it is
     * committed, so the leader has the same entry there (Leader Completeness).
     */
    boolean contains(EntryId id) {
        return id.index() < lastCompacted().index() || (id.index() <= lastIndex() && termAt(id.index()) == id.term());
    }

    /**
     * Returns the last entry at or before {@code limit.index()} whose term is at most {@code limit.term()} (end of
     * §5.3), or {@link EntryId#NONE} if that entry would precede the last compacted one.
     */
    EntryId lastNotAfter(EntryId limit) {
        long lastCompactedIndex = lastCompacted().index();
        long index = Math.min(limit.index(), lastIndex());
        while (index > lastCompactedIndex && termAt(index) > limit.term()) {
            index--;
        }
        return index < lastCompactedIndex || termAt(index) > limit.term() ? EntryId.NONE : idAt(index);
    }

    void append(LogEntry entry) {
        Check.that(entry.index() == lastIndex() + 1, "entry %d does not follow %d", entry.index(), lastIndex());
        Check.that(entry.term() >= last.term(), "the term goes back from %d to %d", last.term(), entry.term());
        cached.add(entry);
        cachedBytes += entry.sizeBytes();
        unsubmittedBytes += entry.sizeBytes();
        last = entry.id();
        needsBlockingWrite |= entry.kind() == LogEntry.Kind.MEMBERSHIP;
        trackMembership(entry);
    }

    /** Appends the new entries of {@code incoming}, first truncating the log at any conflicting entry (§5.3). */
    void reconcile(List<LogEntry> incoming, long commitIndex) {
        for (LogEntry entry : incoming) {
            if (contains(entry.id())) {
                continue;
            }
            if (entry.index() <= lastIndex()) {
                Check.that(
                        entry.index() > commitIndex,
                        "%s conflicts with a committed entry. If another server was started from an older copy of its files,"
                                + " this one has writes that the cluster has lost: keep its data directory, which balsa recover can use",
                        entry.id());
                truncateFrom(entry.index());
            }
            append(entry);
        }
    }

    /** Discards all entries and restarts the log after the last entry of a snapshot. */
    void install(EntryId lastIncluded) {
        cached.clear();
        cachedBytes = 0;
        installed = lastIncluded;
        last = lastIncluded;
        writtenIndex = lastIncluded.index();
        submittedIndex = writtenIndex;
        needsBlockingWrite = true;
        firstCachedIndex = lastIncluded.index() + 1;
        memberships.truncatedFrom(lastIncluded.index() + 1);
    }

    private void truncateFrom(long index) {
        while (!cached.isEmpty() && cached.getLast().index() >= index) {
            cachedBytes -= cached.removeLast().sizeBytes();
        }
        last = idAt(index - 1);
        memberships.truncatedFrom(index);
        firstCachedIndex = Math.min(firstCachedIndex, index);
        writtenIndex = Math.min(writtenIndex, index - 1);
        submittedIndex = Math.min(submittedIndex, index - 1);
        needsBlockingWrite = true;
    }

    /**
     * Returns entries from the start of the range: at least one, and as many as fit in {@code bytesMax}. A read from
     * disk stops before the first cached entry.
     */
    List<LogEntry> read(long firstIndex, long lastIndex, long bytesMax) {
        Check.that(
                lastCompacted().index() < firstIndex && firstIndex <= lastIndex && lastIndex <= lastIndex(),
                "no entries %d to %d in a log that starts after %s and ends at %s",
                firstIndex,
                lastIndex,
                lastCompacted(),
                last);
        if (firstIndex < firstCachedIndex) {
            List<LogEntry> entries = stored.read(firstIndex, Math.min(lastIndex, firstCachedIndex - 1), bytesMax);
            Check.that(
                    !entries.isEmpty() && entries.getFirst().index() == firstIndex,
                    "the disk lost entry %d",
                    firstIndex);
            return entries;
        }
        int from = (int) (firstIndex - firstCachedIndex);
        int to = from;
        long bytes = 0;
        while (firstCachedIndex + to <= lastIndex
                && (to == from || bytes + cached.get(to).sizeBytes() <= bytesMax)) {
            bytes += cached.get(to).sizeBytes();
            to++;
        }
        return List.copyOf(cached.subList(from, to));
    }

    boolean hasUnwritten() {
        return writtenIndex < lastIndex();
    }

    boolean needsBlockingWrite() {
        return needsBlockingWrite;
    }

    boolean isFlushing() {
        return writtenIndex < submittedIndex;
    }

    long submittedIndex() {
        return submittedIndex;
    }

    /** Returns whether the entries that wait for the next write alone exceed the size of the cache. */
    boolean isDiskFarBehind() {
        return unsubmittedBytes > cacheBytesMax;
    }

    /** Returns the entries that are neither durable nor being flushed. */
    List<LogEntry> unsubmitted() {
        return submittedIndex == lastIndex()
                ? List.of()
                : List.copyOf(cached.subList((int) (submittedIndex + 1 - firstCachedIndex), cached.size()));
    }

    /** Records that all entries have been passed to the disk. */
    void submitted() {
        checkIndexOrder();
        submittedIndex = lastIndex();
        unsubmittedBytes = 0;
        needsBlockingWrite = false;
    }

    /** Marks the submitted entries as durable. If the cache is too large, evicts entries that are durable and applied. */
    void written(long lastApplied) {
        writtenIndex = submittedIndex;
        memberships.applied(lastApplied);
        if (cachedBytes > cacheBytesMax) {
            evictUpTo(Math.min(lastApplied, writtenIndex));
            checkIndexOrder();
        }
    }

    private void evictUpTo(long index) {
        int drop = 0;
        // Evict down to half the limit, so that eviction does not run after every write.
        while (drop < cached.size() && cached.get(drop).index() <= index && cachedBytes > cacheBytesMax / 2) {
            cachedBytes -= cached.get(drop).sizeBytes();
            drop++;
        }
        cached.subList(0, drop).clear();
        firstCachedIndex += drop;
    }

    private void checkIndexOrder() {
        long compactedIndex = lastCompacted().index();
        Check.that(
                Math.max(compactedIndex, firstCachedIndex - 1) <= writtenIndex
                        && writtenIndex <= submittedIndex
                        && submittedIndex <= lastIndex(),
                "the log's indexes are out of order: compacted %d, first cached %d, written %d, submitted %d, last %d",
                compactedIndex,
                firstCachedIndex,
                writtenIndex,
                submittedIndex,
                lastIndex());
    }

    private LogEntry cachedAt(long index) {
        return cached.get((int) (index - firstCachedIndex));
    }
}
