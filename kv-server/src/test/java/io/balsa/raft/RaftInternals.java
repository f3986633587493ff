package io.balsa.raft;

/** Gives the simulation access to a server's log. */
public final class RaftInternals {
    private RaftInternals() {}

    /** Returns the entry at {@code index}, which must exist and not be compacted. */
    public static LogEntry entryAt(Raft raft, long index) {
        return raft.log().read(index, index, Long.MAX_VALUE).get(0);
    }
}
