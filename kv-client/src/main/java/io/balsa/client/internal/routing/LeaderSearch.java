package io.balsa.client.internal.routing;

import io.balsa.client.ServerStatus;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.Outcome;
import io.balsa.client.internal.protocol.ServerReport;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the leader by querying all known servers in parallel. This keeps writes away from a server that may be paused:
 * such a write would time out with an unknown outcome, and could not be retried without an idempotency key. Concurrent
 * callers share one search. Thread-safe.
 */
public final class LeaderSearch {
    /** The minimum delay before a server is queried again. The delay grows with the duration of the search. */
    private static final Duration POLL_DELAY_MIN = Duration.ofMillis(25);

    private static final int POLL_DELAY_DIVISOR = 8;

    /** The connect timeout for an advertised address, which may be on an unreachable network. */
    private static final Duration UNVERIFIED_CONNECT_MAX = Duration.ofMillis(250);

    /**
     * If a search has run for this long, the next caller restarts it instead of joining it. An internal error may have
     * dropped one of its requests, and the search would then never finish.
     */
    private static final long RESTART_NANOS = Duration.ofSeconds(3).toNanos();

    /** Longer than any preset's heartbeat interval, and shorter than {@link SlowQueries#TIMEOUT}. */
    private static final long LEADER_CONTACT_MILLIS_MAX = 700;

    private static final String NO_CONNECTION = "connection timed out";

    private final Endpoints endpoints;
    private final HttpTransport transport;
    private final HttpTransport anonymous;
    private final Scheduler timer;
    private final BooleanSupplier isNeeded;
    private final SlowQueries slowQueries;

    /**
     * The servers with a query in flight, and the round that gets the response. A later round takes the query over, so a
     * silent server does not get a new connection from each.
     */
    private final Map<Endpoint, Round> queried = new ConcurrentHashMap<>();

    // Guarded by this.
    private @Nullable Round round;

    /**
     * The result of a search.
     *
     * @param server the leader if {@code leads} is true; otherwise any server that responded, or null if none did
     * @param forwards whether {@code server} is a follower that is in contact with the leader
     * @param isTransfer whether the previous leader has transferred leadership to {@code server}
     */
    public record Found(@Nullable Endpoint server, boolean leads, boolean forwards, boolean isTransfer, long term) {}

    /**
     * Creates a search.
     *
     * @param anonymous {@code transport} without the token, or the same if there is none
     * @param isNeeded whether any call still waits; if not, a search gives up on silent servers
     */
    public LeaderSearch(
            Endpoints endpoints,
            HttpTransport transport,
            HttpTransport anonymous,
            Scheduler timer,
            BooleanSupplier isNeeded) {
        this.isNeeded = isNeeded;
        this.endpoints = endpoints;
        this.transport = transport;
        this.anonymous = anonymous;
        this.timer = timer;
        this.slowQueries = new SlowQueries(timer);
    }

    /**
     * Starts or joins a search. It completes when a server reports that it is the leader, or when every server has
     * responded or failed. A silent server has failed if a follower still hears from the leader, because then no
     * election is to be expected.
     */
    public void find(Consumer<Found> waiter) {
        Round begun;
        synchronized (this) {
            if (round != null && timer.nanoTime() - round.begunAtNanos < RESTART_NANOS) {
                round.waiters.add(waiter);
                return;
            }
            if (round != null) {
                queried.clear();
            }
            begun = new Round(round == null ? new ArrayList<>() : round.waiters);
            begun.waiters.add(waiter);
            round = begun;
        }
        begun.begin(endpoints.all());
    }

    /**
     * Adds each server's response in the current leader search to {@code attempts}, which is used to build the error
     * message. If a server has not responded yet, any error that {@code attempts} already has for it is kept.
     */
    public void report(Attempts attempts) {
        Round current;
        synchronized (this) {
            current = round;
        }
        if (current != null) {
            current.report((server, response) -> {
                if (response.equals(Round.NO_RESPONSE)) {
                    attempts.addAbandoned(server, response);
                } else {
                    attempts.add(server, response);
                }
            });
        }
    }

    private synchronized boolean isCurrent(Round candidate) {
        return round == candidate;
    }

    /** Ends the round's search, unless it has already ended, and calls its waiters in order of arrival. */
    @SuppressWarnings("ReferenceEquality") // The list identifies the search.
    private void end(Round finished, Found found) {
        synchronized (this) {
            if (round == null || round.waiters != finished.waiters) {
                return;
            }
            round = null;
        }
        CompletableFuture<Found> result = CompletableFuture.completedFuture(found);
        for (Consumer<Found> waiter : finished.waiters) {
            var _ = result.thenAccept(waiter); // One waiter's failure must not strand the others.
        }
    }

    private final class Round {
        private static final String NO_RESPONSE = "no response yet";

        /** Guarded by the search. */
        private final List<Consumer<Found>> waiters;

        /** The advertised addresses that get no token until they have reported this cluster ID. */
        private final Map<Endpoint, String> unverified = new ConcurrentHashMap<>();

        private final long begunAtNanos = timer.nanoTime();

        // Guarded by this.
        private final Map<Endpoint, String> responses = new LinkedHashMap<>();
        private final Set<Endpoint> pending = new HashSet<>();
        private @Nullable Endpoint alive;
        private @Nullable Endpoint forwarder;

