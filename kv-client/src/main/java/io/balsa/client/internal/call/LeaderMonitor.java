package io.balsa.client.internal.call;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.routing.Endpoints;
import io.balsa.client.internal.routing.LeaderSearch;
import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Moves calls away from a paused or partitioned leader, whose connections stay open while the other servers elect a new
 * one. When a server stops responding, this class searches for the leader and, if another server leads, redirects the
 * waiting calls. Calls keep waiting for a server that is slow but still the leader. Thread-safe.
 *
 * <p>{@linkplain Invocation#isPaced Paced} calls move with the others, but start no search, which thousands of idle
 * clients would start at the same time. A renewal times out instead, and its next attempt finds the new leader.
 */
final class LeaderMonitor {
    /**
     * The time without a response that triggers a leader search. It is longer than a typical commit or garbage
     * collection pause, and shorter than an election.
     */
    private static final Duration UNRESPONSIVE_AFTER = Duration.ofMillis(100);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(25);

    /** The pause after a search has found another leader, while writes still wait for the unresponsive one. */
    private static final Duration SEARCH_PAUSE = Duration.ofMillis(250);

    /**
     * After a search has only confirmed a slow leader, the next one waits this many times as long as it took. The
     * searches of many clients would otherwise keep an overloaded leader slow.
     */
    private static final int CONFIRMED_PAUSE_TIMES = 8;

    private static final Duration CONFIRMED_PAUSE_MAX = Duration.ofSeconds(10);

    /** During that pause, a new call still starts a search after this many times as long. */
    private static final int CONFIRMED_SILENCE_TIMES = 2;

    private static final Duration GRACE_MAX = Duration.ofSeconds(2);

    private static final long STALLED_NANOS = Duration.ofSeconds(1).toNanos();

    /** A leader that a search has confirmed at the given time, but only slowly. */
    private record SlowLeader(Endpoint server, long confirmedAtNanos, long tookNanos) {}

    private final Endpoints endpoints;
    private final LeaderSearch search;
    private final Set<Invocation<?>> inFlight;
    private final Scheduler timer;
    private final AtomicBoolean armed = new AtomicBoolean();
    private volatile long armedAtNanos;
    /** The unresponsive servers for which a leader search is running, or has just ended. */
    private final Set<Endpoint> searchingFor = ConcurrentHashMap.newKeySet();

    private volatile @Nullable SlowLeader slowLeader;

    /** Creates a monitor that observes {@code inFlight}, which the caller keeps up to date. */
    LeaderMonitor(Endpoints endpoints, LeaderSearch search, Set<Invocation<?>> inFlight, Scheduler timer) {
        this.endpoints = endpoints;
        this.search = search;
        this.inFlight = inFlight;
        this.timer = timer;
        this.armedAtNanos = timer.nanoTime();
    }

    /** Starts the periodic check, which runs until only paced calls are in flight. */
    void callStarted() {
        if (endpoints.hasSeveral() && !armed.get() && armed.compareAndSet(false, true)) {
            armedAtNanos = timer.nanoTime();
            timer.arm(CHECK_INTERVAL, this::check);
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
        if (inFlight.stream().allMatch(Invocation::isPaced)) {
            return;
        }
        Map<Endpoint, Long> waitingSince = new HashMap<>();
        long now = timer.nanoTime();
        for (Invocation<?> call : inFlight) {
            Invocation.Waiting waiting = call.isPaced() ? null : call.waiting(endpoints);
            if (waiting != null && !isKnownSlowness(waiting, now)) {
                waitingSince.merge(waiting.on(), waiting.sinceNanos(), LeaderMonitor::earlier);
            }
        }
        waitingSince.forEach((endpoint, since) -> {
            if (now - since > UNRESPONSIVE_AFTER.toNanos()
                    && endpoints.nanosSinceResponse(endpoint, now) > UNRESPONSIVE_AFTER.toNanos()) {
                searchForLeader(endpoint);
            }
        });
        callStarted();
    }

    /** Returns whether a recent search explains the wait. A leader that has stalled once may be about to hang. */
    private boolean isKnownSlowness(Invocation.Waiting waiting, long nowNanos) {
        SlowLeader slow = slowLeader;
        if (slow == null || !slow.server.equals(waiting.on()) || endpoints.isBehind(waiting.on())) {
            return false;
        }
        long pauseNanos = Math.min(CONFIRMED_PAUSE_TIMES * slow.tookNanos, CONFIRMED_PAUSE_MAX.toNanos());
        boolean isNewSilence = waiting.sinceNanos() - slow.confirmedAtNanos >= 0
                && nowNanos - waiting.sinceNanos() > CONFIRMED_SILENCE_TIMES * slow.tookNanos;
        return nowNanos - slow.confirmedAtNanos < pauseNanos && !isNewSilence;
    }

    private static long earlier(long one, long other) {
        return one - other < 0 ? one : other;
    }

    private void searchForLeader(Endpoint unresponsive) {
        if (!searchingFor.add(unresponsive)) {
            return;
        }
        try {
            long startNanos = timer.nanoTime();
            long graceEndNanos = startNanos + gracePeriod(unresponsive).toNanos();
            search.find(found -> {
                Endpoint leader = found.server();
                if (!found.leads()) {
                    searchingFor.remove(unresponsive);
                } else if (unresponsive.equals(leader)) {
                    confirmed(unresponsive, startNanos);
                    searchingFor.remove(unresponsive);
                } else {
                    timer.arm(SEARCH_PAUSE, () -> searchingFor.remove(unresponsive));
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

    private void confirmed(Endpoint leader, long searchStartNanos) {
        long now = timer.nanoTime();
        long tookNanos = now - searchStartNanos;
        // A prompt response means that the leader is waiting for its disk or its followers, and is not overloaded.
        slowLeader = tookNanos < UNRESPONSIVE_AFTER.toNanos() ? null : new SlowLeader(leader, now, tookNanos);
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
        inFlight.forEach(call -> call.failOverUnsent(endpoints, unresponsive, leader));
        for (Invocation<?> call : inFlight) {
            if (call.claimMove(unresponsive, term)) {
                call.failOver(endpoints, unresponsive, leader, false);
            }
        }
    }

    private void moveFrom(Endpoint unresponsive, Endpoint leader, LeaderSearch.Found found, long graceEndNanos) {
        boolean led = endpoints.wasLeader(unresponsive);
        redirect(unresponsive, leader, found.term());
        // A server that has transferred leadership is running, and will report the outcome of its writes.
        if (led && !found.isTransfer()) {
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
