package io.balsa.client.internal.protocol;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.support.OneLine;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Classifies a response as a success, a redirect, a rejection or an unknown outcome. What that proves about a write is
 * for {@code WriteFate} to decide.
 */
public sealed interface Outcome {
    int CHARS_QUOTED_MAX = 60;
    /** The status of a conditional read whose key has not changed. */
    int NOT_MODIFIED = 304;
    /** The start of the error message that a server returns for plain HTTP on a TLS port. */
    String WANTS_TLS = "this port speaks HTTPS";

    /** Returns whether Balsa itself has rejected a request. A proxy can send any status after it has passed one on. */
    default boolean isOwnRejection() {
        return false;
    }

    /** The request succeeded. */
    record Done(HttpTransport.Reply reply) implements Outcome {}

    /** The request should be sent to {@code leader}. */
    record Redirect(Endpoint leader, boolean isOwnRejection) implements Outcome {}

    /** The endpoint is not a Balsa server, is a proxy that denies the request, or requires TLS. */
    record WrongServer(String code, String text, boolean isOwnRejection) implements Outcome {}

    /**
     * Balsa has rejected the request, or a proxy reports a size or rate limit.
     *
     * @param delay the server's {@code Retry-After} delay, or zero
     * @param leader the server to try instead, or null
     */
    record Refused(
            Problem problem,
            String text,
            boolean retryable,
            boolean isBusy,
            Duration delay,
            @Nullable Endpoint leader) implements Outcome {
        @Override
        public boolean isOwnRejection() {
            return problem.notApplied();
        }
    }

    /** The request may have been applied, or may still be applied later. */
    record Unknown(String code, String text) implements Outcome {}

    static Outcome of(HttpTransport.Reply reply) {
        int status = reply.status();
        if ((status >= 200 && status < 300) || status == NOT_MODIFIED) {
            return new Done(reply);
        }
        Problem problem = Problem.read(reply);
        if (status >= 300 && status < 400) {
            Endpoint leader = status == 307 || status == 308 ? Endpoint.ofLocation(reply.location()) : null;
            return leader != null ? new Redirect(leader, problem.notApplied()) : wrongServer(reply, problem);
        }
        String text = status
                + (problem.code().isEmpty() ? "" : " " + problem.code())
                + (problem.detail().isEmpty() ? "" : ": " + OneLine.ofReason(problem.detail()));
        // A response without a problem document comes from a proxy or another service.
        boolean rejectedByProxy = problem.code().isEmpty() && status >= 400 && status < 500 && status != 408;
        if (rejectedByProxy && !isLimitExceeded(status)) {
            return wrongServer(reply, problem);
        }
        if (isEtcdPort(status, problem.code())) {
            return new WrongServer("http_" + status, "this is an etcd port; use the server's --http address", true);
        }
        if (status == 400 && problem.detail().startsWith(WANTS_TLS)) {
            return new WrongServer("tls_failed", problem.detail(), true);
        }
        if (problem.notApplied() || rejectedByProxy) {
            boolean retryable = problem.retryable() || (rejectedByProxy && status == 429);
            Endpoint leader = problem.leader() == null ? null : Endpoint.ofLocation(problem.leader());
            return new Refused(problem, text, retryable, status == 429, retryAfter(reply), leader);
        }
        return new Unknown(problem.code().isEmpty() ? "http_" + status : problem.code(), text);
    }

    /** Returns whether a response is an etcd port's rejection of an unknown path, with gRPC's code for "not found". */
    static boolean isEtcdPort(int status, String code) {
        return status == 404 && code.equals("5");
    }

    /** Returns whether the status reports a size or rate limit, which another endpoint would probably enforce too. */
    private static boolean isLimitExceeded(int status) {
        return status == 413 || status == 414 || status == 429 || status == 431;
    }

    private static WrongServer wrongServer(HttpTransport.Reply reply, Problem problem) {
        return new WrongServer("http_" + reply.status(), ofWrongServer(reply), problem.notApplied());
    }

    /** Describes an error response for messages. */
    static String text(HttpTransport.Reply reply) {
        Outcome outcome = of(reply);
        if (outcome instanceof Refused refused) {
            return refused.text();
        }
        if (outcome instanceof Unknown unknown) {
            return unknown.text();
        }
        return outcome instanceof WrongServer wrongServer ? wrongServer.text() : ofWrongServer(reply);
    }

    /** Describes a response that did not come from a Balsa server, quoting the start of its body. */
    static String ofWrongServer(HttpTransport.Reply reply) {
        byte[] body = reply.body();
        String excerpt = reply.location().isEmpty()
                ? new String(body, 0, Math.min(body.length, 4 * CHARS_QUOTED_MAX), StandardCharsets.UTF_8)
                        .strip()
                        .replaceAll("\\s+", " ")
                : "Location: " + reply.location();
        String quoted = OneLine.of(
                excerpt.length() > CHARS_QUOTED_MAX ? excerpt.substring(0, CHARS_QUOTED_MAX) + "…" : excerpt);
        return reply.status() + " from an endpoint that is not a Balsa server"
                + (excerpt.isEmpty() ? "" : ": " + quoted);
    }

    private static Duration retryAfter(HttpTransport.Reply reply) {
        String header = reply.retryAfter();
        // Accept only seconds, with at most nine digits to fit an int. The date form is ignored.
        boolean seconds =
                !header.isEmpty() && header.length() <= 9 && header.chars().allMatch(c -> c >= '0' && c <= '9');
        return seconds ? Duration.ofSeconds(Integer.parseInt(header)) : Duration.ZERO;
    }
}
