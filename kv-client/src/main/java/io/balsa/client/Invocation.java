package io.balsa.client;

import io.balsa.client.internal.call.CallFuture;
import io.balsa.client.internal.call.Sender;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.TokenSource;
import io.balsa.client.internal.net.TransportException;
import io.balsa.client.internal.protocol.IdempotencyKey;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Outcome;
import io.balsa.client.internal.protocol.Problem;
import io.balsa.client.internal.protocol.Responses;
import io.balsa.client.internal.routing.Attempts;
import io.balsa.client.internal.routing.Endpoints;
import io.balsa.client.internal.routing.LeaderSearch;
import io.balsa.client.internal.support.Backoff;
import io.balsa.client.internal.support.OneLine;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Executes one call: selects servers, follows redirects, retries when that is safe, and enforces the deadline.
 *
 * <p>Events (an answer, the end of an attempt's time, the deadline, the caller's cancel) come on any thread. At most one
 * attempt is under way; an event about an earlier one is ignored, except the success of an {@link #overdue} one.
 * {@code result} is never completed under the lock,
 * since that runs the caller's code.
 */
final class Invocation<T> {
    /** Two servers that name each other as leader, during a change, must not be asked in a tight circle. */
    private static final int REDIRECTS_IN_A_ROW_MAX = 3;
    /** An attempt that may be repeated gets half of the time that is left (a renewal a quarter), but not less than this. */
    private static final long ATTEMPT_MIN_NANOS = Duration.ofMillis(250).toNanos();

    /** How many of the supervisor's checks a call may outlast its deadline or its result. */
    private static final int LATE_TICKS_MAX = 10;

    private final Operation<T> operation;
    private final boolean repeatable;
    private final @Nullable IdempotencyKey once;
    private final boolean wantsLeader;
    private final Endpoints endpoints;
    private final LeaderSearch leaderSearch;
    private final Sender sender;
    private final TokenSource credentials;
    private final ScheduledExecutorService timer;
    private final Duration deadline;
    private final long endNanos;
    private final CallFuture<T> result = new CallFuture<>();
    /** What the caller has: the result, or a future derived from it. */
    private volatile CompletableFuture<T> visible = result;
    /** Why the call cannot continue; null if it can. */
    private volatile @Nullable Throwable internalError;
    /** Confined to the supervisor's thread. */
    private int lateTicks;

    // Guarded by this.
    private final Attempts attempts = new Attempts();
    private final Set<Endpoint> triedThisRound = new HashSet<>();
    private final Backoff backoff;
    /** Endpoints that answered as no Balsa server does. */
    private Set<Endpoint> wrongServers = Set.of();

    private int redirectsInARow;
    private boolean searches;
    private boolean hasTriedNewToken;
    private boolean maybeApplied;
    private @Nullable Endpoint asked;
    private long askedAtNanos;
    private HttpTransport.@Nullable Exchange exchange;
    /** The first attempt of a lease renewal that took too long. It stays open: an overloaded cluster would delay each retry as much. */
    private HttpTransport.@Nullable Exchange overdue;

    private @Nullable ScheduledFuture<?> attemptTimer;
    private @Nullable ScheduledFuture<?> backoffTimer;

    Invocation(
            Operation<T> operation,
            CallOptions options,
            Endpoints endpoints,
            LeaderSearch leaderSearch,
            Sender sender,
            TokenSource credentials,
            ScheduledExecutorService timer) {
        this.operation = operation;
        this.once = options.once();
        this.repeatable = operation.reads() || once != null;
        this.wantsLeader = !operation.reads() || options.consistency() == Consistency.LEASE;
        this.endpoints = endpoints;
        this.leaderSearch = leaderSearch;
        this.sender = sender;
        this.credentials = credentials;
        this.timer = timer;
        this.deadline = options.deadline();
        this.backoff = operation.isRenewal() ? Backoff.atMost(deadline.toNanos() / 8) : new Backoff();
        this.endNanos = System.nanoTime() + deadline.toNanos();
    }

    CallFuture<T> result() {
        return result;
    }

    void deliversThrough(CompletableFuture<T> derived) {
        visible = derived;
    }

    void start() {
        try {
            ScheduledFuture<?> deadlineTimer =
                    timer.schedule(this::deadlinePassed, deadline.toNanos(), TimeUnit.NANOSECONDS);
            var unused = result.whenComplete((value, error) -> {
                deadlineTimer.cancel(false);
                release();
            });
        } catch (RejectedExecutionException closed) {
            fail("closed", "the client is closed", null);
            return;
        }
        attemptNext();
    }

    /** Returns whether the call needs {@link #forceEnd}. The supervisor asks once per tick. */
    boolean isStuck() {
        boolean isLate = result.isDone() || System.nanoTime() - endNanos > 0;
        return (isLate && ++lateTicks % LATE_TICKS_MAX == 0) || (!isLate && internalError != null);
    }

    /** Ends the call if it has not ended, and does whatever should have followed its end. */
    void forceEnd() {
        Throwable cause = internalError;
        if (cause == null) {
            deadlinePassed();
        } else {
            giveUpAttempt(underWay(), "no response yet");
            fail("no_answer", "the client failed internally: " + cause, cause);
        }
        release();
        result.handle((value, error) -> error == null ? visible.complete(value) : visible.completeExceptionally(error))
                .join();
    }

    /** Runs a step from a timer or callback, where an exception would go unnoticed. */
    private void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error failure) {
            internalError = failure;
        }
    }

    /** Ends the call if it has not ended: {@code closed}, {@code interrupted} or so, in {@code code}. */
    void end(String code, String why) {
        giveUpAttempt(underWay(), "no response yet");
        synchronized (this) {
            if (searches) {
                leaderSearch.report(attempts);
            }
        }
        fail(code, why, null);
    }

    /** The server that a call waits for. */
    record Waiting(Endpoint on, long sinceNanos) {}

    /** Null when it waits for none now, or is not free to choose among {@code among}. */
    synchronized @Nullable Waiting waiting(Endpoints among) {
        boolean mayLeave = endpoints == among && !operation.isTransfer();
        return exchange != null && asked != null && mayLeave ? new Waiting(asked, askedAtNanos) : null;
    }

    /** {@code silent} does not answer, and {@code leader} says that it leads; {@code among} as above. */
    void leaveUnsent(Endpoints among, Endpoint silent, Endpoint leader) {
        HttpTransport.Exchange late = underWayAt(among, silent);
        if (late != null) {
            // Its end, unsent, starts the next attempt. If it is being sent at this moment it goes on.
            var unused = late.abortUnsent(left(leader));
        }
    }

    private static String left(Endpoint leader) {
        return "no response, and " + leader + " is now the leader";
    }

    /**
     * The same for what was sent.
     *
     * @param isLost whether the server is considered down or partitioned; if not, a write that cannot be retried keeps waiting
     */
    void leave(Endpoints among, Endpoint silent, Endpoint leader, boolean isLost) {
        HttpTransport.Exchange late = underWayAt(among, silent);
        if (late != null && (isLost || repeatable)) {
            leave(late, leader);
        }
    }

    private synchronized HttpTransport.@Nullable Exchange underWayAt(Endpoints among, Endpoint endpoint) {
        return endpoints == among && endpoint.equals(asked) && !operation.isTransfer() ? exchange : null;
    }

    private void leave(HttpTransport.Exchange late, Endpoint leader) {
        String why = left(leader);
        if (!giveUpAttempt(late, why)) {
            return;
        }
        if (repeatable || !maybeApplied()) {
            attemptNext();
        } else {
            fail("leader_changed", why, null);
        }
    }

    private void deadlinePassed() {
        end("deadline", "timed out after " + deadline.toMillis() + " ms");
    }

    private void release() {
        HttpTransport.Exchange unfinished;
        HttpTransport.Exchange earlier;
        synchronized (this) {
            earlier = overdue;
            overdue = null;
            unfinished = exchange;
            exchange = null;
            if (attemptTimer != null) {
                attemptTimer.cancel(false);
            }
            if (backoffTimer != null) {
                backoffTimer.cancel(false);
            }
        }
        if (unfinished != null) {
            unfinished.abort();
        }
        if (earlier != null) {
            earlier.abort();
        }
    }

    /** Asks the next server, or starts over after a pause when each was tried. */
    private void attemptNext() {
        Endpoint chosen;
        boolean certain;
        synchronized (this) {
            chosen = endpoints.choose(wantsLeader, triedThisRound);
            if (chosen == null) {
                pause(Duration.ZERO);
                return;
            }
            // A read can be repeated elsewhere, a plain write that was sent to a paused server cannot.
            searches = !operation.reads() && endpoints.isUncertain(chosen);
            certain = !searches;
        }
        if (certain) {
            attempt(chosen);
            return;
        }
        var unused = leaderSearch
                .find()
                .thenAccept(found -> guarded(() -> {
                    Endpoint server = found.server();
                    if (server != null && found.leads()) {
                        endpoints.leaderIs(server);
                    }
                    synchronized (this) {
                        searches = false;
                    }
                    attempt(server == null ? chosen : server);
                }));
    }

    private void attempt(Endpoint endpoint) {
        HttpTransport.Exchange started;
        synchronized (this) {
            if (result.isDone()) {
                return;
            }
            askedAtNanos = System.nanoTime(); // Not later: the token is chosen next.
            started = sender.open(endpoint, operation);
            asked = endpoint;
            exchange = started;
            if (repeatable) {
                long left = endNanos - System.nanoTime();
                long nanos = Math.max(left / (operation.isRenewal() ? 4 : 2), ATTEMPT_MIN_NANOS);
                attemptTimer = schedule(() -> attemptTooLong(started, nanos), nanos);
            }
        }
        var unused = started.reply().whenComplete((reply, error) -> {
            try {
                answered(started, endpoint, reply, error);
            } catch (RuntimeException | Error failure) {
                synchronized (this) {
                    maybeApplied |= !operation.reads(); // The response may have reported success.
                }
                internalError = failure;
            }
        });
        // Not under the lock: this may send other calls' operations too, and run the code of those that fail at once.
        started.start();
    }

    /** Null when the client is closing: then this call is about to be ended anyway. */
    private @Nullable ScheduledFuture<?> schedule(Runnable task, long nanos) {
        try {
            return timer.schedule(() -> guarded(task), nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            return null;
        }
    }

    private synchronized void pause(Duration serverWish) {
        redirectsInARow = 0;
        triedThisRound.clear();
        triedThisRound.addAll(wrongServers);
        if (!result.isDone()) {
            backoffTimer = schedule(this::attemptNext, backoff.nextNanos(serverWish));
        }
    }

    private void attemptTooLong(HttpTransport.Exchange late, long nanos) {
        if (giveUpAttempt(late, "no response within " + TimeUnit.NANOSECONDS.toMillis(nanos) + " ms")) {
            attemptNext();
        }
    }

    private synchronized HttpTransport.@Nullable Exchange underWay() {
        return exchange;
    }

    /** By an attempt that has ended. */
    private synchronized boolean maybeApplied() {
        return maybeApplied;
    }

    /**
     * Notes this attempt as one that was not answered; false when it is not under way. Gives it up outside the lock,
     * since that may send other calls' operations; until that has shown whether this one was sent, it counts as sent.
     */
    private boolean giveUpAttempt(HttpTransport.@Nullable Exchange late, String why) {
        Endpoint endpoint;
        boolean before;
        boolean mayStayOpen = late != null && operation.isRenewal() && late.maybeSent();
        synchronized (this) {
            endpoint = asked;
            if (late == null || exchange != late || endpoint == null) {
                return false;
            }
            exchange = null;
            before = maybeApplied;
            noteUnserved(endpoint, true);
            attempts.addGivenUp(endpoint, why);
            if (mayStayOpen && overdue == null && !result.isDone()) {
                overdue = late;
                return true;
            }
        }
        late.abort();
        if (!late.maybeSent()) {
            synchronized (this) {
                maybeApplied = before;
                attempts.amend(endpoint, why, "no connection yet");
            }
        }
        return true;
    }

    private synchronized void noteFailure(Endpoint endpoint, String error, boolean unknown) {
        attempts.add(endpoint, error);
        noteUnserved(endpoint, unknown);
    }

    private synchronized void noteUnserved(Endpoint endpoint, boolean unknown) {
        maybeApplied |= unknown && !operation.reads();
        triedThisRound.add(endpoint);
        endpoints.failed(endpoint);
        endpoints.unresponsive(endpoint);
    }

    private synchronized boolean endAttempt(HttpTransport.Exchange ended) {
        if (exchange != ended) {
            return false;
        }
        exchange = null;
        if (attemptTimer != null) {
            attemptTimer.cancel(false);
        }
        return true;
    }

    private synchronized boolean endOverdue(HttpTransport.Exchange ended) {
        if (overdue != ended) {
            return false;
        }
        overdue = null;
        return true;
    }

    private void answeredLate(Endpoint endpoint, HttpTransport.Reply reply) {
        if (Outcome.of(reply) instanceof Outcome.Done) {
            try {
                T value = operation.decoder().decode(reply);
                endpoints.responded(endpoint, reply, wantsLeader);
                result.complete(value);
            } catch (IOException | RuntimeException malformed) {
                // The current attempt decides.
            }
        }
    }

    private void answered(
            HttpTransport.Exchange of,
            Endpoint endpoint,
            HttpTransport.@Nullable Reply reply,
            @Nullable Throwable error) {
        if (!endAttempt(of)) {
            if (endOverdue(of) && reply != null) {
                answeredLate(endpoint, reply);
            }
            return;
        }
        if (reply == null) {
            unanswered(endpoint, TransportException.of(error));
            return;
        }
        endpoints.responded(endpoint, reply, wantsLeader);
        Outcome outcome = Outcome.of(reply);
        if (outcome instanceof Outcome.Done done) {
            if (!operation.reads() && reply.leaderUrl().isEmpty()) {
                endpoints.leaderIs(endpoint);
            }
            succeed(endpoint, done.reply());
        } else if (outcome instanceof Outcome.Redirect elsewhere) {
            redirected(endpoint, elsewhere.leader());
        } else if (outcome instanceof Outcome.WrongServer wrongServer) {
            passOver(endpoint, wrongServer.code(), OneLine.of(wrongServer.text()), null);
        } else if (outcome instanceof Outcome.Refused refused) {
            refused(endpoint, reply, refused);
        } else if (outcome instanceof Outcome.Unknown unknown && unknown.code().equals("idempotency_key_forgotten")) {
            forgotten(endpoint, unknown);
        } else if (outcome instanceof Outcome.Unknown unknown) {
            noteFailure(endpoint, unknown.text(), true);
            if (repeatable) {
                pause(Duration.ZERO);
            } else {
                fail(unknown.code(), unknown.text(), null);
            }
        }
    }

    /**
     * Not applied now, and the servers cannot tell whether an earlier attempt was. Without one the write is new, and the newest revision
     * that this client has seen is old: it begins anew with a newer one.
     */
    private void forgotten(Endpoint endpoint, Outcome.Unknown outcome) {
        synchronized (this) {
            attempts.add(endpoint, outcome.text());
        }
        IdempotencyKey key = once;
        if (key == null || maybeApplied()) {
            fail(outcome.code(), outcome.text(), null);
            return;
        }
        var unused = leaderSearch.find().thenAccept(found -> {
            key.beginAnew();
            pause(Duration.ZERO);
        });
    }

    private void unanswered(Endpoint endpoint, TransportException failure) {
        if (failure.isLasting()) {
            passOver(endpoint, "tls_failed", OneLine.of(String.valueOf(failure.getMessage())), failure);
            return;
        }
        noteFailure(endpoint, OneLine.of(String.valueOf(failure.getMessage())), failure.maybeSent());
        if (repeatable || !failure.maybeSent()) {
            attemptNext();
        } else {
            fail("no_answer", "the connection failed before a response arrived", failure);
        }
    }

    private void redirected(Endpoint endpoint, Endpoint leader) {
        boolean follow;
        synchronized (this) {
            attempts.add(endpoint, "redirected to " + leader);
            boolean isUseless = triedThisRound.contains(leader) || !endpoints.isWorthTrying(leader);
            follow = ++redirectsInARow <= REDIRECTS_IN_A_ROW_MAX && !isUseless;
            if (follow) {
                endpoints.leaderIs(leader);
            } else {
                endpoints.forgetLeader();
                if (isUseless) {
                    endpoints.failed(endpoint); // That one does not serve, and another server may know better.
                }
            }
        }
        if (follow) {
            attempt(leader);
        } else {
            pause(Duration.ZERO);
        }
    }

    /** The endpoint is no Balsa server, or none for this client: asks another one, or fails when there is none. */
    private void passOver(Endpoint endpoint, String code, String why, @Nullable Throwable cause) {
        boolean others;
        synchronized (this) {
            attempts.add(endpoint, why);
            triedThisRound.add(endpoint);
            wrongServers = new HashSet<>(wrongServers);
            wrongServers.add(endpoint);
            endpoints.failed(endpoint);
            others = endpoints.choose(wantsLeader, wrongServers) != null;
        }
        if (others) {
            attemptNext();
        } else {
            fail(code, why, cause);
        }
    }

    private void refused(Endpoint endpoint, HttpTransport.Reply reply, Outcome.Refused refused) {
        String code = refused.problem().code();
        if (operation.isAnswer(refused.problem())) {
            succeed(endpoint, reply);
            return;
        }
        boolean busy = reply.status() == 429;
        synchronized (this) {
            attempts.add(endpoint, refused.text());
            if (refused.retryable() && !busy) {
                endpoints.failed(endpoint);
            }
            if (refused.leader() != null && !refused.leader().equals(endpoint)) {
                endpoints.leaderIs(refused.leader());
            }
        }
        if (refused.retryable()) {
            // Retry-After says a second at least: right for a busy server, ten times too long for an election.
            pause(busy ? refused.delay() : Duration.ZERO);
        } else if (code.equals(Problem.UNAUTHENTICATED)) {
            unauthenticated(endpoint, refused);
        } else {
            end(code.isEmpty() ? "http_" + reply.status() : code, refused);
        }
    }

    private void end(String code, Outcome.Refused refused) {
        result.completeExceptionally(ending().refusal(code, refused, credentials));
    }

    /** Final, unless the token was replaced since it was sent: that is worth one more attempt. */
    private void unauthenticated(Endpoint endpoint, Outcome.Refused refused) {
        CompletableFuture<Boolean> isWorthwhile;
        synchronized (this) {
            isWorthwhile =
                    hasTriedNewToken ? CompletableFuture.completedFuture(false) : credentials.isNewerThan(askedAtNanos);
            hasTriedNewToken = true;
        }
        var unused = isWorthwhile.thenAccept(again -> {
            if (again) {
                attempt(endpoint);
            } else {
                end(Problem.UNAUTHENTICATED, refused);
            }
        });
    }

    private void succeed(Endpoint endpoint, HttpTransport.Reply reply) {
        T value;
        try {
            value = operation.decoder().decode(reply);
        } catch (IOException | RuntimeException malformed) {
            unreadable(endpoint, reply, malformed);
            return;
        }
        result.complete(value);
    }

    private void unreadable(Endpoint endpoint, HttpTransport.Reply reply, Exception malformed) {
        String why = Responses.isJson(reply)
                ? reply.status() + ", but " + malformed.getMessage()
                : Outcome.ofWrongServer(reply);
        if (operation.reads()) {
            passOver(endpoint, "bad_answer", why, malformed);
        } else {
            noteFailure(endpoint, why, true);
            fail("bad_answer", why, malformed);
        }
    }

    private void fail(String code, String why, @Nullable Throwable cause) {
        result.completeExceptionally(ending().failure(code, why, cause));
    }

    private synchronized CallFailure ending() {
        return new CallFailure(operation, attempts.list(), attempts.toString(), maybeApplied);
    }
}
