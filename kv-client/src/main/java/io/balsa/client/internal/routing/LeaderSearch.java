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
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the leader: it asks one server, and then the one which that names. If the leader is silent, one request waits at a
 * follower, which responds as soon as it knows a successor.
 *
 * <p>This keeps writes away from a server that may be paused: such a write would time out with an unknown outcome, and could
 * not be retried without an idempotency key. Concurrent callers share one search. Thread-safe.
 */
public final class LeaderSearch {
    /** A server that has not responded after this time counts as silent, unless it is known to be slow. */
    private static final long SILENT_NANOS = Duration.ofMillis(100).toNanos();

    /** How long a request waits at a follower. If the leader is still the same then, it is slow or out of reach. */
    private static final Duration WAIT = Duration.ofSeconds(1);

    /** How long the leader then has to show that it can be reached, and an advertised address to accept a connection. */
    private static final long REACH_NANOS = Duration.ofMillis(250).toNanos();

    /** The pause before all servers are asked again, if none has responded. */
    private static final Duration RETRY = Duration.ofSeconds(3);

    private static final Duration QUERY_MAX = Duration.ofSeconds(10);

    /** Longer than any preset's heartbeat interval, and shorter than {@link #WAIT}. */
    private static final long LEADER_CONTACT_MILLIS_MAX = 700;

    private static final String NO_RESPONSE = "no response yet";

    private final Endpoints endpoints;
    private final HttpTransport transport;
    private final HttpTransport anonymous;
    private final Scheduler timer;
    private final BooleanSupplier isNeeded;

    /** The running searches, by the server whose silence has started them. Guarded by this, as is their state. */
    private final Map<Optional<Endpoint>, Search> searches = new HashMap<>();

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
     * @param isNeeded whether any call still waits; if not, a search ends
     */
    public LeaderSearch(
            Endpoints endpoints,
            HttpTransport transport,
            HttpTransport anonymous,
            Scheduler timer,
            BooleanSupplier isNeeded) {
        this.anonymous = anonymous;
        this.isNeeded = isNeeded;
        this.endpoints = endpoints;
        this.transport = transport;
        this.timer = timer;
    }

    /**
     * Starts or joins a search. It ends when a server reports that it is the leader, when only a follower can reach the
     * leader, or when the servers have responded without knowing one.
     *
     * @param suspect the server whose silence has caused the search, or null. The search also ends once that responds
     */
    public void find(@Nullable Endpoint suspect, Consumer<Found> waiter) {
        Search search;
        synchronized (this) {
            Search running = searches.get(Optional.ofNullable(suspect));
            // An internal error may have dropped the timer of the running search, which would then never end.
            if (running != null && timer.nanoTime() - running.checkedAtNanos < 2 * RETRY.toNanos()) {
                running.waiters.add(waiter);
                return;
            }
            search = new Search(suspect, running == null ? new ArrayList<>() : running.waiters);
            search.waiters.add(waiter);
            searches.put(Optional.ofNullable(suspect), search);
        }
        search.step(search::begin);
    }

    /** Asks a server for its status, only to learn its term. */
    public void refresh(Endpoint server) {
        send(transport, server, ServerReport.STATUS, (_, _) -> {}).start();
    }

    /** Adds each server's response in the current search to {@code attempts}. A silent one keeps its earlier error. */
    public void report(Attempts attempts) {
        Map<Endpoint, String> responses;
        synchronized (this) {
            Search search = searches.get(Optional.<Endpoint>empty());
            responses = search == null ? Map.of() : new LinkedHashMap<>(search.responses);
        }
        responses.forEach((server, response) -> {
            if (response.equals(NO_RESPONSE)) {
                attempts.addAbandoned(server, response);
            } else {
                attempts.add(server, response);
            }
        });
    }

    private interface Listener {
        void responded(ServerReport report, String description);
    }

    private HttpTransport.Exchange send(
            HttpTransport by, Endpoint server, HttpTransport.Request request, Listener then) {
        Cluster cluster = endpoints.cluster();
        HttpTransport.Exchange exchange = by.open(server, request.expecting(cluster));
        Runnable disarm = timer.arm(QUERY_MAX, exchange::abort);
        var _ = exchange.reply().whenComplete((reply, failure) -> {
            disarm.run();
            ServerReport report = ServerReport.of(reply);
            endpoints.record(cluster, server, report);
            if (reply == null) {
                endpoints.recordFailure(server);
            }
            then.responded(
                    report,
                    reply == null ? reason(failure) : report.status() == null ? Outcome.text(reply) : "not the leader");
        });
        return exchange;
    }

    private final class Search {
        private final @Nullable Endpoint suspect;
        private final List<Consumer<Found>> waiters;
        private final long begunAtNanos = timer.nanoTime();
        private long checkedAtNanos = begunAtNanos;

