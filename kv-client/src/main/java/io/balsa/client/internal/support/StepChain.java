package io.balsa.client.internal.support;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Asynchronous work in which each step schedules the next. If a step throws, or the next one does not start in time,
 * the {@link Supervisor} runs a recovery step instead. A step that has been replaced in this way never runs.
 * Thread-safe.
 */
public final class StepChain extends Supervisor.Task {
    /**
     * How many supervisor ticks a step may be late before it counts as failed. Ticks are counted instead of elapsed
     * time, so that a pause of the whole process does not make steps late.
     */
    private static final int LATE_TICKS_MAX = 20;

    private static final int TICKS_AFTER_FAILURE = 3;

    private final Supervisor supervisor;
    private final Runnable recovery;

    // Guarded by this.
    /** A counter that increases for each scheduled step. A step runs only if its number is still the current one. */
    private long ticket;

    private int running;
    private long dueNanos;
    private @Nullable CompletableFuture<?> awaited;
    private int ticksLeft = LATE_TICKS_MAX;

    /**
     * Creates a chain that runs {@code recovery} after a step has thrown or failed to start in time. {@code recovery}
     * must be able to resume the work wherever that step stopped. It may block.
     */
    public StepChain(Supervisor supervisor, Runnable recovery) {
        this.supervisor = supervisor;
        this.recovery = recovery;
    }

    /** Runs the first step on this thread. If this method throws, the step has not run. */
    public void start(Runnable first) {
        Runnable step = next(Duration.ZERO, first);
        supervisor.add(this);
        step.run();
    }

    /** Registers {@code step} as the next step, and returns a wrapper that the caller must run after {@code delay}. */
    public Runnable next(Duration delay, Runnable step) {
        long expected = expect(delay.toNanos(), null);
        return () -> {
            if (enter(expected)) {
                Throwable thrown = null;
                try {
                    step.run();
                } catch (Throwable failure) {
                    thrown = failure;
                }
                leave(thrown);
            }
        };
    }

    /**
     * Registers {@code step} as the next step, and returns a wrapper that the caller must attach to {@code future}. The
     * future must complete within {@code timeMax}.
     */
    public <T> BiConsumer<T, Throwable> after(
            CompletableFuture<T> future, Duration timeMax, BiConsumer<T, Throwable> step) {
        long expected = expect(timeMax.toNanos(), future);
        return (result, error) -> {
            if (enter(expected)) {
                Throwable thrown = null;
                try {
                    step.accept(result, error);
                } catch (Throwable failure) {
                    thrown = failure;
                }
                leave(thrown);
            }
        };
    }

    /** Ends the supervision. A step that is already scheduled still runs. */
    public void end() {
        supervisor.remove(this);
    }

    private synchronized long expect(long nanos, @Nullable CompletableFuture<?> future) {
        dueNanos = supervisor.clock().nanoTime() + nanos;
        awaited = future;
        ticksLeft = LATE_TICKS_MAX;
        return ++ticket;
    }

    private synchronized boolean enter(long expected) {
        if (expected != ticket) {
            return false;
        }
        expect(0, null); // If this step does not schedule a next one, the supervisor runs the recovery step.
        running++;
        return true;
    }

    private synchronized void leave(@Nullable Throwable thrown) {
        running--;
        if (thrown != null) {
            expect(0, null);
            ticksLeft = TICKS_AFTER_FAILURE;
            supervisor.report(thrown);
        }
    }

    @Override
    protected void repair(long nowNanos) {
        Runnable restart;
        synchronized (this) {
            boolean isDue = supervisor.clock().nanoTime() - dueNanos >= 0 || (awaited != null && awaited.isDone());
            if (running > 0 || !isDue || --ticksLeft > 0) {
                return;
            }
            restart = next(Duration.ZERO, recovery);
        }
        supervisor.execute(restart);
    }
}
