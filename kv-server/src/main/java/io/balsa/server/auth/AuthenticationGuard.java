package io.balsa.server.auth;

import io.balsa.kv.Access;
import io.balsa.kv.Query;
import io.balsa.node.Consistency;
import io.balsa.node.Node;
import io.balsa.node.ReadResult;
import io.balsa.server.cluster.LeaderlessGuard;
import java.util.function.Consumer;

/**
 * Keeps a server that was started with {@code --auth} from serving data before the leader has turned authentication on.
 */
public final class AuthenticationGuard extends LeaderlessGuard {
    public AuthenticationGuard(Node node) {
        super(node);
    }

    public static boolean isPending(Access access) {
        return !access.isAuthEnabled() && !access.isTurnedOff();
    }

    @Override
    protected boolean isClosed() {
        return isPending(node.access());
    }

    /**
     * Performs the read, but refuses it if the leader has still not turned authentication on. The check comes after the
     * read, so that a lagging server can catch up during the read and learn that authentication is on.
     */
    @Override
    public void read(Query query, Consistency consistency, long timeoutMillis, Consumer<ReadResult> reply) {
        node.read(query, consistency, timeoutMillis, isClosed() ? unlessClosed(reply) : reply);
    }
}