        /** The last response of each server that was asked. */
        private final Map<Endpoint, String> responses = new LinkedHashMap<>();

        private final Set<Endpoint> pending = new HashSet<>();
        private final Set<Endpoint> silent = new HashSet<>();

        /** The pending servers whose query waits for an election. */
        private final Set<Endpoint> parked = new HashSet<>();

        /** The queries of the current step, which start once the lock is released. */
        private final List<HttpTransport.Exchange> unstarted = new ArrayList<>();

        /** The best result so far, which is a follower. */
        private Found best = new Found(null, false, false, false, -1);

        /** Whether {@link #best} knows a leader, and whether it has waited for that leader's successor in vain. */
        private boolean hasLeader;

        private boolean hasWaited;
        private @Nullable Found result;
        private Runnable cancelCheck = () -> {};

        Search(@Nullable Endpoint suspect, List<Consumer<Found>> waiters) {
            this.suspect = suspect;
            this.waiters = waiters;
        }

        /** Runs a step under the lock, and then its queries or the waiters outside. */
        void step(Runnable step) {
            List<HttpTransport.Exchange> queries;
            Found found;
            synchronized (LeaderSearch.this) {
                if (!equals(searches.get(Optional.ofNullable(suspect)))) {
                    return;
                }
                step.run();
                queries = List.copyOf(unstarted);
                unstarted.clear();
                found = result;
                if (found != null) {
                    searches.remove(Optional.ofNullable(suspect));
                    cancelCheck.run();
                }
            }
            queries.forEach(HttpTransport.Exchange::start);
            if (found != null) {
                for (Consumer<Found> waiter : waiters) {
                    // One waiter's failure must not strand the others.
                    var _ = CompletableFuture.completedFuture(found).thenAccept(waiter);
                }
            }
        }

        void begin() {
            cancelCheck = timer.arm(RETRY, () -> step(this::check));
            if (suspect == null) {
                proceed();
                return;
            }
            silent.add(suspect);
            // If a successor can be elected, one of this many other servers is working.
            int count = Math.max(1, (endpoints.all().size() - 1) / 2);
            for (Endpoint next = unasked(); next != null && count-- > 0; next = unasked()) {
                ask(next, endpoints.wasLeader(suspect) ? endpoints.termAt(suspect) : -1);
            }
            result = pending.isEmpty() ? best : null;
        }

        /** Asks all servers again while none responds, because their connections may be dead. */
        private void check() {
            checkedAtNanos = timer.nanoTime();
            cancelCheck = timer.arm(RETRY, () -> step(this::check));
            if (isObsolete()) {
                result = best;
            } else if (best.server() == null
                    && unasked() == null
                    && endpoints.budget().take()) {
                List.copyOf(responses.keySet()).forEach(server -> ask(server, -1));
            }
        }

        private boolean isObsolete() {
            return !isNeeded.getAsBoolean()
                    || (suspect != null
                            && !pending.contains(suspect)
                            && endpoints.showsLife(suspect, timer.nanoTime() - begunAtNanos));
        }

        private @Nullable Endpoint unasked() {
            Set<Endpoint> asked = new HashSet<>(responses.keySet());
            asked.addAll(silent);
            Endpoint leader = endpoints.leader();
            // The home is the most likely to work, and a write's own choice is where it would go without a search.
            boolean asksHome = suspect != null && (leader == null || asked.contains(leader));
            Endpoint next = asksHome ? endpoints.chooseHome(asked) : endpoints.choose(true, asked);
            return next != null && endpoints.all().contains(next) ? next : null;
        }

        /** Sends a query, which waits for the leader of a term after {@code afterTerm} unless that is negative. */
        private void ask(Endpoint server, long afterTerm) {
            boolean waits = afterTerm >= 0;
            long sentAtNanos = timer.nanoTime();
            long nanos = waits
                    ? WAIT.plus(RETRY).toNanos()
                    : Math.max(hasWaited ? REACH_NANOS : SILENT_NANOS, 2 * endpoints.responseNanos(server));
            responses.putIfAbsent(server, NO_RESPONSE);
            pending.add(server);
            if (waits) {
                parked.add(server);
            }
            Runnable disarm = timer.arm(Duration.ofNanos(nanos), () -> step(() -> fellSilent(server)));
            HttpTransport.Request request = waits ? ServerReport.statusAfter(afterTerm, WAIT) : ServerReport.STATUS;
            unstarted.add(send(transport, server, request, (report, description) -> {
                disarm.run();
                step(() -> responded(server, report, description, waits ? sentAtNanos : null));
            }));
        }

        private void fellSilent(Endpoint server) {
            silent.add(server);
            proceed();
        }

