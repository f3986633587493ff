package io.balsa.sim;

import static io.balsa.raft.RaftInternals.entryAt;
import static io.balsa.sim.SimulationFailure.require;

import io.balsa.node.NodeStatus;
import io.balsa.raft.EntryId;
import io.balsa.raft.Envelope;
import io.balsa.raft.HardState;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.balsa.raft.Raft;
import io.balsa.raft.Transition;
import io.balsa.report.elections.Election;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the five safety properties in Figure 3 of the Raft paper, and Balsa's additional guarantees, at every message,
 * write, commit and turn. Each check is incremental. See also {@link MessageInvariants} and
 * {@link MembershipInvariants}.
 */
final class Invariants implements Checks {
    private static final int SPOT_CHECK_INTERVAL_TURNS = 8;

    /** The state of a process at the previous check. */
    private static final class Observation {
        long commitIndex;
        Membership membership = Membership.NONE;
        long currentTerm;
        long leaderTerm;
        EntryId leaderLast = EntryId.NONE;
        long revision;
        long spotIndex;
        long turns;
    }

    private record Predecessor(long term, ByteBuffer command) {}

    private final Simulation simulation;
    private final MessageInvariants messages;
    private final ReadInvariants reads;
    private final Checks notices;
    private final MembershipInvariants memberships;
    private final Map<NodeId, Observation> observations = new TreeMap<>();
    private final TreeMap<Long, NodeId> leaderOfTerm = new TreeMap<>();
    private final Map<EntryId, Predecessor> entries = new HashMap<>();
    private boolean hasAppliedAhead;

    Invariants(Simulation simulation) {
        this.simulation = simulation;
        messages = new MessageInvariants(simulation);
        reads = new ReadInvariants(simulation);
        notices = simulation.allows(Feature.COMMIT_NOTICES) ? new CommitNoticeInvariants(simulation) : new Checks() {};
        memberships = new MembershipInvariants(simulation);
    }

    private Observation lastObservation(SimulatedServer server) {
        return observations.computeIfAbsent(server.id, id -> new Observation());
    }

    @Override
    public void started(SimulatedServer server, SimulatedServer.Incarnation process) {
        Observation fresh = new Observation();
        fresh.commitIndex = process.raft.commitIndex();
        fresh.revision = revisionFloor(server, process);
        observations.put(server.id, fresh);
        require(
                fresh.commitIndex <= simulation.committed.lastIndex(),
                "StateMachineSafety",
                "%s restarts with %d entries applied, %d are committed",
                server.id,
                fresh.commitIndex,
                simulation.committed.lastIndex());
        require(
                process.raft.currentTerm() == server.disk.hardState().currentTerm(),
                "Monotonicity",
                "%s restarts in term %d, but its disk has %s",
                server.id,
                process.raft.currentTerm(),
                server.disk.hardState());
    }

    @Override
    public void observe(SimulatedServer server, SimulatedServer.Incarnation process) {
        Raft raft = process.raft;
        Observation last = lastObservation(server);
        require(
                raft.currentTerm() >= last.currentTerm,
                "Monotonicity",
                "%s goes back from term %d to %d",
                server.id,
                last.currentTerm,
                raft.currentTerm());
        last.currentTerm = raft.currentTerm();
        Membership before = last.membership;
        last.membership = raft.membership();
        long commitIndex = raft.commitIndex();
        if (raft.isLeader() && server.diverged()) {
            simulation.committed.termsOfDivergedLeaders.add(raft.currentTerm());
        }
        require(
                commitIndex >= last.commitIndex,
                "Monotonicity",
                "%s goes back from commitIndex %d to %d",
                server.id,
                last.commitIndex,
                commitIndex);
        if (commitIndex == last.commitIndex) {
            return;
        }
        EntryId lastCompacted = raft.lastCompacted();
        if (commitIndex <= lastCompacted.index()) {
            last.commitIndex = commitIndex; // A snapshot advanced the commit index.
            return;
        }
        require(
                !raft.isLeader() || entryAt(raft, commitIndex).term() == raft.currentTerm(),
                "LeaderCommitsOwnTerm",
                "%s commits %s in term %d",
                server.id,
                entryAt(raft, commitIndex).id(),
                raft.currentTerm());
        // The current term may be too high: a leader can commit and then learn of a later term in the same turn.
        long inTerm = entryAt(raft, commitIndex).term();
        for (long index = Math.max(last.commitIndex, lastCompacted.index()) + 1; index <= commitIndex; index++) {
            checkCommitted(server, entryAt(raft, index), inTerm, List.of(before, raft.membership()));
        }
        last.commitIndex = commitIndex;
    }

