package io.balsa.server.check;

import io.balsa.port.admission.ClientLimits;
import io.balsa.port.http.server.HttpConfig;
import io.balsa.report.health.OpenFileLimit;
import io.balsa.server.config.ServerConfig;

/**
 * How many client connections a process has the resources for. It gives {@code --max-connections} its default, and
 * checks a configured value. A value up to the lowest default is no error, but the open files can lower it.
 *
 * @param memoryBytes the budget for clients, of which connections may use half
 * @param byOpenFiles the connections that the limit on open files allows
 */
public record ConnectionCapacity(long memoryBytes, long byOpenFiles) {
    private static final int DEFAULT_MAX = 20_000;

    /** The heap that a connection with a watch retains. It was measured at 5.5 KB, and at up to 14.5 KB with TLS. */
    private static final int PLAIN_BYTES = 6 << 10;

    private static final int TLS_BYTES = 14 << 10;

    /** What gRPC adds. A plain connection to the etcd port with a watch was measured at 12.3 KiB. */
    private static final int ETCD_BYTES = 7 << 10;

    /** Returns the limit that applies. An embedded server shares its open files, so it has the lowest default. */
    public int limit(ServerConfig config, boolean isEmbedded) {
        long wanted = config.connectionsMax();
        if (wanted == ClientLimits.DERIVED) {
            long byMemory = isEmbedded ? 0 : memoryBytes / 2 / bytesPerConnection(config);
            wanted = Math.clamp(byMemory, HttpConfig.CONNECTIONS_DEFAULT, DEFAULT_MAX);
        }
        return (int) Math.min(wanted, byOpenFiles);
    }

    /** Reports an error for each resource that the configured limit exceeds. */
    public void check(ServerConfig config, StartupReport report) {
        int limit = config.connectionsMax();
        if (limit <= HttpConfig.CONNECTIONS_DEFAULT) {
            return;
        }
        long neededBytes = 2L * limit * bytesPerConnection(config);
        if (neededBytes > memoryBytes) {
            report.error(
                    "little-memory",
                    "--max-connections",
                    limit + " connections need " + ((neededBytes >> 20) + 1)
                            + " MiB of usable heap, but this server has " + (memoryBytes >> 20),
                    "Lower it, or raise BALSA_HEAP and the container's memory. For an embedded node, raise memoryMib.");
        }
        if (limit > byOpenFiles) {
            report.error(
                    "few-open-files",
                    "--max-connections",
                    limit + " connections need " + (limit + OpenFileLimit.OTHER_FILES)
                            + " open files, but the limit allows only " + byOpenFiles + " connections",
                    "Lower it, or raise the hard limit with LimitNOFILE in the server's systemd unit, or with nofile in"
                            + " /etc/security/limits.conf or the container's settings.");
        }
    }

    private static int bytesPerConnection(ServerConfig config) {
        return (config.tls().http() == null ? PLAIN_BYTES : TLS_BYTES)
                + (config.addresses().etcdAddress() == null ? 0 : ETCD_BYTES);
    }
}
