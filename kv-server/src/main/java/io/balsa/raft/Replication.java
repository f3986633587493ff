package io.balsa.raft;

/** A read-only view of the leader's replication progress. On other servers, each method returns a default value. */
public final class Replication {
    private final Raft raft;

    Replication(Raft raft) {
        this.raft = raft;
    }

    /**
     * Returns the highest index up to which the log can be compacted without dropping entries that a responsive
     * follower needs. Returns {@link Long#MAX_VALUE} if no follower is responsive or this server is not the leader.
     */
    public long neededIndex() {
        return raft.currentRole() instanceof Leader leader ? leader.snapshots().neededIndex() : Long.MAX_VALUE;
    }

    /** Returns the size of the entries that this leader has appended but not applied, or 0 if it is not the leader. */
    public long unappliedBytes() {
        return raft.currentRole() instanceof Leader leader ? leader.unappliedBytes() : 0;
    }

    /**
     * Returns the leader's last log index if the leader is idle: all entries are committed, and no read or leadership
     * transfer is pending. Otherwise returns -1. A follower's acknowledgement of the returned index causes no work, so
     * it need not wake the Raft thread.
     */
    public long settledIndex() {
        return raft.currentRole() instanceof Leader leader && leader.isSettled()
                ? raft.log().lastIndex()
                : -1;
    }

    /**
     * Returns the index of the first entry of this leader's term, or -1 if this server is not the leader. All entries
     * that earlier leaders committed precede it.
     */
    public long firstIndexOfTerm() {
        return raft.currentRole() instanceof Leader leader ? leader.firstIndex() : -1;
    }

    /** Returns whether this server leads, and has not yet told every peer that {@code index} is committed. */
    public boolean hasUnsentCommit(long index) {
        return raft.currentRole() instanceof Leader leader && !leader.isCommitSent(index);
    }

    /** Returns whether this server leads, and has committed entries that are not on its own disk yet. */
    public boolean isAheadOfDisk() {
        return raft.isLeader() && raft.commitIndex() > raft.log().writtenIndex();
    }

    /** Returns the last index known to be replicated on that server's disk, or 0 if this server is not the leader. */
    public long matchIndexOf(NodeId server) {
        return raft.currentRole() instanceof Leader leader ? leader.matchIndexOf(server) : 0;
    }

    /** Returns the ticks since that server last responded, or -1 if this server is not the leader. */
    public long ticksSinceContact(NodeId server) {
        return raft.currentRole() instanceof Leader leader ? leader.ticksSinceContact(server) : -1;
    }

    /** Returns whether this leader has found that a follower lacks entries that it has acknowledged. */
    public boolean hasLostEntries(NodeId server) {
        return raft.currentRole() instanceof Leader leader
                && !server.equals(raft.self())
                && leader.progressOf(server).logLoss.isConfirmed();
    }
}
