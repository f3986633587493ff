package io.balsa.client;

import io.balsa.client.internal.call.BatchingSender;
import io.balsa.client.internal.call.CallFuture;
import io.balsa.client.internal.call.ObservedCall;
import io.balsa.client.internal.call.Observers;
import io.balsa.client.internal.call.RenewalSenders;
import io.balsa.client.internal.call.Sender;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.LongPoll;
import io.balsa.client.internal.net.TokenSource;
import io.balsa.client.internal.net.TokenTransport;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.routing.ClusterSurvey;
import io.balsa.client.internal.routing.Endpoints;
import io.balsa.client.internal.routing.LeaderSearch;
import io.balsa.client.internal.routing.MemberDiscovery;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.routing.StatusCheck;
import io.balsa.client.internal.support.DaemonThreads;
import io.balsa.client.internal.support.FutureWaits;
import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.Supervisor;
import io.balsa.client.internal.support.TimeLimit;
import io.balsa.client.internal.support.TimerThread;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starts and tracks a client's calls, and owns the resources that they share. Thread-safe. */
final class Calls implements AutoCloseable {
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

    private final Observers observers;
    private final Callbacks callbacks;
    private final CallSlots slots;
    private final Set<Invocation<?>> inFlight = ConcurrentHashMap.newKeySet();
    private final AtomicInteger lockWaits = new AtomicInteger();
    private final RetryPacer pacer;
    private final Invocation.Shared shared;
    private final LeaderMonitor leaderMonitor;
    private final Watches watches;
    private final Leases leases;
    private final Supervisor supervisor;
    private final Runnable releaseSlot;
    private volatile boolean closed;

    /** Who receives the result of an application's call. */
    private enum Receiver {
        /** A blocked application thread, which also waits for capacity. */
        THREAD,
        /** The application's future, which completes on the callback executor. */
        FUTURE
    }

    /** Ties a call to a cluster. Once that is replaced, the call fails with {@code code} and {@code reason}. */
    record Pin(Cluster cluster, String code, String reason) {}

    /**
     * An operation with its options.
     *
     * @param leases the leases that must be alive for the call to start
     * @param pin the only cluster that may serve the call, or null for any
     * @param onServed receives the cluster that has served the call, before the result is delivered
     * @param usesSession whether the call gets a write ID if the cluster offers write sessions
     * @param job the background work that times the call's retries, or null to retry as fast as an application's call
     */
    record Call<T>(
            Operation<T> operation,
            CallOptions options,
            List<Lease> leases,
            @Nullable Pin pin,
            Consumer<Cluster> onServed,
            boolean usesSession,
            RetryPacer.@Nullable Job job) {
        Call(Operation<T> operation, CallOptions options) {
            this(operation, options, List.of(), null, cluster -> {}, false, null);
        }

        Call<T> requiring(List<Lease> needed) {
            return new Call<>(operation, options, needed, pin, onServed, usesSession, job);
        }

        /** Returns a copy that fails with {@code lease_not_found} once {@code cluster} is replaced. */
        Call<T> onlyIn(Cluster cluster) {
            return pinned(new Pin(cluster, "lease_not_found", RenewingLease.CLUSTER_REPLACED));
        }

        Call<T> usingSession(boolean uses) {
            return new Call<>(operation, options, leases, pin, onServed, uses, job);
        }

        Call<T> pinned(Pin to) {
            return new Call<>(operation, options, leases, to, onServed, usesSession, job);
        }

        Call<T> reportingCluster(Consumer<Cluster> listener) {
            return new Call<>(operation, options, leases, pin, listener, usesSession, job);
        }

        Call<T> with(Operation<T> changed) {
            return new Call<>(changed, options, leases, pin, onServed, usesSession, job);
        }

        /** Returns a copy whose deadline is at most {@code limit}, which must be positive. */
        Call<T> within(Duration limit) {
            CallOptions limited = options.with(CallOption.deadline(TimeLimit.min(options.deadline(), limit)));
            return new Call<>(operation, limited, leases, pin, onServed, usesSession, job);
        }

        Call<T> pacedBy(RetryPacer.Job work) {
            return new Call<>(operation, options, leases, pin, onServed, usesSession, work);
        }

        /** Paces the call only if it starts during a backoff. Otherwise it fails over as fast as an application's call. */
        Call<T> pacedInBackoff(RetryPacer.Job work) {
            return work.isBackingOff() ? pacedBy(work) : this;
        }
    }

