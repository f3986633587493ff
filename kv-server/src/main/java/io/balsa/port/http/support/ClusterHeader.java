package io.balsa.port.http.support;

import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Headers;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import org.jspecify.annotations.Nullable;

/** Names the cluster in every response, and rejects requests that expect another one. Owned by one event loop. */
public final class ClusterHeader implements Service {
    private static final CharSequence NAME = Headers.of("Raft-Cluster");

    /** Distinguishes a server that serves no cluster from a proxy that drops the header. */
    private static final CharSequence NONE = Headers.of("none");

    private final ClusterView cluster;
    private String encodedUuid = "";
    private CharSequence encoded = NONE;

    public ClusterHeader(ClusterView cluster) {
        this.cluster = cluster;
    }

    @Override
    public void register(Routes routes) {
        routes.commonHeader(NAME, this::value);
        routes.precheckedBy(this::check);
    }

    private @Nullable String served() {
        return cluster.claimedBy().get() == null ? cluster.uuid() : null;
    }

    private CharSequence value() {
        String uuid = served();
        if (uuid != null && !uuid.equals(encodedUuid)) {
            encodedUuid = uuid;
            encoded = Headers.of(uuid);
        }
        return uuid == null ? NONE : encoded;
    }

    private void check(Exchange exchange) {
        String expected = exchange.head().cluster();
        if (expected == null) {
            return;
        }
        String uuid = served();
        if (uuid == null) {
            throw new Refused(Problem.of(Problems.WRONG_CLUSTER, "this server does not serve a known cluster yet")
                    .asRetryable());
        }
        if (!uuid.equalsIgnoreCase(expected)) {
            throw new Refused(Problem.of(
                    Problems.WRONG_CLUSTER,
                    "this server belongs to cluster " + uuid + ", not to the one in Raft-Cluster"));
        }
    }
}
