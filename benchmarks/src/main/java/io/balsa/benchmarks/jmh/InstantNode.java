package io.balsa.benchmarks.jmh;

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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A single node that applies writes immediately on the caller's thread, so that only request handling is measured. */
final class InstantNode implements Node {
    private static final NodeId SELF = new NodeId(1);
    private static final Membership MEMBERSHIP = Membership.of(SELF);
    private static final long TERM = 1;

    private final KvStateMachine machine = new KvStateMachine(new TreeState());
    private long index;

    @Override
    public synchronized void write(WriteRequest request, Consumer<WriteResult> reply) {
        index++;
        reply.accept(new WriteResult.Applied(machine.apply(index, request.command()), index, TERM));
    }

    @Override
    public synchronized void read(
            Query query, Consistency consistency, long timeoutMillis, Consumer<ReadResult> reply) {
        reply.accept(new ReadResult.Served(machine.query(query), consistency, SELF, TERM));
    }

    /** Responds immediately, since with a single caller there is nothing to wait for. */
    @Override
    public synchronized void awaitLock(long lease, LockWait kind, long timeoutMillis, Consumer<ReadResult> reply) {
        read(new Query.QueueEntry(lease), Consistency.LINEARIZABLE, timeoutMillis, reply);
    }

    @Override
    public void transferLeadership(@Nullable NodeId target, Consumer<Boolean> reply) {
        reply.accept(false);
    }

    @Override
    public void change(
            MembershipChange change, long expectedRevision, long timeoutMillis, Consumer<ChangeResult> reply) {
        reply.accept(new ChangeResult.NotApplied(Refusal.BUSY, SELF, TERM));
    }

    @Override
    public Access access() {
        return machine.access();
    }

    @Override
    public synchronized NodeStatus status() {
        return new NodeStatus(
                SELF,
                new NodeStatus.Leadership("leader", TERM, SELF, 1),
                new NodeStatus.Log(1, index, index, 0),
                new NodeStatus.State(index, index, machine.revision(), 0, 0, 0),
                NodeStatus.Pending.NONE,
                NodeStatus.ReadLease.OFF,
                NodeStatus.Comparisons.NONE,
                MEMBERSHIP,
                List.of(new NodeStatus.Member(SELF, index, 0)),
                NodeStatus.Data.CURRENT);
    }
}