    Calls(
            Endpoints endpoints,
            HttpTransport rawTransport,
            TokenSource credentials,
            CallOptions defaults,
            int inFlightMax,
            boolean batching,
            Observers observers,
            Callbacks callbacks,
            TimerThread timer,
            Scheduler clock) {
        this.endpoints = endpoints;
        this.transport = credentials == TokenSource.NONE ? rawTransport : new TokenTransport(rawTransport, credentials);
        this.credentials = credentials;
        this.defaults = defaults;
        this.observers = observers;
        this.callbacks = callbacks;
        this.slots = new CallSlots(inFlightMax);
        this.releaseSlot = slots::release;
        this.timer = timer;
        this.clock = clock;
        this.sender = batching
                ? new BatchingSender(transport::open, clock, callbacks::inOneTask)
                : Sender.unbatched(transport::open);
        this.renewals = new RenewalSenders(transport::openUrgent, clock, batching);
        this.pacer = new RetryPacer(clock);
        MemberDiscovery discovery =
                new MemberDiscovery(endpoints, transport, rawTransport, pacer, clock, () -> lockWaits.get() > 0);
        endpoints.onUnverifiedLeader(discovery::verifySoon);
        rawTransport.onResponse((endpoint, term, isSlow) -> {
            if (isSlow) {
                endpoints.avoid(endpoint);
            }
            endpoints.recordTerm(endpoint, term);
            discovery.start();
        });
        LeaderSearch leaderSearch = new LeaderSearch(
                endpoints,
                transport,
                rawTransport,
                clock,
                () -> !inFlight.stream().allMatch(Invocation::isPaced));
        StatusCheck statusCheck = new StatusCheck(endpoints, transport, clock, sender::together);
        this.shared = new Invocation.Shared(leaderSearch, statusCheck, pacer, credentials, clock);
        this.leaderMonitor = new LeaderMonitor(endpoints, leaderSearch, inFlight, clock);
        ExecutorService threads = Executors.newCachedThreadPool(new DaemonThreads("balsa-client-watch"));
        this.supervisor = new Supervisor(clock, threads);
        this.watches = new Watches(endpoints, transport, credentials, pacer, clock, threads, supervisor);
        this.leases = new Leases(this, clock, threads, observers, supervisor);
        endpoints.onLeftBehind(watches::leave);
        endpoints.onOtherCluster(new ClusterSurvey(endpoints, transport, clock, this::clusterReplaced)::met);
        supervise(discovery);
    }

    private void supervise(MemberDiscovery discovery) {
        supervisor.add(new OverdueCalls(supervisor, inFlight));
        supervisor.add(new Supervisor.Task() {
            @Override
            protected void repair(long nowNanos) {
                timer.restartIfDead();
                leaderMonitor.resumeIfStalled();
                pacer.resumeIfStalled();
                discovery.refreshIfDue();
                callbacks.dropObsolete();
            }
        });
    }

    private void clusterReplaced() {
        leases.clusterReplaced();
        watches.clusterReplaced();
    }

    CallOptions options(CallOption... options) {
        return options != null && options.length == 0 ? defaults : defaults.with(options);
    }

    Cluster cluster() {
        return endpoints.cluster();
    }

    RetryPacer pacer() {
        return pacer;
    }

    /**
     * Returns a test of whether a long poll that starts now should be sent again, because requests have since begun to
     * take another route. The poll first gets enough time to connect and return, however often the route changes.
     */
    BooleanSupplier isRouteOutdated() {
        long changes = endpoints.routeChanges();
        long startNanos = clock.nanoTime();
        return () -> endpoints.routeChanges() != changes && clock.nanoTime() - startNanos > pacer.newConnectionNanos();
    }

    Watches watches() {
        return watches;
    }

    Leases leases() {
        return leases;
    }

    boolean isIoThread(Thread thread) {
        return transport.isIoThread(thread);
    }

    /**
     * Starts a background call, which does not count toward the in-flight limit. Its callbacks run on the I/O thread
     * and must not block.
     */
    <T> CompletableFuture<T> startInternal(Call<T> call) {
        ObservedCall observed = observers.callStarted(call.operation(), true);
        return begin(invocation(call, endpoints, Sender.unbatched(transport::open), observed), observed, null);
    }

    /** Starts a background call that waits for a lock, on a dedicated connection. */
    <T> CompletableFuture<T> startLongPoll(Call<T> call) {
        Sender own = (endpoint, operation, cluster) -> new LongPoll(
                () -> transport.stream(endpoint, operation.request().get().expecting(cluster)),
                call.options().deadline(),
                clock);
        ObservedCall observed = observers.callStarted(call.operation(), true);
        CompletableFuture<T> poll = begin(invocation(call, endpoints, own, observed), observed, null);
        lockWaits.incrementAndGet();
        var unused = poll.whenComplete((result, failure) -> lockWaits.decrementAndGet());
        return poll;
    }

    /** Streams a large response to {@code out}, blocks until it is complete, and returns its size in bytes. */
    long download(Call<?> call, OutputStream out) throws IOException, InterruptedException {
        checkMayBlock(call.operation().name());
        return new Download(call.operation(), endpoints, transport, credentials, leases.lifecycle(), clock)
                .to(out, call.options().deadline());
    }

