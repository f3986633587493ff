package io.balsa.client.internal.partition;

import io.balsa.client.Partition;
import io.balsa.client.PartitionTask;
import io.balsa.client.internal.call.LeaseView;
import io.balsa.client.internal.lease.Leases;
import io.balsa.client.internal.lease.RenewingLease;
import io.balsa.client.internal.lock.HeldLock;
import io.balsa.client.internal.support.BackgroundLog;
import io.balsa.client.internal.support.LoggerNames;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.OutageWarnings;
import io.balsa.client.internal.support.Tenure;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** One run of a partition's task, on the thread that creates it. It is asked to stop before it is interrupted. Thread-safe. */
final class TaskRun implements Partition, LeaseView {
    private static final Logger LOG = Logger.getLogger(LoggerNames.PARTITIONS);

    private final Leases leases;
    private final BackgroundLog log;
    private final int number;
    private final HeldLock held;
    private final Duration grace;
    private final Thread thread = Thread.currentThread();
    private final CompletableFuture<String> stopReason = new CompletableFuture<>();
    private final CountDownLatch stopLatch = new CountDownLatch(1);
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    TaskRun(Leases leases, BackgroundLog log, int number, HeldLock held, Duration grace) {
        this.leases = leases;
        this.log = log;
        this.number = number;
        this.held = held;
        this.grace = grace;
    }

    void run(PartitionTask task) throws Exception {
        try {
            var _ = held.lost().thenAccept(this::requestStop);
            held.drainBeforeStepDown(() -> {
                requestStop(Tenure.ASKED);
                var _ = new TimeLimit(grace).awaitUninterruptibly(ended);
            });
            task.run(this);
        } finally {
            ended.complete(true);
        }
    }

    boolean isOn(Thread other) {
        return thread.equals(other);
    }

    /** Asks the task to stop, and starts its grace period. It runs none of the application's code. */
    void requestStop(String reason) {
        held.beginResigning();
        if (stopReason.complete(reason)) {
            stopLatch.countDown();
            unlessEndedAfter(grace, () -> {
                String text = "the task has not stopped within " + grace.toMillis() + " ms; interrupting it";
                warn(text + " (" + reason + ")", null);
                unlessEndedAfter(OutageWarnings.INTERVAL, this::warnOfStuckTask);
                thread.interrupt();
            });
        }
    }

    private void warnOfStuckTask() {
        Exception position = new Exception("the task's stack");
        position.setStackTrace(thread.getStackTrace());
        warn("the task ignores its interrupt, and delays this partition", position);
        unlessEndedAfter(OutageWarnings.INTERVAL, this::warnOfStuckTask);
    }

    private void warn(String text, @Nullable Throwable detail) {
        log.write(LOG, Level.WARNING, OneLine.of("lock " + name() + ": " + text), detail);
    }

    /** The action does not run on the timer's thread, because an interrupt blocks while it closes a channel. */
    private void unlessEndedAfter(Duration delay, Runnable action) {
        var _ = ended.thenRun(leases.schedule(
                delay,
                () -> leases.runCallback(() -> {
                    if (!ended.isDone()) {
                        action.run();
                    }
                })));
    }

    @Override
    public int number() {
        return number;
    }

    @Override
    public boolean awaitStop(Duration timeMax) throws InterruptedException {
        return stopLatch.await(TimeUnit.NANOSECONDS.convert(timeMax), TimeUnit.NANOSECONDS) || !isAlive();
    }

    @Override
    public CompletableFuture<String> stopRequested() {
        return stopReason.thenApplyAsync(reason -> reason, leases.namedThreads("stop", name())::startVirtual);
    }

    @Override
    public String name() {
        return held.name();
    }

    @Override
    public RenewingLease lease() {
        return held.lease();
    }

    @Override
    public boolean isAlive() {
        return held.isAlive();
    }

    @Override
    public Duration remaining() {
        return held.remaining();
    }

    @Override
    public String toString() {
        return held.toString();
    }
}
