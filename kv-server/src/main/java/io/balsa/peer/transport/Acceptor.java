package io.balsa.peer.transport;

import io.balsa.base.logging.QuietLog;
import io.balsa.base.platform.VertxInternals;
import io.balsa.node.SpaceStatus;
import io.balsa.raft.NodeId;
import io.balsa.tls.TlsPort;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Manages the inbound connections: at most one established connection per peer (see {@link IdentityClaims}), and at
 * most {@link #HANDSHAKES_MAX} that have not completed the handshake. Beyond that limit, the oldest handshake is
 * aborted. It is unlikely to be a real peer's, because a peer sends its hello message in its first packet. Owned by the
 * event loop.
 */
final class Acceptor {
    static final int HANDSHAKES_MAX = 64;

    /** Limits the connected servers. Non-members are accepted too, because the local membership may be outdated. */
    static final int ESTABLISHED_MAX = 128;

    private static final String PLAIN_TEXT = "the peer uses plain text, but this server requires TLS. Give the peer the"
            + " same --operator-token or --tls-ca. While you upgrade the members or enable TLS, start this server with"
            + " --tls-optional";

    private final Vertx vertx;
    private final NodeId self;
    private final HelloFactory hellos;
    private final IdentityClaims claims;
    private final SpaceStatus spaceStatus;
    private final Listener listener;
    private final Counters counters;
    private final QuietLog log;
    private final @Nullable TlsPort tls;

    private final Set<AcceptedConnection> handshaking = new LinkedHashSet<>();
    private final SortedMap<NodeId, AcceptedConnection> established = new TreeMap<>();
    private boolean closed;

    /** Creates this server's response to a peer's hello. */
    interface HelloFactory {
        Hello to(NodeId peer, boolean withProcessId);
    }

    interface Listener extends AcceptedConnection.Receiver, PeerConnection.PeerValidator {
        /** Called when a hello has arrived, before it is checked. */
        void onHelloReceived(Hello hello);

        /** Called when a peer has completed the handshake. */
        void connected(Hello hello);

        /** Called when the peer or the network has closed the peer's current connection. */
        void disconnected(NodeId peer);

        /** Called when this server has closed the peer's connection in favor of another process with the same ID. */
        void replaced(NodeId peer);

        /** Called when a second process claims the ID of a connected peer. */
        void contested(NodeId peer);

        void onStallNotice(ByteBuffer frame);
    }

    /**
     * @param spaceStatus this server's disk space status, which is sent in each pong
     * @param tls the TLS setup, or null for plain text
     */
    Acceptor(
            Vertx vertx,
            NodeId self,
            HelloFactory hellos,
            IdentityClaims claims,
            SpaceStatus spaceStatus,
            Listener listener,
            Counters counters,
            QuietLog log,
            @Nullable TlsPort tls) {
        this.vertx = vertx;
        this.self = self;
        this.hellos = hellos;
        this.claims = claims;
        this.spaceStatus = spaceStatus;
        this.listener = listener;
        this.counters = counters;
        this.log = log;
        this.tls = tls;
    }

    void accept(NetSocket socket) {
        if (closed) {
            Wire.abort(socket);
            return;
        }
        if (handshaking.size() == HANDSHAKES_MAX) {
            Iterator<AcceptedConnection> oldest = handshaking.iterator();
            AcceptedConnection evicted = oldest.next();
            oldest.remove();
            reject(evicted, "more than " + HANDSHAKES_MAX + " connections have not completed the handshake");
        }
        AcceptedConnection connection = new AcceptedConnection(vertx, socket, this);
        handshaking.add(connection);
        connection.start();
        if (tls != null) {
            tls.accept(
                    VertxInternals.channel(socket),
                    firstByte -> reject(
                            connection, FrameReader.isHttpRequest(firstByte) ? FrameReader.HTTP_REQUEST : PLAIN_TEXT));
        }
    }

    /**
     * Checks a hello and, if it is valid, makes {@code connection} the peer's established connection.
     *
     * @return the reason for rejecting the peer, or null if it is accepted
     */
    @Nullable
    String admitDialler(AcceptedConnection connection, Hello hello) {
        listener.onHelloReceived(hello);
        String reason = listener.checkHello(hello);
        if (reason == null && hello.from().equals(self)) {
            reason = "the peer has this server's own ID, " + self;
        }
        if (reason == null && established.size() >= ESTABLISHED_MAX && !established.containsKey(hello.from())) {
            reason = "more than " + ESTABLISHED_MAX + " servers are connected to " + self;
        }
        if (reason == null) {
            forgetSourceIfContested(hello);
            reason = claims.checkDialler(hello, connection.host(), established.get(hello.from()));
        }
        if (reason != null) {
            return reason;
        }
        handshaking.remove(connection);
        AcceptedConnection replaced = established.put(hello.from(), connection);
        if (replaced != null) {
            replaced.close();
        }
        return null;
    }

    /** Leaves it to the peer's host name to decide between two processes, as {@link IdentityClaims} expects. */
    private void forgetSourceIfContested(Hello claim) {
        AcceptedConnection holder = established.get(claim.from());
        PeerSource source = sourceOf(claim.from());
        if (holder != null && source != null && !source.hello().isSameProcess(claim)) {
            holder.forgetSource();
            listener.contested(claim.from());
        }
    }

    /** Returns the origin of the peer's connection, or null if it has none, or another process has claimed its ID. */
    @Nullable
    PeerSource sourceOf(NodeId peer) {
        AcceptedConnection connection = established.get(peer);
        return connection == null ? null : connection.source();
    }

    /**
     * Checks the process that responded on an outbound connection. If it is accepted and a different process with the
     * same ID has an inbound connection, closes that connection.
     *
     * @return the reason for rejecting the responding process, or null if it is accepted
     */
    @Nullable
    String admitResponder(Hello response) {
        AcceptedConnection holder = established.get(response.from());
        String objection = claims.checkResponder(response, holder);
        Hello held = holder == null ? null : holder.hello();
        if (objection == null && holder != null && held != null && !held.isSameProcess(response)) {
            established.remove(response.from());
            holder.close();
            listener.replaced(response.from());
        }
        return objection;
    }

    /** Notifies the listener that {@code hello} was accepted and the response has been written. */
    void onHandshakeCompleted(Hello hello) {
        listener.connected(hello);
    }

    NodeId self() {
        return self;
    }

    Hello helloTo(NodeId peer, boolean withProcessId) {
        return hellos.to(peer, withProcessId);
    }

    AcceptedConnection.Receiver receiver() {
        return listener;
    }

    SpaceStatus spaceStatus() {
        return spaceStatus;
    }

    Counters counters() {
        return counters;
    }

    void onStallNotice(AcceptedConnection connection, ByteBuffer frame) {
        listener.onStallNotice(frame);
        dismiss(connection);
    }

    /** Closes a connection that has served its purpose without a handshake. */
    void dismiss(AcceptedConnection connection) {
        handshaking.remove(connection);
        connection.close();
    }

    /** Rejects and closes a connection that has not completed the handshake. */
    void reject(AcceptedConnection connection, String reason) {
        handshaking.remove(connection);
        counters.refusals.increment();
        log.warn("refused " + connection.host(), "rejected a connection from " + connection.address() + ": " + reason);
        connection.close();
    }

    void closeMalformed(AcceptedConnection connection, @Nullable NodeId peer, String reason) {
        handshaking.remove(connection);
        if (peer != null) {
            established.remove(peer, connection);
        }
        counters.malformedFrames.increment();
        log.warn(
                "malformed " + connection.host(),
                "closed the connection from " + (peer == null ? "" : peer + " at ") + connection.address()
                        + ": malformed data: " + reason);
        connection.close();
    }

    /** Logs that a request from {@code peer} failed and gets no response. */
    void logFailedRequest(@Nullable NodeId peer, Throwable cause) {
        log.warn("unanswered " + peer, "cannot respond to a request from " + peer + ": " + cause);
    }

    /** Handles a connection that the peer or the network has closed. */
    void onClosed(AcceptedConnection connection, @Nullable NodeId peer) {
        handshaking.remove(connection);
        if (peer != null && established.remove(peer, connection)) {
            counters.losses.increment();
            log.info("lost " + peer, "the connection from " + peer + " at " + connection.address() + " was closed");
            listener.disconnected(peer);
        }
    }

    boolean hasPeers() {
        return !established.isEmpty();
    }

    /** Closes the established connections without reporting them as lost. */
    void disconnectPeers() {
        List<AcceptedConnection> all = List.copyOf(established.values());
        established.clear();
        all.forEach(AcceptedConnection::close);
    }

    void close() {
        closed = true;
        List<AcceptedConnection> all = new ArrayList<>(handshaking);
        handshaking.clear();
        disconnectPeers();
        all.forEach(AcceptedConnection::close);
    }
}
