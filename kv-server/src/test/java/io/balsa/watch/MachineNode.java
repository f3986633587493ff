package io.balsa.watch;

import io.balsa.kv.Access;
import io.balsa.kv.Query;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.ChangeResult;
import io.balsa.node.Consistency;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.WriteRequest;
import io.balsa.node.WriteResult;
import io.balsa.raft.Membership;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.NodeId;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Serves reads from a state machine that somebody else drives; or drives it itself, once it leads. */
public final class MachineNode implements Node {
    private static final NodeId SELF = new NodeId(1);

    private final KvStateMachine machine;
    private final Executor turns;
    private @Nullable NodeId leader = SELF;
    private boolean isHeard = true;
    private boolean leads;

    /** @param turns runs what is read, when it is due */
    public MachineNode(KvStateMachine machine, Executor turns) {
        this.machine = machine;
        this.turns = turns;
    }

    /** Without one, linearizable reads are refused. */
    public void hasLeader(boolean has) {
        leader = has ? SELF : null;
    }

    /** While it is not, linearizable reads are refused though there is a leader. */
    public void isHeard(boolean heard) {
        isHeard = heard;
    }

    /** From here on it applies what it is given. */
    public void lead() {
        leads = true;
    }

    @Override
    public void read(Query query, Consistency consistency, long timeoutMillis, Consumer<ReadResult> reply) {
        turns.execute(() -> {
            boolean served = (leader != null && isHeard) || consistency == Consistency.STALE;
            reply.accept(
                    served
                            ? new ReadResult.Served(machine.query(query), consistency, leader, 1)
                            : new ReadResult.Refused(leader == null ? Refusal.NO_LEADER : Refusal.TIMEOUT, leader, 1));
        });
    }

    @Override
    public Access access() {
        return machine.access();
    }

    @Override
    public NodeStatus status() {
        return new NodeStatus(
                SELF,
                new NodeStatus.Leadership(leads ? "leader" : "follower", 1, leader, 1),
                new NodeStatus.Log(1, 1, 1, 0),
                new NodeStatus.State(1, 1, machine.revision(), 0, 0, 0),
                NodeStatus.Pending.NONE,
                new NodeStatus.ReadLease(false, false),
                NodeStatus.Comparisons.NONE,
                Membership.NONE,
                List.of(),
                NodeStatus.Data.CURRENT);
    }

    @Override
    public void write(WriteRequest request, Consumer<WriteResult> reply) {
        if (!leads || request.hasSince()) {
            throw new UnsupportedOperationException();
        }
        long index = machine.lastApplied() + 1;
        reply.accept(new WriteResult.Applied(machine.apply(index, request.command()), index, 1));
    }

    @Override
    public void awaitLock(long lease, boolean keepsPlace, long timeoutMillis, Consumer<ReadResult> reply) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void transferLeadership(@Nullable NodeId target, Consumer<Boolean> reply) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void change(MembershipChange change, long expected, long timeoutMillis, Consumer<ChangeResult> reply) {
        throw new UnsupportedOperationException();
    }
}
