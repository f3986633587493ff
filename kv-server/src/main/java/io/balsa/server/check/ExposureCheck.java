package io.balsa.server.check;

import static io.balsa.base.logging.ServerLog.LOG;

import io.balsa.port.admission.ProtectedMode;
import io.balsa.port.admission.ProtectedMode.Clients;
import io.balsa.report.health.Finding;
import io.balsa.server.config.Listeners;
import io.balsa.server.config.ServerConfig;
import io.balsa.tls.TlsConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Derives from the settings what other hosts can reach without authentication. */
public final class ExposureCheck {
    private final ServerConfig config;

    public ExposureCheck(ServerConfig config) {
        this.config = config;
    }

    /**
     * Returns the protected mode of the client ports. Mandatory client certificates count as authentication.
     *
     * @param authEnabled returns whether client authentication is enabled
     * @param isReady returns whether the server has caught up with its cluster
     */
    public ProtectedMode protectedMode(BooleanSupplier authEnabled, BooleanSupplier isReady) {
        if (!isOpen(config.tls().http())) {
            return ProtectedMode.OFF;
        }
        List<String> allowed = config.access().allowedHosts();
        if (config.access().allowsUnauthenticated()) {
            return new ProtectedMode(Clients.ALL, allowed.isEmpty() ? null : hosts(), null, authEnabled, isReady);
        }
        Clients local = Listeners.isWildcard(config.addresses().http()) ? Clients.LOOPBACK : Clients.SAME_MACHINE;
        return new ProtectedMode(local, hosts(), allowed, authEnabled, isReady);
    }

    /** Returns whether protected mode may not see that a client of the advertised HTTPS URL runs in this process. */
    public boolean needsProcessToken() {
        return Listeners.isHttpsOnly(config)
                && isOpen(config.tls().http())
                && !config.access().authEnabled()
                && !config.access().allowsUnauthenticated();
    }

    private List<String> hosts() {
        List<String> hosts = new ArrayList<>(config.access().allowedHosts());
        hosts.add(config.addresses().http().host());
        hosts.add(Listeners.hostOf(Listeners.httpUrl(config, 0)));
        hosts.add(Listeners.hostOf(Listeners.etcdUrl(config, 0)));
        return hosts;
    }

    private static boolean isOpen(@Nullable TlsConfig tls) {
        return tls == null || tls.isOpen();
    }

    /** Returns whether other hosts can use the Raft port without a credential. */
    public boolean isRaftOpen() {
        return !Listeners.isLoopback(config.addresses().raft())
                && isOpen(config.tls().raft());
    }

    /**
     * Returns the number of ports that other hosts can use without authentication.
     *
     * @param authEnabled whether client authentication is enabled
     */
    public int ports(boolean authEnabled) {
        boolean servesAll = !authEnabled
                && config.access().allowsUnauthenticated()
                && !Listeners.isLoopback(config.addresses().http())
                && isOpen(config.tls().http());
        int clientPorts = config.addresses().etcdAddress() == null ? 1 : 2;
        return (servesAll ? clientPorts : 0) + (isRaftOpen() ? 1 : 0);
    }

    /** Reports an error if other hosts could act as a server, unless the operator has chosen that. */
    void checkRaftPort(StartupReport report) {
        if (!isRaftOpen()) {
            return;
        }
        String setting = "--raft " + config.addresses().raft();
        String problem = "anyone who can reach this port could act as a server, and read and change all data";
        if (config.tls().raft() != null) {
            report.warning(
                    Finding.RAFT_OPEN,
                    setting,
                    "with --tls-optional, " + problem,
                    "Remove --tls-optional as soon as all servers use TLS.");
        } else if (config.access().authEnabled() || !config.access().allowsUnauthenticated()) {
            report.error(
                    Finding.RAFT_OPEN,
                    setting,
                    problem,
                    "Give all servers the same random token with --operator-token FILE, or certificates with --tls-ca."
                            + " In a running cluster, add --tls-optional until all servers have them."
                            + (config.access().authEnabled()
                                    ? ""
                                    : " To run an open cluster instead, set --allow-unauthenticated."));
        }
    }

    /** Logs a warning if the operator has chosen a Raft port without TLS. Called once at startup. */
    public void warn() {
        if (isRaftOpen() && config.tls().raft() == null) {
            LOG.warn(
                    "{} does not authenticate peers: anyone who can reach {} can act as a cluster member."
                            + " Use --operator-token or --tls-ca; see docs/operating/security.md",
                    config.id(),
                    config.addresses().raft());
        }
    }
}