    /** @param possibleMemberships the memberships that may have been in effect when the entry was committed */
    private void checkCommitted(
            SimulatedServer server, LogEntry entry, long inTerm, List<Membership> possibleMemberships) {
        if (entry.index() <= simulation.committed.lastIndex()) {
            LogEntry first = simulation.committed.entry(entry.index());
            require(
                    first.equals(entry),
                    "StateMachineSafety",
                    "%s commits %s where %s is committed",
                    server.id,
                    entry.id(),
                    first.id());
            return;
        }
        require(
                possibleMemberships.stream().anyMatch(membership -> isOnMajority(membership, entry, inTerm)),
                "CommittedIsOnAMajority",
                "%s commits %s, which no majority of the voters' disks holds in its term: %s",
                server.id,
                entry.id(),
                possibleMemberships);
        simulation.recordCommit(entry, inTerm);
    }

    /** Returns whether a majority of voters stored the entry, including disks that have since been wiped. */
    private boolean isOnMajority(Membership membership, LogEntry entry, long inTerm) {
        long copies = membership.members().stream()
                .filter(Member::isVoter)
                .filter(voter -> {
                    SimulatedDisk disk = simulation.disk(voter.directoryId());
                    return disk.contains(entry.id()) && disk.hardState().currentTerm() >= inTerm;
                })
                .count();
        return copies * 2 > membership.voters().size();
    }

    @Override
    public void turnEnded(SimulatedServer server, SimulatedServer.Incarnation process, boolean completed) {
        observe(server, process);
        Raft raft = process.raft;
        reads.turnEnded(server, process, completed);
        notices.turnEnded(server, process, completed);
        checkCompaction(server, process);
        if (raft.isLeader()) {
            checkLeader(server, raft);
            checkLeaseIsExclusive(server, raft.currentTerm());
        }
        if (completed) {
            checkMemoryMatchesDisk(server, raft);
            memberships.check(server, process);
        }
        long bytesMax = simulation.faults.config.unappliedBytesMax() + simulation.payloadBytesMax + 500;
        require(
                raft.replication().unappliedBytes() <= bytesMax
                        || raft.replication().unappliedBytes() <= bytesMax + unappliedMembershipBytes(server, process),
                "UnappliedIsBounded",
                "%s has %d bytes unapplied",
                server.id,
                raft.replication().unappliedBytes());
    }

    /**
     * Membership changes are exempt from the limit on unapplied bytes, because pending commands may need them to
     * commit.
     */
    private static long unappliedMembershipBytes(SimulatedServer server, SimulatedServer.Incarnation process) {
        return server.disk.membershipsAfter(process.state.lastApplied()).stream()
                .mapToLong(index -> server.disk.entry(index).sizeBytes())
                .sum();
    }

    /** Checks that the durable state covers all compacted entries, so that a restart or snapshot leaves no gap. */
    private void checkCompaction(SimulatedServer server, SimulatedServer.Incarnation process) {
        EntryId lastCompacted = server.disk.lastCompacted();
        require(
                lastCompacted.index() <= process.state.durableIndex(),
                "NoHoleInTheLog",
                "%s compacted its log up to %s, but its state is durable only up to %d",
                server.id,
                lastCompacted,
                process.state.durableIndex());
        simulation.committed.checkSnapshot(server.id.toString(), lastCompacted);
        simulation.committed.checkSnapshot(server.id.toString(), process.raft.lastCompacted());
    }

    @Override
    public void checkpointed(SimulatedServer server, SimulatedServer.Incarnation process) {
        require(
                process.state.durableIndex() <= server.disk.last().index(),
                "StoredStateIsLogged",
                "%s stores its state up to entry %d, but its log ends at %s",
                server.id,
                process.state.durableIndex(),
                server.disk.last());
        simulation.committed.checkStateHash(server, process, process.machine.lastApplied());
    }

    @Override
    public void installed(
            SimulatedServer server, SimulatedServer.Incarnation process, EntryId lastIncluded, long appliedBefore) {
        simulation.committed.checkSnapshot(server.id.toString(), lastIncluded);
        require(
                lastIncluded.index() > appliedBefore,
                "Monotonicity",
                "%s replaces its state at index %d with a snapshot up to %s",
                server.id,
                appliedBefore,
                lastIncluded);
        require(
                !server.disk.contains(lastIncluded),
                "InstallOnlyWhatIsMissing",
                "%s installs a snapshot up to %s, which its log up to %s contains",
                server.id,
                lastIncluded,
                server.disk.last());
        simulation.committed.checkStateHash(server, process.state, lastIncluded.index());
    }

