package io.balsa.peer.transport;

import io.balsa.raft.NodeId;

/**
 * The information that a peer reported in its handshake.
 *
 * @param directoryId the ID of the peer's data directory
 * @param raftAddress the host and port at which other servers reach the peer
 * @param expectedDirectoryId the data directory ID that the peer has on record for this server, with a suffix for a learner,
 *     or empty if it has none
 * @param lastLogIndex the peer's last log index, or 0 if its log is empty
 */
public record PeerInfo(
        NodeId from,
        String clusterId,
        String directoryId,
        String raftAddress,
        String httpUrl,
        String expectedDirectoryId,
        long lastLogIndex) {
    /** Returns whether the peer lists this server as a member with the given data directory. */
    public boolean expects(String ownDirectoryId) {
        return expectedDirectoryId.equals(ownDirectoryId) || expectsLearner(ownDirectoryId);
    }

    /** Returns whether the peer lists this server as a member with another data directory. */
    public boolean expectsOtherThan(String ownDirectoryId) {
        return !expectedDirectoryId.isEmpty() && !expects(ownDirectoryId);
    }

    /** Returns whether the peer lists this server as a learner with the given data directory. */
    public boolean expectsLearner(String ownDirectoryId) {
        return expectedDirectoryId.equals(ownDirectoryId + Hello.LEARNER_SUFFIX);
    }
}
