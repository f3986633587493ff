package io.balsa.server.config;

import io.balsa.node.Timeouts;
import io.balsa.node.loop.Compaction;
import io.balsa.port.admission.ClientLimits;
import io.balsa.raft.NodeId;
import io.balsa.report.health.Location;
import io.balsa.storage.Store;
import io.balsa.tls.TlsConfig;
import io.vertx.core.net.HostAndPort;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of one server.
 *
 * @param tls the encryption of its ports
 * @param connectionsMax the limit on client connections, or {@link ClientLimits#DERIVED} for the default
 * @param perClient the limits for each client address
 * @param idleMillisMax the timeout of an idle client connection
 * @param access the authentication settings
 * @param auditLog the file that records administrative changes and denied requests
 * @param readLeases whether this server grants read leases to leaders, and serves lease reads as the leader
 * @param leaderPriority leadership is transferred to the healthy voter with the highest value
 * @param compaction the thresholds for log compaction
 * @param slowCommitMillis the duration from which a log flush is logged as slow
 * @param watchBytes the size of the in-memory buffer of changes while there are watches
 */
public record ServerConfig(
        NodeId id,
        Cluster cluster,
        Addresses addresses,
        Location location,
        Tls tls,
        int connectionsMax,
        ClientLimits perClient,
        long idleMillisMax,
        Access access,
        Path dataDirectory,
        Path auditLog,
        Store.Config store,
        Timeouts timeouts,
        boolean readLeases,
        int leaderPriority,
        Compaction.Limits compaction,
        long slowCommitMillis,
        long watchBytes) {
    public static final long QUOTA_MIB_DEFAULT = 4096;

    /** Returns the settings that must be equal on all members, by option name. Only the etcd port's number may differ. */
    public Map<String, String> sharedSettings() {
        return Map.of(
                "auth", onOrOff(access.authEnabled()),
                "etcd-port", onOrOff(addresses.etcd().port() != null),
                "quota-mb", Long.toString(store.space().quotaBytes() >> 20),
                "read-leases", onOrOff(readLeases));
    }

    private static String onOrOff(boolean isOn) {
        return isOn ? "on" : "off";
    }

    public ServerConfig withHttpPort(int port) {
        HostAndPort http = HostAndPort.create(addresses.http().host(), port);
        return new ServerConfig(
                id,
                cluster,
                new Addresses(
                        http, addresses.httpUrl(), addresses.raft(), addresses.advertisedRaft(), addresses.etcd()),
                location,
                tls,
                connectionsMax,
                perClient,
                idleMillisMax,
                access,
                dataDirectory,
                auditLog,
                store,
                timeouts,
                readLeases,
                leaderPriority,
                compaction,
                slowCommitMillis,
                watchBytes);
    }

    /**
     * The cluster that the server belongs to.
     *
     * @param id the name that all its servers share, so that two clusters never mix; null if it is not configured
     * @param join whether to wait until an existing cluster adds this server
     * @param peers the Raft addresses of all initial members, including this server
     * @param isImplicit whether neither peers nor join is set, so that {@code peers} defaults to this server
     */
    public record Cluster(@Nullable String id, boolean join, SortedMap<NodeId, HostAndPort> peers, boolean isImplicit) {
        public Cluster {
            peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
        }
    }

    /**
     * The server's listen and advertised addresses.
     *
     * @param http the listen address for clients; port 0 picks a free port
     * @param httpUrl the URL to which other servers redirect clients, or null to derive it from {@code http}
     * @param raft the listen address for other servers
     * @param advertisedRaft the address at which other servers reach this one
     * @param etcd the port for etcd clients
     */
    public record Addresses(
            HostAndPort http, @Nullable String httpUrl, HostAndPort raft, HostAndPort advertisedRaft, Etcd etcd) {
        /** Returns where etcd clients are served, or null if that port is off. */
        public @Nullable HostAndPort etcdAddress() {
            Integer port = etcd.port();
            return port == null ? null : HostAndPort.create(http.host(), port);
        }
    }

    /**
     * The optional port for etcd clients, on the same host as the HTTP port.
     *
     * @param port the port number, 0 to pick a free one, or null if the port is off
     * @param url the URL advertised to etcd clients, or null for the HTTP URL with this port
     * @param tokenSeconds how long the token for a password stays valid without being used
     */
    public record Etcd(@Nullable Integer port, @Nullable String url, int tokenSeconds) {
        /** The default lifetime of etcd's tokens. */
        public static final int TOKEN_SECONDS = 300;

        public static final Etcd OFF = new Etcd(null, null, TOKEN_SECONDS);
    }

    /** The TLS settings of the client port and the peer port. Each is null if that port uses plain text. */
    public record Tls(@Nullable TlsConfig http, @Nullable TlsConfig raft) {
        public static final Tls NONE = new Tls(null, null);
    }

    /**
     * The authentication settings.
     *
     * @param authEnabled whether to enable authentication ({@code --auth})
     * @param operatorToken the file with a token for the operator, or null
     * @param allowsUnauthenticated whether other machines are served while authentication is off
     * @param allowedHosts further names by which clients may reach the server while authentication is off
     */
    public record Access(
            boolean authEnabled,
            @Nullable Path operatorToken,
            boolean allowsUnauthenticated,
            List<String> allowedHosts) {
        public static final Access DEFAULT = new Access(false, null, false, List.of());
    }

    public ServerConfig {
        if (!cluster.peers().containsKey(id)) {
            throw new IllegalArgumentException(id + " is not among the servers of the cluster, "
                    + cluster.peers().keySet());
        }
    }
}
