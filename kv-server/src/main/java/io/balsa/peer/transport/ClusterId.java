package io.balsa.peer.transport;

import io.balsa.raft.Envelope;
import io.balsa.raft.Message;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The cluster ID that this server presents to its peers. A joining server with an empty data directory may adopt the ID
 * of a peer that connects to it. After a disaster recovery, that peer could be a leftover server of the old cluster, so
 * the ID is provisional until the first message from a leader. Owned by the event loop once the transport has started.
 */
final class ClusterId {
    private final TransportConfig config;
    private String id;
    /** Durably stores a cluster ID adopted from a peer. Null if the ID can no longer change. */
    private @Nullable Consumer<String> persist;

    ClusterId(TransportConfig config) {
        this.config = config;
        this.id = config.clusterId();
    }

    String get() {
        return id;
    }

    void allowAdoption(Consumer<String> persistId) {
        persist = persistId;
    }

    /**
     * Provisionally adopts the cluster ID of a connecting peer, if this server is waiting to join a cluster. Once peers
     * of one cluster are connected, it switches only to a cluster that is adding this server with its current data
     * directory. It does not switch to one that remembers the server with an older directory.
     *
     * @param hasPeers whether any peer is connected under the current ID
     * @return whether the ID changed, in which case all existing connections must be closed
     */
    boolean offer(Hello hello, boolean hasPeers) {
        if (persist == null
                || hello.clusterId().equals(id)
                || !hello.to().equals(config.self())
                || hello.lastLogIndex() == 0) {
            return false;
        }
        boolean addsThisDirectory = hello.expectedDirectoryId().isEmpty()
                || hello.expectedDirectoryId().equals(config.dataDirectoryId())
                || hello.peerInfo().expectsLearner(config.dataDirectoryId());
        if (hasPeers && !addsThisDirectory) {
            return false;
        }
        id = hello.clusterId();
        return true;
    }

    /** Makes the adopted cluster ID final and durable before the first message from a leader reaches Raft. */
    void beforeDelivery(List<Envelope> envelopes) {
        if (persist != null && envelopes.stream().anyMatch(ClusterId::isFromLeader)) {
            persist.accept(id);
            persist = null;
        }
    }

    static boolean isFromLeader(Envelope envelope) {
        return envelope.message() instanceof Message.AppendEntries
                || envelope.message() instanceof Message.InstallSnapshot;
    }
}
