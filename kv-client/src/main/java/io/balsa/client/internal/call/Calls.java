package io.balsa.client.internal.call;

import io.balsa.client.BalsaException;
import io.balsa.client.internal.batch.BatchingSender;
import io.balsa.client.internal.batch.RenewalSenders;
import io.balsa.client.internal.batch.Sender;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.TokenSource;
import io.balsa.client.internal.net.TokenTransport;
import io.balsa.client.internal.protocol.Fence;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.routing.Endpoints;
import io.balsa.client.internal.routing.LeaderSearch;
import io.balsa.client.internal.routing.MemberDiscovery;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.routing.SilenceProbe;
import io.balsa.client.internal.routing.StatusCheck;
import io.balsa.client.internal.support.FutureWaits;
import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.Supervisor;
import io.balsa.client.internal.support.TimerThread;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starts and tracks a client's calls, and owns the resources that they share. Thread-safe. */
public final class Calls {
    /**
     * How long after its deadline a blocking call stops waiting for the timer thread to report the timeout. An
     * observer could be blocking that thread.
     */
    private static final long TIMER_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Endpoints endpoints;
    private final HttpTransport transport;
    private final TokenSource credentials;
    private final Sender sender;
    private final RenewalSenders renewals;
    private final CallOptions defaults;
    private final TimerThread timer;
    /** Times calls, leases and watches. It is {@link #timer}, except in tests. */
    private final Scheduler clock;

    private final ExceptionFactory exceptions;
    private final Observers observers;
    private final Callbacks callbacks;
    private final CallSlots slots;
    private final Set<Invocation<?>> inFlight = ConcurrentHashMap.newKeySet();
    private final Set<CompletableFuture<?>> lockPolls = ConcurrentHashMap.newKeySet();

    private final RetryPacer pacer;
    private final Invocation.Shared shared;
    private final LeaderMonitor leaderMonitor;
    private final MemberDiscovery discovery;
    private final SilenceProbe silenceProbe;
    private final Lifecycle lifecycle;
    private final Runnable releaseSlot;
    private volatile Consumer<Fence> fenceRejected = fence -> {};
    private volatile boolean closed;

    /** Who receives the result of an application's call. */
    private enum Receiver {
        /** A blocked application thread, which also waits for capacity. */
        THREAD,
        /** The application's future, which completes on the callback executor. */
        FUTURE
    }

    public Calls(
            Endpoints endpoints,
            HttpTransport rawTransport,
            TokenSource credentials,
            CallOptions defaults,
            int inFlightMax,
            boolean batching,
            ExceptionFactory exceptions,
            Observers observers,
            Callbacks callbacks,
            TimerThread timer,
            Scheduler clock) {
        this.endpoints = endpoints;
        this.transport = credentials == TokenSource.NONE ? rawTransport : new TokenTransport(rawTransport, credentials);
        this.credentials = credentials;
        this.defaults = defaults;
        this.exceptions = exceptions;
        this.observers = observers;
        this.callbacks = callbacks;
        this.slots = new CallSlots(inFlightMax, exceptions);
        this.releaseSlot = slots::release;
        this.timer = timer;
        this.clock = clock;
        this.sender = batching
                ? new BatchingSender(transport::open, clock, callbacks::inOneTask, true)
                : Sender.unbatched(transport::open);
        this.renewals = new RenewalSenders(transport::openUrgent, clock, batching);
        this.pacer = new RetryPacer(clock);
        this.discovery = new MemberDiscovery(endpoints, rawTransport, clock);
        this.silenceProbe = new SilenceProbe(endpoints, rawTransport, clock);
        endpoints.onUnverified(discovery::verifySoon);
        endpoints.onTopology(discovery::learned);
        rawTransport.onResponse(this::notice);
        LeaderSearch leaderSearch = new LeaderSearch(
                endpoints,
                transport,
                rawTransport,
                clock,
                () -> inFlight.stream().anyMatch(Invocation::mayNeedSearch));
        StatusCheck statusCheck = new StatusCheck(endpoints, transport, clock, sender::together);
        this.shared = new Invocation.Shared(
                leaderSearch, statusCheck, pacer, credentials, exceptions, clock, fence -> fenceRejected.accept(fence));
        this.leaderMonitor = new LeaderMonitor(endpoints, leaderSearch, inFlight, clock);
        this.lifecycle = new Lifecycle(defaults.deadline());
    }

