package io.balsa.launch;

import io.balsa.http.ClientLimits;
import picocli.CommandLine.Option;

/** The options of {@code balsa server} that keep one client from taking all of it. */
final class ClientLimitOptions {
    @Option(
            names = "--client-connections",
            defaultValue = "11000",
            paramLabel = "N",
            description = "Connections from one address; the server has 12000 in all. Default: ${DEFAULT-VALUE}")
    private int connections;

    @Option(
            names = "--client-requests-per-s",
            defaultValue = "0",
            paramLabel = "N",
            description = "Requests from one address; more are refused (429). 0: no limit. Default: ${DEFAULT-VALUE}")
    private long requestsPerSecond;

    @Option(
            names = "--client-mb-per-s",
            defaultValue = "0",
            paramLabel = "MIB",
            description =
                    "What one address may send and be answered, watches left out. 0: no limit. Default: ${DEFAULT-VALUE}")
    private long mibPerSecond;

    /** Throws an IllegalArgumentException for what cannot be. */
    ClientLimits limits() {
        if (connections < 1 || requestsPerSecond < 0 || mibPerSecond < 0 || mibPerSecond > 1 << 20) {
            throw new IllegalArgumentException(
                    "--client-connections must be at least 1, --client-requests-per-s at least 0, and"
                            + " --client-mb-per-s 0 to " + (1 << 20));
        }
        return new ClientLimits(connections, requestsPerSecond, mibPerSecond << 20);
    }
}
