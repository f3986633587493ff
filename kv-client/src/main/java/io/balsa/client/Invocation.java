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
import io.balsa.client.internal.protocol.ProxySafeForm;
import io.balsa.client.internal.protocol.Responses;
import io.balsa.client.internal.protocol.WriteId;
import io.balsa.client.internal.routing.Attempts;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.routing.Endpoints;
import io.balsa.client.internal.routing.LeaderSearch;
import io.balsa.client.internal.support.Backoff;
import io.balsa.client.internal.support.FutureWaits;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes one call: selects servers, follows redirects, retries when that is safe, and enforces the deadline.
 *
 * <p>Responses, timeouts and cancellation can arrive on any thread. At most one attempt is current. Events of earlier
 * attempts are ignored, except a late success of a lease renewal (see {@link #overdue}). {@code result} is never
 * completed while the lock is held, because that runs application callbacks.
 */
final class Invocation<T> {
    /** Prevents a tight redirect loop while two servers name each other as leader during a leader change. */
    private static final int REDIRECTS_IN_A_ROW_MAX = 3;
    /**
     * The minimum timeout of a retryable attempt. Normally an attempt gets half of the call's remaining time, or a
     * quarter for a lease renewal.
     */
    private static final long ATTEMPT_MIN_NANOS = Duration.ofMillis(250).toNanos();

    /** A call is stuck if it is still tracked this many supervisor ticks after its deadline or completion. */
    private static final int LATE_TICKS_MAX = 10;

    /** What a call is waiting for. */
    private enum Phase {
        /** Nothing: a thread is choosing the next step, at the start or after an attempt. */
        DECIDING,
        SEARCHING_LEADER,
        AWAITING_RESPONSE,
        BACKING_OFF,
        RELOADING_TOKEN,
        /** The result is reported or about to be, so no attempt may start. No phase follows. */
        ENDED
    }

    private final Calls.Call<T> call;
    private final Operation<T> operation;
    private final @Nullable IdempotencyKey idempotencyKey;
    private final boolean wantsLeader;
    private final Endpoints endpoints;
    private final LeaderSearch leaderSearch;
    private final Sender sender;
    private final TokenSource credentials;
    private final Scheduler timer;
    private final Duration deadline;
    private final long endNanos;
    private final CallFuture<T> result = new CallFuture<>();
    /** The future that the caller holds: {@link #result} or one derived from it. */
    private volatile CompletableFuture<T> visible = result;
    /** Whether the callback executor completes {@link #visible}, which it may delay until the deadline. */
    private volatile boolean usesExecutor;
    /** The internal error that prevents the call from continuing, or null. */
    private volatile @Nullable Throwable internalError;
    /** The supervisor ticks since the call's deadline or completion. Confined to the supervisor's thread. */
    private int lateTicks;

    // Guarded by this.
    private final Attempts attempts = new Attempts();
    private final Set<Endpoint> triedThisRound = new HashSet<>();
    private final Backoff backoff;
    /** Endpoints that this call no longer tries, because they are not Balsa servers or TLS failed. */
    private Set<Endpoint> wrongServers = Set.of();

    /** The cluster that the attempts expect. Also read without the lock. */
    private volatile Cluster cluster;

    private CallSession session;
    private Phase phase = Phase.DECIDING;
    /** Cancels the timer of the current phase: the attempt's timeout, or the backoff. */
    private @Nullable Runnable cancelPhaseTimer;

    private @Nullable Runnable cancelDeadline;
    private int redirectsInARow;
    private boolean hasTriedNewToken;
    private long movedInTerm = Long.MIN_VALUE;
    /**
     * The number of attempts that may have been applied. An attempt counts from before it is sent until there is proof
     * that it was not applied, so the call can fail at any moment.
     */
    private int possiblyApplied;

    private @Nullable Endpoint currentEndpoint;
    /** Whether the current attempt has the {@link ProxySafeForm}. */
    private boolean isProxySafe;

    private long sentAtNanos;
    /** When the current attempt read the token, in real time as {@link TokenSource} measures it. */
    private long tokenReadAtNanos;

    private HttpTransport.@Nullable Exchange exchange;
    /**
     * The first timed-out attempt of a lease renewal, or null. Its request is not aborted and may still succeed,
     * because an overloaded cluster would delay each retry just as long.
     */
    private HttpTransport.@Nullable Exchange overdue;

    Invocation(
            Calls.Call<T> call,
            Endpoints endpoints,
            LeaderSearch leaderSearch,
            Sender sender,
            TokenSource credentials,
            Scheduler timer) {
        CallOptions options = call.options();
        this.call = call;
        this.operation = call.operation();
        this.cluster = call.pin() == null ? endpoints.cluster() : call.pin().cluster();
        this.idempotencyKey = options.idempotencyKey();
        this.session = new CallSession(cluster.sessions(), call.usesSession());
        this.wantsLeader = !operation.reads() || options.consistency() == Consistency.LEASE;
        this.endpoints = endpoints;
        this.leaderSearch = leaderSearch;
        this.sender = sender;
        this.credentials = credentials;
        this.timer = timer;
        this.deadline = options.deadline();
        this.backoff = operation.isRenewal() ? Backoff.atMost(deadline.toNanos() / 8) : new Backoff();
        this.endNanos = timer.nanoTime() + deadline.toNanos();
    }

    CallFuture<T> result() {
        return result;
    }

    void deliversThrough(CompletableFuture<T> derived, boolean byExecutor) {
        visible = derived;
        usesExecutor = byExecutor;
    }

    Duration timeLeft() {
        return Duration.ofNanos(endNanos - timer.nanoTime());
    }

    void start() {
        var unused = result.whenComplete((value, error) -> release());
        attemptNext();
    }

    /** Arms the deadline before a wait that has no earlier timeout. Most calls thus need only one timer. */
    private synchronized void armDeadline() {
        if (cancelDeadline == null && phase != Phase.ENDED) {
            cancelDeadline = timer.arm(timeLeft(), this::deadlinePassed);
        }
    }

    /** Returns whether an internal error or a blocked thread keeps the call from finishing. Called once per tick. */
    boolean isStuck() {
        boolean isLate = (result.isDone() && !usesExecutor) || timer.nanoTime() - endNanos > 0;
        return (isLate && ++lateTicks % LATE_TICKS_MAX == 0) || (!isLate && internalError != null);
    }

    /** Fails the call if it is still running, releases its resources and completes the caller's future. */
    void forceEnd() {
        Throwable cause = internalError;
        if (cause == null) {
            deadlinePassed();
        } else {
            stopAttempts();
            fail("no_answer", "the client failed internally: " + cause, cause);
        }
        release();
        deliverNow();
    }

    /** Completes the caller's future on this thread. The call must have ended. */
    void deliverNow() {
        FutureWaits.join(result.handle(
                (value, error) -> error == null ? visible.complete(value) : visible.completeExceptionally(error)));
    }

    /** Runs a step from a timer or callback, and records any exception so that the supervisor fails the call. */
    private void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error failure) {
            internalError = failure;
        }
    }

    /** Fails the call with an error code such as {@code closed}, unless it has already completed. */
    void end(String code, String why) {
        stopAttempts();
        fail(code, why, null);
    }

    /** Prevents further attempts, and records what the call was waiting for. */
    private void stopAttempts() {
        HttpTransport.Exchange unanswered;
        synchronized (this) {
            if (phase == Phase.SEARCHING_LEADER) {
                leaderSearch.report(attempts);
            }
            enter(Phase.ENDED);
            unanswered = exchange;
        }
        abandonAttempt(unanswered, "no response yet");
    }

    /** Moves to the next phase, and returns whether the call is still running. */
    private synchronized boolean enter(Phase next) {
        phase = phase == Phase.ENDED || result.isDone() ? Phase.ENDED : next;
        if (cancelPhaseTimer != null) {
            cancelPhaseTimer.run();
            cancelPhaseTimer = null;
        }
        if (phase == Phase.ENDED && cancelDeadline != null) {
            cancelDeadline.run();
            cancelDeadline = null;
        } else if (phase != Phase.DECIDING && phase != Phase.AWAITING_RESPONSE) {
            armDeadline();
        }
        return phase != Phase.ENDED;
    }

    /** The server that a call waits for. */
    record Waiting(Endpoint on, long sinceNanos) {}

    /**
     * Returns the server that this call is waiting for, or null if no attempt is in flight. Also returns null for calls
     * that cannot fail over to another server of {@code among}: leadership transfers, and calls that use a different
     * set of endpoints.
     */
    synchronized @Nullable Waiting waiting(Endpoints among) {
        boolean mayFailOver = endpoints == among && !operation.isTransfer();
        return phase == Phase.AWAITING_RESPONSE && currentEndpoint != null && mayFailOver
                ? new Waiting(currentEndpoint, sentAtNanos)
                : null;
    }

    /**
     * Moves an attempt that has not been sent yet from an unresponsive server to the new leader. Applies only to calls
     * that select their server from {@code among}.
     */
    void failOverUnsent(Endpoints among, Endpoint unresponsive, Endpoint leader) {
        HttpTransport.Exchange late = currentExchangeAt(among, unresponsive);
        if (late != null) {
            // Aborting triggers the next attempt. It has no effect if the request is already being sent.
            var unused = late.abortUnsent(leaderChangedReason(leader));
        }
    }

    private static String leaderChangedReason(Endpoint leader) {
        return "no response, and " + leader + " is now the leader";
    }

    /**
     * Returns whether the attempt at this server may move to the leader of that term, which is allowed once. A slow
     * leader can have two addresses, and a call that kept moving between them would never get its response.
     */
    synchronized boolean claimMove(Endpoint unresponsive, long term) {
        boolean isAllowed = exchange != null && unresponsive.equals(currentEndpoint) && term != movedInTerm;
        movedInTerm = isAllowed ? term : movedInTerm;
        return isAllowed;
    }

    /**
     * Abandons an attempt that was sent to an unresponsive server, and retries if that is safe.
     *
     * @param isLost whether the server is considered down or partitioned; if not, a write that cannot be retried keeps
     *     waiting
     */
    void failOver(Endpoints among, Endpoint unresponsive, Endpoint leader, boolean isLost) {
        HttpTransport.Exchange late = currentExchangeAt(among, unresponsive);
        // A write cannot be retried in another cluster, but its server may still report that it was not applied.
        boolean mayRetry = isRetryable() && (operation.reads() || !cluster.isReplaced());
        if (late != null && (isLost || mayRetry)) {
            failOver(late, leader);
        }
    }

    private synchronized HttpTransport.@Nullable Exchange currentExchangeAt(Endpoints among, Endpoint endpoint) {
        return endpoints == among && endpoint.equals(currentEndpoint) && !operation.isTransfer() ? exchange : null;
    }

    private void failOver(HttpTransport.Exchange late, Endpoint leader) {
        String why = leaderChangedReason(leader);
        if (!abandonAttempt(late, why)) {
            return;
        }
        if (isRetryable() || !maybeApplied()) {
            attemptNext();
        } else {
            fail("leader_changed", why, null);
        }
    }

    void deadlinePassed() {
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
            enter(Phase.ENDED);
            session.release();
        }
        if (unfinished != null) {
            unfinished.abort();
        }
        if (earlier != null) {
            earlier.abort();
        }
    }

    /** Tries the next server, or starts a new round after a backoff if all have been tried. */
    private void attemptNext() {
        boolean needsStatus;
        Endpoint chosen;
        synchronized (this) {
            needsStatus = session.needsStatus();
            chosen = endpoints.choose(wantsLeader, triedThisRound);
        }
        if (chosen == null) {
            allServersFailed();
            return;
        }
        if (operation.reads() || (!needsStatus && !endpoints.isUncertain(chosen))) {
            attempt(chosen);
            return;
        }
        // Find the leader before sending a write. If the write went to an unresponsive server, its outcome would be
        // unknown, and it might not be safe to retry. The search also shows whether the cluster offers write sessions.
        searchLeader(found -> {
            Endpoint server = found.server();
            if (server != null && found.leads()) {
                endpoints.setLeader(server);
            }
            attempt(server == null ? chosen : server);
        });
    }

    private void allServersFailed() {
        String replacement = cluster.declinedReplacement();
        if (replacement == null) {
            pause(Duration.ZERO);
        } else {
            end(Cluster.REPLACED, replacement);
        }
    }

    private void searchLeader(Consumer<LeaderSearch.Found> next) {
        if (enter(Phase.SEARCHING_LEADER)) {
            var unused = leaderSearch.find().thenAccept(found -> guarded(() -> next.accept(found)));
        }
    }

    /** Moves the call to the cluster that has replaced its own. If that is unsafe, fails the call and returns false. */
    private boolean followReplacement() {
        if (maybeApplied()) {
            end(Cluster.REPLACED, "the cluster was replaced, and the write is not retried in the new one");
            return false;
        }
        try {
            Calls.checkLeases(call);
        } catch (BalsaException lost) {
            result.completeExceptionally(lost);
            return false;
        }
        cluster = endpoints.cluster();
        synchronized (this) {
            session = new CallSession(cluster.sessions(), call.usesSession());
        }
        if (idempotencyKey != null) {
            idempotencyKey.resetSince();
        }
        return true;
    }

    private void attempt(Endpoint endpoint) {
        if (cluster.isReplaced() && !followReplacement()) {
            return;
        }
        HttpTransport.Exchange started;
        synchronized (this) {
            if (!enter(Phase.AWAITING_RESPONSE)) {
                return;
            }
            // Taken before open() reads the token, so that a token reloaded after that counts as newer than this
            // attempt.
            tokenReadAtNanos = System.nanoTime();
            sentAtNanos = timer.nanoTime();
            isProxySafe = !endpoints.isOlderRelease(endpoint);
            if (session.isUndecided()) {
                possiblyApplied = 0; // Status queries do not count.
            }
            Operation<?> sent = session.nextAttempt(operation);
            started = sender.open(endpoint, isProxySafe ? sent.proxySafe() : sent, cluster);
            currentEndpoint = endpoint;
            exchange = started;
            possiblyApplied++;
            long left = endNanos - sentAtNanos;
            long nanos = Math.max(left / (operation.isRenewal() ? 4 : 2), ATTEMPT_MIN_NANOS);
            if (isRetryable() && nanos < left) {
                cancelPhaseTimer = schedule(() -> onAttemptTimeout(started, nanos), nanos);
            } else {
                armDeadline();
            }
        }
        var unused = started.reply()
                .whenComplete((reply, error) -> guarded(() -> onResponse(started, endpoint, reply, error)));
        // Start outside the lock: this may also send other calls' operations and run their callbacks.
        started.start();
    }

    /** Schedules a step of this call, and returns an action that cancels it. */
    private Runnable schedule(Runnable task, long nanos) {
        return timer.arm(Duration.ofNanos(nanos), () -> guarded(task));
    }

    private synchronized void pause(Duration retryAfter) {
        redirectsInARow = 0;
        triedThisRound.clear();
        triedThisRound.addAll(wrongServers);
        if (enter(Phase.BACKING_OFF)) {
            cancelPhaseTimer = schedule(this::attemptNext, backoff.nextNanos(retryAfter));
        }
    }

    private void onAttemptTimeout(HttpTransport.Exchange late, long nanos) {
        if (abandonAttempt(late, "no response within " + TimeUnit.NANOSECONDS.toMillis(nanos) + " ms")) {
            attemptNext();
        }
    }

    private synchronized boolean maybeApplied() {
        return possiblyApplied > 0 && !operation.reads() && !session.isUndecided();
    }

    private synchronized boolean isRetryable() {
        return operation.reads() || idempotencyKey != null || session.hasId() || session.isUndecided();
    }

    /** Records that the responding server did not apply the attempt. A proxy may have tried another one first. */
    private synchronized void attemptWasTurnedAway(Endpoint endpoint) {
        if (!session.mayBeRepeatedBy(endpoint)) {
            attemptWasNotApplied();
        }
    }

    private synchronized void attemptWasRefused(Endpoint endpoint, Outcome.Refused refused) {
        if (session.hasId() && WriteId.isFinal(refused.problem())) {
            possiblyApplied = 0;
        } else if (refused.retryable()) {
            attemptWasTurnedAway(endpoint);
        } else {
            attemptWasNotApplied();
        }
    }

    private synchronized void attemptWasNotApplied() {
        possiblyApplied--;
    }

    /**
     * Aborts the attempt {@code late} and records it as unanswered. Returns false if it is not the current attempt.
     *
     * <p>The abort runs outside the lock, because it may trigger the sending of a batch with other calls' operations.
     * Until the abort shows that the request was never sent, the write counts as possibly applied.
     */
    private boolean abandonAttempt(HttpTransport.@Nullable Exchange late, String why) {
        Endpoint endpoint;
        boolean mayStayOpen = late != null && operation.isRenewal() && late.maybeSent();
        synchronized (this) {
            endpoint = currentEndpoint;
            if (late == null || exchange != late || endpoint == null) {
                return false;
            }
            exchange = null;
            boolean isRunning = enter(Phase.DECIDING);
            markEndpointFailed(endpoint);
            attempts.addAbandoned(endpoint, why);
            if (mayStayOpen && overdue == null && isRunning) {
                overdue = late;
                return true;
            }
        }
        late.abort();
        if (!late.maybeSent()) {
            synchronized (this) {
                attemptWasNotApplied();
                attempts.amend(endpoint, why, "no connection yet");
            }
        }
        return true;
    }

    private synchronized void recordFailure(Endpoint endpoint, String error) {
        attempts.add(endpoint, error);
        markEndpointFailed(endpoint);
    }

    private synchronized void markEndpointFailed(Endpoint endpoint) {
        triedThisRound.add(endpoint);
        endpoints.failed(endpoint);
        endpoints.unresponsive(endpoint);
    }

    private synchronized boolean endAttempt(HttpTransport.Exchange ended) {
        if (exchange != ended) {
            return false;
        }
        exchange = null;
        enter(Phase.DECIDING);
        return true;
    }

    private synchronized boolean endOverdue(HttpTransport.Exchange ended) {
        if (overdue != ended) {
            return false;
        }
        overdue = null;
        return true;
    }

    private void onLateResponse(Endpoint endpoint, HttpTransport.Reply reply) {
        if (Outcome.of(reply) instanceof Outcome.Done) {
            try {
                T value = operation.decoder().decode(reply);
                endpoints.responded(endpoint, reply, wantsLeader);
                call.onServed().accept(cluster);
                result.complete(value);
            } catch (IOException | RuntimeException malformed) {
                // Ignore a malformed late response: the current attempt determines the result.
            }
        }
    }

    private void onResponse(
            HttpTransport.Exchange of,
            Endpoint endpoint,
            HttpTransport.@Nullable Reply reply,
            @Nullable Throwable error) {
        if (!endAttempt(of)) {
            if (endOverdue(of) && reply != null) {
                onLateResponse(endpoint, reply);
            }
            return;
        }
        if (reply == null) {
            onTransportFailure(endpoint, TransportException.of(error));
            return;
        }
        endpoints.responded(endpoint, reply, wantsLeader);
        cluster.sessions().recordOffer(reply);
        Outcome outcome = Outcome.of(reply);
        if (endsStatusQuery(outcome)) {
            cluster.sessions().recordStatus(reply);
            attempt(endpoint);
        } else if (outcome instanceof Outcome.Done done) {
            if (!operation.reads() && reply.leaderUrl().isEmpty()) {
                endpoints.leaderReportedBy(endpoint, endpoint);
            }
            succeed(endpoint, done.reply());
        } else if (outcome instanceof Outcome.Redirect elsewhere) {
            attemptWasTurnedAway(endpoint);
            redirected(endpoint, elsewhere.leader());
        } else if (outcome instanceof Outcome.WrongServer wrongServer) {
            attemptWasNotApplied();
            excludeEndpoint(endpoint, wrongServer.code(), OneLine.of(wrongServer.text()), null);
        } else if (outcome instanceof Outcome.Refused refused) {
            attemptWasRefused(endpoint, refused);
            refused(endpoint, reply, refused);
        } else if (outcome instanceof Outcome.Unknown unknown && unknown.code().equals("idempotency_key_forgotten")) {
            attemptWasNotApplied();
            onIdempotencyKeyForgotten(endpoint, unknown);
        } else if (outcome instanceof Outcome.Unknown unknown) {
            recordFailure(endpoint, unknown.text());
            if (isRetryable() && !unknown.code().equals(WriteId.FORGOTTEN)) {
                pause(Duration.ZERO);
            } else {
                fail(unknown.code(), unknown.text(), null);
            }
        }
    }

    /** Returns whether the attempt was a status query, and neither a retry nor a new token would change its outcome. */
    private synchronized boolean endsStatusQuery(Outcome outcome) {
        boolean isTransient = outcome instanceof Outcome.Unknown
                || (outcome instanceof Outcome.Refused refused
                        && (refused.retryable() || refused.problem().code().equals(Problem.UNAUTHENTICATED)));
        return session.isUndecided() && !isTransient;
    }

    /**
     * Handles the error {@code idempotency_key_forgotten}: this attempt was not applied, and the servers no longer know
     * whether an earlier one was. The call fails if an earlier attempt may have been applied. Otherwise the only
     * problem is that the request's {@code Idempotency-Since} revision is older than the servers' idempotency records.
     * The write is then retried with a newer revision, which a leader search provides.
     */
    private void onIdempotencyKeyForgotten(Endpoint endpoint, Outcome.Unknown outcome) {
        synchronized (this) {
            attempts.add(endpoint, outcome.text());
        }
        IdempotencyKey key = idempotencyKey;
        if (key == null || maybeApplied()) {
            fail(outcome.code(), outcome.text(), null);
            return;
        }
        searchLeader(found -> {
            key.resetSince();
            pause(Duration.ZERO);
        });
    }

    private void onTransportFailure(Endpoint endpoint, TransportException failure) {
        if (failure.isPermanent() || !failure.maybeSent()) {
            attemptWasNotApplied();
        }
        if (failure.isPermanent()) {
            excludeEndpoint(endpoint, "tls_failed", OneLine.of(String.valueOf(failure.getMessage())), failure);
            return;
        }
        recordFailure(endpoint, OneLine.of(String.valueOf(failure.getMessage())));
        if (isRetryable() || !failure.maybeSent()) {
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
                endpoints.leaderReportedBy(endpoint, leader);
            } else {
                endpoints.forgetLeader();
                if (isUseless) {
                    endpoints.failed(endpoint); // It redirects to a server that has already failed.
                }
            }
        }
        if (follow) {
            attempt(leader);
        } else {
            pause(Duration.ZERO);
        }
    }

    /** Excludes an unusable endpoint from this call and tries another. Fails the call if none is left. */
    private void excludeEndpoint(Endpoint endpoint, String code, String why, @Nullable Throwable cause) {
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
        if (operation.isValidResult(refused.problem())) {
            succeed(endpoint, reply);
            return;
        }
        if (dropsWriteId(refused.problem())) {
            attempt(endpoint);
            return;
        }
        if (needsOriginalForm(refused.problem())) {
            endpoints.markOlderRelease(endpoint);
            attempt(endpoint);
            return;
        }
        boolean busy = reply.status() == 429;
        synchronized (this) {
            attempts.add(endpoint, refused.text());
            if (refused.retryable() && !busy) {
                endpoints.failed(endpoint);
            }
            if (refused.leader() != null && !refused.leader().equals(endpoint)) {
                endpoints.leaderReportedBy(endpoint, refused.leader());
            }
        }
        if (refused.retryable()) {
            // Honor Retry-After only for a busy server. It is at least a second, far longer than an election.
            pause(busy ? refused.delay() : Duration.ZERO);
        } else if (code.equals(Problem.UNAUTHENTICATED)) {
            unauthenticated(endpoint, refused);
        } else {
            end(code.isEmpty() ? "http_" + reply.status() : code, refused);
        }
    }

    /** Continues without a write ID if a server was downgraded and no attempt can have been applied. */
    private synchronized boolean dropsWriteId(Problem problem) {
        if (!session.hasId() || !WriteId.isUnsupported(problem)) {
            return false;
        }
        cluster.sessions().withdrawOffer();
        if (!maybeApplied()) {
            session.release();
        }
        return !session.hasId();
    }

    private synchronized boolean needsOriginalForm(Problem problem) {
        return isProxySafe && ProxySafeForm.isUnsupported(operation, problem);
    }

    private void end(String code, Outcome.Refused refused) {
        result.completeExceptionally(callFailure().refusal(code, refused, credentials));
    }

    /** Fails the call after a 401 response, or retries once if the token has changed since the request was sent. */
    private void unauthenticated(Endpoint endpoint, Outcome.Refused refused) {
        CompletableFuture<Boolean> hasNewToken;
        synchronized (this) {
            enter(Phase.RELOADING_TOKEN);
            hasNewToken = hasTriedNewToken
                    ? CompletableFuture.completedFuture(false)
                    : credentials.isNewerThan(tokenReadAtNanos);
            hasTriedNewToken = true;
        }
        var unused = hasNewToken.thenAccept(again -> guarded(() -> {
            if (again) {
                attempt(endpoint);
            } else {
                end(Problem.UNAUTHENTICATED, refused);
            }
        }));
    }

    private void succeed(Endpoint endpoint, HttpTransport.Reply reply) {
        T value;
        try {
            value = operation.decoder().decode(reply);
        } catch (IOException | RuntimeException malformed) {
            unreadable(endpoint, reply, malformed);
            return;
        }
        if (call.options().consistency() == Consistency.STALE && !endpoints.followsReplacement()) {
            cluster.markServed(); // Even a cluster without a leader has now given data to the caller.
        }
        release(); // The caller's next write can then reuse the session.
        call.onServed().accept(cluster);
        result.complete(value);
    }

    private void unreadable(Endpoint endpoint, HttpTransport.Reply reply, Exception malformed) {
        String why = Responses.isJson(reply)
                ? reply.status() + ", but " + malformed.getMessage()
                : Outcome.ofWrongServer(reply);
        if (operation.reads()) {
            excludeEndpoint(endpoint, "bad_answer", why, malformed);
        } else {
            recordFailure(endpoint, why);
            fail("bad_answer", why, malformed);
        }
    }

    private void fail(String code, String why, @Nullable Throwable cause) {
        result.completeExceptionally(callFailure().failure(code, why, cause));
    }

    private synchronized CallFailure callFailure() {
        return new CallFailure(operation, attempts.list(), maybeApplied());
    }
}