    private void notice(Endpoint server, HttpTransport.Notice notice) {
        if (notice.isSlow()) {
            endpoints.avoid(server);
        }
        endpoints.recordTerm(server, notice.term());
        if (notice.abortedNanos() > 0) {
            endpoints.recordResponse(server);
            endpoints.recordResponseTime(server, notice.abortedNanos());
        }
        Cluster cluster = endpoints.cluster();
        if (!notice.topology().isEmpty() && cluster.equals(notice.cluster())) {
            discovery.announced(cluster, server, notice.topology());
        }
    }

    public MemberDiscovery discovery() {
        return discovery;
    }

    public SilenceProbe silenceProbe() {
        return silenceProbe;
    }

    /** Lets the supervisor end overdue calls, and restart the timers that an internal error has dropped. */
    public void superviseBy(Supervisor supervisor) {
        supervisor.add(new OverdueCalls(supervisor, inFlight));
        supervisor.add(new Supervisor.Task() {
            @Override
            protected void repair(long nowNanos) {
                timer.restartIfDead();
                leaderMonitor.resumeIfStalled();
                pacer.resumeIfStalled();

                callbacks.dropObsolete();
            }
        });
    }

    public CallOptions defaults() {
        return defaults;
    }

    public Cluster cluster() {
        return endpoints.cluster();
    }

    public Endpoints endpoints() {
        return endpoints;
    }

    /** Returns the transport, which adds the client's credentials to each request. */
    public HttpTransport transport() {
        return transport;
    }

    public TokenSource credentials() {
        return credentials;
    }

    public Scheduler clock() {
        return clock;
    }

    public ExceptionFactory exceptions() {
        return exceptions;
    }

    public Observers observers() {
        return observers;
    }

    public Lifecycle lifecycle() {
        return lifecycle;
    }

    public RetryPacer pacer() {
        return pacer;
    }

    /**
     * Returns a test of whether a long poll that starts now should be sent again, because nothing shows that its server works.
     * Renewals show that for the home server. The poll first gets enough time to connect and return.
     */
    public BooleanSupplier isRouteOutdated() {
        Endpoint server = endpoints.chooseForWait(Set.of());
        long startNanos = clock.nanoTime();
        long failures = endpoints.failures();
        return () -> clock.nanoTime() - startNanos > pacer.newConnectionNanos()
                && (endpoints.failures() != failures
                        || (server != null && !endpoints.showsLife(server, pacer.newConnectionNanos())));
    }

    public boolean isIoThread(Thread thread) {
        return transport.isIoThread(thread);
    }

    /**
     * Starts a background call, which does not count toward the in-flight limit. Its callbacks run on the I/O thread
     * and must not block.
     */
    public <T> CompletableFuture<T> startInternal(Call<T> call) {
        ObservedCall observed = observers.callStarted(call.operation(), true);
        return begin(invocation(call, endpoints, observed), observed, null);
    }

    /** Sends the renewals that {@code task} starts in as few requests as possible. */
    public void renewTogether(Runnable task) {
        renewals.together(task);
    }

    /** Sets the listener for fencing tokens that the servers have rejected. It runs before the call fails, and must not block. */
    public void onFenceRejected(Consumer<Fence> listener) {
        fenceRejected = listener;
    }

    /**
     * Waits up to the cleanup time for the end of a release, unless this thread must not block; see
     * {@link Lifecycle#awaitRelease}.
     */
    public void awaitRelease(CompletableFuture<?> release) {
        if (!mustNotBlock()) {
            lifecycle.awaitRelease(release);
        }
    }

    /** Starts a background call that waits for an event, on a connection that no other request has to wait for. */
    public <T> CompletableFuture<T> startLongPoll(Call<T> call) {
        ObservedCall observed = observers.callStarted(call.operation(), true);
        Sender polls = Sender.unbatched(transport::openLongPoll);
        return begin(invocation(call, AttemptPolicy.LONG_POLL, endpoints, polls, observed), observed, null);
    }

