package io.balsa.launch;

import io.balsa.admission.ClientLimits;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;

/** The {@code balsa server} options that set per-client connection and rate limits. */
final class ClientLimitOptions {
    /** The Java client reuses a connection that has been idle for up to 20 s. */
    private static final int IDLE_SECONDS_MIN = 30;

    @Option(
            names = "--client-connections",
            defaultValue = "11000",
            paramLabel = "N",
            description = "Maximum number of connections per client address. The server"
                    + " accepts 12000 in total. Default: ${DEFAULT-VALUE}")
    private int connections;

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

    ClientLimits limits() {
        if (connections < 1 || requestsPerSecond < 0 || mibPerSecond < 0 || mibPerSecond > 1 << 20) {
            throw new IllegalArgumentException("--client-connections must be at least 1,"
                    + " --client-requests-per-s at least 0, and --client-mb-per-s between 0 and " + (1 << 20));
        }
        return new ClientLimits(connections, requestsPerSecond, mibPerSecond << 20);
    }
}
