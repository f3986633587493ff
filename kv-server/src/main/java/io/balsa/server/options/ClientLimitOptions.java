package io.balsa.server.options;

import io.balsa.port.admission.ClientLimits;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code balsa server} options that limit the connections and request rates of clients. */
final class ClientLimitOptions {
    /** The Java client reuses a connection that has been idle for up to 20 s. */
    private static final int IDLE_SECONDS_MIN = 30;

    private static final int CONNECTIONS_MAX = 1_000_000;

    @Option(
            names = "--max-connections",
            paramLabel = "N",
            description = "Maximum number of client connections. A reserve beyond it serves single requests."
                    + " Default: 12000 to 20000, depending on the heap, or fewer if the limit on open files is low")
    private @Nullable Integer totalConnections;

    @Option(
            names = "--client-connections",
            paramLabel = "N",
            description = "Maximum number of connections per client address. Default: 11/12 of --max-connections")
    private @Nullable Integer connections;

    @Option(
            names = "--client-requests-per-s",
            defaultValue = "0",
            paramLabel = "N",
            description = "Request rate limit per client address, or 0 for no limit. Excess"
                    + " requests are rejected with HTTP 429. Default: ${DEFAULT-VALUE}")
    private long requestsPerSecond;

    @Option(
            names = "--client-mb-per-s",
            defaultValue = "0",
            paramLabel = "MIB",
            description = "Bandwidth limit per client address in MiB/s, or 0 for no limit. Counts"
                    + " requests and responses, excluding watches and backups. Default: ${DEFAULT-VALUE}")
    private long mibPerSecond;

    @Option(
            names = "--client-idle-s",
            defaultValue = "60",
            paramLabel = "SECONDS",
            description = "Time after which an idle HTTP/1.1 connection is closed, at least 30. It must exceed"
                    + " the idle timeout of a load balancer. Default: ${DEFAULT-VALUE}")
    private int idleSeconds;

    long idleMillis() {
        if (idleSeconds < IDLE_SECONDS_MIN) {
            throw new IllegalArgumentException("--client-idle-s must be at least " + IDLE_SECONDS_MIN);
        }
        return TimeUnit.SECONDS.toMillis(idleSeconds);
    }

    int connectionsMax() {
        if (totalConnections != null && (totalConnections < 1 || totalConnections > CONNECTIONS_MAX)) {
            throw new IllegalArgumentException("--max-connections must be between 1 and " + CONNECTIONS_MAX);
        }
        return totalConnections == null ? ClientLimits.DERIVED : totalConnections;
    }

    ClientLimits limits() {
        if ((connections != null && connections < 1)
                || requestsPerSecond < 0
                || mibPerSecond < 0
                || mibPerSecond > 1 << 20) {
            throw new IllegalArgumentException("--client-connections must be at least 1,"
                    + " --client-requests-per-s at least 0, and --client-mb-per-s between 0 and " + (1 << 20));
        }
        return new ClientLimits(
                connections == null ? ClientLimits.DERIVED : connections, requestsPerSecond, mibPerSecond << 20);
    }
}
