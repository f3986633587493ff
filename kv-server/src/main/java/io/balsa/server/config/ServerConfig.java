package io.balsa.server.config;

import io.balsa.admission.ClientLimits;
import io.balsa.node.Compaction;
import io.balsa.node.Timeouts;
import io.balsa.raft.NodeId;
import io.balsa.storage.Store;
import io.balsa.tls.TlsConfig;
import io.vertx.core.net.HostAndPort;
import java.nio.file.Path;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of one server.
 *
 * @param tls how its ports are encrypted
 * @param perClient what one client may take of it
 * @param access who is let in
 * @param auditLog who changed the cluster, and who was refused
 * @param readLeases whether this server pledges itself to leaders, and serves reads by lease when it leads
 * @param compaction when the log is cut
 * @param slowCommitMillis a commit of the log that takes longer is logged
 * @param watchBytes what the log of changes takes while somebody watches
 */
public record ServerConfig(
        NodeId id,
        Cluster cluster,
        Addresses addresses,
        Tls tls,
        ClientLimits perClient,
        Access access,
        Path dataDirectory,
        Path auditLog,
        Store.Config store,
        Timeouts timeouts,
        boolean readLeases,
        Compaction.Limits compaction,
        long slowCommitMillis,
        long watchBytes) {
    public static final long QUOTA_MIB_DEFAULT = 4096;

    /** Returns this configuration with another port for clients. */
    public ServerConfig withHttpPort(int port) {
        HostAndPort http = HostAndPort.create(addresses.http().host(), port);
        return new ServerConfig(
                id,
                cluster,
                new Addresses(
                        http, addresses.httpUrl(), addresses.raft(), addresses.advertisedRaft(), addresses.etcd()),
                tls,
                perClient,
                access,
                dataDirectory,
                auditLog,
                store,
                timeouts,
                readLeases,
                compaction,
                slowCommitMillis,
                watchBytes);
    }

    /**
     * The cluster that it belongs to.
     *
     * @param id the name that all its servers share, so that two clusters never mix; null: not configured
     * @param join the cluster exists already: wait until its leader makes contact
     * @param peers where every server of a new cluster, this one included, listens for the others
     */
    public record Cluster(@Nullable String id, boolean join, SortedMap<NodeId, HostAndPort> peers) {
        public Cluster {
            peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
        }
    }

    /**
     * Where it listens, and where others find it.
     *
     * @param http where clients are served; port 0 picks a free one
     * @param httpUrl where clients reach this server, told to the other servers for their redirects; null: where it listens
     * @param raft where the other servers are listened for
     * @param advertisedRaft where the other servers reach this one, host and port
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
     * @param port null: off; 0 picks a free one
     * @param url where etcd clients reach this server; null: the HTTP URL with this port
     */
    public record Etcd(@Nullable Integer port, @Nullable String url) {
        public static final Etcd OFF = new Etcd(null, null);
    }

    /**
     * How its ports are encrypted; null: not at all.
     *
     * @param http for clients
     * @param raft for the other servers
     */
    public record Tls(@Nullable TlsConfig http, @Nullable TlsConfig raft) {
        public static final Tls NONE = new Tls(null, null);
    }

    /**
     * Who is let in.
     *
     * @param limited a new cluster begins with limited access
     * @param operatorToken has a token that the operator shall have; null: none
     */
    public record Access(boolean limited, @Nullable Path operatorToken) {
        public static final Access OPEN = new Access(false, null);
    }

    public ServerConfig {
        if (!cluster.peers().containsKey(id)) {
            throw new IllegalArgumentException(id + " is not among the servers of the cluster, "
                    + cluster.peers().keySet());
        }
    }
}
