package io.balsa.benchmarks.jmh;

import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Observer;
import io.balsa.node.RevisionListener;
import io.balsa.node.Snapshots;
import io.balsa.node.Timeouts;
import io.balsa.node.TurnBudget;
import io.balsa.node.VoterRecorder;
import io.balsa.node.WriteResult;
import io.balsa.node.loop.Compaction;
import io.balsa.node.loop.Input;
import io.balsa.node.loop.RaftLoop;
import io.balsa.raft.Envelope;
import io.balsa.raft.HardState;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.balsa.raft.Raft;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A cluster without disk, network or threads, for measuring the Raft core, the loop and the state machine. It runs the
 * servers' turns one after another until no work is left. n1 is the leader. Not thread-safe.
 */
final class MemoryCluster {
    private static final int TICKS_UNTIL_ELECTED_MAX = 1_000;
    private static final int TIMEOUT_TICKS = 1_000_000;
    private static final long SEED = 7;

    private final List<RaftLoop> loops = new ArrayList<>();
    private final List<List<Envelope>> arriving = new ArrayList<>();
    private int answered;

    MemoryCluster(int size) {
        List<NodeId> voters = new ArrayList<>();
        for (int i = 1; i <= size; i++) {
            voters.add(new NodeId(i));
            arriving.add(new ArrayList<>());
        }
        SplittableRandom random = new SplittableRandom(SEED);
        for (NodeId self : voters) {
            MemoryStorage storage = new MemoryStorage();
            Raft raft = new Raft(
                    self,
                    "",
                    Membership.of(voters),
                    Timeouts.LAN.toConfig(),
                    random.split(),
                    HardState.INITIAL,
                    storage,
                    0);
            loops.add(new RaftLoop(
                    raft,
                    new KvStateMachine(new TreeState()),
                    new RaftLoop.Disk(
                            storage,
                            Snapshots.NONE,
                            new Compaction(new Compaction.Limits(
                                    Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, 0, Long.MAX_VALUE)),
                            VoterRecorder.NONE),
                    this::send,
                    RevisionListener.NONE,
                    Observer.NONE,
                    new RaftLoop.Clocks(System::nanoTime, System::currentTimeMillis),
                    Timeouts.LAN,
                    TurnBudget.DEFAULT,
                    random.nextLong()));
        }
        elect();
    }

    private void elect() {
        for (int tick = 0; tick < TICKS_UNTIL_ELECTED_MAX; tick++) {
            loops.getFirst().turn(List.of(RaftLoop::tick));
            settle();
            if (loops.getFirst().status().isLeader()) {
                return;
            }
        }
        throw new IllegalStateException("n1 was not elected");
    }

    private void send(List<Envelope> envelopes) {
        for (Envelope envelope : envelopes) {
            arriving.get(envelope.to().value() - 1).add(envelope);
        }
    }

    /** Proposes the commands together and runs turns until all are acknowledged. Returns the number of turns. */
    int write(List<ByteBuffer> commands) {
        answered = 0;
        List<Input> inputs = new ArrayList<>(commands.size());
        for (ByteBuffer command : commands) {
            inputs.add(loop -> loop.write(command.duplicate(), TIMEOUT_TICKS, this::answer));
        }
        loops.getFirst().turn(inputs);
        int turns = 1 + settle();
        if (answered != commands.size()) {
            throw new IllegalStateException(answered + " of " + commands.size() + " writes were answered");
        }
        return turns;
    }

    private void answer(WriteResult result) {
        if (result instanceof WriteResult.Applied) {
            answered++;
        }
    }

    /** Runs turns until no message is in flight and no server has work left. Returns the number of turns. */
    private int settle() {
        int turns = 0;
        boolean busy = true;
        while (busy) {
            busy = false;
            for (int i = 0; i < loops.size(); i++) {
                List<Envelope> arrived = arriving.get(i);
                List<Input> inputs = List.of();
                if (!arrived.isEmpty()) {
                    arriving.set(i, new ArrayList<>());
                    inputs = List.of(loop -> loop.receive(arrived));
                }
                boolean more = loops.get(i).turn(inputs);
                turns++;
                busy |= more || !inputs.isEmpty();
            }
        }
        return turns;
    }
}
