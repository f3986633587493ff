package io.balsa.node;

import io.balsa.kv.HistoryStatus;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.balsa.raft.Raft;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of a server's status, refreshed at every tick and before the Raft loop sleeps.
 *
 * @param comparisons the results of comparing this server's state hash with those of its peers
 * @param membership the latest membership in this server's log, whether committed or not
 * @param members the replication progress of all voters and learners, in membership order
 */
public record NodeStatus(
        NodeId id,
        Leadership leadership,
        Log log,
        State state,
        Pending pending,
        ReadLease readLease,
        Comparisons comparisons,
        Membership membership,
        List<Member> members,
        Data data) {

    /** The condition of this server's copy of the data. */
    public enum Data {
        /** It has everything that was committed a few seconds ago. */
        CURRENT,
        /** It is catching up, or has not heard from a leader recently. */
        BEHIND,
        /** The files of its store were deleted or moved, so the data would not survive a restart. */
        MISSING
    }

    /**
     * The server's role and its view of the leader.
     *
     * @param role {@code follower}, {@code pre-candidate}, {@code candidate} or {@code leader}
     * @param leader the current leader, or null if none is known
     * @param changes the number of leader changes that this server has seen
     */
    public record Leadership(
            String role, long term, @Nullable NodeId leader, long changes) {}

    /**
     * The extent of the Raft log.
     *
     * @param firstIndex the index after the last compacted entry
     * @param commitIndex the index of the last entry known to be committed
     * @param entryBytes the approximate size of all entries
     */
    public record Log(long firstIndex, long lastIndex, long commitIndex, long entryBytes) {}

    /**
     * The status of the state machine.
     *
     * @param appliedIndex the index of the last applied entry
     * @param snapshotIndex the index of the last durable checkpoint, which a snapshot sent now would contain
     * @param revision the store's revision
     * @param leases the number of leases, including those that belong to locks and to single keys
     * @param leasesExpired the number of leases that have expired since this process started
     * @param fencesRejected the number of writes rejected for a stale fencing token since this process started
     * @param history the settings and extent of history
     */
    public record State(
            long appliedIndex,
            long snapshotIndex,
            long revision,
            long leases,
            long leasesExpired,
            long fencesRejected,
            HistoryStatus history) {
        /** Creates a status for a state machine in which history has never been enabled. */
        public State(
                long appliedIndex,
                long snapshotIndex,
                long revision,
                long leases,
                long leasesExpired,
                long fencesRejected) {
            this(
                    appliedIndex,
                    snapshotIndex,
                    revision,
                    leases,
                    leasesExpired,
                    fencesRejected,
                    HistoryStatus.NEVER_ENABLED);
        }

        public static State of(KvStateMachine machine) {
            return new State(
                    machine.lastApplied(),
                    machine.storage().durableIndex(),
                    machine.revision(),
                    machine.leases().count(),
                    machine.leases().expired(),
                    machine.leases().fencesRejected(),
                    machine.history().status());
        }
    }

    /**
     * The requests that are in progress on this server.
     *
     * @param writes the number of writes that have no result yet
     * @param locks the number of requests that wait for a lock
     * @param unappliedBytes the size of the entries that this leader has appended and not yet applied
     */
    public record Pending(int writes, int reads, int locks, long unappliedBytes) {
        public static final Pending NONE = new Pending(0, 0, 0, 0);
    }

    /**
     * The status of lease reads.
     *
     * @param enabled whether lease reads are enabled on this server
     * @param held whether this server currently holds a valid read lease
     */
    public record ReadLease(boolean enabled, boolean held) {
        public static final ReadLease OFF = new ReadLease(false, false);
    }

    /**
     * The replication progress of one member, as seen by the leader.
     *
     * @param matchIndex the highest index known to be stored on the member, or 0 if this server is not the leader
     * @param sinceContactMillis the time since the member last responded, 0 for the leader itself, or -1 if this server
     *     is not the leader
     * @param hasLostEntries whether the member lacks entries that it has acknowledged, and has yet to replace its store
     */
    public record Member(NodeId id, long matchIndex, long sinceContactMillis, boolean hasLostEntries) {
        public Member(NodeId id, long matchIndex, long sinceContactMillis) {
            this(id, matchIndex, sinceContactMillis, false);
        }
    }

    /**
     * The results of comparing state hashes between servers to detect divergence.
     *
     * @param equalIndex the last index at which this server's hash matched the majority's, or 0 if it never has
     * @param made the number of times that this server's hash was compared with the majority's
     * @param differences the number of mismatches that this server has found as the leader
     */
    public record Comparisons(long equalIndex, long made, long differences) {
        public static final Comparisons NONE = new Comparisons(0, 0, 0);
    }

    public NodeStatus with(Leadership changed) {
        return new NodeStatus(id, changed, log, state, pending, readLease, comparisons, membership, members, data);
    }

    public String role() {
        return leadership.role();
    }

    public long term() {
        return leadership.term();
    }

    /** Returns the current leader, or null if none is known. */
    public @Nullable NodeId leader() {
        return leadership.leader();
    }

    public boolean isLeader() {
        return id.equals(leader()) && role().equals("leader");
    }

    /** Creates a status from the given parts and the current state of {@code raft}. */
    public static NodeStatus of(
            Raft raft, Leadership leadership, long logBytes, State state, Pending pending, Data data) {
        List<Member> members = new ArrayList<>();
        for (var member : raft.membership().members()) {
            long sinceContactMillis =
                    raft.isLeader() ? raft.replication().ticksSinceContact(member.id()) * Timeouts.TICK_MILLIS : -1;
            members.add(new Member(
                    member.id(),
                    raft.replication().matchIndexOf(member.id()),
                    sinceContactMillis,
                    raft.replication().hasLostEntries(member.id())));
        }
        return new NodeStatus(
                raft.self(),
                leadership,
                new Log(raft.lastCompacted().index() + 1, raft.lastLog().index(), raft.commitIndex(), logBytes),
                state,
                pending,
                new ReadLease(raft.readLeases().isOn(), raft.readLeases().readIndex() >= 0),
                new Comparisons(
                        raft.digests().lastMatchedIndex(),
                        raft.digests().comparisons(),
                        raft.digests().differences()),
                raft.membership(),
                List.copyOf(members),
                data);
    }
}
