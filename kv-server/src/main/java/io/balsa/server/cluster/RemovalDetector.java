package io.balsa.server.cluster;

import io.balsa.node.NodeStatus;
import io.balsa.peer.transport.PeerInfo;
import io.balsa.raft.NodeId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this server was removed from its cluster. A removed server may never receive the entry that removes it
 * (Raft thesis §4.2.3). It infers the removal from the handshake of a peer that has a longer log and no longer lists it
 * as a member. Thread-safe.
 */
final class RemovalDetector {
    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.server.cluster.RemovalDetector");

    private volatile @Nullable NodeId reportedBy;
    private volatile boolean warnedOfOwnLog;

    /** Warns once if this server's own log contains its removal, as a removed leader's does. Call it periodically. */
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

    /** Checks whether a peer's handshake shows that this server was removed. */
    void onHandshake(PeerInfo peerInfo, NodeStatus own) {
        boolean isRemoved = own.membership().contains(own.id())
                && peerInfo.expectedDirectoryId().isEmpty()
                && peerInfo.lastLogIndex() > own.log().lastIndex();
        if (isRemoved && reportedBy == null) {
            LOG.warn(
                    "{} was removed from the cluster, according to {}. It no longer serves requests and"
                            + " should be stopped. To add it again, start it with an empty data directory and"
                            + " --join. With the current directory, --peers, --join, --auth and --operator-token have no effect",
                    own.id(),
                    peerInfo.from());
        }
        if (isRemoved || !peerInfo.expectedDirectoryId().isEmpty()) {
            reportedBy = isRemoved ? peerInfo.from() : null;
        }
    }

    /**
     * Returns the ID of a server whose log shows that this server was removed from the cluster, or null if there is
     * none. The result can be this server's own ID.
     */
    @Nullable
    NodeId reportedBy(NodeStatus own) {
        NodeId other = reportedBy;
        return other == null && isOutside(own) ? own.id() : other;
    }
}