        private void responded(
                Endpoint server, ServerReport report, String description, @Nullable Long waitedSinceNanos) {
            pending.remove(server);
            parked.remove(server);
            silent.remove(server);
            responses.put(server, description);
            ServerStatus status = report.status();
            if (report.isDenied()) {
                // This client may not read the status. The write goes to this server, which forwards it.
                result = new Found(server, false, false, false, -1);
            } else if (status == null) {
                best = server.equals(best.server()) ? new Found(null, false, false, false, -1) : best;
                proceed();
            } else if (status.role().equals("leader") && !endpoints.isOutdated(status.term())) {
                result = new Found(server, true, false, report.transferTerm() == status.term(), status.term());
            } else {
                followerResponded(server, status, report, waitedSinceNanos);
            }
        }

        private void followerResponded(
                Endpoint server, ServerStatus status, ServerReport report, @Nullable Long waitedSinceNanos) {
            boolean forwards = status.role().equals("follower")
                    && status.leader() != null
                    && !endpoints.isOutdated(status.term())
                    && report.leaderContactMillis() <= LEADER_CONTACT_MILLIS_MAX;
            long waitedNanos = waitedSinceNanos == null ? 0 : timer.nanoTime() - waitedSinceNanos;
            boolean isNews = status.term() != best.term() || hasLeader != (status.leader() != null);
            if (forwards || !best.forwards() || server.equals(best.server())) {
                best = new Found(server, false, forwards, false, status.term());
                hasLeader = status.leader() != null;
                hasWaited = waitedNanos >= WAIT.toNanos() / 2;
            }
            Endpoint reported = report.leader();
            Endpoint named = silent.contains(reported) || pending.contains(reported) ? null : reported;
            if (named != null
                    && !responses.containsKey(named)
                    && !endpoints.all().contains(named)
                    && endpoints.isWorthTrying(named)) {
                verify(named, report.clusterId());
            } else if (named != null
                    && (isNews || !responses.containsKey(named))
                    && endpoints.all().contains(named)
                    && !endpoints.hasJustFailed(named)) {
                ask(named, -1);
            } else if (waitedSinceNanos != null && !hasWaited && !isNews) {
                // It has not waited, as behind a proxy that drops the query.
                timer.arm(
                        WAIT.dividedBy(2),
                        () -> step(() -> {
                            hasWaited = true;
                            proceed();
                        }));
            } else {
                proceed();
            }
        }

        /** Asks a leader at an unknown address, which gets no token until it has named the cluster, and may be unreachable. */
        private void verify(Endpoint named, String clusterId) {
            responses.put(named, NO_RESPONSE);
            pending.add(named);
            Runnable disarm = timer.arm(WAIT, () -> step(() -> fellSilent(named)));
            boolean hasToken = !transport.equals(anonymous);
            HttpTransport.Request request = hasToken ? ServerReport.VERSION : ServerReport.STATUS;
            HttpTransport.Exchange query = send(anonymous, named, request, (report, description) -> {
                disarm.run();
                step(() -> {
                    if (!hasToken) {
                        responded(named, report, description, null);
                    } else if (report.isOfCluster(clusterId)) {
                        ask(named, -1);
                    } else {
                        responded(named, ServerReport.of(null), "not reached as a server of this cluster", null);
                    }
                });
            });
            timer.arm(Duration.ofNanos(REACH_NANOS), () -> query.abortUnsent("connection timed out"));
            unstarted.add(query);
            Endpoint next = unasked();
            if (next != null) {
                ask(next, -1); // It may be the leader under another address.
            }
        }

        /** Sends the next query unless a response is due, or ends the search if there is nobody left to ask or to wait for. */
        private void proceed() {
            if (!(silent.isEmpty() ? parked : silent).containsAll(pending)) {
                return;
            }
            Endpoint next = unasked();
            Endpoint follower = best.server();
            if (isObsolete()) {
                result = best;
            } else if (hasWaited && best.forwards() && suspect != null && !responses.containsKey(suspect)) {
                silent.remove(suspect);
                ask(suspect, -1);
            } else if (hasWaited && best.forwards() && (next == null || suspect != null)) {
                pending.forEach(endpoints::recordFailure);
                result = best;
            } else if (next != null && follower != null && endpoints.hasJustFailed(next)) {
                responses.put(next, "failed a moment ago");
                proceed();
            } else if (next != null) {
                ask(next, -1);
            } else if (silent.isEmpty() || (follower == null && pending.isEmpty())) {
                result = best;
            } else if (follower != null && !pending.contains(follower)) {
                ask(follower, hasLeader ? best.term() : 0);
            }
        }
    }

    static String reason(@Nullable Throwable failure) {
        return OneLine.of(String.valueOf(failure == null ? null : failure.getMessage()));
    }
}
