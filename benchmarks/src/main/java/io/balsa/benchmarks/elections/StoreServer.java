package io.balsa.benchmarks.elections;

import io.balsa.kv.ChangeListener;
import io.balsa.kv.Command;
import io.balsa.kv.CommandVersions;
import io.balsa.kv.Holder;
import io.balsa.kv.Key;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Consistency;
import io.balsa.node.LockWait;
import io.balsa.node.Observer;
import io.balsa.node.ReadResult;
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
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.balsa.raft.Raft;
import io.balsa.raft.Transition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A Balsa server on a simulated machine, with the real Raft core, state machine, leases and locks. Its clients are the
 * candidates on the same machines, which use it to elect a leader.
 */
final class StoreServer {
    /** A message between servers. It serves all users of the store, so it does not count as an election message. */
    record Traffic(Envelope envelope) implements Payload {
        @Override
        public boolean isRoutine() {
            return true;
        }
    }

    /** A client that waits for a lock to be free. */
    private record Watch(int node, Consumer<Object> reply) {}

    /** The text of the {@link Trace} note for becoming the store's leader. */
    static final String LEADS = "leads the store";

    private static final Compaction.Limits KEEP_ALL =
            new Compaction.Limits(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, 0, Long.MAX_VALUE);

    /** Twice a real server's tick, which gives a heartbeat of 100 ms and an election timeout of 300 to 600 ms. */
    private static final int TICK_MILLIS = 2 * Timeouts.TICK_MILLIS;

    private static final Timeouts TIMEOUTS = Timeouts.LAN;

    /** Longer than any client waits in this simulation. */
    private static final int TIMEOUT_TICKS = 10 * Timing.FAILURE_TIMEOUT / TICK_MILLIS;

    private final Machine machine;
    private final KvStateMachine state;
    private final Raft raft;
    private final RaftLoop loop;
    private final List<Watch> watches = new ArrayList<>();
    private boolean isFree;
    private long holderRevision = -1;
    private int holder;

    StoreServer(Machine machine, StoreDisk disk) {
        this.machine = machine;
        this.state = new KvStateMachine(disk.state(), new ChangeListener() {
            @Override
            public void changed(long revision, byte[] keyRecord, byte @Nullable [] record) {}

            @Override
            public void lockChanged(long revision, byte[] lockRecord, long fence, ByteBuffer value) {
                isFree = fence == 0;
            }

            @Override
            public void replaced(long revision) {}
        });
        List<NodeId> ids = new ArrayList<>();
        for (int id = 1; id <= machine.nodes(); id++) {
            ids.add(new NodeId(id));
        }
        this.raft = new Raft(
                new NodeId(machine.id()),
                "",
                new Membership(0, "", CommandVersions.NEWEST, Membership.of(ids).members()),
                TIMEOUTS.toConfig(),
                machine.random().split(),
                disk.log().hardState(),
                disk.log(),
                state.lastApplied());
        this.loop = new RaftLoop(
                raft,
                state,
                new RaftLoop.Disk(disk.log(), Snapshots.NONE, new Compaction(KEEP_ALL), VoterRecorder.NONE),
                this::send,
                RevisionListener.NONE,
                new Observer() {
                    @Override
                    public void transition(Transition transition) {
                        if (transition.role().equals("leader")) {
                            machine.note(LEADS);
                        }
                    }
                },
                new RaftLoop.Clocks(() -> machine.nowMicros() * 1_000, () -> 0),
                TIMEOUTS,
                TurnBudget.DEFAULT,
                machine.random().nextLong());
    }

    void start() {
        turn(RaftLoop::tick);
        machine.after(TICK_MILLIS, this::start);
    }

    private void send(List<Envelope> envelopes) {
        for (Envelope envelope : envelopes) {
            machine.send(envelope.to().value(), new Traffic(envelope));
        }
    }

    void receive(Traffic traffic) {
        turn(serving -> serving.receive(List.of(traffic.envelope())));
    }

    private void turn(Input input) {
        boolean more = loop.turn(List.of(input));
        while (more) {
            more = loop.turn(List.of());
        }
        if (!watches.isEmpty() && (isFree || !raft.isLeader())) {
            List<Watch> answered = List.copyOf(watches);
            watches.clear();
            answered.forEach(watch -> watch.reply().accept(raft.isLeader() ? StoreClient.FREE : StoreClient.REFUSED));
        }
        isFree = false;
    }

    /** Returns the store's leader as known to this server, or 0 if it knows none. */
    int leader() {
        NodeId leader = raft.leader();
        return leader == null ? 0 : leader.value();
    }

    /** Returns the lock's holder according to this server's applied state, or 0 if it is free. */
    int holder(Key lock) {
        if (state.revision() != holderRevision) {
            holderRevision = state.revision();
            Holder found = ((QueryResult.Lock) state.query(new Query.Lock(lock))).holder();
            holder = found == null ? 0 : found.value().get(0);
        }
        return holder;
    }

    // Client requests. Each gets exactly one response: an outcome, a result, or StoreClient.REFUSED.

    void write(Command command, Consumer<Object> reply) {
        turn(serving -> serving.write(
                CommandCodec.encode(command),
                TIMEOUT_TICKS,
                result -> reply.accept(
                        result instanceof WriteResult.Applied applied ? applied.outcome() : StoreClient.REFUSED)));
    }

    void read(Query query, Consumer<Object> reply) {
        turn(serving -> serving.read(query, Consistency.LINEARIZABLE, TIMEOUT_TICKS, result -> answer(result, reply)));
    }

    /** Responds when the queue entry acquires its lock or is removed, or after the timeout. */
    void awaitLock(long queueEntry, int millis, Consumer<Object> reply) {
        int ticks = millis / TICK_MILLIS;
        turn(serving -> serving.awaitLock(queueEntry, LockWait.CLIENT_RENEWED, ticks, result -> answer(result, reply)));
    }

    private static void answer(ReadResult result, Consumer<Object> reply) {
        reply.accept(result instanceof ReadResult.Served served ? served.result() : StoreClient.REFUSED);
    }

    /** Responds when the lock is free, or after the timeout. */
    void awaitFree(int node, Key lock, int millis, Consumer<Object> reply) {
        Watch watch = new Watch(node, reply);
        watches.add(watch);
        isFree = holder(lock) == 0;
        turn(serving -> {});
        machine.after(millis, () -> {
            if (watches.remove(watch)) {
                reply.accept(StoreClient.STILL_HELD);
            }
        });
    }
}
