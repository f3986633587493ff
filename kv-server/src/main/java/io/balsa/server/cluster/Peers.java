package io.balsa.server.cluster;

import static io.balsa.base.logging.ServerLog.LOG;

import io.balsa.kv.CommandVersions;
import io.balsa.node.NodeStatus;
import io.balsa.node.SpaceAlarm;
import io.balsa.node.SpaceStatus;
import io.balsa.node.loop.RaftThread;
import io.balsa.peer.transport.LocalServer;
import io.balsa.peer.transport.PeerInfo;
import io.balsa.peer.transport.TcpTransport;
import io.balsa.peer.transport.TransportConfig;
import io.balsa.peer.transport.TransportStats;
import io.balsa.raft.Envelope;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.balsa.report.metrics.TransportTotals;
import io.balsa.server.config.Listeners;
import io.balsa.server.config.ServerConfig;
import io.balsa.storage.Store;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.tls.TlsPort;
import io.vertx.core.Vertx;
import io.vertx.core.net.HostAndPort;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Manages the transport to the other servers, the cluster bootstrap and the information that peers report. As a
 * {@link SpaceStatus}, it reports whether any other voter is low on disk space.
 */
public final class Peers implements SpaceStatus {
    private final ServerConfig config;
    private final DataDirectory directory;
    private final Listeners listeners;
    private final Supplier<RaftThread> node;
    private final TcpTransport transport;
    private final ClusterIdentity identity;
    private final MemberClaim claim;
    private final RemovalDetector removal = new RemovalDetector();
    private final @Nullable ClusterBootstrap bootstrap;

    /**
     * Creates the transport without starting it.
     *
     * @param vertx the instance dedicated to Raft, whose event loop blocks on disk writes
     * @param membership the last applied membership
     * @param requestHandler handles peer requests on worker threads
     * @param node supplies the Raft thread; called only after the transport has started
     * @param tls the TLS setup, or null for plain text
     */
    public Peers(
            ServerConfig config,
            Store store,
            Listeners listeners,
            Vertx vertx,
            Membership membership,
            UnaryOperator<byte[]> requestHandler,
            Supplier<RaftThread> node,
            @Nullable TlsPort tls) {
        this.config = config;
        this.directory = store.directory();
        this.listeners = listeners;
        this.node = node;
        identity = new ClusterIdentity(directory, membership, node);
        claim = new MemberClaim(
                directory,
                config.cluster().isImplicit(),
                listeners.raftAddress().toString(),
                System::nanoTime);
        transport =
                new TcpTransport(vertx, transportConfig(), new TransportCallbacks(store.space(), requestHandler), tls);
        PeerNotesFile outdated = new PeerNotesFile(directory.path().resolve("outdated-peers"));
        transport.rememberOutdatedPeers(outdated.read(), outdated::write);
        // Set the membership before the first hello, which includes the peer's expected directory ID.
        transport.membership(membership);
        // A server that has just joined has no membership in its state yet, but must not bootstrap a cluster.
        boolean hasJoined = directory.knowsMembers()
                || (store.log().last().index() > 0 && config.cluster().peers().size() == 1);
        boolean bootstraps =
                membership.isEmpty() && !hasJoined && !config.cluster().join() && !directory.isReplacement();
        if (config.cluster().join()
                && config.cluster().id() == null
                && membership.isEmpty()
                && store.log().last().index() == 0
                && !directory.isReplacement()) {
            transport.adoptClusterId(this::adopted);
        }
        bootstrap = bootstraps ? bootstrap() : null;
    }

    private void adopted(String clusterId) {
        directory.adopt(clusterId);
        LOG.info("{} is joining cluster {}", config.id(), clusterId);
    }

    private TransportConfig transportConfig() {
        return new TransportConfig(
                config.id(),
                directory.clusterId(),
                directory.id(),
                listeners.raftAddress().toString(),
                listeners.httpUrl(),
                listeners.raft(),
                config.cluster().peers(),
                initialAddresses(),
                CommandVersions.NEWEST);
    }

    private Map<NodeId, String> initialAddresses() {
        Map<NodeId, String> addresses = new TreeMap<>();
        Membership first = directory.initialMembership();
        if (first != null) {
            first.members().forEach(member -> addresses.put(member.id(), member.address()));
        }
        return addresses;
    }

    private ClusterBootstrap bootstrap() {
        return new ClusterBootstrap(
                config.id(),
                directory.clusterId(),
                directory.id(),
                listeners.raftAddress().toString(),
                config.cluster().peers().keySet(),
                founders -> {
                    Membership first = ClusterIdentity.withFoundersUuid(founders);
                    // Persist it before this server votes or acknowledges entries.
                    directory.storeInitialMembership(first, config.cluster().isImplicit());
                    LOG.info(
                            "{} bootstrapped cluster {} with membership {}; its UUID is {}",
                            config.id(),
                            directory.clusterId(),
                            first,
                            first.clusterUuid());
                    node.get().initializeMembership(first);
                });
    }

