package io.balsa.server.check;

import static io.balsa.logging.ServerLog.LOG;

import io.balsa.server.config.Listeners;
import io.balsa.server.config.ServerConfig;
import io.balsa.tls.TlsConfig;
import io.vertx.core.net.HostAndPort;
import org.jspecify.annotations.Nullable;

/** Finds ports that other hosts can reach without authentication. */
public final class ExposureCheck {
    private final boolean http;
    private final boolean raft;
    /** The etcd port's address, or null if it is off. It shares its host and TLS settings with the HTTP port. */
    private final @Nullable HostAndPort etcd;

    public ExposureCheck(ServerConfig config) {
        http = isOpen(config.addresses().http(), config.tls().http());
        raft = isOpen(config.addresses().raft(), config.tls().raft());
        etcd = config.addresses().etcdAddress();
    }

    private static boolean isOpen(HostAndPort address, @Nullable TlsConfig tls) {
        return !Listeners.isLoopback(address) && (tls == null || tls.isOpen());
    }

    /**
     * Returns the number of ports that other hosts can use without authentication.
     *
     * @param authEnabled whether client authentication is enabled
     */
    public int ports(boolean authEnabled) {
        int clientPorts = etcd == null ? 1 : 2;
        return (http && !authEnabled ? clientPorts : 0) + (raft ? 1 : 0);
    }

    /** Logs a warning about the ports without authentication. Called once at startup. */
    public void warn(ServerConfig config) {
        if (http && !config.access().authEnabled()) {
            LOG.warn(
                    "{} has no authentication: anyone who can reach {} can read and write all data."
                            + " Restrict access to that port, or use --auth; see docs/operating/security.md",
                    config.id(),
                    config.addresses().http() + (etcd == null ? "" : " or the etcd port " + etcd));
        }
        if (raft) {
            LOG.warn(
                    "{} does not authenticate peers: anyone who can reach {} can act as a cluster member."
                            + " Restrict access to that port, or use --tls-ca; see docs/operating/security.md",
                    config.id(),
                    config.addresses().raft());
        }
    }
}
