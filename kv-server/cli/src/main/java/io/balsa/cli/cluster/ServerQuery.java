package io.balsa.cli.cluster;

import io.balsa.base.json.JsonObject;
import io.balsa.cli.support.ClientOptions;
import io.balsa.cli.support.ExitCodes;
import io.balsa.client.internal.call.SingleServerCalls;
import io.balsa.client.internal.net.HttpTransport.Reply;
import io.balsa.client.internal.net.TransportException;
import io.balsa.client.internal.protocol.Outcome;
import io.balsa.client.internal.protocol.Problem;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** Sends one request to one server, and explains a failure in terms of command-line options. Thread-safe. */
final class ServerQuery implements AutoCloseable {
    private final SingleServerCalls calls;
    private final boolean hasToken;
    private final long timeoutMillis;

    ServerQuery(ClientOptions options) throws IOException {
        String token = options.token();
        calls = new SingleServerCalls(options.endpoints(), options.tlsFiles(), token, options.timeout());
        hasToken = token != null;
        timeoutMillis = options.timeout().toMillis();
    }

    Response timedOut() {
        return Response.failed("timed out after " + timeoutMillis + " ms (--timeout)");
    }

    /** Sends a GET request. A response without {@code field} is treated as not coming from a Balsa server. */
    Response get(String url, String path, String field) {
        try {
            long sent = System.currentTimeMillis();
            return read(send(url, path), field, sent);
        } catch (TransportException failure) {
            return Response.failed(ExitCodes.oneLine(explain(failure, url)));
        } catch (IllegalArgumentException malformedUrl) {
            return Response.failed(ExitCodes.oneLine(String.valueOf(malformedUrl.getMessage())));
        } catch (TimeoutException late) {
            return timedOut();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Response.failed("interrupted");
        }
    }

    /** Connects a second time if the first connection is closed: a busy server abandons a slow TLS handshake. */
    private Reply send(String url, String path) throws TransportException, TimeoutException, InterruptedException {
        try {
            return calls.get(url, path);
        } catch (TransportException failure) {
            if (failure.isPermanent()) {
                throw failure;
            }
            return calls.get(url, path);
        }
    }

    /** Returns the UUID of the cluster that a new connection to the URL reaches, if any. */
    Optional<String> clusterAt(String url) {
        try {
            return calls.clusterAt(url);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private Response read(Reply reply, String field, long sent) {
        long received = System.currentTimeMillis();
        int status = reply.status();
        JsonObject body = JsonObject.parse(reply.body());
        if (status == 200 && body.has(field)) {
            return new Response(body, "", false, sent, received, epochMillis(reply.date()));
        }
        if (!body.has("code")) {
            return Response.failed("HTTP " + status + ", but the response is not from a Balsa server");
        }
        if (Outcome.isEtcdPort(status, Problem.read(reply).code())) {
            return Response.failed(Outcome.text(reply));
        }
        String problem = status + " " + body.text("code") + ": ";
        return switch (status) {
            case 401 ->
                Response.denied(problem
                        + (hasToken
                                ? "the token is not valid: it has expired, was deleted, or was not issued by this cluster"
                                : "pass a token with --token-file, or a certificate with --cert"));
            case 403 ->
                Response.denied(problem
                        + (body.text("code").equals(Problem.FORBIDDEN)
                                ? "the user needs the cluster permission 'view'"
                                : ExitCodes.oneLine(body.text("detail"))));
            default -> Response.failed(ExitCodes.oneLine(problem + body.text("detail")));
        };
    }

    private static long epochMillis(String httpDate) {
        try {
            return DateTimeFormatter.RFC_1123_DATE_TIME
                    .parse(httpDate, Instant::from)
                    .toEpochMilli();
        } catch (DateTimeParseException unknown) {
            return 0;
        }
    }

    private static String explain(TransportException failure, String url) {
        String cause = String.valueOf(failure.getMessage());
        boolean isTls = url.startsWith("https:");
        if (failure.isPermanent()) {
            return isTls ? cause + "; check --endpoints, --cacert, --cert and --key" : "not queried: " + cause;
        }
        return failure.maybeSent()
                ? cause + "; the server may be overloaded, or require " + (isTls ? "--cert" : "https://")
                : cause;
    }

    @Override
    public void close() {
        calls.close();
    }
}