    /** Starts a long poll for a lock, during which renewals leave a silent server sooner. */
    @SuppressWarnings("CollectionUndefinedEquality") // Compared by identity.
    public <T> CompletableFuture<T> startLockPoll(Call<T> call) {
        CompletableFuture<T> poll = startLongPoll(call);
        lockPolls.add(poll);
        var _ = poll.whenComplete((result, failure) -> lockPolls.remove(poll));
        return poll;
    }

    /** Streams a large response to {@code out}, blocks until it is complete, and returns its size in bytes. */
    public long download(Call<?> call, OutputStream out) throws IOException, InterruptedException {
        checkMayBlock(call.operation().name());
        return new Download(call.operation(), this).to(out, call.options().deadline());
    }

    public <T> CompletableFuture<T> start(Call<T> call) {
        return start(call, endpoints, Receiver.FUTURE);
    }

    /**
     * Starts a call on behalf of a blocking method, after waiting for capacity. Its callbacks run on the I/O thread and
     * must not block.
     */
    public <T> CompletableFuture<T> startBlocking(Call<T> call) {
        return start(call, endpoints, Receiver.THREAD);
    }

    /** Starts a call that is sent only to {@code endpoint}. */
    public <T> CompletableFuture<T> startFrom(Endpoint endpoint, Call<T> call) {
        return start(call, Endpoints.only(endpoint), Receiver.FUTURE);
    }

    private <T> CompletableFuture<T> start(Call<T> call, Endpoints targets, Receiver receiver) {
        ObservedCall observed = observers.callStarted(call.operation(), false);
        return run(invocation(call, targets, observed), observed, call, receiver);
    }

    public <T> T await(Call<T> call) {
        return await(call, endpoints);
    }

    /** Runs a blocking call that is sent only to {@code endpoint}. */
    public <T> T awaitFrom(Endpoint endpoint, Call<T> call) {
        return await(call, Endpoints.only(endpoint));
    }

    private <T> Invocation<T> invocation(Call<T> call, Endpoints targets, @Nullable ObservedCall observed) {
        if (!call.operation().isRenewal()) {
            RetryPacer.Job job = call.job();
            return job == null
                    ? invocation(call, AttemptPolicy.ORDINARY, targets, sender, observed)
                    : invocation(
                            call, AttemptPolicy.BACKGROUND, targets, renewals.forBackground(job.isOneOfMany), observed);
        }
        AttemptPolicy policy =
                targets.hasSeveral() && lockPolls.isEmpty() ? AttemptPolicy.RENEWAL : AttemptPolicy.PROBING_RENEWAL;
        return invocation(call, policy, targets, renewals.forOneCall(), observed);
    }

    private <T> Invocation<T> invocation(
            Call<T> call, AttemptPolicy policy, Endpoints targets, Sender by, @Nullable ObservedCall observed) {
        return observed == null
                ? new Invocation<>(call, policy, targets, by, shared)
                : new Invocation<>(
                        call.with(observed.withObserverHeaders(call.operation())),
                        policy,
                        targets,
                        observed.reporting(by),
                        shared);
    }

    private static <T> CompletableFuture<T> reported(@Nullable ObservedCall observed, CompletableFuture<T> result) {
        return observed == null ? result : observed.reporting(result);
    }

    private <T> CompletableFuture<T> run(
            Invocation<T> invocation, @Nullable ObservedCall observed, Call<T> call, Receiver receiver) {
        CallFuture<T> delivered = receiver == Receiver.FUTURE ? new CallFuture<>() : null;
        try {
            call.checkLeases();
            if (delivered == null) {
                slots.await(call.operation(), call.options().deadline());
            } else {
                slots.take(call.operation());
            }
            invocation.result().beforeCompletion(releaseSlot);
            call.checkLeases(); // A lease may have been lost during the wait.
            if (delivered != null) {
                slots.count(delivered, call.operation());
            }
        } catch (BalsaException rejected) {
            invocation.result().completeExceptionally(rejected);
            return reported(observed, invocation.result());
        }
        return begin(invocation, observed, delivered);
    }

