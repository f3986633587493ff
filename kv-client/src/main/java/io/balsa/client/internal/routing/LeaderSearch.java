package io.balsa.client.internal.routing;

import io.balsa.client.ServerStatus;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Outcome;
import io.balsa.client.internal.protocol.Problem;
import io.balsa.client.internal.protocol.RequestTarget;
import io.balsa.client.internal.protocol.StatusResponses;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Scheduler;
import java.io.IOException;
import java.time.Duration;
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
    /**
     * The timeout after which a status request is sent again. A server that was paused may have lost the connection,
     * and would then never respond to the first request.
     */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);

    /** The connect timeout for an advertised address, which may be on an unreachable network. */
    private static final Duration UNVERIFIED_CONNECT_MAX = Duration.ofMillis(250);

    /**
     * If a search has run for this long, the next caller restarts it instead of joining it. An internal error may have
     * dropped one of its requests, and the search would then never finish.
     */
    private static final long RESTART_NANOS = Duration.ofSeconds(3).toNanos();

    /** Longer than any preset's heartbeat interval, and shorter than {@link #REQUEST_TIMEOUT}. */
    private static final long LEADER_CONTACT_MILLIS_MAX = 700;

    private static final String NO_CONNECTION = "connection timed out";
    private static final RequestTarget STATUS = RequestTarget.path("/v1/status");

    private final Endpoints endpoints;
    private final HttpTransport transport;
    private final Scheduler timer;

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

    public LeaderSearch(Endpoints endpoints, HttpTransport transport, Scheduler timer) {
        this.endpoints = endpoints;
        this.transport = transport;
        this.timer = timer;
    }

    /**
     * Starts or joins a search. It completes when a server reports that it is the leader, or when every server has
     * responded or failed. A silent server has failed if a follower still hears from the leader, because then no
     * election is to be expected.
     */
    public CompletableFuture<Found> find() {
        Round begun;
        synchronized (this) {
            if (round != null && timer.nanoTime() - round.begunAtNanos < RESTART_NANOS) {
                return round.found;
            }
            if (round != null) {
                queried.clear();
            }
            begun = new Round(round == null ? new CompletableFuture<>() : round.found);
            round = begun;
        }
        begun.begin(endpoints.all());
        return begun.found;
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

    private synchronized void ended(Round finished) {
        if (round != null && round.found == finished.found) {
            round = null;
        }
    }

    static @Nullable ServerStatus status(HttpTransport.@Nullable Reply reply) {
        try {
            return reply != null && reply.status() == 200 ? StatusResponses.server(reply) : null;
        } catch (IOException notAStatus) {
            return null;
        }
    }

    private final class Round {
        private static final String NO_RESPONSE = "no response yet";

        private final CompletableFuture<Found> found;
        private final long begunAtNanos = timer.nanoTime();

        // Guarded by this.
        private final Map<Endpoint, String> responses = new LinkedHashMap<>();
        private final Set<Endpoint> pending = new HashSet<>();
        private @Nullable Endpoint alive;
        private @Nullable Endpoint forwarder;

        /**
         * Creates a round of status queries. A restarted search passes on its {@code found} future, which has waiters.
         */
        Round(CompletableFuture<Found> found) {
            this.found = found;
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
            HttpTransport.Exchange request =
                    transport.open(server, Operation.getRequest(STATUS).expecting(cluster));
            AtomicBoolean late = new AtomicBoolean();
            Runnable disarm = timer.arm(REQUEST_TIMEOUT, () -> {
                if (!request.abortUnsent(NO_CONNECTION)) {
                    late.set(true);
                    request.abort();
                }
            });
            if (!endpoints.all().contains(server)) {
                timer.arm(UNVERIFIED_CONNECT_MAX, () -> request.abortUnsent(NO_CONNECTION));
            }
            var unused = request.reply().whenComplete((reply, failure) -> {
                disarm.run();
                if (reply != null && reply.status() == 200) {
                    cluster.sessions().recordStatus(reply);
                }
                Round waiting = Objects.requireNonNullElse(queried.remove(server), this);
                if (late.get() && !waiting.hasForwarder()) {
                    waiting.query(server);
                } else {
                    waiting.onResponse(server, reply, failure);
                }
            });
            request.start();
        }

        private void onResponse(Endpoint server, HttpTransport.@Nullable Reply reply, @Nullable Throwable failure) {
            ServerStatus status = status(reply);
            if (status != null) {
                endpoints.recordResponse(server);
                endpoints.recordRevision(status.revision());
                endpoints.recordTerm(server, status.term());
            } else if (reply == null) {
                endpoints.unresponsive(server);
            }
            // If this client may not read the status, it cannot ask who the leader is. The write then goes to this
            // server, which redirects it if it is not the leader.
            boolean isDenied =
                    reply != null && Problem.isDenial(Problem.read(reply.body()).code());
            boolean leads = status != null && status.role().equals("leader") && !endpoints.isOutdated(status.term());
            boolean forwards = reply != null && status != null && followsLiveLeader(status, reply);
            Endpoint named =
                    status == null || status.leaderUrl() == null ? null : Endpoint.ofLocation(status.leaderUrl());
            boolean shouldQueryNamed = named != null && endpoints.isWorthTrying(named);
            long term = status == null ? -1 : status.term();
            boolean isTransfer = leads && reply != null && StatusResponses.number(reply, "transferTerm") == term;
            boolean isNew;
            Found result;
            synchronized (this) {
                pending.remove(server);
                alive = status == null && !isDenied ? alive : server;
                forwarder = forwards ? server : server.equals(forwarder) ? null : forwarder;
                responses.put(
                        server,
                        status != null ? "not the leader" : reply != null ? Outcome.text(reply) : reason(failure));
                isNew = shouldQueryNamed && responses.putIfAbsent(named, NO_RESPONSE) == null && pending.add(named);
                result = leads
                        ? new Found(server, true, false, isTransfer, term)
                        : pending.isEmpty() || isDenied ? withoutLeader(term) : null;
            }
            if (result != null) {
                ended(this);
                found.complete(result);
                return;
            }
            if (isNew && named != null) {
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

        private boolean followsLiveLeader(ServerStatus status, HttpTransport.Reply reply) {
            return status.role().equals("follower")
                    && status.leader() != null
                    && !endpoints.isOutdated(status.term())
                    && StatusResponses.number(reply, "leaderContactMillis") <= LEADER_CONTACT_MILLIS_MAX;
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

    private static String reason(@Nullable Throwable failure) {
        return OneLine.of(String.valueOf(failure == null ? null : failure.getMessage()));
    }
}
