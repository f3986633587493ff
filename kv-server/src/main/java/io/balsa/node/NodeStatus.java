package io.balsa.node;

import io.balsa.kv.HistoryStatus;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a server knows about itself, at most a tick ago.
 *
 * @param comparisons of this server's state with the others'
 * @param membership the newest in this server's log, committed or not
 * @param members every server of the membership, learners too, in order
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
        List<Member> members) {

    /**
     * Who leads.
     *
     * @param role {@code follower}, {@code pre-candidate}, {@code candidate} or {@code leader}
     * @param leader null when none is known
     * @param changes how often this server saw another leader than before
     */
    public record Leadership(
            String role, long term, @Nullable NodeId leader, long changes) {}

    /**
     * What the log has.
     *
     * @param firstIndex the oldest entry that the log still has, or would have next
     * @param commitIndex the last entry known to be committed
     * @param entryBytes what the log's entries take, about
     */
    public record Log(long firstIndex, long lastIndex, long commitIndex, long entryBytes) {}

    /**
     * What the state has.
     *
     * @param appliedIndex the last entry that is applied
     * @param snapshotIndex what the state holds durably: a snapshot sent now would include entries up to here
     * @param revision the store's revision
     * @param leases how many there are, of locks and of single keys, too
     * @param leasesExpired how many have ended since the start of this process because nobody kept them alive
     * @param fencesRefused how many writes were refused since then because their lock was lost
     * @param history the settings and extent of history
     */
    public record State(
            long appliedIndex,
            long snapshotIndex,
            long revision,
            long leases,
            long leasesExpired,
            long fencesRefused,
            HistoryStatus history) {
        /** Creates the status of a state whose history has never been on. */
        public State(
                long appliedIndex,
                long snapshotIndex,
                long revision,
                long leases,
                long leasesExpired,
                long fencesRefused) {
            this(
                    appliedIndex,
                    snapshotIndex,
                    revision,
                    leases,
                    leasesExpired,
                    fencesRefused,
                    HistoryStatus.NEVER_ENABLED);
        }

        static State of(KvStateMachine machine) {
            return new State(
                    machine.lastApplied(),
                    machine.durableIndex(),
                    machine.revision(),
                    machine.leases(),
                    machine.leasesExpired(),
                    machine.fencesRefused(),
                    machine.history());
        }
    }

    /**
     * What waits.
     *
     * @param writes proposed, not yet answered
     * @param locks places in queues of locks whose owners wait here
     * @param unappliedBytes appended by this leader and not yet applied
     */
    public record Pending(int writes, int reads, int locks, long unappliedBytes) {
        public static final Pending NONE = new Pending(0, 0, 0, 0);
    }

    /**
     * Reads by lease.
     *
     * @param enabled whether this server takes part in them
     * @param held whether it would serve one now
     */
    public record ReadLease(boolean enabled, boolean held) {
        public static final ReadLease OFF = new ReadLease(false, false);
    }

    /**
     * One server of the cluster.
     *
     * @param matchIndex what the leader knows to be on its disk; 0 unless this server leads
     * @param sinceContactMillis since the leader last heard from it; -1 unless this server leads, 0 for itself
     */
    public record Member(NodeId id, long matchIndex, long sinceContactMillis) {}

    /**
     * What came of comparing states.
     *
     * @param equalIndex the last index at which this server's state was what a majority of the voters had; 0: none yet
     * @param made how often it was compared with what a majority had
     * @param differences how often this server, as the leader, found another's to differ
     */
    public record Comparisons(long equalIndex, long made, long differences) {
        /** Of a server that has just started. */
        public static final Comparisons NONE = new Comparisons(0, 0, 0);
    }

    public String role() {
        return leadership.role();
    }

    public long term() {
        return leadership.term();
    }

    /** Null when none is known. */
    public @Nullable NodeId leader() {
        return leadership.leader();
    }

    public boolean isLeader() {
        return id.equals(leader()) && role().equals("leader");
    }
}
