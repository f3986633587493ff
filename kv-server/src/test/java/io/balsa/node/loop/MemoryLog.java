package io.balsa.node.loop;

import io.balsa.node.Storage;
import io.balsa.raft.EntryId;
import io.balsa.raft.HardState;
import io.balsa.raft.LogEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A minimal in-memory log with injectable failures. It supports neither truncation nor snapshots. */
class MemoryLog implements Storage {
    private final List<LogEntry> entries = new ArrayList<>();
    private HardState hardState = HardState.INITIAL;
    volatile @Nullable RuntimeException failure;
    volatile @Nullable Error bug;

    /** Whether appends run in the background. Such a flush ends only if the loop waits for it, or {@link #isFlushDone} is set. */
    volatile boolean defersAppends;

    volatile boolean isFlushDone;
    volatile long flushNanos;

    @Override
    public HardState hardState() {
        return hardState;
    }

    @Override
    public void write(@Nullable HardState newHardState, List<LogEntry> newEntries) {
        RuntimeException now = failure;
        if (now != null) {
            throw now;
        }
        hardState = newHardState == null ? hardState : newHardState;
        entries.addAll(newEntries);
    }

    @Override
    public @Nullable Flush startAppend(List<LogEntry> newEntries, Runnable onDone) {
        if (!defersAppends) {
            return null;
        }
        isFlushDone = false;
        return new Flush() {
            @Override
            public boolean isDone() {
                return isFlushDone;
            }

            @Override
            public long finish() {
                write(null, newEntries);
                return flushNanos;
            }
        };
    }

    @Override
    public EntryId lastCompacted() {
        return EntryId.NONE;
    }

    @Override
    public EntryId last() {
        return entries.isEmpty()
                ? EntryId.NONE
                : entries.get(entries.size() - 1).id();
    }

    @Override
    public long termAt(long index) {
        return entries.get((int) index - 1).term();
    }

    @Override
    public List<LogEntry> read(long firstIndex, long lastIndex, long bytesMax) {
        return entries.subList((int) firstIndex - 1, (int) lastIndex);
    }

    @Override
    public void truncateBefore(long index) {}

    @Override
    public void reset(EntryId anchor) {
        throw new AssertionError("this log does not support snapshots");
    }

    @Override
    public long entryBytes() {
        Error now = bug;
        if (now != null) {
            throw now;
        }
        return 0;
    }
}
