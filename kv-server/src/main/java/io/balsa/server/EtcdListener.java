package io.balsa.server;

import io.balsa.base.logging.ServerLog;
import io.balsa.peer.transport.TcpTransport;
import io.balsa.port.etcd.Backend;
import io.balsa.port.etcd.EtcdPort;
import io.balsa.port.etcd.cluster.MemberUrls;
import io.balsa.raft.NodeId;
import io.balsa.report.audit.AuditLog;
import io.balsa.server.cluster.TransportRemoteServers;
import io.balsa.server.config.Listeners;
import io.balsa.server.config.ServerConfig;
import io.balsa.tls.TlsPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.HostAndPort;
import org.jspecify.annotations.Nullable;

/** Opens the etcd port if it is configured. If it is not, no class of that port or of protobuf is loaded. */
final class EtcdListener {
    private final NodeId id;
    private final @Nullable HostAndPort address;
    private final String url;
    private final int tokenSeconds;
    private volatile @Nullable EtcdPort port;
    private volatile boolean isListening;

    /**
     * @param address null if the etcd port is disabled
     */
    EtcdListener(ServerConfig config, @Nullable HostAndPort address) {
        this.id = config.id();
        this.address = address;
        this.tokenSeconds = config.addresses().etcd().tokenSeconds();
        this.url = address == null ? "" : Listeners.etcdUrl(config, address.port());
    }

    /** Returns the advertised URL, or an empty string if the port is off. */
    String url() {
        return url;
    }

    /** Returns whether the port is enabled, but does not accept connections yet. */
    boolean isOpening() {
        return address != null && !isListening;
    }

    Future<?> start(
            Vertx vertx,
            int eventLoops,
            ClientServices shared,
            @Nullable TlsPort tls,
            AuditLog audit,
            TcpTransport transport) {
        if (address == null) {
            return Future.succeededFuture();
        }
        MemberUrls urls = new MemberUrls(
                shared.cluster().node(), url, member -> TransportRemoteServers.etcdUrl(transport, member));
        Backend backend = new Backend(
                shared.forwardingNode(),
                shared.cluster()::id,
                shared.cluster().currentUuid(),
                () -> shared.cluster().removedBy().get() != null,
                shared.lastTurnAgeMillis(),
                shared.watches(),
                shared.store(),
                shared.backups(),
                shared.forwardingTransfer(),
                urls);
        EtcdPort opened = new EtcdPort(
                backend, shared.budgets(), shared.protectedMode(), tls, audit, shared.metrics(), tokenSeconds);
        port = opened;
        return opened.start(vertx, address, eventLoops).onSuccess(listening -> {
            isListening = true;
            ServerLog.LOG.info("{} serves etcd's v3 API{} on {}", id, ServerTls.describe(tls), address);
        });
    }

    Future<Void> stop() {
        EtcdPort opened = port;
        return opened == null ? Future.succeededFuture() : opened.stop();
    }

    /** Closes the port and its connections without blocking. */
    void abort() {
        EtcdPort opened = port;
        if (opened != null) {
            opened.abort();
        }
    }
}
