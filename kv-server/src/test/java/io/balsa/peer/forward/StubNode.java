package io.balsa.peer.forward;

import io.balsa.kv.Access;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.node.ChangeResult;
import io.balsa.node.Consistency;
import io.balsa.node.LockWait;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.ReadResult;
import io.balsa.node.WriteRequest;
import io.balsa.node.WriteResult;
import io.balsa.raft.Membership;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A node whose writes the test completes. */
final class StubNode implements Node {
    record Write(ByteBuffer command, long since, Consumer<WriteResult> reply) {}

    final NodeId id;
    final List<Write> writes = new ArrayList<>();

    @Nullable
    NodeId leader = new NodeId(2);
    /** If set, every write gets this result immediately. */
    @Nullable
    WriteResult result;

    QueryResult found = new QueryResult.Allowed(0);

    StubNode(int id) {
        this.id = new NodeId(id);
    }

    @Override
    public void write(WriteRequest request, Consumer<WriteResult> reply) {
        writes.add(new Write(request.command(), request.since(), reply));
        if (result != null) {
            reply.accept(result);
        }
    }

    @Override
    public void read(Query query, Consistency consistency, long timeoutMillis, Consumer<ReadResult> reply) {
        reply.accept(new ReadResult.Served(found, consistency, leader, 7));
    }

    @Override
    public void awaitLock(long lease, LockWait kind, long timeoutMillis, Consumer<ReadResult> reply) {
        read(new Query.QueueEntry(lease), Consistency.LINEARIZABLE, timeoutMillis, reply);
    }

    @Override
    public void transferLeadership(@Nullable NodeId target, Consumer<Boolean> reply) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void change(MembershipChange change, long revision, long timeoutMillis, Consumer<ChangeResult> reply) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Access access() {
        throw new UnsupportedOperationException();
    }

    @Override
    public NodeStatus status() {
        return new NodeStatus(
                id,
                new NodeStatus.Leadership(id.equals(leader) ? "leader" : "follower", 7, leader, 1),
                new NodeStatus.Log(1, 1, 1, 0),
                new NodeStatus.State(1, 1, 1, 0, 0, 0),
                NodeStatus.Pending.NONE,
                NodeStatus.ReadLease.OFF,
                NodeStatus.Comparisons.NONE,
                Membership.NONE,
                List.of(),
                NodeStatus.Data.CURRENT);
    }
}
