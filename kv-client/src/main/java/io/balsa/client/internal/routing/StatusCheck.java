package io.balsa.client.internal.routing;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.TransportException;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Outcome;
import io.balsa.client.internal.protocol.RequestTarget;
import io.balsa.client.internal.protocol.ServerReport;
import io.balsa.client.internal.support.BackgroundLog;
import io.balsa.client.internal.support.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Reads a server's status for the writes that need one, and then releases them in order of arrival. They wait only
 * briefly, because the status may be slow or unavailable where a write would succeed. Thread-safe.
 *
 * <p>If the query fails or is slow, a harmless request to the write's own path shows why. If that fails too, the
 * servers are unavailable. If Balsa responds to it and the status is then denied again, a gateway hides the status.
 */
public final class StatusCheck {
    /** A round that has not ended this long after it was due is assumed to have died of an internal error. */
    private static final long STALLED_NANOS = Duration.ofSeconds(3).toNanos();

    /** A write that goes ahead may need two more round trips, so a short deadline first allows for one of this length. */
    private static final long WAIT_NANOS_MIN = Duration.ofMillis(250).toNanos();

    private static final Duration OTHERS_DELAY = Duration.ofMillis(100);

    /** A write that waits for the status. */
    public interface Waiter {
        /** Continues the write. {@code error} is null unless the endpoint cannot serve it now. */
        void resume(@Nullable String error);
    }

    private final Endpoints endpoints;
    private final BackgroundLog log = new BackgroundLog();
    private final HttpTransport transport;
    private final Scheduler timer;
    private final Executor together;
    private final SlowQueries slowQueries;
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    /** Changed under the lock. */
    private final Map<Endpoint, Round> rounds = new ConcurrentHashMap<>();

    /** Creates a check. {@code together} runs a task on the calling thread, and batches the writes that it starts. */
    public StatusCheck(Endpoints endpoints, HttpTransport transport, Scheduler timer, Executor together) {
        this.endpoints = endpoints;
        this.transport = transport;
        this.timer = timer;
        this.together = together;
        this.slowQueries = new SlowQueries(timer);
    }

    /** Returns whether writes are waiting for this server, which a new one should not overtake. */
    public boolean hasWaiters(Endpoint server) {
        return !rounds.isEmpty() && rounds.containsKey(server);
    }

    /** Starts or joins a check, which takes at most a quarter of {@code deadline}, or up to half of a short one. */
    public void await(Endpoint server, Operation<?> write, Duration deadline, Waiter waiter) {
        long nanos = deadline.toNanos();
        Duration wait = Duration.ofNanos(Math.max(nanos / 4, Math.min(nanos / 2, WAIT_NANOS_MIN)));
        Round begun;
        synchronized (this) {
            Round running = rounds.get(server);
            if (running != null && timer.nanoTime() - running.dueNanos < STALLED_NANOS) {
                running.add(waiter, wait);
                return;
            }
            begun = new Round(server, write);
            begun.add(waiter, wait);
            rounds.put(server, begun);
        }
        begun.query();
        if (endpoints.hasSeveral()) {
            timer.arm(OTHERS_DELAY, begun::queryOthers);
        }
    }

    private final class Round {
        private final Endpoint server;
        private final Operation<?> write;
        private final Cluster cluster = endpoints.cluster();
        private final AtomicBoolean hasEnded = new AtomicBoolean();
        private final AtomicBoolean hasQueriedOthers = new AtomicBoolean();
        private final AtomicBoolean hasProbedSilence = new AtomicBoolean();

        // Guarded by the check.
        private final Queue<Waiter> waiters = new ArrayDeque<>();
        private long dueNanos;
        private @Nullable Runnable disarm;

        Round(Endpoint server, Operation<?> write) {
            this.server = server;
            this.write = write;
        }

        void add(Waiter waiter, Duration wait) {
            waiters.add(waiter);
            long due = timer.nanoTime() + wait.toNanos();
            if (disarm == null || due - dueNanos < 0) {
                cancelTimer();
                dueNanos = due;
                disarm = timer.arm(wait, () -> end(null));
            }
        }

        private void cancelTimer() {
            if (disarm != null) {
                disarm.run();
            }
        }

        void query() {
            send(server, ServerReport.STATUS, this::querySilent, (reply, failure) -> {
                accept(server, reply);
                if (affectsWritesToo(reply, failure)) {
                    end(null);
                } else {
                    queryOthers();
                    probe(reply == null || !isDenial(reply));
                }
            });
        }

        /** The chosen server may hang, and any other can offer sessions. */
        void queryOthers() {
            if (endpoints.hasSeveral()
                    && !hasEnded.get()
                    && !hasQueriedOthers.getAndSet(true)
                    && endpoints.budget().take()) {
                endpoints.all().stream()
                        .filter(other -> !other.equals(server))
                        .forEach(other ->
                                send(other, ServerReport.STATUS, () -> {}, (reply, _) -> accept(other, reply)));
            }
        }

