package io.balsa.port.watch;

import io.balsa.kv.Access;
import io.balsa.kv.Query;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.ChangeResult;
import io.balsa.node.Consistency;
import io.balsa.node.LockWait;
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

/** A {@link Node} that serves reads directly from a state machine, without Raft. */
public final class MachineNode implements Node {
    private static final NodeId SELF = new NodeId(1);

    private final KvStateMachine machine;
    private final Executor turns;
    private @Nullable NodeId leader = SELF;
    private boolean isLeaderReachable = true;
    private boolean isLeader;

    /** @param turns runs the reads, which lets the caller delay them */
    public MachineNode(KvStateMachine machine, Executor turns) {
        this.machine = machine;
        this.turns = turns;
    }

    /** Without a leader, linearizable reads are rejected. */
    public void setHasLeader(boolean has) {
        leader = has ? SELF : null;
    }

    /** While the leader is unreachable, linearizable reads time out. */
    public void setLeaderReachable(boolean reachable) {
        isLeaderReachable = reachable;
    }

    /** Makes the node accept writes, which it applies immediately. */
    public void becomeLeader() {
        isLeader = true;
    }

    @Override
    public void read(Query query, Consistency consistency, long timeoutMillis, Consumer<ReadResult> reply) {
        turns.execute(() -> {
            boolean served = (leader != null && isLeaderReachable) || consistency == Consistency.STALE;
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
                new NodeStatus.Leadership(isLeader ? "leader" : "follower", 1, leader, 1),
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
        if (!isLeader || request.hasSince()) {
            throw new UnsupportedOperationException();
        }
        long index = machine.lastApplied() + 1;
        reply.accept(new WriteResult.Applied(machine.apply(index, request.command()), index, 1));
    }

    @Override
    public void awaitLock(long lease, LockWait kind, long timeoutMillis, Consumer<ReadResult> reply) {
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
