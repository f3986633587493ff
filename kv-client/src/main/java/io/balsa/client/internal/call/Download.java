package io.balsa.client.internal.call;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.TokenSource;
import io.balsa.client.internal.net.TransportException;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Outcome;
import io.balsa.client.internal.routing.Attempts;
import io.balsa.client.internal.routing.Endpoints;
import io.balsa.client.internal.support.Backoff;
import io.balsa.client.internal.support.FutureWaits;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Scheduler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Streams a large response, such as a backup, from the first server that provides it. A download that fails after the
 * first byte is not retried.
 */
final class Download {
    /** The read timeout. It is long because the server may have to wait for its disk before the first byte. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    private static final int ERROR_BYTES_MAX = 64 << 10;

    private final Operation<?> operation;
    private final Endpoints endpoints;
    private final HttpTransport transport;
    private final TokenSource credentials;
    private final ExceptionFactory exceptions;
    private final Lifecycle lifecycle;
    private final Scheduler clock;
    private final Attempts attempts = new Attempts();
    private final Set<Endpoint> tried = new HashSet<>();
    private final Set<Endpoint> tlsFailed = new HashSet<>();
    private final Backoff backoff = new Backoff();
    private final long beginNanos = System.nanoTime();

    Download(Operation<?> operation, Calls calls) {
        this.operation = operation;
        this.endpoints = calls.endpoints();
        this.transport = calls.transport();
        this.credentials = calls.credentials();
        this.exceptions = calls.exceptions();
        this.lifecycle = calls.lifecycle();
        this.clock = calls.clock();
    }

    /**
     * Writes the response to {@code out}, blocks until it is complete, and returns its size in bytes.
     *
     * @param deadline how long to retry while no server begins the response
     * @throws IOException if writing to {@code out} fails
     */
    long to(OutputStream out, Duration deadline) throws IOException, InterruptedException {
        String why = "no server is available";
        for (Endpoint next = choose(deadline); next != null; next = choose(deadline)) {
            tried.add(next);
            HttpTransport.Stream stream =
                    transport.stream(next, operation.request().get().expecting(endpoints.cluster()));
            long written = 0;
            try {
                ByteArrayOutputStream refusal = new ByteArrayOutputStream();
                HttpTransport.Part part = read(stream);
                while (true) {
                    if (part.status() == 200) {
                        out.write(part.bytes());
                        written += part.bytes().length;
                    } else if (refusal.size() < ERROR_BYTES_MAX) {
                        refusal.writeBytes(part.bytes());
                    }
                    if (part.isLast()) {
                        break;
                    }
                    part = read(stream);
                }
                if (part.status() == 200) {
                    return written;
                }
                why = describeRejection(next, part, refusal.toByteArray());
            } catch (ExecutionException broken) {
                if (lifecycle.isClosed()) {
                    throw Lifecycle.closed(operation.name());
                }
                why = String.valueOf(
                        broken.getCause() == null ? broken : broken.getCause().getMessage());
                if (written > 0) {
                    attempts.add(next, why);
                    throw callFailure().failure("cut_off", "interrupted after " + written + " bytes: " + why, broken);
                }
                if (TransportException.of(broken.getCause()).isPermanent()) {
                    tlsFailed.add(next);
                }
            } finally {
                stream.close();
            }
            attempts.add(next, OneLine.of(why));
            if (endpoints.choose(false, tlsFailed) == null) {
                throw callFailure().failure("tls_failed", why, null);
            }
        }
        throw callFailure().failure("unavailable", why, null);
    }

    private HttpTransport.Part read(HttpTransport.Stream stream) throws ExecutionException, InterruptedException {
        CompletableFuture<HttpTransport.Part> part = stream.read(READ_TIMEOUT, clock);
        lifecycle.track(part, () -> part.completeExceptionally(Lifecycle.closed(operation.name())));
        return FutureWaits.get(part);
    }

    /** Returns the next server to try, or null once all have failed and the deadline has passed. */
    private @Nullable Endpoint choose(Duration deadline) throws InterruptedException {
        Endpoint next = endpoints.choose(false, tried);
        if (next != null || deadline.minusNanos(System.nanoTime() - beginNanos).isNegative()) {
            return next;
        }
        TimeUnit.NANOSECONDS.sleep(backoff.nextNanos(Duration.ZERO));
        tried.clear();
        return endpoints.choose(false, tried);
    }

    private CallFailure callFailure() {
        return new CallFailure(exceptions, operation, attempts.list(), false);
    }

    /** Returns the error text of a response, or throws if the error is a rejection that ends the download. */
    private String describeRejection(Endpoint by, HttpTransport.Part part, byte[] body) {
        HttpTransport.Reply reply = new HttpTransport.Reply(part.status(), part.location(), "", body);
        @Nullable Outcome outcome = Outcome.of(reply);
        // A server without a leader, or with a failing disk, says nothing about the others.
        if (outcome instanceof Outcome.Refused refused && !(refused.retryable() && part.status() >= 500)) {
            attempts.add(by, refused.text());
            throw callFailure().refusal(refused.problem().code(), refused, credentials);
        }
        return Outcome.text(reply);
    }
}
