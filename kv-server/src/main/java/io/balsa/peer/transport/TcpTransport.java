package io.balsa.peer.transport;

import io.balsa.base.logging.QuietLog;
import io.balsa.base.logging.SocketFailure;
import io.balsa.base.platform.VertxInternals;
import io.balsa.kv.CommandVersions;
import io.balsa.node.PeerLink;
import io.balsa.node.SpaceAlarm;
import io.balsa.node.Transport;
import io.balsa.raft.Envelope;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.balsa.tls.TlsPort;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.HostAndPort;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TCP transport between servers. It runs on one event loop, which is also Raft's {@link #thread}, so messages need
 * no thread handoff. {@link #send} and {@link #linkTo} must be called on that thread, between {@link #start} and
 * {@link #close}; the other methods are thread-safe.
 *
 * <p><b>Detecting a dead peer.</b> {@link LocalServer#connectionClosed} is called once when a peer's established
 * inbound connection closes, typically because its process has exited. If that peer was the leader, its followers need
 * not wait for their election timeout. Only the inbound connection counts: it carries the peer's heartbeats, and a
 * dying process closes both connections but should be reported once. Connections that this server closes itself are not
 * reported, whether at shutdown, on replacement by a newer one, or after malformed data. A power failure or a partition
 * closes nothing, and is detected only by the election timeout.
 */
public final class TcpTransport implements Transport {
    static final int CONNECT_TIMEOUT_MILLIS = 1000;

    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.transport.TcpTransport");

    private final Vertx vertx;
    private final TransportConfig config;
    private final LocalServer local;
    private final ClusterId clusterId;
    private final QuietLog log = new QuietLog(LOG);
    private final Counters counters = new Counters();
    private final Map<NodeId, Hello> hellos = new ConcurrentHashMap<>();

    /** The event loop that owns all sockets, timers and mutable state of the transport. */
    private final Context context;

    private final NetServer server;
    private final NetClient client;
    private final Dialler dialler;
    private final ConnectionEvents events = new ConnectionEvents();
    private final Acceptor acceptor;
    private final IdentityClaims claims;
    private final OutdatedPeers outdated;
    private final StallNotices stallNotices;
    private final String processId = UUID.randomUUID().toString();
    /** The outbound connections. Modified only on the event loop. */
    private final ConcurrentSkipListMap<NodeId, PeerConnection> connections = new ConcurrentSkipListMap<>();

    private final SplittableRandom random = new SplittableRandom();
    /** The addresses of the servers that have connected to this one, including non-members. */
    private final SortedMap<NodeId, List<HostAndPort>> inboundPeers = new TreeMap<>();
    /**
     * The peers that this server dials only because they have connected to it. Its hello to them sets
     * {@code dialsBack}, which tells them not to dial back in turn. Otherwise each server would keep its connection
     * open forever because of the other's.
     */
    private final Set<NodeId> dialledBack = new TreeSet<>();

    private volatile Membership membership = Membership.NONE;
    private boolean listening;
    private volatile @Nullable UnaryOperator<Consumer<ByteBuffer>> forwarding;

    /**
     * Creates a transport, which opens no sockets before {@link #start}.
     *
     * @param tls the TLS setup, or null for plain text; the caller closes it after {@link #close}
     */
    public TcpTransport(Vertx vertx, TransportConfig config, LocalServer local, @Nullable TlsPort tls) {
        this(vertx, config, local, tls, new PeerResolver());
    }

    TcpTransport(Vertx vertx, TransportConfig config, LocalServer local, @Nullable TlsPort tls, PeerResolver resolver) {
        this.vertx = vertx;
        this.config = config;
        this.local = local;
        this.clusterId = new ClusterId(config);
        this.context = vertx.getOrCreateContext();
        this.server = vertx.createNetServer(
                new NetServerOptions().setTcpNoDelay(true).setTcpKeepAlive(true).setReuseAddress(true));
        this.client = vertx.createNetClient(new NetClientOptions()
                .setConnectTimeout(CONNECT_TIMEOUT_MILLIS)
                .setTcpNoDelay(true)
                .setTcpKeepAlive(true));
        this.dialler = new Dialler(client, resolver, context, tls, log);
        this.stallNotices = new StallNotices(config.self(), processId, hellos, connections, resolver, tls, log);
        this.outdated = new OutdatedPeers(config);
        this.claims = new IdentityClaims(this::member, this::responder, log);
        this.acceptor = new Acceptor(
                vertx, config.self(), this::helloResponseTo, claims, local::spaceAlarm, events, counters, log, tls);
    }

    /**
     * Lets an empty server take the id of the cluster that adds it. Call before {@link #start}.
     *
     * @param persist stores the id durably; called once, before the first message from a leader is delivered
     */
    public void adoptClusterId(Consumer<String> persist) {
        clusterId.allowAdoption(persist);
    }

    /**
     * Restores the list of outdated addresses in {@code --peers}, and persists later additions to it. An address is
     * outdated once its member has moved to another one. Call before {@link #membership}.
     *
     * @param persist stores the complete list; called when an address is added
     */
    public void rememberOutdatedPeers(List<String> stored, Consumer<List<String>> persist) {
        outdated.restore(stored, persist);
    }

    private @Nullable Member member(NodeId peer) {
        return membership.member(peer);
    }

    /** Returns null for a member that advertises a new address, which {@link #movedTo} must see working. */
    private @Nullable PeerSource sourceOf(NodeId peer) {
        Member member = member(peer);
        return member == null || member.address().equals(advertisedAddressOf(peer)) ? acceptor.sourceOf(peer) : null;
    }

    private @Nullable Hello responder(NodeId peer) {
        PeerConnection connection = connections.get(peer);
        return connection == null ? null : connection.response();
    }

    /**
     * Returns the running processes that this server rejects because another process uses the same server ID.
     * Thread-safe.
     */
    public List<Duplicate> duplicates() {
        return claims.duplicates();
    }

    private Hello helloTo(NodeId peer) {
        return hello(peer, !memberPeers().containsKey(peer), true);
    }

    private Hello helloResponseTo(NodeId peer, boolean withProcessId) {
        return hello(peer, false, withProcessId);
    }

    private Hello hello(NodeId peer, boolean dialsBack, boolean withProcessId) {
        return new Hello(
                config.self(),
                peer,
                clusterId.get(),
                config.dataDirectoryId(),
                config.raftAddress(),
                config.httpUrl(),
                Hello.expectedDirectoryIdOf(membership.member(peer)),
                local.lastLogIndex(),
                dialsBack,
                config.commandVersion(),
                "",
                withProcessId ? processId : "",
                local.clusterUuid());
    }

    /** Updates the membership and connects to its members. Any thread may call it, but not concurrently. */
    @Override
    public void membership(Membership now) {
        outdated.membershipChanged(membership, now);
        membership = now; // Set here, so that the next hello already uses it.
        context.runOnContext(_ -> connectToPeers());
    }

    /**
     * Returns the servers to dial and their addresses: the members (or the configured peers while the membership is
     * unknown), and every server that has connected to this one, because it expects responses.
     */
    private SortedMap<NodeId, List<HostAndPort>> peers() {
        SortedMap<NodeId, List<HostAndPort>> peers = new TreeMap<>(inboundPeers);
        peers.putAll(memberPeers());
        return peers;
    }

    private SortedMap<NodeId, List<HostAndPort>> memberPeers() {
        SortedMap<NodeId, List<HostAndPort>> peers = new TreeMap<>();
        Membership known = membership;
        if (known.isEmpty()) {
            config.peers().forEach((peer, address) -> peers.put(peer, List.of(address)));
        }
        for (Member member : known.members()) {
            List<HostAndPort> addresses =
                    config.addressesToDial(member, advertisedAddressOf(member.id()), outdated.contains(member));
            if (!addresses.isEmpty()) {
                peers.put(member.id(), addresses);
            }
        }
        peers.remove(config.self());
        return peers;
    }

    private void connectToPeers() {
        if (!listening) {
            return;
        }
        SortedMap<NodeId, List<HostAndPort>> peers = peers();
        SortedMap<NodeId, List<HostAndPort>> own = memberPeers();
        connections.entrySet().removeIf(connection -> {
            NodeId peer = connection.getKey();
            // Also reconnect if the dialsBack flag (connected only because the peer connected first) has changed. The
            // flag is sent only in the handshake.
            boolean mustReplace = !connection.getValue().tryUpdateAddresses(peers.getOrDefault(peer, List.of()))
                    || dialledBack.contains(peer) == own.containsKey(peer);
            if (mustReplace) {
                dialledBack.remove(peer);
                connection.getValue().close();
            }
            return mustReplace;
        });
        peers.forEach((peer, addresses) -> {
            if (!connections.containsKey(peer)) {
                PeerConnection connection = new PeerConnection(
                        vertx,
                        dialler,
                        peer,
                        () -> helloTo(peer),
                        addresses,
                        () -> sourceOf(peer),
                        events,
                        counters,
                        log,
                        random.split());
                connections.put(peer, connection);
                if (!own.containsKey(peer)) {
                    dialledBack.add(peer);
                }
                connection.dialNow();
            }
        });
    }

    /**
     * Connects to {@code address} to check that {@code node} is there and belongs to this cluster. Fails with an
     * IOException whose message is suitable for an operator.
     */
    public Future<PeerInfo> probe(NodeId node, HostAndPort address, long timeoutMillis) {
        Promise<PeerInfo> found = Promise.promise();
        context.runOnContext(_ -> new Probe(vertx, dialler, helloTo(node), address)
                .run(events, timeoutMillis)
                .onComplete(found));
        return found.future();
    }

    /**
     * Starts listening and connects to every peer. Completes with the listening port, or fails with an IOException
     * whose message is suitable for an operator. Blocks while it resolves the listen address.
     */
    public Future<Integer> start() {
        String ip;
        try {
            ip = InetAddress.getByName(config.bind().host()).getHostAddress();
        } catch (UnknownHostException unknown) {
            return Future.failedFuture(cannotListen(unknown));
        }
        Promise<Integer> started = Promise.promise();
        context.runOnContext(_ -> server.connectHandler(acceptor::accept)
                .listen(config.bind().port(), ip)
                .onComplete(bound -> {
                    if (bound.failed()) {
                        started.fail(cannotListen(bound.cause()));
                        return;
                    }
                    listening = true;
                    connectToPeers();
                    started.complete(server.actualPort());
                }));
        return started.future();
    }

    private IOException cannotListen(Throwable cause) {
        return new IOException(
                "cannot listen for other servers on " + config.bind() + ": " + SocketFailure.reason(cause)
                        + "; check that the port is free and the address belongs to this machine",
                cause);
    }

    /** Sends messages without blocking, in order per peer. Drops and counts those that cannot be queued. */
    @Override
    public void send(List<Envelope> envelopes) {
        boolean waiting = false;
        for (Envelope envelope : envelopes) {
            PeerConnection connection = connections.get(envelope.to());
            if (connection == null) {
                counters.messagesDropped.increment();
            } else {
                waiting |= connection.offer(envelope);
            }
        }
        if (waiting) {
            for (PeerConnection connection : connections.values()) {
                connection.drain();
            }
        }
    }

    /**
     * Sends a request outside the Raft protocol to a peer's {@link LocalServer#handleRequest}. Completes with the response, or
     * fails with an IOException whose message is suitable for an operator. Thread-safe.
     */
    public Future<byte[]> sendRequest(NodeId peer, byte[] request, long timeoutMillis) {
        if (local.isStalled()) {
            return Future.failedFuture(new IOException(config.self() + " is stuck; use another server"));
        }
        Promise<byte[]> response = Promise.promise();
        context.runOnContext(_ -> {
            PeerConnection connection = connections.get(peer);
            if (connection == null) {
                response.fail(new IOException("the server is not connected"));
            } else {
                connection.sendRequest(request, timeoutMillis).onComplete(response);
            }
        });
        // The event loop cannot enforce the timeout while it is blocked.
        return PendingRequests.within(response.future(), timeoutMillis);
    }

    /**
     * Returns the link for forwarding requests to {@code peer}, or null while disconnected. Call on {@link #thread}.
     */
    public @Nullable PeerLink linkTo(NodeId peer) {
        PeerConnection connection = connections.get(peer);
        return connection == null ? null : connection.link();
    }

    /**
     * Enables serving forwarded requests. {@code open} is called once per connection with a consumer that sends result
     * frames, and returns the consumer for request frames.
     */
    public void serveForwarded(UnaryOperator<Consumer<ByteBuffer>> open) {
        forwarding = open;
    }

    /** Returns the transport's event loop, which also runs the Raft loop. */
    public ScheduledExecutorService thread() {
        return VertxInternals.eventLoop(context);
    }

    /** Returns the HTTP URL in the peer's last hello, or null if none has arrived. Thread-safe. */
    public @Nullable String httpUrlOf(NodeId peer) {
        Hello hello = hellos.get(peer);
        return hello == null ? null : hello.httpUrl();
    }

    private @Nullable String advertisedAddressOf(NodeId peer) {
        Hello hello = hellos.get(peer);
        return hello == null ? null : hello.raftAddress();
    }

    /**
     * Returns a member's new address, or null if it is not known to have moved. A move counts only if the member still
     * has its recorded data directory and this server is connected to it at the address that it advertises.
     * Thread-safe.
     */
    public @Nullable String movedTo(Member member) {
        Hello hello = hellos.get(member.id());
        PeerConnection connection = connections.get(member.id());
        if (hello == null || connection == null || !connection.isEstablished()) {
            return null;
        }
        boolean hasMoved = hello.dataDirectoryId().equals(member.directoryId())
                && !hello.raftAddress().equals(member.address())
                && connection.dialled().equals(TransportConfig.parse(hello.raftAddress()));
        return hasMoved ? hello.raftAddress() : null;
    }

    @Override
    public int commandVersionOf(NodeId server) {
        Hello last = hellos.get(server);
        return server.equals(config.self())
                ? config.commandVersion()
                : last == null ? CommandVersions.FLOOR : last.commandVersion();
    }

    /** Returns whether the outbound connection to {@code peer} is established. Thread-safe. */
    public boolean isConnectedTo(NodeId peer) {
        PeerConnection connection = connections.get(peer);
        return connection != null && connection.isEstablished();
    }

    /** Returns the IDs of the peers that have responded on their outbound connections in the last few seconds. */
    public List<String> responsivePeers() {
        List<String> peers = new ArrayList<>();
        connections.forEach((peer, connection) -> {
            if (connection.isResponsive()) {
                peers.add(peer.toString());
            }
        });
        return peers;
    }

    /**
     * Returns the peer's last reported low disk space alarm, or null if it has none or is disconnected. Thread-safe.
     */
    public @Nullable SpaceAlarm spaceAlarmOf(NodeId peer) {
        PeerConnection connection = connections.get(peer);
        return connection == null ? null : connection.spaceAlarm();
    }

    public StallNotices stallNotices() {
        return stallNotices;
    }

    /** Returns a snapshot of the counters. Thread-safe. */
    public TransportStats stats() {
        int connected = 0;
        long bytesQueued = 0;
        for (PeerConnection connection : connections.values()) {
            connected += connection.isEstablished() ? 1 : 0;
            bytesQueued += connection.bytesQueued();
        }
        return counters.snapshot(connected, bytesQueued);
    }

    /** Stops listening and closes all connections without reporting them as lost. */
    public Future<Void> close() {
        Promise<Void> closed = Promise.promise();
        context.runOnContext(_ -> {
            listening = false;
            acceptor.close();
            connections.values().forEach(PeerConnection::close);
            Future.join(server.close(), client.close()).<Void>mapEmpty().onComplete(closed);
        });
        return closed.future();
    }

    /** Validates handshakes and handles the events of connections. */
    private final class ConnectionEvents implements Acceptor.Listener {
        /** The cluster UUID with which the established connections were last compared. */
        private String checkedUuid = "";

        @Override
        public void onHelloReceived(Hello hello) {
            if (clusterId.offer(hello, acceptor.hasPeers())) {
                reconnectAll();
            }
        }

        private void reconnectAll() {
            acceptor.disconnectPeers();
            connections.values().forEach(PeerConnection::close);
            connections.clear();
            dialledBack.clear();
            inboundPeers.clear();
            hellos.clear();
            connectToPeers();
        }

        private @Nullable String checkCluster(Hello hello) {
            return hello.to().equals(config.self())
                    ? local.checkCluster(hello.peerInfo(), hello.clusterUuidOrEmpty())
                    : null;
        }

        @Override
        public @Nullable String checkHello(Hello hello) {
            String otherCluster = checkCluster(hello);
            String otherName = helloResponseTo(hello.from(), false).mismatch(hello);
            String mismatch = otherName == null ? otherCluster : otherName;
            int required = Math.max(CommandVersions.FLOOR, membership.commandVersion());
            return mismatch != null || hello.commandVersion() >= required
                    ? mismatch
                    : "this cluster uses commands of version " + required + ", but " + hello.from()
                            + " supports only up to version " + hello.commandVersion() + "; upgrade that server";
        }

        @Override
        public @Nullable String admit(Hello response) {
            return acceptor.admitResponder(response);
        }

        @Override
        public void replaced(NodeId peer) {
            inboundPeers.remove(peer);
            context.runOnContext(_ -> connectToPeers());
        }

        @Override
        public void contested(NodeId peer) {
            PeerConnection connection = connections.get(peer);
            if (connection != null) {
                connection.abandonSubstitute();
            }
        }

        @Override
        public void onStallNotice(ByteBuffer frame) {
            stallNotices.receive(frame);
        }

        @Override
        public void recordHello(Hello hello) {
            local.onHandshake(hello.peerInfo());
            Hello before = hellos.put(hello.from(), hello);
            if (before != null && !before.dataDirectoryId().equals(hello.dataDirectoryId())) {
                log.warn(
                        "data directory " + hello.from(),
                        hello.from() + " reconnected with a different data directory: '" + hello.dataDirectoryId()
                                + "', previously '" + before.dataDirectoryId() + "'");
            }
        }

        @Override
        public void connected(Hello hello) {
            recordHello(hello);
            HostAndPort address = TransportConfig.parse(hello.raftAddress());
            if (address != null && !hello.dialsBack()) {
                inboundPeers.put(hello.from(), List.of(address));
            } else {
                inboundPeers.remove(hello.from());
            }
            connectToPeers();
            PeerConnection connection = connections.get(hello.from());
            if (connection != null) {
                connection.dialNow();
            }
        }

        @Override
        public void disconnected(NodeId peer) {
            inboundPeers.remove(peer);
            connectToPeers();
            local.connectionClosed(peer);
        }

        @Override
        public void receive(List<Envelope> envelopes) {
            clusterId.beforeDelivery(envelopes);
            String uuid = adoptUuidOfLeader(envelopes);
            if (!uuid.equals(checkedUuid)) {
                // While this server had no UUID, it accepted the servers of any cluster.
                checkedUuid = uuid;
                if (hellos.values().stream().anyMatch(hello -> checkCluster(hello) != null)) {
                    reconnectAll();
                    return;
                }
            }
            local.receive(envelopes);
        }

        /** Adopts the sender's cluster UUID if it is a leader and this server has none. Returns this server's UUID. */
        private String adoptUuidOfLeader(List<Envelope> envelopes) {
            String own = local.clusterUuid();
            Hello sender = own.isEmpty() ? hellos.get(envelopes.getFirst().from()) : null;
            if (sender == null
                    || sender.clusterUuidOrEmpty().isEmpty()
                    || envelopes.stream().noneMatch(ClusterId::isFromLeader)) {
                return own;
            }
            local.adoptClusterUuid(sender.clusterUuidOrEmpty());
            return local.clusterUuid();
        }

        @Override
        public byte[] handleRequest(byte[] request) {
            return local.handleRequest(request);
        }

        @Override
        public @Nullable UnaryOperator<Consumer<ByteBuffer>> forwarding() {
            return forwarding;
        }
    }
}
