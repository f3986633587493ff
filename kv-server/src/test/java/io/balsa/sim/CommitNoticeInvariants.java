package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.raft.Envelope;
import io.balsa.raft.Member;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import io.balsa.raft.Raft;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Checks that no follower or learner that has the leader's whole log waits for a heartbeat to learn of a change. */
final class CommitNoticeInvariants implements Checks {
    /** The leader may wait for 1 ms, on a clock that drifts. */
    private static final long DELAY_MICROS_MAX = 2_000;

    /** What a leader has applied and sent in its term. */
    private static final class Term {
        final NavigableMap<Long, Long> dueMicrosByIndex = new TreeMap<>();
        final Map<NodeId, Long> sentCommitIndexes = new HashMap<>();
    }

    private final Simulation simulation;
    private final Map<Long, Term> terms = new HashMap<>();
    private final Map<NodeId, Long> revisions = new HashMap<>();

    CommitNoticeInvariants(Simulation simulation) {
        this.simulation = simulation;
    }

    @Override
    public void sending(SimulatedServer server, Envelope envelope) {
        if (envelope.message() instanceof Message.AppendEntries append) {
            long lastIndex = append.prevLog().index() + append.entries().size();
            term(append.term())
                    .sentCommitIndexes
                    .merge(envelope.to(), Math.min(append.leaderCommit(), lastIndex), Math::max);
        }
    }

    @Override
    public void turnEnded(SimulatedServer server, SimulatedServer.Incarnation process, boolean completed) {
        Raft raft = process.raft;
        Long previous = revisions.put(server.id, process.machine.revision());
        if (!completed || !raft.isLeader()) {
            return;
        }
        long now = simulation.scheduler.nowMicros();
        Term term = term(raft.currentTerm());
        if (previous != null && previous < process.machine.revision()) {
            term.dueMicrosByIndex.putIfAbsent(process.machine.lastApplied(), now + DELAY_MICROS_MAX);
        }
        for (Member member : raft.membership().members()) {
            if (member.id().equals(server.id)
                    || raft.replication().matchIndexOf(member.id())
                            < raft.lastLog().index()) {
                continue;
            }
            Map.Entry<Long, Long> unsent =
                    term.dueMicrosByIndex.higherEntry(term.sentCommitIndexes.getOrDefault(member.id(), 0L));
            require(
                    unsent == null || server.noticeDueMicros(process) <= unsent.getValue(),
                    "NoFollowerWaitsForAHeartbeat",
                    "%s will not tell %s of a change in time (index=deadline: %s)",
                    server.id,
                    member.id(),
                    unsent);
        }
    }

    private Term term(long number) {
        return terms.computeIfAbsent(number, _ -> new Term());
    }
}
