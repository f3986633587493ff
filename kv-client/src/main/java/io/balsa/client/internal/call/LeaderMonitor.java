package io.balsa.client.internal.call;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.routing.Endpoints;
import io.balsa.client.internal.routing.LeaderSearch;
import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Moves calls away from a paused or partitioned leader, whose connections stay open while the other servers elect a new
 * one. When a server stops responding, this class searches for the leader and, if another server leads, redirects the
 * waiting calls. Calls keep waiting for a server that is slow but still the leader. Thread-safe.
 *
 * <p>{@linkplain Invocation#isBackground Background} calls start no search, which thousands of idle clients would start at
 * the same time. Their home server follows the election for them.
 */
final class LeaderMonitor {
    /**
     * The time without a response that triggers a leader search. It is longer than a typical commit or garbage
     * collection pause, and shorter than an election.
     */
    private static final Duration UNRESPONSIVE_AFTER = Duration.ofMillis(100);

    /** The shortest time between two checks, which applies while a call is late. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(25);

    /** The shortest pause after a search, while calls still wait for the unresponsive server. It grows with their wait. */
    private static final Duration SEARCH_PAUSE = Duration.ofMillis(250);

    private static final Duration GRACE_MAX = Duration.ofSeconds(2);

    private static final long STALLED_NANOS = Duration.ofSeconds(1).toNanos();

    private final Endpoints endpoints;
    private final LeaderSearch search;
    private final Set<Invocation<?>> inFlight;
    private final Scheduler timer;
    private final AtomicBoolean armed = new AtomicBoolean();
    private volatile long armedAtNanos;
    /** The unresponsive servers for which a leader search is running, or has just ended. */
    private final Set<Endpoint> searchingFor = ConcurrentHashMap.newKeySet();

    /** Creates a monitor that observes {@code inFlight}, which the caller keeps up to date. */
    LeaderMonitor(Endpoints endpoints, LeaderSearch search, Set<Invocation<?>> inFlight, Scheduler timer) {
        this.endpoints = endpoints;
        this.search = search;
        this.inFlight = inFlight;
        this.timer = timer;
        this.armedAtNanos = timer.nanoTime();
    }

    /** Starts the periodic check, which runs until only background calls are in flight. */
    void callStarted() {
        checkIn(UNRESPONSIVE_AFTER);
    }

    private void checkIn(Duration delay) {
        if (endpoints.hasSeveral() && !armed.get() && armed.compareAndSet(false, true)) {
            armedAtNanos = timer.nanoTime();
            timer.arm(delay, this::check);
        }
    }

    /** Restarts the periodic check if an internal error has dropped its timer. */
    void resumeIfStalled() {
        if (!inFlight.isEmpty() && endpoints.hasSeveral() && timer.nanoTime() - armedAtNanos > STALLED_NANOS) {
            searchingFor.clear();
            armed.set(false);
            callStarted();
        }
    }

    private void check() {
        armed.set(false);
        if (inFlight.stream().allMatch(Invocation::isBackground)) {
            return;
        }
        Map<Endpoint, Long> waitingSince = new HashMap<>();
        long now = timer.nanoTime();
        long oldest = now;
        for (Invocation<?> call : inFlight) {
            Invocation.Waiting waiting = call.isBackground() ? null : call.waiting(endpoints);
            oldest = waiting == null ? oldest : earlier(oldest, waiting.sinceNanos());
            // While the search for a first attempt lasts, another for the second would only add to an overload.
            if (waiting != null && (!waiting.isSecond() || searchingFor.isEmpty())) {
                waitingSince.merge(waiting.on(), waiting.sinceNanos(), LeaderMonitor::earlier);
            }
        }
        checkIn(Duration.ofNanos(Math.max(CHECK_INTERVAL.toNanos(), oldest + UNRESPONSIVE_AFTER.toNanos() - now)));
        waitingSince.forEach((endpoint, since) -> {
            long slowNanos = endpoints.isBehind(endpoint) ? 0 : 2 * endpoints.responseNanos(endpoint);
            long patienceNanos = Math.max(UNRESPONSIVE_AFTER.toNanos(), slowNanos);
            if (now - since > patienceNanos && !endpoints.showsLife(endpoint, patienceNanos)) {
                searchForLeader(endpoint, since);
            }
        });
    }

    private static long earlier(long one, long other) {
        return one - other < 0 ? one : other;
    }

    private void searchForLeader(Endpoint unresponsive, long sinceNanos) {
        if (searchingFor.contains(unresponsive) || !endpoints.budget().takeSpare() || !searchingFor.add(unresponsive)) {
            return;
        }
        try {
            long startNanos = timer.nanoTime();
            long graceEndNanos = startNanos + gracePeriod(unresponsive).toNanos();
            search.find(unresponsive, found -> {
                Endpoint leader = found.server();
                long now = timer.nanoTime();
                if (endpoints.showsLife(unresponsive, now - startNanos)) {
                    searchingFor.remove(unresponsive);
                } else {
                    Duration pause =
                            Duration.ofNanos(Math.clamp(now - sinceNanos, SEARCH_PAUSE.toNanos(), GRACE_MAX.toNanos()));
                    timer.arm(pause, () -> searchingFor.remove(unresponsive));
                }
                if (leader != null && found.leads() && !leader.equals(unresponsive)) {
                    moveFrom(unresponsive, leader, found, graceEndNanos);
                } else if (leader != null
                        && found.forwards()
                        && (!endpoints.isUsable(unresponsive)
                                || endpoints.termAt(unresponsive) < endpoints.termAt(leader))) {
                    // This client can reach the leader only through a follower. The writes that were sent may
                    // still get their responses.
                    redirect(unresponsive, leader, found.term());
                }
            });
        } catch (RuntimeException | Error failure) {
            searchingFor.remove(unresponsive);
            throw failure;
        }
    }

    /**
     * Returns how long to wait for an unresponsive server before abandoning the writes that were sent to it. If the
     * server responded a moment ago, the wait is shorter than an election, so it does not delay a failover. The older
     * its last response, the longer the wait: the server may no longer be the leader, but may be a healthy follower
     * that will still answer.
     */
    private Duration gracePeriod(Endpoint unresponsive) {
        long nanos = Math.max(
                UNRESPONSIVE_AFTER.toNanos(), endpoints.nanosSinceResponse(unresponsive, timer.nanoTime()) / 2);
        return TimeLimit.min(Duration.ofNanos(nanos), GRACE_MAX);
    }

    private void redirect(Endpoint unresponsive, Endpoint leader, long term) {
        endpoints.routeAround(unresponsive);
        endpoints.setLeader(leader);
        endpoints.leaveIfBehind(unresponsive);
        // Fail over the unsent calls first. Aborting a sent request triggers the next batch, which would otherwise send
        // them to the unresponsive server.
        // Background work leaves its home only if that has missed an election or is out of reach.
        boolean isLost = endpoints.isBehind(unresponsive) || !endpoints.isUsable(unresponsive);
        List<Invocation<?>> moving =
                inFlight.stream().filter(call -> isLost || !call.isBackground()).toList();
        moving.forEach(call -> call.failOverUnsent(endpoints, unresponsive, leader));
        for (Invocation<?> call : moving) {
            if (call.claimMove(unresponsive, term)) {
                call.failOver(endpoints, unresponsive, leader, false);
            }
        }
        if (!endpoints.isUsable(unresponsive)) {
            endpoints.leaveHome(unresponsive);
        }
    }

    private void moveFrom(Endpoint unresponsive, Endpoint leader, LeaderSearch.Found found, long graceEndNanos) {
        boolean led = endpoints.wasLeader(unresponsive);
        redirect(unresponsive, leader, found.term());
        // A server that has transferred leadership is running, and will report the outcome of its writes.
        if (led && !found.isTransfer()) {
            if (inFlight.stream()
                    .map(call -> call.waiting(endpoints))
                    .anyMatch(left -> left != null && left.on().equals(unresponsive))) {
                search.refresh(unresponsive);
            }
            timer.arm(Duration.ofNanos(Math.max(0, graceEndNanos - timer.nanoTime())), () -> {
                // An old leader that knows the new term forwards its pending writes to the new leader and reports their
                // outcome. So abandon those writes only if it is still in an older term.
                if (found.term() > endpoints.termAt(unresponsive)) {
                    inFlight.forEach(call -> call.failOver(endpoints, unresponsive, leader, true));
                }
            });
        }
    }
}