        /**
         * Creates a round of status queries. A restarted search passes on its waiters.
         */
        Round(List<Consumer<Found>> waiters) {
            this.waiters = waiters;
        }

        void begin(List<Endpoint> servers) {
            synchronized (this) {
                servers.forEach(server -> responses.put(server, NO_RESPONSE));
                pending.addAll(servers);
            }
            servers.forEach(this::query);
        }

        private void query(Endpoint server) {
            if (!isCurrent(this)) {
                return;
            }
            if (queried.put(server, this) != null) {
                return;
            }
            Cluster cluster = endpoints.cluster();
            String unverifiedId = unverified.get(server);
            HttpTransport.Exchange request = unverifiedId == null
                    ? transport.open(server, ServerReport.STATUS.expecting(cluster))
                    : anonymous.open(server, ServerReport.VERSION.expecting(cluster));
            AtomicBoolean isOpen = new AtomicBoolean(true);
            Runnable disarm = timer.arm(SlowQueries.TIMEOUT, () -> {
                if (!request.abortUnsent(NO_CONNECTION) && isOpen.getAndSet(false)) {
                    slowQueries.timedOut(server, request);
                    takeQuery(server).onTimeout(server);
                }
            });
            if (!endpoints.all().contains(server)) {
                timer.arm(UNVERIFIED_CONNECT_MAX, () -> request.abortUnsent(NO_CONNECTION));
            }
            var _ = request.reply().whenComplete((reply, failure) -> {
                disarm.run();
                boolean isInTime = isOpen.getAndSet(false);
                if (!isInTime && reply == null) {
                    return;
                }
                Round waiting = isInTime ? takeQuery(server) : this;
                ServerReport report = ServerReport.of(reply);
                if (unverifiedId == null) {
                    endpoints.record(cluster, server, report);
                    waiting.onResponse(
                            server,
                            report,
                            reply != null,
                            reply == null
                                    ? reason(failure)
                                    : report.status() == null ? Outcome.text(reply) : "not the leader");
                } else if (report.isOfCluster(unverifiedId)) {
                    waiting.unverified.remove(server);
                    waiting.query(server);
                } else {
                    waiting.onFailure(server, reply != null ? "not a server of this cluster" : reason(failure));
                }
            });
            request.start();
        }

        /** Ends the server's query, and returns the round that waits for it. */
        private Round takeQuery(Endpoint server) {
            return Objects.requireNonNullElse(queried.remove(server), this);
        }

        private void onTimeout(Endpoint server) {
            if (hasForwarder() || !isNeeded.getAsBoolean()) {
                onFailure(server, NO_RESPONSE);
            } else {
                query(server);
            }
        }

        private void onFailure(Endpoint server, String error) {
            onResponse(server, ServerReport.of(null), false, error);
        }

        private void onResponse(Endpoint server, ServerReport report, boolean isReachable, String description) {
            ServerStatus status = report.status();
            if (!isReachable) {
                endpoints.recordFailure(server);
            }
            // If this client may not read the status, it cannot ask who the leader is. The write then goes to this
            // server, which redirects it if it is not the leader.
            boolean isDenied = report.isDenied();
            boolean leads = status != null && status.role().equals("leader") && !endpoints.isOutdated(status.term());
            boolean forwards = status != null && followsLiveLeader(status, report);
            Endpoint named = report.leader();
            boolean shouldQueryNamed = named != null && endpoints.isWorthTrying(named);
            long term = status == null ? -1 : status.term();
            boolean isTransfer = leads && report.transferTerm() == term;
            boolean isNew;
            Found result;
            synchronized (this) {
                pending.remove(server);
                alive = status == null && !isDenied ? alive : server;
                forwarder = forwards ? server : server.equals(forwarder) ? null : forwarder;
                responses.put(server, description);
                isNew = shouldQueryNamed && responses.putIfAbsent(named, NO_RESPONSE) == null && pending.add(named);
                result = leads
                        ? new Found(server, true, false, isTransfer, term)
                        : pending.isEmpty() || isDenied ? withoutLeader(term) : null;
            }
            if (result != null) {
                end(this, result);
                return;
            }
            if (isNew && named != null) {
                if (!transport.equals(anonymous) && !endpoints.all().contains(named)) {
                    unverified.put(named, report.clusterId());
                }
                query(named);
            }
            if (status != null) {
                // Keep polling this server. The server that has not responded may be a failed leader, in which case
                // this one will soon know its successor.
                long waited = timer.nanoTime() - begunAtNanos;
                timer.arm(
                        Duration.ofNanos(Math.max(POLL_DELAY_MIN.toNanos(), waited / POLL_DELAY_DIVISOR)),
                        () -> query(server));
            }
        }

        private boolean followsLiveLeader(ServerStatus status, ServerReport report) {
            return status.role().equals("follower")
                    && status.leader() != null
                    && !endpoints.isOutdated(status.term())
                    && report.leaderContactMillis() <= LEADER_CONTACT_MILLIS_MAX;
        }

        private synchronized boolean hasForwarder() {
            return forwarder != null;
        }

        private synchronized Found withoutLeader(long term) {
            return new Found(forwarder == null ? alive : forwarder, false, forwarder != null, false, term);
        }

        synchronized void report(BiConsumer<Endpoint, String> to) {
            responses.forEach(to);
        }
    }

    static String reason(@Nullable Throwable failure) {
        return OneLine.of(String.valueOf(failure == null ? null : failure.getMessage()));
    }
}
