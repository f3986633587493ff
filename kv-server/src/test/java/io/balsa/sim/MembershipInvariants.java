package io.balsa.sim;

import static io.balsa.raft.RaftInternals.entryAt;
import static io.balsa.sim.SimulationFailure.require;

import io.balsa.kv.machine.KvStateMachine;
import io.balsa.raft.EntryId;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.balsa.raft.Raft;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Checks that each server uses the newest membership in its log (Raft thesis §4.1), and that a leader makes one change
 * at a time.
 */
final class MembershipInvariants {
    /** The inputs of a server's last check, which is skipped while they are unchanged. */
    private record CheckInputs(
            SimulatedServer.Incarnation process,
            EntryId lastCompacted,
            EntryId last,
            Membership membership,
            long lastApplied,
            String role) {
        boolean isSameAs(CheckInputs now) {
            return process == now.process
                    && membership.equals(now.membership)
                    && lastApplied == now.lastApplied
                    && last.equals(now.last)
                    && lastCompacted.equals(now.lastCompacted)
                    && role.equals(now.role);
        }
    }

    private final Simulation simulation;
    private final Map<NodeId, CheckInputs> lastInputs = new TreeMap<>();

    MembershipInvariants(Simulation simulation) {
        this.simulation = simulation;
    }

    void check(SimulatedServer server, SimulatedServer.Incarnation process) {
        Raft raft = process.raft;
        CheckInputs now = new CheckInputs(
                process,
                server.disk.lastCompacted(),
                server.disk.last(),
                raft.membership(),
                process.state.lastApplied(),
                raft.role());
        CheckInputs before = lastInputs.put(server.id, now);
        if (before != null && before.isSameAs(now)) {
            return;
        }
        SortedSet<Long> inLog = server.disk.membershipsAfter(0);
        KvStateMachine.RecordedMembership recorded = process.machine.membership();
        long newest = Math.max(inLog.isEmpty() ? 0 : inLog.last(), recorded == null ? 0 : recorded.index());
        require(
                raft.membership().revision() == newest
                        && (newest <= server.disk.lastCompacted().index()
                                || entryAt(raft, newest).membership().equals(raft.membership())),
                "MembershipMatchesLog",
                "%s uses %s, but the newest membership in its log is entry %d",
                server.id,
                raft.membership(),
                newest);
        require(
                !raft.isLeader()
                        || server.disk
                                        .membershipsAfter(simulation.committed.lastIndex())
                                        .size()
                                <= 1,
                "OneChangeAtATime",
                "%s leads with changes at %s, and %d entries are committed",
                server.id,
                inLog,
                simulation.committed.lastIndex());
    }
}
