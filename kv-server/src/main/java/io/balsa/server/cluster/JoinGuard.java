package io.balsa.server.cluster;

import io.balsa.node.Node;
import io.balsa.node.NodeStatus;

/**
 * Rejects all reads and writes until a cluster has added a server that was started with {@code --join}, so that clients
 * try another server. A member would wait for the next leader, but none contacts this server until an operator adds it.
 */
public final class JoinGuard extends LeaderlessGuard {
    public JoinGuard(Node node) {
        super(node);
    }

    @Override
    protected boolean isClosed() {
        NodeStatus status = node.status();
        return status.leader() == null && status.members().isEmpty();
    }
}
