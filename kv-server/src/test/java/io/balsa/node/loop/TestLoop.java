package io.balsa.node.loop;

import io.balsa.kv.CommandVersions;
import io.balsa.kv.MemoryState;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Observer;
import io.balsa.node.RevisionListener;
import io.balsa.node.Snapshots;
import io.balsa.node.Storage;
import io.balsa.node.Timeouts;
import io.balsa.node.Transport;
import io.balsa.node.TurnBudget;
import io.balsa.node.VoterRecorder;
import io.balsa.raft.HardState;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.balsa.raft.Raft;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/** Creates {@link RaftLoop}s that start empty and never compact their log. */
final class TestLoop {
    private TestLoop() {}

    /** Creates the loop of the first of the {@code voters}. */
    static RaftLoop of(
            KvStateMachine stateMachine, Storage log, Transport transport, Observer observer, NodeId... voters) {
        return of(stateMachine, log, VoterRecorder.NONE, transport, observer, voters);
    }

    static RaftLoop of(
            KvStateMachine stateMachine,
            Storage log,
            VoterRecorder voterRecorder,
            Transport transport,
            Observer observer,
            NodeId... voters) {
        return of(stateMachine, log, voterRecorder, transport, observer, System::nanoTime, voters);
    }

    static RaftLoop of(
            KvStateMachine stateMachine,
            Storage log,
            VoterRecorder voterRecorder,
            Transport transport,
            Observer observer,
            LongSupplier nanoClock,
            NodeId... voters) {
        return of(
                stateMachine,
                log,
                voterRecorder,
                transport,
                RevisionListener.NONE,
                observer,
                nanoClock,
                () -> 0,
                TurnBudget.DEFAULT,
                voters);
    }

    static RaftLoop of(
            KvStateMachine stateMachine,
            Storage log,
            VoterRecorder voterRecorder,
            Transport transport,
            RevisionListener revisionListener,
            Observer observer,
            LongSupplier nanoClock,
            LongSupplier wallClock,
            TurnBudget budget,
            NodeId... voters) {
        Membership atFloor = new Membership(
                0, "", CommandVersions.FLOOR, Membership.of(voters).members());
        return of(
                stateMachine,
                log,
                voterRecorder,
                transport,
                revisionListener,
                observer,
                new RaftLoop.Clocks(nanoClock, wallClock),
                budget,
                voters[0],
                atFloor);
    }

    /** Starts at the initial command version. The other loops start at the floor, so their logs have no entry for it. */
    static RaftLoop ofNewCluster(Storage log, Transport transport, NodeId... voters) {
        return of(
                new KvStateMachine(new MemoryState()),
                log,
                VoterRecorder.NONE,
                transport,
                RevisionListener.NONE,
                Observer.NONE,
                new RaftLoop.Clocks(System::nanoTime, () -> 0),
                TurnBudget.DEFAULT,
                voters[0],
                Membership.of(voters));
    }

    private static RaftLoop of(
            KvStateMachine stateMachine,
            Storage log,
            VoterRecorder voterRecorder,
            Transport transport,
            RevisionListener revisionListener,
            Observer observer,
            RaftLoop.Clocks clocks,
            TurnBudget budget,
            NodeId self,
            Membership membership) {
        Raft raft = new Raft(
                self, "", membership, Timeouts.LAN.toConfig(), new SplittableRandom(1), HardState.INITIAL, log, 0);
        return new RaftLoop(
                raft,
                stateMachine,
                new RaftLoop.Disk(
                        log,
                        Snapshots.NONE,
                        new Compaction(new Compaction.Limits(1_000_000, 1 << 30, 1 << 30, 1_000_000, 0, 1 << 30)),
                        voterRecorder),
                transport,
                revisionListener,
                observer,
                clocks,
                Timeouts.LAN,
                budget,
                1);
    }
}
