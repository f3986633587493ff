package io.balsa.server.cluster;

import io.balsa.node.NodeStatus;
import io.balsa.raft.NodeId;
import io.balsa.transport.Greeting;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this server was removed from its cluster. Nobody sends it the entry that says so (thesis §4.2.3), but
 * each server that it meets tells by which disk it knows it, and one whose log is further and that knows it by none has
 * let it go. Thread-safe.
 */
final class RemovalDetector {
    private static final Logger LOG = LoggerFactory.getLogger(RemovalDetector.class);

    private volatile @Nullable NodeId by;
    private volatile boolean warnedOfOwnLog;

    /** Warns once if this server's own log has the removal, as that of a removed leader does. Call it periodically. */
    void observe(NodeStatus own) {
        if (isOutside(own) && own.leader() == null && !warnedOfOwnLog) {
            warnedOfOwnLog = true;
            LOG.warn(
                    "{} was removed from the cluster, according to its own log, unless it is still being added. A removed"
                            + " server no longer serves requests and should be stopped. To add it again, start it with an"
                            + " empty data directory and --join",
                    own.id());
        }
    }

    private static boolean isOutside(NodeStatus own) {
        return !own.membership().isEmpty() && !own.membership().contains(own.id());
    }

    /** Another server said who it is. */
    void met(Greeting greeting, NodeStatus own) {
        boolean isRemoved = own.membership().contains(own.id())
                && greeting.expects().isEmpty()
                && greeting.lastLogIndex() > own.log().lastIndex();
        if (isRemoved && by == null) {
            LOG.warn(
                    "{} was removed from the cluster, according to {}. It no longer serves requests and"
                            + " should be stopped. To add it again, start it with an empty data directory and"
                            + " --join. With the current directory, --peers, --join, --auth and --operator-token have no effect",
                    own.id(),
                    greeting.from());
        }
        if (isRemoved || !greeting.expects().isEmpty()) {
            by = isRemoved ? greeting.from() : null;
        }
    }

    /** Who says that this server was removed, which may be its own log; null: nobody does. */
    @Nullable
    NodeId by(NodeStatus own) {
        NodeId other = by;
        return other == null && isOutside(own) ? own.id() : other;
    }
}
