package io.balsa.transport;

import io.balsa.logging.QuietLog;
import io.balsa.node.SpaceStatus;
import io.balsa.raft.NodeId;
import io.balsa.tls.TlsPort;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetSocket;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The connections that others opened to this server: at most one established per peer ({@link IdentityClaims}), and at most {@link
 * #GREETING_MAX} that have not said who they are. When there are more of those, the oldest must go: a peer says hello in its
 * first packet, so only strangers grow old here. Owned by the event loop.
 */
final class Acceptor {
    static final int GREETING_MAX = 64;

    /** A server takes anyone of its cluster: who belongs to it may be news to this one. */
    static final int ESTABLISHED_MAX = 128;

    private final Vertx vertx;
    private final NodeId self;
    private final Responses hellos;
    private final IdentityClaims claims;
    private final SpaceStatus room;
    private final Listener listener;
    private final Counters counters;
    private final QuietLog log;
    private final @Nullable TlsPort tls;

    private final Set<AcceptedConnection> greeting = new LinkedHashSet<>();
    private final SortedMap<NodeId, AcceptedConnection> established = new TreeMap<>();
    private boolean closed;

    /** Creates this server's response to a peer's hello. */
    interface Responses {
        Hello to(NodeId peer, boolean withProcessId);
    }

    /** Told what happens on accepted connections. */
    interface Listener extends AcceptedConnection.Receiver, PeerConnection.Acquaintances {
        /** A hello has arrived and is about to be checked. */
        void dialledBy(Hello hello);

        /** The peer has opened a connection and proved who it is. */
        void connected(Hello hello);

        /** The peer's established connection was closed, not by this server, and no newer one had replaced it. */
        void disconnected(NodeId peer);

        /** This server has closed the peer's established connection, because it came from another process. */
        void replaced(NodeId peer);
    }

    /**
     * @param hellos this server's answer to a peer
     * @param room this server's own; told to whoever pings
     * @param tls null: others speak plain text
     */
    Acceptor(
            Vertx vertx,
            NodeId self,
            Responses hellos,
            IdentityClaims claims,
            SpaceStatus room,
            Listener listener,
            Counters counters,
            QuietLog log,
            @Nullable TlsPort tls) {
        this.vertx = vertx;
        this.self = self;
        this.hellos = hellos;
        this.claims = claims;
        this.room = room;
        this.listener = listener;
        this.counters = counters;
        this.log = log;
        this.tls = tls;
    }

    /** Takes in a connection that was just accepted. */
    void accept(NetSocket socket) {
        if (closed) {
            Wire.abort(socket);
            return;
        }
        if (greeting.size() == GREETING_MAX) {
            Iterator<AcceptedConnection> oldest = greeting.iterator();
            AcceptedConnection evicted = oldest.next();
            oldest.remove();
            refuse(evicted, "more than " + GREETING_MAX + " connections have not completed the handshake");
        }
        AcceptedConnection connection = new AcceptedConnection(vertx, socket, this);
        greeting.add(connection);
        connection.start();
        if (tls != null) {
            tls.accept(
                    Wire.channel(socket),
                    () -> refuse(connection, "the peer uses plain text, but this server requires TLS"));
        }
    }

    /** Judges a hello; null: welcome, from now on this is the peer's connection. */
    @Nullable
    String judge(AcceptedConnection connection, Hello hello) {
        listener.dialledBy(hello);
        String reason = listener.objection(hello);
        if (reason == null && hello.from().equals(self)) {
            reason = "the peer has this server's own ID, " + self;
        }
        if (reason == null && established.size() >= ESTABLISHED_MAX && !established.containsKey(hello.from())) {
            reason = "more than " + ESTABLISHED_MAX + " servers are connected to " + self;
        }
        if (reason == null) {
            reason = claims.objectionToDialler(hello, connection.host(), established.get(hello.from()));
        }
        if (reason != null) {
            return reason;
        }
        greeting.remove(connection);
        counters.accepts.increment();
        AcceptedConnection replaced = established.put(hello.from(), connection);
        if (replaced != null) {
            replaced.close();
        }
        return null;
    }

    /**
     * Decides between a process that this server has dialled and another that is connected with the same ID, and
     * disconnects that one if it loses.
     *
     * @return why the dialled process is rejected, or null
     */
    @Nullable
    String admitResponder(Hello response) {
        AcceptedConnection holder = established.get(response.from());
        String objection = claims.objectionToResponder(response, holder);
        Hello held = holder == null ? null : holder.hello();
        if (objection == null && holder != null && held != null && !held.isSameProcess(response)) {
            established.remove(response.from());
            holder.close();
            listener.replaced(response.from());
        }
        return objection;
    }

    /** The answer to {@code hello} has been written. */
    void welcomed(Hello hello) {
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

    SpaceStatus room() {
        return room;
    }

    Counters counters() {
        return counters;
    }

    /** Closes a connection that has not been welcomed. */
    void refuse(AcceptedConnection connection, String reason) {
        greeting.remove(connection);
        counters.refusals.increment();
        log.warn("refused " + connection.host(), "rejected a connection from " + connection.address() + ": " + reason);
        connection.close();
    }

    /** Closes a connection whose bytes make no sense. */
    void malformed(AcceptedConnection connection, @Nullable NodeId peer, String reason) {
        greeting.remove(connection);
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

    /** This server has no answer to what {@code peer} asks. */
    void unanswered(@Nullable NodeId peer, Throwable cause) {
        log.warn("unanswered " + peer, "cannot respond to a request from " + peer + ": " + cause);
    }

    /** The other end closed {@code connection}, or the network did. */
    void lost(AcceptedConnection connection, @Nullable NodeId peer) {
        greeting.remove(connection);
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
        List<AcceptedConnection> all = new ArrayList<>(greeting);
        greeting.clear();
        disconnectPeers();
        all.forEach(AcceptedConnection::close);
    }
}