    private void checkLeader(SimulatedServer server, Raft raft) {
        long term = raft.currentTerm();
        checkElectionSafety(server.id, term);
        Observation last = lastObservation(server);
        if (last.leaderTerm != term) {
            last.leaderTerm = term;
            long index = simulation.committed.lastIndexCommittedBefore(term);
            require(
                    index == 0
                            || raft.contains(simulation.committed.entry(index).id()),
                    "LeaderCompleteness",
                    "%s leads term %d with the log %s, without entry %d",
                    server.id,
                    term,
                    raft.lastLog(),
                    index);
        } else {
            EntryId before = last.leaderLast;
            require(
                    raft.contains(before),
                    "LeaderAppendOnly",
                    "%s led term %d up to %s and now up to %s",
                    server.id,
                    term,
                    before,
                    raft.lastLog());
        }
        last.leaderLast = raft.lastLog();
    }

    private void checkElectionSafety(NodeId leader, long term) {
        NodeId first = leaderOfTerm.putIfAbsent(term, leader);
        require(
                first == null || first.equals(leader),
                "ElectionSafety",
                "%s and %s both lead term %d",
                first,
                leader,
                term);
    }

    @Override
    public void journal(SimulatedServer server, NodeStatus status, List<Election> elections) {
        // After a membership change, the quorum size of past elections is unknown.
        int voters = status.membership().revision() == 0 ? simulation.faults.servers : 0;
        JournalInvariants.check(voters, leaderOfTerm, status, elections);
    }

    /** Checks that the term, vote and log in memory match the disk. Entry contents are only spot-checked. */
    private void checkMemoryMatchesDisk(SimulatedServer server, Raft raft) {
        HardState hardState = server.disk.hardState();
        require(
                hardState.equals(new HardState(raft.currentTerm(), raft.votedFor())),
                "MemoryMatchesDisk",
                "%s is in term %d, but its disk has %s",
                server.id,
                raft.currentTerm(),
                hardState);
        EntryId onDisk = server.disk.last();
        if (onDisk.index() == 0) {
            return;
        }
        // A new leader may not have written its no-op entry yet.
        boolean same = (raft.isLeader() || server.flushes.mayLag())
                ? raft.contains(onDisk)
                : raft.lastLog().equals(onDisk);
        require(same, "MemoryMatchesDisk", "%s has %s in memory and %s on disk", server.id, raft.lastLog(), onDisk);
        Observation last = lastObservation(server);
        if (++last.turns % SPOT_CHECK_INTERVAL_TURNS != 0) {
            return;
        }
        long compactedIndex = server.disk.lastCompacted().index();
        if (compactedIndex == onDisk.index()) {
            return;
        }
        last.spotIndex = Math.max(last.spotIndex % onDisk.index(), compactedIndex) + 1;
        require(
                entryAt(raft, last.spotIndex).equals(server.disk.entry(last.spotIndex)),
                "MemoryMatchesDisk",
                "%s reads entry %d differently from memory and disk",
                server.id,
                last.spotIndex);
    }

    @Override
    public void transition(SimulatedServer server, Transition transition) {
        if (transition.role().equals("leader")) {
            checkElectionSafety(server.id, transition.term());
            simulation.servers().stream().filter(SimulatedServer::isLeader).forEach(other -> {
                SimulatedServer.Incarnation process = other.process();
                if (process != null) {
                    checkLeaseIsExclusive(other, process.raft.currentTerm());
                }
            });
        }
    }

    /** Checks that no other leader is elected while a read lease is valid, even if its holder is paused. */
    private void checkLeaseIsExclusive(SimulatedServer server, long term) {
        require(
                leaderOfTerm.tailMap(term, false).isEmpty() || !server.holdsLease(),
                "LeaseIsExclusive",
                "%s holds a lease in term %d, and leaders of later terms are %s",
                server.id,
                term,
                leaderOfTerm.tailMap(term, false));
    }