    <T> CompletableFuture<T> start(Call<T> call) {
        return start(call, endpoints, Receiver.FUTURE);
    }

    /**
     * Starts a call on behalf of a blocking method, after waiting for capacity. Its callbacks run on the I/O thread and
     * must not block.
     */
    <T> CompletableFuture<T> startBlocking(Call<T> call) {
        return start(call, endpoints, Receiver.THREAD);
    }

    /** Starts a call that is sent only to {@code endpoint}. */
    <T> CompletableFuture<T> startFrom(Endpoint endpoint, Call<T> call) {
        return start(call, Endpoints.only(endpoint), Receiver.FUTURE);
    }

    private <T> CompletableFuture<T> start(Call<T> call, Endpoints targets, Receiver receiver) {
        ObservedCall observed = observers.callStarted(call.operation(), false);
        return run(invocation(call, targets, sender, observed), observed, call, receiver);
    }

    <T> T await(Call<T> call) {
        return await(call, endpoints);
    }

    /** Runs a blocking call that is sent only to {@code endpoint}. */
    <T> T awaitFrom(Endpoint endpoint, Call<T> call) {
        return await(call, Endpoints.only(endpoint));
    }

    private <T> Invocation<T> invocation(Call<T> call, Endpoints targets, Sender by, @Nullable ObservedCall observed) {
        Call<T> sent = observed == null ? call : call.with(observed.withObserverHeaders(call.operation()));
        Sender chosen = call.operation().isRenewal() ? renewals.forOneCall() : by;
        Sender reporting = observed == null ? chosen : observed.reporting(chosen);
        return new Invocation<>(sent, targets, reporting, shared);
    }

    private static <T> CompletableFuture<T> reported(@Nullable ObservedCall observed, CompletableFuture<T> result) {
        return observed == null ? result : observed.reporting(result);
    }

    private <T> CompletableFuture<T> run(
            Invocation<T> invocation, @Nullable ObservedCall observed, Call<T> call, Receiver receiver) {
        CallFuture<T> delivered = receiver == Receiver.FUTURE ? new CallFuture<>() : null;
        try {
            checkLeases(call);
            if (delivered == null) {
                slots.await(call.operation(), call.options().deadline());
            } else {
                slots.take(call.operation());
            }
            invocation.result().beforeCompletion(releaseSlot);
            checkLeases(call); // A lease may have been lost during the wait.
            if (delivered != null) {
                slots.count(delivered, call.operation());
            }
        } catch (BalsaException rejected) {
            invocation.result().completeExceptionally(rejected);
            return reported(observed, invocation.result());
        }
        return begin(invocation, observed, delivered);
    }

    /** Throws if the cluster or a lease that the call needs is lost. */
    static void checkLeases(Call<?> call) {
        Pin pin = call.pin();
        if (pin != null && pin.cluster().isReplaced()) {
            throw new NotAppliedException(pin.code(), call.operation().name() + ": not applied: " + pin.reason());
        }
        for (Lease lease : call.leases()) {
            // A resigning leader may still write, because its lease holds the lock until its task has ended.
            Lease backing = lease instanceof HeldLock held ? held.lease() : lease;
            if (!backing.isAlive()) {
                String why = call.operation().name() + ": not applied: " + lease;
                throw lease instanceof Held
                        ? new FenceLostException(why, List.of(), null)
                        : new NotAppliedException("lease_lost", why, List.of(), null);
            }
        }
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
            var unused = visible.whenComplete((value, error) -> {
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
            leaderMonitor.callStarted();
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
        Invocation<T> invocation = invocation(call, targets, sender, observed);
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
            // For example, a ForkJoinPool cannot add a thread to replace this one.
            if (result.cancel(false)) {
                throw waitFailed;
            }
        }
        return join(result);
    }

    /** Returns the result of a completed future, or throws its failure with the caller's stack. */
    static <T> T join(CompletableFuture<T> result) {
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
    <T> T await(String name, Supplier<CompletableFuture<T>> operation) {
        checkMayBlock(name);
        leases.lifecycle().check(name);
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
    boolean mustNotBlock() {
        Thread thread = Thread.currentThread();
        return transport.isIoThread(thread) || TimerThread.isTimer(thread);
    }

    void checkMayBlock(String name) {
        if (transport.isIoThread(Thread.currentThread())) {
            throw new IllegalStateException(name
                    + ": not applied: blocking calls are not allowed on the client's I/O thread. Use the asynchronous"
                    + " method.");
        }
    }

    private static RuntimeException inCallersThread(@Nullable Throwable failure) {
        return failure instanceof BalsaException known
                ? known.inCallersThread()
                : new IllegalStateException("the call failed unexpectedly", failure);
    }

    @Override
    public void close() {
        watches.beginClose();
        slots.close();
        leases.close();
        callbacks.close();
        closed = true;
        supervisor.close();
        watches.close();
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
