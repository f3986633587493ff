package io.balsa.raft;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The in-memory log and hard state of a server in a {@link TestCluster}. */
final class TestLog implements StoredLog {
    private final List<LogEntry> log = new ArrayList<>();
    private EntryId lastCompacted = EntryId.NONE;
    private HardState hardState = HardState.INITIAL;

    HardState hardState() {
        return hardState;
    }

    void write(@Nullable HardState changed, List<LogEntry> entries) {
        if (changed != null) {
            hardState = changed;
        }
        if (!entries.isEmpty()) {
            log.subList(offsetOf(entries.get(0).index()), log.size()).clear();
            log.addAll(entries);
        }
    }

    List<LogEntry> entries() {
        return List.copyOf(log);
    }

    void compactThrough(long index) {
        lastCompacted = log.get(offsetOf(index)).id();
        log.removeIf(entry -> entry.index() <= index);
    }

    void reset(EntryId lastIncluded) {
        log.clear();
        lastCompacted = lastIncluded;
    }

    private int offsetOf(long index) {
        return (int) (index - lastCompacted.index() - 1);
    }

    @Override
    public EntryId lastCompacted() {
        return lastCompacted;
    }

    @Override
    public EntryId last() {
        return log.isEmpty() ? lastCompacted : log.get(log.size() - 1).id();
    }

    @Override
    public long termAt(long index) {
        return log.get(offsetOf(index)).term();
    }

    @Override
    public List<LogEntry> read(long firstIndex, long lastIndex, long bytesMax) {
        List<LogEntry> read = new ArrayList<>();
        long bytes = 0;
        for (LogEntry entry : log.subList(offsetOf(firstIndex), offsetOf(lastIndex) + 1)) {
            bytes += entry.sizeBytes();
            if (!read.isEmpty() && bytes > bytesMax) {
                break;
            }
            read.add(entry);
        }
        return read;
    }

    void loseLastEntry() {
        log.remove(log.size() - 1);
    }
}
