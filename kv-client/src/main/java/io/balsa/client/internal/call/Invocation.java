package io.balsa.client.internal.call;

import io.balsa.client.BalsaException;
import io.balsa.client.Consistency;
import io.balsa.client.internal.batch.Sender;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.TokenSource;
import io.balsa.client.internal.net.TransportException;
import io.balsa.client.internal.protocol.Fence;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Outcome;
import io.balsa.client.internal.protocol.Responses;
import io.balsa.client.internal.routing.Attempts;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.routing.Endpoints;
import io.balsa.client.internal.routing.LeaderSearch;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.routing.StatusCheck;
import io.balsa.client.internal.support.Backoff;
import io.balsa.client.internal.support.FutureWaits;
import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.TimeLimit;
import io.balsa.client.internal.write.Verdict;
import io.balsa.client.internal.write.Verdict.Step;
import io.balsa.client.internal.write.WriteFate;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes one call: selects servers, times the attempts and enforces the deadline. Its {@link WriteFate} decides what
 * each attempt sends, and what follows it.
 *
 * <p>Responses, timeouts and cancellation can arrive on any thread. At most one attempt is current. An earlier one can
 * still end the call if it is {@link #overdue}. {@code result} is never completed while the lock is held, because that
 * runs application callbacks.
 */
public final class Invocation<T> {
    /** Prevents a tight redirect loop while two servers name each other as leader during a leader change. */
    private static final int REDIRECTS_IN_A_ROW_MAX = 3;
    /** The minimum timeout of a retryable attempt. Above it, the {@link AttemptPolicy} decides. */
    private static final long ATTEMPT_MIN_NANOS = Duration.ofMillis(250).toNanos();

    /** A request that was sent this much later overtakes an attempt. A read can overtake a write by less. */
    private static final long OVERTAKEN_NANOS = Duration.ofMillis(750).toNanos();

    /** A call is stuck if it is still tracked this many supervisor ticks after its deadline or completion. */
    private static final int LATE_TICKS_MAX = 10;

    /** What a call is waiting for. */
    private enum Phase {
        /** Nothing: a thread is choosing the next step, at the start or after an attempt. */
        DECIDING,
        SEARCHING_LEADER,
        CHECKING_STATUS,
        AWAITING_RESPONSE,
        BACKING_OFF,
        RELOADING_TOKEN,
        /** The result is reported or about to be, so no attempt may start. No phase follows. */
        ENDED
    }

    /** What all calls of a client share. */
    public record Shared(
            LeaderSearch leaderSearch,
            StatusCheck statusCheck,
            RetryPacer pacer,
            TokenSource credentials,
            ExceptionFactory exceptions,
            Scheduler timer,
            Consumer<Fence> fenceRejected) {}

    /**
     * An attempt that waits for its response.
     *
     * @param tokenReadAtNanos when it read the token, in real time as {@link TokenSource} measures it
     */
    private record OpenAttempt(
            WriteFate.Sending sending,
            HttpTransport.Exchange exchange,
            Cluster cluster,
            long sentAtNanos,
            long tokenReadAtNanos) {
        Endpoint endpoint() {
            return sending.endpoint();
        }
    }

    private final Call<T> call;
    private final Operation<T> operation;
    private final AttemptPolicy policy;
    private final Endpoints endpoints;
    private final Sender sender;
    private final Shared shared;
    private final long endNanos;
    private final CallFuture<T> result = new CallFuture<>();
    /** The future that the caller holds: {@link #result} or one derived from it. */
    private volatile CompletableFuture<T> visible = result;
    /** Whether the callback executor completes {@link #visible}, which it may delay until the deadline. */
    private volatile boolean usesExecutor;
    /** The internal error that prevents the call from continuing, or null. */
    private volatile @Nullable Throwable internalError;
    /** Whether the call has joined a leader search. */
    private volatile boolean hasSearched;
    /** The supervisor ticks since the call's deadline or completion. Confined to the supervisor's thread. */
    private int lateTicks;

    // Guarded by this.
    private final WriteFate fate;
    private final Attempts attempts = new Attempts();
    private final Set<Endpoint> triedThisRound = new HashSet<>();
    private final Backoff backoff = new Backoff();
    /** Endpoints that this call no longer tries, because they are not Balsa servers or TLS failed. */
    private Set<Endpoint> wrongServers = Set.of();

    /** The cluster that the attempts expect. Also read without the lock. */
    private volatile Cluster cluster;

    private Phase phase = Phase.DECIDING;
    /** Cancels the timer of the current phase: the attempt's timeout, or the backoff. */
    private @Nullable Runnable cancelPhaseTimer;

    private @Nullable Runnable cancelDeadline;
    /**
     * The round-trip time of a rejected attempt that is about to be resent to the same server, or 0 if there is none.
     * The timeout of the new attempt is extended, if necessary, to exceed this time.
     */
    private long roundTripNanos;

    private int redirectsInARow;
    private boolean hasTriedNewToken;
    private long movedInTerm = Long.MIN_VALUE;
    private @Nullable OpenAttempt current;
    /** The first attempts that timed out. They stay open, because a slow link or disk delays each retry just as long. */
    private List<OpenAttempt> overdue = List.of();

    Invocation(Call<T> call, AttemptPolicy policy, Endpoints endpoints, Sender sender, Shared shared) {
        long deadlineNanos = call.options().deadline().toNanos();
        this.call = call;
        this.operation = call.operation();
        this.policy = policy;
        this.cluster = call.pin() == null ? endpoints.cluster() : call.pin().cluster();
        this.fate = new WriteFate(operation, call.options().idempotencyKey(), call.usesSession(), cluster.sessions());
        this.endpoints = endpoints;
        this.sender = sender;
        this.shared = shared;
        this.endNanos = shared.timer.nanoTime() + deadlineNanos;
    }

    CallFuture<T> result() {
        return result;
    }

    void deliversThrough(CompletableFuture<T> derived, boolean byExecutor) {
        visible = derived;
        usesExecutor = byExecutor;
    }

    Duration timeLeft() {
        return Duration.ofNanos(endNanos - shared.timer.nanoTime());
    }

    void start() {
        var _ = result.whenComplete((value, error) -> release());
        attemptNext();
    }

    /** Arms the deadline before a wait that has no earlier timeout. Most calls thus need only one timer. */
    private synchronized void armDeadline() {
        if (cancelDeadline == null && phase != Phase.ENDED) {
            cancelDeadline = shared.timer.arm(timeLeft(), this::deadlinePassed);
        }
    }

    /** Returns whether an internal error or a blocked thread keeps the call from finishing. Called once per tick. */
    boolean isStuck() {
        boolean isLate = (result.isDone() && !usesExecutor) || shared.timer.nanoTime() - endNanos > 0;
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
        OpenAttempt unanswered;
        List<OpenAttempt> earlier;
        synchronized (this) {
            if (phase == Phase.SEARCHING_LEADER) {
                shared.leaderSearch.report(attempts);
            }
            enter(Phase.ENDED);
            unanswered = current;
            earlier = List.copyOf(overdue);
        }
        if (unanswered != null) {
            abandon(unanswered, "no response yet", isSilent(unanswered));
        }
        earlier.forEach(attempt -> attempt.exchange.abort()); // One that is still connecting was not applied.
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

    /** Returns whether the {@link RetryPacer} times this call's retries. */
    private boolean isPaced() {
        return call.job() != null;
    }

    /** Returns whether this is background work, which goes to the home server and starts no leader search. */
    boolean isBackground() {
        return isPaced() || policy == AttemptPolicy.LONG_POLL;
    }

    /** Returns whether a search must go on for this call. Background work needs one only to learn the current revision. */
    boolean mayNeedSearch() {
        return !isBackground() || hasSearched;
    }

    /** The server that a call waits for. {@code isSecond} if an earlier attempt is still open. */
    record Waiting(Endpoint on, long sinceNanos, boolean isSecond) {}

    /**
     * Returns the server that this call is waiting for, or null if no attempt is in flight. Also returns null for calls
     * that cannot fail over to another server of {@code among}: leadership transfers, and calls that use a different
     * set of endpoints.
     */
    synchronized @Nullable Waiting waiting(Endpoints among) {
        boolean mayFailOver = endpoints == among && !operation.isTransfer();
        return phase == Phase.AWAITING_RESPONSE && current != null && mayFailOver
                ? new Waiting(current.endpoint(), current.sentAtNanos, !overdue.isEmpty())
                : null;
    }

    /**
     * Moves an attempt that has not been sent yet from an unresponsive server to the new leader. Applies only to calls
     * that select their server from {@code among}.
     */
    void failOverUnsent(Endpoints among, Endpoint unresponsive, Endpoint leader) {
        OpenAttempt late = currentAt(among, unresponsive);
        if (late != null) {
            // Aborting triggers the next attempt. It has no effect if the request is already being sent.
            var _ = late.exchange.abortUnsent(leaderChangedReason(leader));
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
        boolean isAllowed = current != null && unresponsive.equals(current.endpoint()) && term != movedInTerm;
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
        OpenAttempt late = currentAt(among, unresponsive);
        // A write cannot be retried in another cluster, but its server may still report that it was not applied.
        boolean mayRetry = isRepeatable() && (operation.reads() || !cluster.isReplaced());
        if (late == null || !(isLost || mayRetry)) {
            return;
        }
        String why = leaderChangedReason(leader);
        Step next = abandon(late, why, true);
        if (next == Step.FAIL) {
            fail("leader_changed", why, null);
        } else if (next != null) {
            attemptNext();
        }
    }

    private synchronized @Nullable OpenAttempt currentAt(Endpoints among, Endpoint endpoint) {
        return endpoints == among && current != null && endpoint.equals(current.endpoint()) && !operation.isTransfer()
                ? current
                : null;
    }

    void deadlinePassed() {
        end("deadline", "timed out after " + call.options().deadline().toMillis() + " ms");
    }

    private void release() {
        OpenAttempt unfinished;
        List<OpenAttempt> earlier;
        synchronized (this) {
            earlier = overdue;
            overdue = List.of();
            unfinished = current;
            current = null;
            enter(Phase.ENDED);
            fate.release();
        }
        if (unfinished != null) {
            unfinished.exchange.abort();
        }
        earlier.forEach(attempt -> attempt.exchange.abort());
    }

    private boolean wantsLeader() {
        return !operation.reads() || call.options().consistency() == Consistency.LEASE;
    }

    /** Returns false for stale reads, and for reads such as the status, whose success does not show that an outage is over. */
    private boolean needsQuorum() {
        return wantsLeader() || (operation.key() != null && call.options().consistency() != Consistency.STALE);
    }

    /** Tries the next server, or starts a new round after a backoff if all have been tried. */
    private void attemptNext() {
        Endpoint chosen;
        boolean isSecond;
        synchronized (this) {
            chosen = choose(triedThisRound);
            isSecond = !overdue.isEmpty();
        }
        if (chosen == null) {
            allServersFailed();
        } else if (operation.reads() || isBackground() || isSecond || !endpoints.isUncertain(chosen)) {
            attempt(chosen);
        } else {
            // Find the leader first. At an unresponsive server, the write's outcome would be unknown, and it might not
            // be safe to retry.
            searchLeader(found -> {
                Endpoint server = found.server();
                if (server != null && found.leads()) {
                    endpoints.setLeader(server);
                }
                // A server that has already turned this call away must not keep it from the others.
                boolean keepsChoice =
                        server != null && hasTried(server) && !hasTried(chosen) && !endpoints.isUncertain(chosen);
                attempt(server == null || keepsChoice ? chosen : server);
            });
        }
    }

    private @Nullable Endpoint choose(Set<Endpoint> tried) {
        return policy == AttemptPolicy.LONG_POLL && wantsLeader()
                ? endpoints.chooseForWait(tried)
                : isBackground() ? endpoints.chooseHome(tried) : endpoints.choose(wantsLeader(), tried);
    }

    private synchronized boolean hasTried(Endpoint server) {
        return attempts.has(server);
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
            hasSearched = true;
            shared.leaderSearch.find(null, found -> guarded(() -> next.accept(found)));
        }
    }

    /** Moves the call to the cluster that has replaced its own. If that is unsafe, fails the call and returns false. */
    private boolean followReplacement() {
        Cluster next = endpoints.cluster();
        boolean mayFollow;
        synchronized (this) {
            mayFollow = fate.moveTo(next.sessions());
        }
        if (!mayFollow) {
            end(Cluster.REPLACED, "the cluster was replaced, and the write is not retried in the new one");
            return false;
        }
        try {
            call.checkLeases();
        } catch (BalsaException lost) {
            result.completeExceptionally(lost);
            return false;
        }
        cluster = next;
        return true;
    }

    private void attempt(Endpoint endpoint) {
        if (cluster.isReplaced() && !followReplacement()) {
            return;
        }
        if (operation.reads() || !waitsForStatus(endpoint)) {
            send(endpoint);
        } else if (enter(Phase.CHECKING_STATUS)) {
            shared.statusCheck.await(
                    endpoint,
                    operation,
                    call.options().deadline(),
                    error -> guarded(() -> afterStatusCheck(endpoint, error)));
        }
    }

    private synchronized boolean waitsForStatus(Endpoint endpoint) {
        return fate.needsStatus() || (call.usesSession() && fate.isUnsent() && shared.statusCheck.hasWaiters(endpoint));
    }

    private void afterStatusCheck(Endpoint endpoint, @Nullable String error) {
        if (error != null) {
            recordFailure(endpoint, error);
            attemptNext();
        } else if (cluster.isReplaced()) {
            pause(Duration.ZERO);
        } else {
            send(endpoint);
        }
    }

    private void send(Endpoint endpoint) {
        OpenAttempt attempt;
        synchronized (this) {
            if (!enter(Phase.AWAITING_RESPONSE)) {
                return;
            }
            // Taken before open() reads the token, so that a token reloaded after that counts as newer.
            long tokenReadAtNanos = System.nanoTime();
            WriteFate.Sending sending = fate.begin(endpoint);
            HttpTransport.Exchange exchange = sender.open(endpoint, sending.operation(), cluster);
            attempt = new OpenAttempt(sending, exchange, cluster, shared.timer.nanoTime(), tokenReadAtNanos);
            current = attempt;
            armTimeout(attempt, attempt.sentAtNanos);
        }
        var _ = attempt.exchange
                .reply()
                .whenComplete((reply, error) -> guarded(() -> {
                    if (reply == null) {
                        onFailure(attempt, TransportException.of(error));
                    } else {
                        onResponse(attempt, reply);
                    }
                }));
        // Start outside the lock: this may also send other calls' operations and run their callbacks.
        attempt.exchange.start();
    }

    // Guarded by this.
    private void armTimeout(OpenAttempt attempt, long nowNanos) {
        long left = endNanos - nowNanos;
        long nanosMin = Math.max(ATTEMPT_MIN_NANOS, roundTripNanos * 5 / 4);
        roundTripNanos = 0;
        long nanos = Math.max(
                isPatient()
                        ? Math.min(call.options().deadline().toNanos() / 10, OVERTAKEN_NANOS)
                        : policy.timeoutNanos(
                                call.options().deadline().toNanos(), left, endpoints.responseNanos(attempt.endpoint())),
                nanosMin);
        if (fate.isRepeatable() && nanos < left) {
            cancelPhaseTimer = schedule(() -> onTimeout(attempt, nowNanos + nanos - attempt.sentAtNanos), nanos);
        } else {
            armDeadline();
        }
    }

    /** Schedules a step of this call, and returns an action that cancels it. */
    private Runnable schedule(Runnable task, long nanos) {
        return shared.timer.arm(Duration.ofNanos(nanos), () -> guarded(task));
    }

    private synchronized void pause(Duration retryAfter) {
        redirectsInARow = 0;
        triedThisRound.clear();
        triedThisRound.addAll(wrongServers);
        if (!enter(Phase.BACKING_OFF)) {
            return;
        }
        RetryPacer.Job job = call.job();
        if (job == null) {
            cancelPhaseTimer = schedule(this::attemptNext, backoff.nextNanos(retryAfter));
            return;
        }
        if (!retryAfter.isZero()) {
            job.slowDown(retryAfter);
        }
        // A turn that came too close to the deadline would be wasted, so the call's owner then waits for it instead.
        // A resumable lease thus also learns of the failure before it lapses.
        long spareNanos = !overdue.isEmpty() ? 0 : call.options().deadline().toNanos() * (job.mayWait ? 8 : 5) / 20;
        Runnable cancelEnd = schedule(
                () -> end("deadline", "no server is available"), timeLeft().toNanos() - spareNanos);
        Runnable cancelRetry = job.retry(TimeLimit.FOREVER, () -> guarded(this::attemptNext));
        cancelPhaseTimer = () -> {
            cancelEnd.run();
            cancelRetry.run();
        };
    }

    private void onTimeout(OpenAttempt late, long waitedNanos) {
        if ((policy.mayExtendTimeout() && wouldRetryHurt(late, waitedNanos)) || !mayRetryLate(late)) {
            synchronized (this) {
                if (isCurrent(late) && phase != Phase.ENDED) {
                    armTimeout(late, shared.timer.nanoTime());
                }
            }
        } else if (abandon(late, "no response within " + TimeUnit.NANOSECONDS.toMillis(waitedNanos) + " ms", false)
                != null) {
            attemptNext();
        }
    }

    /**
     * Returns whether a call may go on beside an attempt that is late. A server that shows life is only slow, so a second
     * attempt there is the last. A proxy's life says nothing about the server behind it.
     */
    private synchronized boolean mayRetryLate(OpenAttempt late) {
        Endpoint server = late.endpoint();
        long waitedNanos = shared.timer.nanoTime() - late.sentAtNanos;
        RetryPacer.Job job = call.job();
        // A waiter loses nothing by a late renewal, so it needs no time for a second attempt.
        long deadlineNanos = job != null && job.mayWait
                ? Long.MAX_VALUE
                : call.options().deadline().toNanos();
        boolean isAsSlowAsBefore = waitedNanos < policy.expectedNanos(deadlineNanos, endpoints.responseNanos(server));
        if (isAsSlowAsBefore || (isPatient() && !endpoints.hasAnsweredAfter(late.sentAtNanos + OVERTAKEN_NANOS))) {
            return false;
        }
        if (!isCurrent(late)
                || policy == AttemptPolicy.LONG_POLL
                || (endpoints.hasSeveral() && !endpoints.isUsable(server))) {
            return true;
        }
        boolean isOnlySlow =
                !isSilent(late) && endpoints.hasSeveral() && !cluster.features().mayBeProxy(server);
        return (overdue.isEmpty() || !isOnlySlow) && endpoints.budget().take();
    }

    /**
     * Returns whether this is the renewal of a waiter or a registration, in the first half of its time. It loses nothing by
     * waiting, so it leaves the probing to the streams, and is late only once a later request has had a response.
     */
    private boolean isPatient() {
        RetryPacer.Job job = call.job();
        return policy == AttemptPolicy.RENEWAL
                && job != null
                && job.mayWait
                && timeLeft().toNanos() > call.options().deadline().toNanos() / 2 + ATTEMPT_MIN_NANOS;
    }

    /** Returns whether the attempt's server has sent nothing in the second half of the time so far. */
    private boolean isSilent(OpenAttempt attempt) {
        return !endpoints.showsLife(attempt.endpoint(), (shared.timer.nanoTime() - attempt.sentAtNanos) / 2);
    }

    /** Returns whether a retry would only lose the attempt's position in a queue, or compete with it for the link. */
    private boolean wouldRetryHurt(OpenAttempt late, long waitedNanos) {
        HttpTransport.Transfer transfer = late.exchange.transfer();
        if (late.exchange.maybeSent() || transfer == HttpTransport.Transfer.CONNECTING) {
            return transfer == HttpTransport.Transfer.ADVANCING;
        }
        return !endpoints.hasSeveral()
                || endpoints.nanosSinceResponse(late.endpoint(), shared.timer.nanoTime()) < waitedNanos / 2;
    }

    private synchronized boolean isRepeatable() {
        return fate.isRepeatable();
    }

    @SuppressWarnings("ReferenceEquality")
    private synchronized boolean isCurrent(OpenAttempt attempt) {
        return current == attempt;
    }

    /**
     * Stops waiting for an attempt, which becomes {@link #overdue} or is aborted. Both happen outside the lock, because
     * they may trigger the sending of a batch with other calls' operations.
     *
     * @param hasFailed whether other calls should avoid its server. Lateness alone does not show that
     * @return the next step, or null if the attempt is not the current one
     */
    private @Nullable Step abandon(OpenAttempt late, String why, boolean hasFailed) {
        HttpTransport.Transfer transfer = late.exchange.transfer();
        boolean staysOpen = late.exchange.maybeSent() || transfer == HttpTransport.Transfer.CONNECTING;
        int overdueMax = policy.overdueMax(transfer);
        synchronized (this) {
            if (!isCurrent(late)) {
                return null;
            }
            current = null;
            staysOpen &= enter(Phase.DECIDING) && fate.isRepeatable() && overdue.size() < overdueMax;
            triedThisRound.add(late.endpoint());
            if (hasFailed || (phase != Phase.ENDED && !staysOpen && isSilent(late))) {
                markEndpointFailed(late.endpoint());
            }
            attempts.addAbandoned(late.endpoint(), why);
            if (staysOpen) {
                overdue = new ArrayList<>(overdue);
                overdue.add(late);
            }
        }
        if (staysOpen) {
            late.exchange.markOverdue();
            return Step.TRY_NEXT_SERVER;
        }
        late.exchange.abort();
        TransportException aborted = new TransportException(why, late.exchange.maybeSent(), null);
        synchronized (this) {
            if (!aborted.maybeSent()) {
                attempts.amend(late.endpoint(), why, "no connection yet");
            }
            return fate.onFailure(aborted).step();
        }
    }

    private synchronized void recordFailure(Endpoint endpoint, String error) {
        attempts.add(endpoint, error);
        markEndpointFailed(endpoint);
    }

    // Guarded by this.
    private void markEndpointFailed(Endpoint endpoint) {
        triedThisRound.add(endpoint);
        endpoints.routeAround(endpoint);
        endpoints.recordFailure(endpoint);
    }

    /** Closes an attempt, and returns whether it was still open. Guarded by this. */
    private boolean close(OpenAttempt attempt) {
        if (!isCurrent(attempt)) {
            return !overdue.isEmpty() && overdue.removeIf(late -> late.exchange.equals(attempt.exchange));
        }
        current = null;
        enter(Phase.DECIDING);
        return true;
    }

    private void onFailure(OpenAttempt attempt, TransportException failure) {
        Verdict verdict;
        synchronized (this) {
            boolean isLate = !isCurrent(attempt);
            if (!close(attempt)) {
                return;
            }
            verdict = fate.onFailure(failure);
            if (isLate) {
                return;
            }
        }
        if (verdict.step() == Step.FAIL) {
            recordFailure(attempt.endpoint(), verdict.why());
            fail(verdict.code(), "the connection failed before a response arrived", failure);
        } else {
            follow(verdict, attempt, null, failure);
        }
    }

    private void onResponse(OpenAttempt attempt, HttpTransport.Reply reply) {
        Outcome outcome = Outcome.of(reply);
        boolean isLate;
        Verdict verdict;
        synchronized (this) {
            isLate = !isCurrent(attempt);
            if (!close(attempt)) {
                return;
            }
            verdict = fate.onResponse(attempt.sending, reply, outcome);
            if (verdict.step() == Step.SUCCEED && !isLate) {
                leaveOvertakenServers(attempt.endpoint());
            }
        }
        endpoints.responded(attempt.endpoint(), reply, wantsLeader() && !isBackground());
        if (policy != AttemptPolicy.LONG_POLL) {
            long tookNanos = shared.timer.nanoTime() - attempt.sentAtNanos;
            endpoints.recordResponseTime(attempt.endpoint(), tookNanos);
            if (operation.isRenewal() || operation.grantsLease()) {
                shared.pacer.responded(tookNanos);
            }
        }
        // A server without a leader also rejects a bad request or bad credentials.
        boolean isDecided = verdict.step() == Step.FAIL && outcome.isOwnRejection() && reply.status() > 403;
        if (needsQuorum() && (verdict.step() == Step.SUCCEED || isDecided)) {
            shared.pacer.succeeded();
        }
        if (verdict.step() == Step.SUCCEED) {
            succeed(attempt, reply, isLate);
        } else if (!isLate || (verdict.step() == Step.FAIL && outcome.isOwnRejection())) {
            follow(verdict, attempt, outcome, null);
        }
    }

    /** A silent server has failed once a later attempt has succeeded elsewhere. Guarded by this. */
    private void leaveOvertakenServers(Endpoint winner) {
        for (OpenAttempt late : overdue) {
            endpoints.recordOvertaken();
            if (!late.endpoint().equals(winner) && isSilent(late)) {
                markEndpointFailed(late.endpoint());
                endpoints.leaveHome(late.endpoint());
            }
        }
    }

    private void succeed(OpenAttempt attempt, HttpTransport.Reply reply, boolean isLate) {
        T value;
        try {
            value = operation.decoder().decode(reply);
        } catch (IOException | RuntimeException malformed) {
            if (!isLate) {
                follow(unreadable(reply, malformed), attempt, null, malformed);
            }
            return;
        }
        if ((!operation.reads() || operation.isRenewal()) && reply.leaderUrl().isEmpty()) {
            endpoints.leaderReportedBy(attempt.endpoint(), attempt.endpoint());
        } else if (isBackground() && !reply.leaderUrl().isEmpty()) {
            endpoints.leaderAnnouncedBy(attempt.endpoint(), reply.leaderUrl());
        }
        if (isPaced() && policy != AttemptPolicy.LONG_POLL && !isLate) {
            endpoints.settleAt(attempt.endpoint());
        }
        if (call.options().consistency() == Consistency.STALE && !endpoints.followsReplacement()) {
            attempt.cluster.markServed(); // Even a cluster without a leader has now given data to the caller.
        }
        release(); // The caller's next write can then reuse the session.
        call.onServed().accept(attempt.cluster);
        result.complete(value);
    }

    private synchronized Verdict unreadable(HttpTransport.Reply reply, Exception malformed) {
        return fate.onUnreadable(
                reply,
                Responses.isJson(reply)
                        ? reply.status() + ", but " + malformed.getMessage()
                        : Outcome.ofWrongServer(reply));
    }

    /** Takes the next step after an attempt that has not succeeded. */
    private void follow(Verdict verdict, OpenAttempt attempt, @Nullable Outcome outcome, @Nullable Throwable cause) {
        Endpoint endpoint = attempt.endpoint();
        Duration delay = verdict.step() == Step.RESEND ? Duration.ZERO : record(verdict, endpoint, outcome);
        Runnable giveUp = () -> {
            release(); // After a late response, another attempt may be open or about to start.
            Fence fence = call.options().fence();
            if (fence != null
                    && outcome instanceof Outcome.Refused refused
                    && refused.problem().code().equals("fence_lost")) {
                shared.fenceRejected.accept(fence);
            }
            result.completeExceptionally(
                    outcome instanceof Outcome.Refused refused
                            ? callFailure().refusal(verdict.code(), refused, shared.credentials)
                            : callFailure().failure(verdict.code(), verdict.why(), cause));
        };
        switch (verdict.step()) {
            case RESEND -> resend(attempt);
            case FOLLOW_REDIRECT -> redirected(endpoint, ((Outcome.Redirect) Objects.requireNonNull(outcome)).leader());
            case TRY_NEXT_SERVER -> attemptNext();
            case EXCLUDE_SERVER -> exclude(endpoint, giveUp);
            case BACK_OFF -> backOff(endpoint, delay);
            case RELOAD_TOKEN -> reloadToken(attempt, giveUp);
            case REFRESH_REVISION -> searchLeader(found -> pause(Duration.ZERO));
            case FAIL, SUCCEED -> giveUp.run();
        }
    }

    /** Turns are rare, so a paced call first tries the other servers, in case only this one has no leader. */
    private void backOff(Endpoint endpoint, Duration retryAfter) {
        if (!isPaced() || !retryAfter.isZero()) {
            pause(retryAfter);
            return;
        }
        synchronized (this) {
            triedThisRound.add(endpoint);
        }
        attemptNext();
    }

    private void resend(OpenAttempt rejected) {
        synchronized (this) {
            roundTripNanos = shared.timer.nanoTime() - rejected.sentAtNanos;
        }
        attempt(rejected.endpoint());
    }

    /** Records what an unsuccessful attempt shows about its server, and returns the delay that the server asks for. */
    private synchronized Duration record(Verdict verdict, Endpoint endpoint, @Nullable Outcome outcome) {
        attempts.add(endpoint, verdict.why());
        if (outcome instanceof Outcome.Refused refused && verdict.step() != Step.TRY_NEXT_SERVER) {
            if (refused.retryable() && !refused.isBusy()) {
                endpoints.routeAround(endpoint);
            }
            if (refused.leader() != null && !refused.leader().equals(endpoint)) {
                endpoints.leaderReportedBy(endpoint, refused.leader());
            }
            // Honor Retry-After only for a busy server. It is at least a second, far longer than an election.
            return refused.isBusy() ? refused.delay() : Duration.ZERO;
        }
        switch (verdict.step()) {
            case TRY_NEXT_SERVER, BACK_OFF, FAIL -> markEndpointFailed(endpoint);
            default -> {}
        }
        return Duration.ZERO;
    }

    private void redirected(Endpoint endpoint, Endpoint leader) {
        boolean follow;
        synchronized (this) {
            boolean isUseless = triedThisRound.contains(leader) || !endpoints.isWorthTrying(leader);
            follow = ++redirectsInARow <= REDIRECTS_IN_A_ROW_MAX && !isUseless;
            if (follow) {
                endpoints.leaderReportedBy(endpoint, leader);
            } else {
                endpoints.forgetLeader();
                if (isUseless) {
                    endpoints.routeAround(endpoint); // It redirects to a server that has already failed.
                }
            }
        }
        if (follow) {
            attempt(leader);
        } else {
            pause(Duration.ZERO);
        }
    }

    /** Excludes an unusable endpoint from this call and tries another. Gives up if none is left. */
    private void exclude(Endpoint endpoint, Runnable giveUp) {
        boolean others;
        synchronized (this) {
            triedThisRound.add(endpoint);
            wrongServers = new HashSet<>(wrongServers);
            wrongServers.add(endpoint);
            endpoints.routeAround(endpoint);
            others = choose(wrongServers) != null;
        }
        if (others) {
            attemptNext();
        } else {
            giveUp.run();
        }
    }

    /** Retries once if the token has changed since the attempt read it, and gives up otherwise. */
    private void reloadToken(OpenAttempt denied, Runnable giveUp) {
        CompletableFuture<Boolean> hasNewToken;
        synchronized (this) {
            enter(Phase.RELOADING_TOKEN);
            hasNewToken = hasTriedNewToken
                    ? CompletableFuture.completedFuture(false)
                    : shared.credentials.isNewerThan(denied.tokenReadAtNanos);
            hasTriedNewToken = true;
        }
        var _ = hasNewToken.thenAccept(again -> guarded(again ? () -> attempt(denied.endpoint()) : giveUp));
    }

    private void fail(String code, String why, @Nullable Throwable cause) {
        result.completeExceptionally(callFailure().failure(code, why, cause));
    }

    private synchronized CallFailure callFailure() {
        return new CallFailure(shared.exceptions, operation, attempts.list(), fate.maybeApplied());
    }
}
