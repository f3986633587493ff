package io.balsa.cli.supervisor;

import static jnr.constants.platform.Signal.SIGINT;
import static jnr.constants.platform.Signal.SIGTERM;

import io.balsa.cli.support.ExitCodes;
import io.balsa.client.Lease;
import io.balsa.client.internal.support.Tenure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import jnr.constants.platform.Signal;
import org.jspecify.annotations.Nullable;

/** Runs a command while a lease is alive. It takes over the signals and children of this process, so create only one. Not thread-safe. */
public final class Supervisor implements AutoCloseable {
    private static final long POLL_MILLIS = 100;
    private static final long STOP_POLL_MILLIS = 20;
    private static final long CAUSE_MILLIS_MAX = 5_000;
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** What happens to processes that outlive the command. */
    public enum Leftovers {
        AWAIT,
        STOP
    }

    private final SignalQueue signals = new SignalQueue();
    private final Duration grace;
    private final Consumer<String> report;
    private final Posix posix;
    private final Spawner spawner;
    private @Nullable Job completed;

    /**
     * Must be called before this process opens files or connections, which the command would otherwise inherit.
     *
     * @param report prints a message for the user
     * @throws IOException if this system lacks something that is needed to stop a command
     */
    public Supervisor(Duration ttl, Consumer<String> report) throws IOException {
        // The client considers a lease lost with a third of its TTL left. The grace period is that third, less a tenth
        // of the TTL for clock drift.
        this.grace = ttl.multipliedBy(7).dividedBy(30);
        this.report = report;
        Descriptors descriptors = new Descriptors();
        signals.listen();
        posix = new Posix();
        spawner = new Spawner(posix, descriptors);
        Watchdog.requireSleep(posix, spawner);
    }

    /** Cancels {@code wait} when a signal asks this process to exit, or now if one has. */
    public void cancelOnExitRequest(Future<?> wait) {
        signals.cancelOnExitRequest(wait);
    }

    /** Reaps the exited processes that this one has adopted, such as those of a killed check. Call it between runs. */
    public void reapOrphans() {
        posix.reapExited();
    }

    /** Returns 128 + N if signal N has asked this process to exit. */
    public OptionalInt requestedExit() {
        Signal signal = signals.exitRequest();
        return signal == null ? OptionalInt.empty() : OptionalInt.of(ExitCodes.SIGNAL + signal.intValue());
    }

    /**
     * Runs the command, and returns when none of its processes is left.
     *
     * @return the exit code, or empty if the lease was lost
     */
    public OptionalInt run(List<String> command, Map<String, String> variables, Lease lease, Leftovers leftovers)
            throws InterruptedException {
        try (Job job = new Job(posix, spawner, grace, signals::add)) {
            awaitRenewal(lease);
            long expiry = expiry(lease);
            if (!signals.jobStarts() || !lease.isAlive()) {
                return requestedExit();
            }
            var _ = lease.lost().thenRun(signals::wake);
            job.start(command, new Environment(variables), expiry);
            return supervise(job, lease, expiry, leftovers);
        } catch (StartException failed) {
            report.accept(ExitCodes.oneLine(failed.getMessage()));
            explain(lease, Tenure.Cause.FAILED, "the program could not be started");
            return OptionalInt.of(failed.exitCode);
        } finally {
            signals.jobEnds();
        }
    }

    /**
     * Waits for a renewal if the lease is about to expire, as it can be after a slow acquisition. The watchdog would
     * otherwise stop the command while it starts.
     */
    private void awaitRenewal(Lease lease) throws InterruptedException {
        while (lease.isAlive() && lease.remaining().compareTo(grace) < 0 && signals.exitRequest() == null) {
            TimeUnit.MILLISECONDS.sleep(STOP_POLL_MILLIS);
        }
    }

    private static long expiry(Lease lease) {
        return System.nanoTime() + lease.remaining().toNanos();
    }

