package io.balsa.server.check;

import static io.balsa.base.logging.ServerLog.LOG;

import io.balsa.port.admission.ProtectedMode;
import io.balsa.port.admission.ProtectedMode.Clients;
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
        if (config.access().allowsUnauthenticated()) {
            return new ProtectedMode(
                    Clients.ALL, config.access().allowedHosts().isEmpty() ? null : hosts(), authEnabled, isReady);
        }
        Clients local = Listeners.isWildcard(config.addresses().http()) ? Clients.LOOPBACK : Clients.SAME_MACHINE;
        return new ProtectedMode(local, hosts(), authEnabled, isReady);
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

    private boolean isRaftOpen() {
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

    /** Logs a warning if the Raft port is open, which protected mode does not cover. Called once at startup. */
    public void warn() {
        if (isRaftOpen()) {
            LOG.warn(
                    "{} does not authenticate peers: anyone who can reach {} can act as a cluster member."
                            + " Restrict access to that port, or use --tls-ca; see docs/operating/security.md",
                    config.id(),
                    config.addresses().raft());
        }
    }
}
