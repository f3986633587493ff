package io.balsa.peer.transport;

import io.balsa.node.SpaceAlarm;
import io.balsa.raft.Envelope;
import io.balsa.raft.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The callbacks from a {@link TcpTransport} to its server. All methods except {@link #handleRequest} are called on the event
 * loop and must return quickly.
 */
public interface LocalServer {
    /** Receives the messages of one socket read, all from the same peer. */
    void receive(List<Envelope> envelopes);

    /**
     * Called when a peer's connection has closed, which suggests that its process has died; see {@link TcpTransport}.
     */
    void connectionClosed(NodeId peer);

    /** Called with the peer's handshake each time a connection is established, in either direction. */
    void onHandshake(PeerInfo peerInfo);

    /** Returns the UUID of this server's cluster, or an empty string if it is unknown. */
    String clusterUuid();

    /** Called with a leader's cluster UUID before its first message is delivered, if this server has none. */
    void adoptClusterUuid(String uuid);

    /**
     * Returns the reason why a peer belongs to another cluster, or null if it is acceptable.
     *
     * @param peerUuid empty if the peer has reported none
     */
    @Nullable
    String checkCluster(PeerInfo peer, String peerUuid);

    /** Returns this server's last log index, which may be slightly outdated. */
    long lastLogIndex();

    /** Returns this server's low disk space alarm, which is reported to peers, or null if it has enough space. */
    @Nullable
    SpaceAlarm spaceAlarm();

    /**
     * Returns the response to a peer's {@link TcpTransport#sendRequest}. Runs on a worker thread. If it throws, the peer gets
     * no response.
     */
    byte[] handleRequest(byte[] request);

    /** Returns whether the event loop has been blocked for a long time. Called on any thread. */
    default boolean isStalled() {
        return false;
    }
}