    private OptionalInt supervise(Job job, Lease lease, long firstExpiry, Leftovers leftovers)
            throws InterruptedException {
        long expiry = firstExpiry;
        long commandSeenAt = System.nanoTime();
        boolean areLeftoversHandled = false;
        while (true) {
            boolean isRunning = job.poll();
            long renewed = expiry(lease);
            // Check the lease before the exit code, because the job may have exited only because the watchdog stopped
            // it.
            if (!lease.isAlive() || !job.extend(renewed)) {
                stopAfterLoss(job, lease, expiry);
                return OptionalInt.empty();
            }
            expiry = renewed;
            if (!isRunning) {
                completed = job;
                explainExit(job, lease);
                return job.exitCode();
            }
            long outlived = System.nanoTime() - commandSeenAt;
            boolean stops = leftovers == Leftovers.STOP && signals.exitRequest() != SIGTERM;
            if (job.exitCode().isEmpty()) {
                commandSeenAt = System.nanoTime();
            } else if (!areLeftoversHandled && stops) {
                areLeftoversHandled = true;
                job.forward(SIGTERM);
            } else if (stops && outlived > grace.toNanos()) {
                job.kill();
            } else if (!areLeftoversHandled && outlived > REPORT_NANOS) {
                areLeftoversHandled = true;
                job.print(() ->
                        report.accept("the command has exited; holding the lock until its background processes exit"));
            }
            signals.forwardTo(job, POLL_MILLIS);
        }
    }

    private void explainExit(Job job, Lease lease) {
        int code = job.exitCode().orElseThrow();
        Signal request = signals.exitRequest();
        if (request != null) {
            explain(lease, Tenure.Cause.RESIGNED, "balsa received " + request.name());
        } else if (job.wasKilled()) {
            explain(lease, Tenure.Cause.FAILED, "the program was killed by signal " + (code - ExitCodes.SIGNAL));
        } else {
            explain(
                    lease,
                    code == 0 ? Tenure.Cause.EXITED : Tenure.Cause.FAILED,
                    "the program exited with code " + code);
        }
    }

    private static void explain(Lease lease, Tenure.Cause cause, String text) {
        if (lease instanceof Tenure tenure) {
            tenure.explain(cause, text);
        }
    }

    private void stopAfterLoss(Job job, Lease lease, long expiry) throws InterruptedException {
        signals.jobEnds();
        long now = System.nanoTime();
        // The grace period counts from the lease's expiry. If it is already over, as after a pause of the whole
        // machine, restart it so that the command can clean up.
        long graceStart = now - expiry > 0 && now - expiry < grace.toNanos() ? expiry : now;
        job.terminate(graceStart);
        boolean isAsked = lease instanceof Tenure tenure && tenure.isAskedToStepDown();
        job.print(() -> report.accept((isAsked ? "asked to step down" : "lost the lock") + "; stopping the command"));
        while (job.poll()) {
            if (System.nanoTime() - graceStart > grace.toNanos()) {
                job.kill();
            }
            signals.forwardTo(job, STOP_POLL_MILLIS);
        }
        if (!isAsked) {
            String cause = causeOfLoss(job, lease);
            explain(lease, Tenure.Cause.NOT_RENEWED, cause);
            job.print(() -> report.accept("cause: " + cause));
        } else if (job.wasKilled() && System.nanoTime() - graceStart > grace.toNanos()) {
            explain(lease, Tenure.Cause.FAILED, "the program did not stop in time, and was killed");
        }
    }

    /**
     * Returns why the lease was lost. The client reports the cause asynchronously, so it may not be available yet if
     * the watchdog noticed the expiry first.
     */
    private static String causeOfLoss(Job job, Lease lease) {
        return lease.isAlive()
                ? job.extensionFailure()
                : lease.lost()
                        .copy()
                        .completeOnTimeout("unknown", CAUSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                        .join();
    }

    /**
     * If SIGINT ended the command or the wait for the lock, kills this process with SIGINT, as shells expect. Call it
     * after the lock is released.
     */
    @Override
    public void close() {
        if (completed != null) {
            completed.propagateInterrupt();
        } else if (signals.exitRequest() == SIGINT) {
            posix.raise(SIGINT);
        }
    }
}