    /** Connects the transport to this server. The transport's event loop is Raft's thread. */
    private final class TransportCallbacks implements LocalServer {
        private final SpaceStatus spaceStatus;
        private final UnaryOperator<byte[]> requestHandler;

        TransportCallbacks(SpaceStatus spaceStatus, UnaryOperator<byte[]> requestHandler) {
            this.spaceStatus = spaceStatus;
            this.requestHandler = requestHandler;
        }

        @Override
        public void receive(List<Envelope> envelopes) {
            node.get().receive(envelopes);
        }

        @Override
        public void connectionClosed(NodeId peer) {
            node.get().connectionClosed(peer);
        }

        @Override
        public void onHandshake(PeerInfo peerInfo) {
            Peers.this.onHandshake(peerInfo);
        }

        @Override
        public String clusterUuid() {
            return identity.uuid();
        }

        @Override
        public void adoptClusterUuid(String uuid) {
            identity.adopt(uuid);
        }

        @Override
        public @Nullable String checkCluster(PeerInfo peer, String peerUuid) {
            claim.onHello(peer);
            return identity.mismatch(peer, peerUuid, node.get().statusNow().membership());
        }

        @Override
        public boolean isStalled() {
            return node.get().stallGuard().stalledMillis() > 0;
        }

        @Override
        public long lastLogIndex() {
            // A quarantined store counts as a log. Otherwise wiped peers would form an empty cluster with this server.
            return Math.max(node.get().statusNow().log().lastIndex(), directory.isReplacement() ? 1 : 0);
        }

        @Override
        public @Nullable SpaceAlarm spaceAlarm() {
            return spaceStatus.spaceAlarm();
        }

        @Override
        public byte[] handleRequest(byte[] request) {
            return requestHandler.apply(request);
        }
    }

    private void onHandshake(PeerInfo peerInfo) {
        // Use the current status, not the last tick's: a handshake happens once, often right after a membership change.
        NodeStatus now = node.get().statusNow();
        if (bootstrap != null && now.membership().isEmpty()) {
            bootstrap.onHandshake(peerInfo);
        }
        removal.onHandshake(peerInfo, now);
    }

    /** Bootstraps a single-server cluster, or logs what a server without a cluster is waiting for. */
    public void formOrWait() {
        if (bootstrap != null) {
            bootstrap.formIfComplete();
        } else if (node.get().status().membership().isEmpty()) {
            LOG.info(
                    directory.isReplacement()
                            ? "{} has lost its store and will not vote until the leader has added it again"
                            : "{} is waiting to join a cluster. Balsa's Kubernetes manifests add it automatically;"
                                    + " elsewhere, run: balsa member add {}={}",
                    config.id(),
                    config.id(),
                    listeners.raftAddress());
        }
    }

    public ClusterIdentity identity() {
        return identity;
    }

    /** Returns the server whose {@link MemberClaim} keeps this one from serving, or null. */
    public @Nullable String claimedBy() {
        return claim.claimant();
    }

    public TcpTransport transport() {
        return transport;
    }

    /** Returns the HTTP URL of a server, which may be this one, or null if it is unknown. */
    public @Nullable String httpUrlOf(NodeId server) {
        return server.equals(config.id()) ? listeners.httpUrl() : transport.httpUrlOf(server);
    }

    /**
     * Returns a member's new address, or null if it has not moved. Normally a server's move is detected by another
     * server that is the leader. A sole voter has no such leader, so only in that case does this server report its own
     * move.
     */
    public @Nullable String movedTo(Member member) {
        if (!member.id().equals(config.id())) {
            return transport.movedTo(member);
        }
        HostAndPort own = config.addresses().advertisedRaft();
        boolean hasMoved =
                own.port() != 0 && !Listeners.isWildcard(own) && !own.toString().equals(member.address());
        return hasMoved && node.get().status().membership().voters().size() == 1 ? own.toString() : null;
    }

    /** Logs a warning if this server has been removed. Call it periodically. */
    public void checkForRemoval() {
        removal.observe(node.get().status());
    }

    /** Returns the server whose log shows that this server was removed from the cluster, or null if there is none. */
    public @Nullable NodeId removedBy() {
        return removal.reportedBy(node.get().status());
    }

    /** Returns the low disk space alarm of any other voter, or null. A write must fit on all voters. */
    @Override
    public @Nullable SpaceAlarm spaceAlarm() {
        for (NodeId voter : node.get().status().membership().voters()) {
            SpaceAlarm other = transport.spaceAlarmOf(voter);
            if (other != null) {
                return other;
            }
        }
        return null;
    }

    public TransportTotals totals() {
        TransportStats stats = transport.stats();
        return new TransportTotals(
                stats.messagesSent(),
                stats.bytesSent(),
                stats.messagesReceived(),
                stats.bytesReceived(),
                stats.messagesDropped(),
                stats.connects(),
                stats.losses(),
                stats.refusals(),
                stats.peersConnected());
    }
}
