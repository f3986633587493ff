package io.balsa.client.internal.routing;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.ServerReport;
import io.balsa.client.internal.support.Scheduler;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Tells a dead stream from a slow cluster. If another server responds to a new request while the stream stays silent, the
 * stream is worth replacing. Under overload, the stream's data arrives first. Thread-safe.
 */
public final class SilenceProbe {
    /** The time until the next server is asked. */
    public static final Duration INTERVAL = Duration.ofSeconds(3);

    private static final Duration REQUEST_MAX = Duration.ofSeconds(10);

    private final Endpoints endpoints;
    private final HttpTransport anonymous;
    private final Scheduler timer;

    // Guarded by this.
    private final Set<Endpoint> asked = new HashSet<>();
    private CompletableFuture<Boolean> answered = CompletableFuture.completedFuture(true);
    private long nextNanos;

    public SilenceProbe(Endpoints endpoints, HttpTransport anonymous, Scheduler timer) {
        this.endpoints = endpoints;
        this.anonymous = anonymous;
        this.timer = timer;
    }

    /** Starts or joins a probe. {@code then} runs if a server responds, which {@link Endpoints#hasAnsweredAfter} then shows. */
    public synchronized void probe(Endpoint silent, Runnable then) {
        if (answered.isDone()) {
            answered = new CompletableFuture<>();
            asked.clear();
            nextNanos = timer.nanoTime();
        }
        if (timer.nanoTime() - nextNanos >= 0 && endpoints.budget().take()) {
            answered = new CompletableFuture<>(); // Drops the callers that have not asked again.
            nextNanos = timer.nanoTime() + INTERVAL.toNanos();
            asked.add(silent);
            if (endpoints.chooseHome(asked) == null) {
                asked.clear(); // The silent address may be a load balancer.
            }
            askNext();
        }
        var _ = answered.thenRun(then);
    }

    private synchronized void askNext() {
        Endpoint server = endpoints.chooseHome(asked);
        if (server == null) {
            return;
        }
        asked.add(server);
        long sentAtNanos = timer.nanoTime();
        HttpTransport.Exchange exchange =
                anonymous.openUrgent(server, ServerReport.VERSION.expecting(endpoints.cluster()));
        Runnable disarm = timer.arm(REQUEST_MAX, exchange::abort);
        Runnable cancelOverdue = timer.arm(INTERVAL.dividedBy(2), exchange::markOverdue);
        var _ = exchange.reply().whenComplete((reply, _) -> {
            disarm.run();
            cancelOverdue.run();
            if (reply != null) {
                endpoints.recordAnswered(sentAtNanos);
                current().complete(true);
            } else if (timer.nanoTime() - sentAtNanos < INTERVAL.toNanos()) {
                askNext();
            }
        });
        exchange.start();
    }

    private synchronized CompletableFuture<Boolean> current() {
        return answered;
    }
}