        /** Repeats the query, which a load balancer may have sent to a hung server. */
        private void querySilent() {
            if (hasEnded.get()) {
                return;
            }
            if (!endpoints.budget().take()) {
                timer.arm(SlowQueries.TIMEOUT, this::querySilent);
                return;
            }
            query();
            if (!hasProbedSilence.getAndSet(true)) {
                probe(true);
            }
        }

        /** Gives the status a last chance, now that Balsa is known to respond. */
        private void queryLast() {
            send(server, ServerReport.STATUS, () -> end(null), (reply, failure) -> {
                accept(server, reply);
                if (reply != null && isDenial(reply) && cluster.features().markStatusHidden()) {
                    warnOnce(reply);
                }
                end(null);
            });
        }

        /** Ends the round if the response is a status. */
        void accept(Endpoint from, HttpTransport.@Nullable Reply reply) {
            ServerReport report = ServerReport.of(reply);
            if (report.status() != null) {
                endpoints.record(cluster, from, report);
                end(null);
            }
        }

        /** Sends a GET with an unknown parameter, which Balsa rejects without reading anything. */
        private void probe(boolean mayBeOutage) {
            if (hasEnded.get()) {
                return;
            }
            String path = write.request().get().target().replaceFirst("\\?.*", "");
            Runnable onSilence = () -> {
                if (!hasProbedSilence.getAndSet(true)) {
                    query();
                }
            };
            send(
                    server,
                    Operation.getRequest(RequestTarget.path(path).flag("probe", true)),
                    onSilence,
                    (reply, failure) -> {
                        if (reply == null || isTransient(Outcome.of(reply))) {
                            end(
                                    !mayBeOutage
                                            ? null
                                            : reply == null ? LeaderSearch.reason(failure) : Outcome.text(reply));
                        } else if (isDenial(reply)) {
                            end(null);
                        } else {
                            queryLast();
                        }
                    });
        }

        void send(Endpoint to, HttpTransport.Request request, Runnable onSilence, Listener then) {
            if (hasEnded.get()) {
                return;
            }
            HttpTransport.Exchange exchange = transport.open(to, request.expecting(cluster));
            AtomicBoolean isLate = new AtomicBoolean();
            Runnable cancel = timer.arm(SlowQueries.TIMEOUT.plusNanos(endpoints.responseNanos(to)), () -> {
                isLate.set(true);
                slowQueries.timedOut(to, exchange);
                onSilence.run();
            });
            var _ = exchange.reply().whenComplete((reply, failure) -> {
                cancel.run();
                if (reply != null || !isLate.get()) {
                    then.accept(reply, failure);
                }
            });
            exchange.start();
        }

        private void end(@Nullable String error) {
            if (!hasEnded.getAndSet(true)) {
                together.execute(() -> {
                    for (Waiter next = nextWaiter(error); next != null; next = nextWaiter(error)) {
                        next.resume(error);
                    }
                });
            }
        }

        /** After an error, a write may return, and then needs a new round. Otherwise new writes queue until the end. */
        private @Nullable Waiter nextWaiter(@Nullable String error) {
            synchronized (StatusCheck.this) {
                if (waiters.isEmpty() || error != null) {
                    rounds.remove(server, this);
                }
                cancelTimer();
                return waiters.poll();
            }
        }

        private void warnOnce(HttpTransport.Reply denial) {
            if (!hasWarned.getAndSet(true)) {
                log.warn(
                        server + " hides GET /v1/status (HTTP " + denial.status()
                                + "), so this client writes without sessions until a response offers them; a failover can leave such writes with an unknown outcome",
                        null);
            }
        }
    }

    private interface Listener {
        void accept(HttpTransport.@Nullable Reply reply, @Nullable Throwable failure);
    }

    /** Returns whether a write would fail like this query, without effect. Its own attempt then reports the cause. */
    private static boolean affectsWritesToo(HttpTransport.@Nullable Reply reply, @Nullable Throwable failure) {
        if (reply != null) {
            Outcome outcome = Outcome.of(reply);
            return outcome.isOwnRejection() && !isDenial(reply) && !isTransient(outcome);
        }
        TransportException failed = TransportException.of(failure);
        return !failed.maybeSent() || failed.isPermanent();
    }

    private static boolean isTransient(Outcome outcome) {
        return outcome instanceof Outcome.Unknown
                || (outcome instanceof Outcome.Refused refused && refused.retryable());
    }

    /** Returns whether something has responded in place of the requested route, without reporting an outage or limit. */
    private static boolean isDenial(HttpTransport.Reply reply) {
        Outcome outcome = Outcome.of(reply);
        return outcome instanceof Outcome.Refused refused
                ? refused.problem().code().equals("not_found")
                : !(outcome instanceof Outcome.Unknown) && !outcome.isOwnRejection();
    }
}
