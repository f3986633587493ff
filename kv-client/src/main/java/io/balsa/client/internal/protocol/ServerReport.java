package io.balsa.client.internal.protocol;

import io.balsa.client.ServerStatus;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a response to {@code /v1/status} or {@code /version} tells the client for its own use.
 *
 * @param status the server's status, or null if the response has none
 * @param clusterId the cluster's ID, or empty
 * @param members the members' advertised addresses, or null if the server does not list them
 * @param writeSince the log index for new write IDs, or -1 if the server does not offer write sessions
 * @param transferTerm the last term that began with a leadership transfer to this server, or 0
 * @param isDenied whether Balsa has rejected the client's credentials
 */
public record ServerReport(
        @Nullable ServerStatus status,
        String clusterId,
        @Nullable Set<Endpoint> members,
        long writeSince,
        long transferTerm,
        long leaderContactMillis,
        boolean isDenied) {
    public static final HttpTransport.Request STATUS = Operation.getRequest(RequestTarget.path("/v1/status"));

    /** Needs no credentials, and reports the cluster's ID. */
    public static final HttpTransport.Request VERSION = Operation.getRequest(RequestTarget.path("/version"));

    /** Builds a status request that waits until the server knows the leader of a term after {@code term}. */
    public static HttpTransport.Request statusAfter(long term, Duration wait) {
        return Operation.getRequest(
                RequestTarget.path("/v1/status").with("afterTerm", term).with("wait", wait.toMillis() + "ms"));
    }

    /** Parses a response. A missing, failed or malformed one yields an empty report. */
    public static ServerReport of(HttpTransport.@Nullable Reply reply) {
        if (reply == null || reply.status() != 200) {
            return empty(reply != null && Problem.isDenial(Problem.read(reply).code()));
        }
        try {
            return StatusResponses.report(reply);
        } catch (IOException malformed) {
            return empty(false);
        }
    }

    private static ServerReport empty(boolean isDenied) {
        return new ServerReport(null, "", null, -1, 0, 0, isDenied);
    }

    /** Returns the leader's advertised address, or null. */
    public @Nullable Endpoint leader() {
        return status == null || status.leaderUrl() == null ? null : Endpoint.ofLocation(status.leaderUrl());
    }

    /** Returns null unless the server has a leader, and thus a recent member list. */
    public @Nullable Topology topology() {
        return status == null || status.leader() == null || members == null
                ? null
                : new Topology(status.term(), Objects.requireNonNullElse(status.leaderUrl(), ""), members, clusterId);
    }

    public boolean isOfCluster(String id) {
        return !id.isEmpty() && clusterId.equals(id);
    }
}