    /** Checks that a write neither lowers the term, changes a vote, leaves a gap nor replaces a committed entry. */
    @Override
    public void writing(SimulatedServer server, @Nullable HardState changed, List<LogEntry> written) {
        HardState before = server.disk.hardState();
        if (changed != null) {
            require(
                    changed.currentTerm() >= before.currentTerm(),
                    "Monotonicity",
                    "%s writes %s over %s",
                    server.id,
                    changed,
                    before);
            require(
                    changed.currentTerm() > before.currentTerm()
                            || before.votedFor() == null
                            || before.votedFor().equals(changed.votedFor()),
                    "OneVotePerTerm",
                    "%s writes %s over %s",
                    server.id,
                    changed,
                    before);
        }
        if (written.isEmpty()) {
            return;
        }
        long first = written.get(0).index();
        require(
                first <= server.disk.last().index() + 1,
                "NoHoleInTheLog",
                "%s writes entry %d, but its log ends at %s",
                server.id,
                first,
                server.disk.last());
        checkNothingCommittedIsReplaced(server, written);
        EntryId previous = server.disk.idAt(first - 1);
        for (LogEntry entry : written) {
            checkLogMatching(server, previous, entry);
            previous = entry.id();
        }
    }

    /**
     * Checks that a server keeps a committed entry once it has reached the term of the commit. Before that, its copy
     * was not part of the quorum, and a delayed message from an intermediate leader may overwrite it. A later leader
     * may restore the entry in the same turn, so rewriting an identical entry is allowed.
     */
    private void checkNothingCommittedIsReplaced(SimulatedServer server, List<LogEntry> written) {
        long first = written.get(0).index();
        long last = Math.min(
                server.disk.last().index(),
                simulation.committed.lastIndexCommittedBefore(
                        server.disk.hardState().currentTerm() + 1));
        for (long index = first; index <= last; index++) {
            LogEntry committed = simulation.committed.entry(index);
            int at = (int) (index - first);
            require(
                    !server.disk.entry(index).equals(committed)
                            || (at < written.size() && written.get(at).equals(committed)),
                    "NothingCommittedIsReplaced",
                    "%s replaces its log from %d on, and with it %s, which is committed",
                    server.id,
                    first,
                    committed.id());
        }
    }

    /**
     * Checks that entries with equal IDs have equal commands and predecessors, which by induction implies equal log
     * prefixes.
     */
    private void checkLogMatching(SimulatedServer server, EntryId previous, LogEntry entry) {
        require(
                entry.index() == previous.index() + 1 && entry.term() >= previous.term(),
                "NoHoleInTheLog",
                "%s writes %s directly after %s",
                server.id,
                entry.id(),
                previous);
        Predecessor actual = new Predecessor(previous.term(), entry.command());
        Predecessor first = entries.putIfAbsent(entry.id(), actual);
        require(
                first == null || first.equals(actual),
                "LogMatching",
                "%s disagrees with another server on entry %s or its predecessor",
                server.id,
                entry.id());
    }

    @Override
    public void applied(SimulatedServer server, SimulatedServer.Incarnation process, long index) {
        Observation last = lastObservation(server);
        require(
                index <= last.commitIndex,
                "StateMachineSafety",
                "%s applies entry %d with %d committed",
                server.id,
                index,
                last.commitIndex);
        EntryId id = simulation.committed.entry(index).id();
        if (!server.disk.contains(id)) {
            // A leader may finish a partly applied entry in the turn in which it steps down.
            require(
                    id.term() == last.leaderTerm,
                    "AppliedIsWritten",
                    "%s applies %s, which is neither its own nor on its disk",
                    server.id,
                    id);
            simulation.count("applied ahead of the disk");
            if (!hasAppliedAhead) {
                hasAppliedAhead = true;
                simulation.count("runs that applied ahead of the disk");
            }
        }
        require(
                process.machine.revision() >= last.revision,
                "Monotonicity",
                "%s goes back from revision %d to %d",
                server.id,
                last.revision,
                process.machine.revision());
        last.revision = revisionFloor(server, process);
    }

    /**
     * Returns the lowest revision that the server may report later: 0 if it has diverged, because a repair can lower
     * it.
     */
    private static long revisionFloor(SimulatedServer server, SimulatedServer.Incarnation process) {
        return server.isSuspect() ? 0 : process.machine.revision();
    }

    @Override
    public void sending(SimulatedServer server, Envelope envelope) {
        messages.sending(server, envelope);
        reads.sending(server, envelope);
        notices.sending(server, envelope);
    }

    @Override
    public void sent(SimulatedServer server, List<Envelope> envelopes) {
        messages.sent(server, envelopes);
    }

    @Override
    public void received(SimulatedServer server, Envelope envelope) {
        messages.received(server, envelope);
        reads.received(server, envelope);
    }
}