    /** Starts a call. {@code delivered} is the future to complete on the callback executor, or null for none. */
    private <T> CompletableFuture<T> begin(
            Invocation<T> invocation, @Nullable ObservedCall observed, @Nullable CallFuture<T> delivered) {
        CallFuture<T> result = invocation.result();
        CompletableFuture<T> visible;
        try {
            visible = reported(observed, result);
            if (delivered != null) {
                callbacks.deliver(visible, delivered);
                visible = delivered;
            }
            invocation.deliversThrough(visible, delivered != null);
            var _ = visible.whenComplete((value, error) -> {
                release(result, delivered);
                inFlight.remove(invocation);
            });
            inFlight.add(invocation);
        } catch (RuntimeException | Error notStarted) {
            release(result, delivered);
            throw notStarted;
        }
        if (!closed) {
            invocation.start();
            if (!invocation.isBackground()) {
                leaderMonitor.callStarted();
            }
        }
        // Check again: close() may have missed this call.
        if (closed) {
            invocation.end("closed", "the client is closed");
        }
        return visible;
    }

    private static void release(CallFuture<?> result, @Nullable CallFuture<?> delivered) {
        result.release();
        if (delivered != null) {
            delivered.release();
        }
    }

    private <T> T await(Call<T> call, Endpoints targets) {
        checkMayBlock(call.operation().name());
        ObservedCall observed = observers.callStarted(call.operation(), false);
        Invocation<T> invocation = invocation(call, targets, observed);
        CompletableFuture<T> result = run(invocation, observed, call, Receiver.THREAD);
        try {
            return FutureWaits.get(result, invocation.timeLeft().toNanos() + TIMER_GRACE_NANOS);
        } catch (ExecutionException failed) {
            throw inCallersThread(failed.getCause());
        } catch (TimeoutException timerIsBlocked) {
            invocation.deadlinePassed();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            invocation.end("interrupted", "the calling thread was interrupted");
        } catch (RuntimeException | Error waitFailed) {
            // For example, the heap is full.
            if (result.cancel(false)) {
                throw waitFailed;
            }
        }
        return join(result);
    }

    /** Returns the result of a completed future, or throws its failure with the caller's stack. */
    public <T> T join(CompletableFuture<T> result) {
        try {
            return FutureWaits.join(result);
        } catch (CompletionException failed) {
            throw inCallersThread(failed.getCause());
        }
    }

    /**
     * Starts an operation that enforces its own deadline, and waits for its result. If the wait ends in any other way,
     * the operation is cancelled, unless it has already completed.
     */
    public <T> T await(String name, Supplier<CompletableFuture<T>> operation) {
        checkMayBlock(name);
        lifecycle.check(name);
        CompletableFuture<T> result = operation.get();
        try {
            return FutureWaits.get(result);
        } catch (ExecutionException failed) {
            throw inCallersThread(failed.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            if (result.cancel(false)) {
                throw Lifecycle.interrupted(name);
            }
        } catch (RuntimeException | Error waitFailed) {
            if (result.cancel(false)) {
                throw waitFailed;
            }
        }
        return join(result);
    }

    /** Returns whether blocking the current thread would stall the client's responses or timers. */
    public boolean mustNotBlock() {
        Thread thread = Thread.currentThread();
        return transport.isIoThread(thread) || TimerThread.isTimer(thread);
    }

    public void checkMayBlock(String name) {
        if (transport.isIoThread(Thread.currentThread())) {
            throw new IllegalStateException(name
                    + ": not applied: blocking calls are not allowed on the client's I/O thread. Use the asynchronous"
                    + " method.");
        }
    }

    private RuntimeException inCallersThread(@Nullable Throwable failure) {
        return failure instanceof BalsaException known
                ? exceptions.inCallersThread(known)
                : new IllegalStateException("the call failed unexpectedly", failure);
    }

    /** Fails the calls that wait for capacity. Other calls still run, so that the client can clean up. */
    public void rejectWaiting() {
        slots.close();
    }

    /** Fails all calls that start from now on. */
    public void rejectNew() {
        callbacks.close();
        closed = true;
    }

    /** Fails the calls in flight, and closes the connections. It must follow {@link #rejectNew}. */
    public void close() {
        sender.stop();
        renewals.stop();
        inFlight.forEach(invocation -> {
            invocation.end("closed", "the client was closed");
            invocation.deliverNow();
        });
        timer.close();
        transport.close();
    }
}
