package io.balsa.client.internal.partition;

import io.balsa.client.BalsaException;
import io.balsa.client.Key;
import io.balsa.client.NotAppliedException;
import io.balsa.client.PartitionTask;
import io.balsa.client.PreconditionFailedException;
import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.Lifecycle;
import io.balsa.client.internal.lease.Leases;
import io.balsa.client.internal.lease.Waiter;
import io.balsa.client.internal.protocol.Precondition;
import io.balsa.client.internal.recipe.Campaign;
import io.balsa.client.internal.recipe.RegisteredKey;
import io.balsa.client.internal.recipe.RetryErrors;
import io.balsa.client.internal.request.KeyCalls;
import io.balsa.client.internal.support.BackgroundLog;
import io.balsa.client.internal.support.FutureWaits;
import io.balsa.client.internal.support.LoggerNames;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.OutageWarnings;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Keeps one worker in its group: it registers, follows the stored assignment, and replaces that when it is outdated. It
 * implements {@code PartitionWorker}. Its own thread repeats {@link #maintain}. Thread-safe.
 */
public final class GroupMember {
    private static final Logger LOG = Logger.getLogger(LoggerNames.PARTITIONS);
    private static final Duration PAUSE_AFTER_REJECTION = Duration.ofSeconds(1);
    private static final String LEFT = "the worker has left";

    private final Calls calls;
    private final Leases leases;
    private final WorkerSpec spec;
    private final String name;
    private final String instance = UUID.randomUUID().toString();
    private final BackgroundLog log = new BackgroundLog();
    private final RetryErrors errors;
    private final RetryErrors lockErrors;
    private final Share share;
    private final Waiter waiter;
    private final GroupView view;
    private final RegisteredKey registration;
    /** Completes when a leaving worker has asked all its tasks to stop. */
    private final CompletableFuture<Boolean> unassigned = new CompletableFuture<>();

    /** Whether anything may have changed since the loop last looked. */
    private volatile boolean hasNews;

    public GroupMember(ClientParts parts, WorkerSpec spec, String name, PartitionTask task) {
        GroupKeys.checkName(name, "the worker's name");
        this.calls = parts.calls();
        this.leases = parts.leases();
        this.spec = spec;
        this.name = name;
        if (leases.lifecycle().isClosed()) {
            throw Lifecycle.closed("join " + spec.keys());
        }
        this.errors = newErrors(parts, "cannot follow its group", () -> true);
        // Some requests may succeed while others fail, so that each failure looks new.
        this.lockErrors =
                newErrors(parts, "cannot request its partitions", new OutageWarnings(leases::nowNanos)::tryWarn);
        ThreadFactory threads = Objects.requireNonNullElse(
                spec.threads(), leases.namedThreads("partition", spec.keys().group())::newVirtualThread);
        this.share = new Share(parts, spec, name, task, new Campaign.Context(threads, lockErrors, log));
        this.waiter = new Waiter(leases, Waiter.Kind.BACKGROUND, toString(), TimeLimit.FOREVER);
        this.view = new GroupView(parts, spec.keys(), waiter, this::wake);
        this.registration =
                new RegisteredKey(parts, Key.of(spec.keys().member(name)), value(false), spec.ttl(), _ -> duplicate());
        waiter.startRepeating(leases.namedThreads("worker", spec.keys().group()), this::maintain, () -> {
            view.close();
            registration.close();
        });
    }

    private RetryErrors newErrors(ClientParts parts, String problem, BooleanSupplier mayWarn) {
        return new RetryErrors(leases::nowNanos, parts.outageWarnings(), text -> {
            if (mayWarn.getAsBoolean()) {
                leases.runCallback(
                        () -> log.write(LOG, Level.WARNING, this + " " + problem + "; retrying: " + text, null));
            }
        });
    }

    private byte[] value(boolean isLeaving) {
        return Group.Member.value(spec.partitions(), instance, isLeaving);
    }

    private BalsaException duplicate() {
        return new NotAppliedException(
                "duplicate_worker",
                "another worker has the name '" + OneLine.of(name) + "'. Give each worker a unique name. If that one"
                        + " has crashed, this one joins when its registration expires");
    }

    private BalsaException otherCount(int stored) {
        return new NotAppliedException(
                "partition_count_mismatch",
                "the group has " + stored + " partitions, not " + spec.partitions() + ". To change the number, stop"
                        + " all workers and delete the key "
                        + OneLine.of(spec.keys().assignment().toString()));
    }

    private void wake() {
        hasNews = true;
        waiter.wake();
    }

    /** Acts on the group's latest state, and waits for the next. */
    private void maintain() {
        hasNews = false;
        try {
            Group group = view.read();
            if (group == null || !actOn(group)) {
                waiter.await(() -> hasNews, view.idleTime());
            }
        } catch (BalsaException failure) {
            waiter.check();
            errors.retrying(failure);
            waiter.sleep(PAUSE_AFTER_REJECTION);
        }
    }

    /** Returns whether the assignment has changed meanwhile. */
    private boolean actOn(Group group) {
        Group.Member registered = group.members().get(name);
        Assignment stored = group.assignment();
        if (registered == null || !registered.instance().equals(instance)) {
            // A worker whose registration has expired keeps its partitions until they are assigned to others.
            if (registered != null || (stored != null && !stored.shares().containsKey(name))) {
                share.assign(List.of(), _ -> "the worker's registration has ended");
            }
            errors.clear();
            return false;
        }
        Group.State state = group.state(registered);
        if (stored != null) {
            follow(stored, state);
        }
        Assignment next = group.rebalanced();
        boolean isListed = stored != null && stored.shares().containsKey(name);
        boolean isConcerned = state != Group.State.REJECTED && isListed != (state == Group.State.ACTIVE);
        boolean mustStore =
                !next.equals(stored) && (isConcerned || group.oldest().equals(Optional.of(registered)));
        if (mustStore) {
            store(next, group.assignmentRevision());
        } else if (state == Group.State.REJECTED) {
            errors.retrying(otherCount(group.partitions()));
        } else {
            errors.clear();
        }
        return mustStore;
    }

    private void follow(Assignment assignment, Group.State state) {
        Map<Integer, String> workers = assignment.workers();
        List<Integer> own = state == Group.State.REJECTED ? List.of() : assignment.share(name);
        share.assign(own, partition -> switch (state) {
            case ACTIVE -> "rebalanced to " + workers.getOrDefault(partition, "another worker");
            case DRAINED -> "the worker is drained";
            case LEAVING -> LEFT;
            case REJECTED -> "the number of partitions has changed";
        });
        if (own.isEmpty() && state == Group.State.LEAVING) {
            unassigned.complete(true);
        }
    }

    /** Writes the assignment, unless another worker has just done so. */
    private void store(Assignment next, long replacedRevision) {
        Precondition condition = replacedRevision == 0 ? Precondition.ABSENT : Precondition.at(replacedRevision);
        var options = calls.defaults().withIdempotencyKey();
        var put = KeyCalls.put("assign", spec.keys().assignment(), next.toJson(), condition, options)
                .usingSession(false)
                .onlyIn(view.cluster());
        try {
            view.skipTo(waiter.retry(() -> waiter.get(waiter.start(put)), failure -> {
                        errors.retrying(failure);
                        return true;
                    })
                    .modRevision());
        } catch (PreconditionFailedException replaced) {
            view.skipTo(replaced.modRevision());
        }
    }

    public SortedSet<Integer> owned() {
        return share.owned();
    }

    public Optional<BalsaException> lastError() {
        return registration.lastError().or(errors::last).or(lockErrors::last);
    }

    /**
     * Leaves the group. The tasks are asked to stop once their successors are known, so that those are ready. The registration
     * outlasts the tasks, because it reserves the name.
     */
    public void close() {
        boolean mayWait = !share.isTaskThread(Thread.currentThread());
        List<Campaign> campaigns = share.close();
        List<CompletableFuture<?>> releases =
                campaigns.stream().<CompletableFuture<?>>map(Campaign::released).toList();
        CompletableFuture<?> stopped =
                CompletableFuture.allOf(campaigns.stream().map(Campaign::done).toArray(CompletableFuture<?>[]::new));
        CompletableFuture<?> released = CompletableFuture.allOf(releases.toArray(CompletableFuture<?>[]::new));
        Duration cleanupTime = leases.lifecycle().cleanupTime();
        try {
            registration.update(value(true));
        } catch (IllegalStateException closedBefore) {
            unassigned.complete(true);
        }
        var _ = unassigned.thenRun(() -> share.assign(List.of(), _ -> LEFT));
        var _ = stopped.thenRun(leases.schedule(cleanupTime, () -> unassigned.complete(true)));
        var _ = released.thenRun(waiter::cancel);
        if (mayWait) {
            var _ = await(stopped, spec.grace().plus(cleanupTime.multipliedBy(2)));
            awaitWhileAdvancing(releases, released, cleanupTime);
        }
        log.flush();
    }

    /** A large share takes many round trips, whereas an outage or a stuck task must not delay the caller for long. */
    private void awaitWhileAdvancing(List<CompletableFuture<?>> releases, CompletableFuture<?> all, Duration pauseMax) {
        long doneBefore;
        do {
            doneBefore = releases.stream().filter(CompletableFuture::isDone).count();
            if (await(all, pauseMax)) {
                calls.awaitRelease(waiter.done());
                return;
            }
        } while (releases.stream().filter(CompletableFuture::isDone).count() > doneBefore);
    }

    /** Returns whether the future has completed in time. An interrupted thread does not wait. */
    private static boolean await(CompletableFuture<?> future, Duration timeMax) {
        try {
            var _ = FutureWaits.get(future, timeMax.toNanos());
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException late) {
            return false;
        }
    }

    @Override
    public String toString() {
        return "worker " + OneLine.of(name) + " of " + spec.keys();
    }
}
