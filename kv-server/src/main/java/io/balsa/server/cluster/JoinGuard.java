package io.balsa.server.cluster;

import io.balsa.kv.Query;
import io.balsa.node.Consistency;
import io.balsa.node.DelegatingNode;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.WriteRequest;
import io.balsa.node.WriteResult;
import java.util.function.Consumer;

/**
 * Rejects all reads and writes until a cluster has added a server that was started with {@code --join}, so that clients
 * try another server. A member would wait for the next leader, but none contacts this server until an operator adds it.
 */
public final class JoinGuard extends DelegatingNode {
    public JoinGuard(Node node) {
        super(node);
    }

    @Override
    public void write(WriteRequest request, Consumer<WriteResult> reply) {
        NodeStatus status = node.status();
        if (isWaiting(status)) {
            reply.accept(new WriteResult.NotApplied(Refusal.NO_LEADER, null, status.term()));
        } else {
            node.write(request, reply);
        }
    }

    @Override
    public void read(Query query, Consistency consistency, long timeoutMillis, Consumer<ReadResult> reply) {
        NodeStatus status = node.status();
        if (isWaiting(status)) {
            reply.accept(new ReadResult.Refused(Refusal.NO_LEADER, null, status.term()));
        } else {
            node.read(query, consistency, timeoutMillis, reply);
        }
    }

    private static boolean isWaiting(NodeStatus status) {
        return status.leader() == null && status.members().isEmpty();
    }
}
