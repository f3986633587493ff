package io.balsa.server.cluster;

import io.balsa.kv.Query;
import io.balsa.node.Consistency;
import io.balsa.node.DelegatingNode;
import io.balsa.node.Node;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.WriteRequest;
import io.balsa.node.WriteResult;
import java.util.function.Consumer;

/** While it is closed, rejects reads and writes as if there were no leader, so that clients try another server. */
public abstract class LeaderlessGuard extends DelegatingNode {
    protected LeaderlessGuard(Node node) {
        super(node);
    }

    protected abstract boolean isClosed();

    @Override
    public void write(WriteRequest request, Consumer<WriteResult> reply) {
        if (isClosed()) {
            reply.accept(new WriteResult.NotApplied(
                    Refusal.NO_LEADER, null, node.status().term()));
        } else {
            node.write(request, reply);
        }
    }

    @Override
    public void read(Query query, Consistency consistency, long timeoutMillis, Consumer<ReadResult> reply) {
        if (isClosed()) {
            reply.accept(refusedRead());
        } else {
            node.read(query, consistency, timeoutMillis, reply);
        }
    }

    /** Wraps a callback, so that its result is rejected if the guard is closed when it arrives. */
    protected final Consumer<ReadResult> unlessClosed(Consumer<ReadResult> reply) {
        return result -> reply.accept(isClosed() ? refusedRead() : result);
    }

    private ReadResult refusedRead() {
        return new ReadResult.Refused(Refusal.NO_LEADER, null, node.status().term());
    }
}
