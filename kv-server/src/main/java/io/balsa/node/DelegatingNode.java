package io.balsa.node;

import io.balsa.kv.Access;
import io.balsa.kv.Query;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.NodeId;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A node that delegates every call to another one. Subclasses override the calls that they intercept. */
public class DelegatingNode implements Node {
    protected final Node node;

    protected DelegatingNode(Node node) {
        this.node = node;
    }

    @Override
    public void write(WriteRequest request, Consumer<WriteResult> reply) {
        node.write(request, reply);
    }

    @Override
    public void read(Query query, Consistency consistency, long timeoutMillis, Consumer<ReadResult> reply) {
        node.read(query, consistency, timeoutMillis, reply);
    }

    @Override
    public void awaitLock(long lease, LockWait kind, long timeoutMillis, Consumer<ReadResult> reply) {
        node.awaitLock(lease, kind, timeoutMillis, reply);
    }

    @Override
    public void transferLeadership(@Nullable NodeId target, Consumer<Boolean> reply) {
        node.transferLeadership(target, reply);
    }

    @Override
    public void change(
            MembershipChange change, long expectedRevision, long timeoutMillis, Consumer<ChangeResult> reply) {
        node.change(change, expectedRevision, timeoutMillis, reply);
    }

    @Override
    public void submitTogether(Runnable submissions) {
        node.submitTogether(submissions);
    }

    @Override
    public NodeStatus status() {
        return node.status();
    }

    @Override
    public Access access() {
        return node.access();
    }

    @Override
    public boolean forwards() {
        return node.forwards();
    }
}
