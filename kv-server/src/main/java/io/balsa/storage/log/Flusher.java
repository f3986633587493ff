package io.balsa.storage.log;

import io.balsa.base.platform.Daemons;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Runs and times the flushes of the write-ahead log, one at a time, on the caller's thread or on its own. */
final class Flusher implements AutoCloseable {
    /** For faster flushes, two thread wake-ups would cost each write more than a blocked thread costs the reads. */
    private static final long SLOW_NANOS = TimeUnit.MICROSECONDS.toNanos(700);

    private static final int AVERAGED_FLUSHES = 8;

    /** A disk that has stalled for this long may do so again, so the next flushes must not block the caller. */
    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * The number of flushes that run in the background after a stall. Each pays for two thread wake-ups, and this many
     * add up to about the duration of one stall, so the precaution costs no more than it can save.
     */
    private static final int FLUSHES_AFTER_STALL = 1_000;

    private final ExecutorService thread = Executors.newSingleThreadExecutor(Daemons.named("balsa-flusher"));

    private final FlushMode mode;
    private final LongSupplier nanoClock;
    private long meanNanos;
    private int suspectFlushes;

    Flusher(FlushMode mode, LongSupplier nanoClock) {
        this.mode = mode;
        this.nanoClock = nanoClock;
    }

    /** Returns whether the next flush should use {@link #start}. Call it only between flushes. */
    boolean usesBackground() {
        return switch (mode) {
            case ADAPTIVE -> meanNanos >= SLOW_NANOS || suspectFlushes > 0;
            case BLOCKING -> false;
            case BACKGROUND -> true;
        };
    }

    /** Runs a flush on this thread, and returns its duration in nanoseconds. */
    long run(Runnable flush) {
        long start = nanoClock.getAsLong();
        flush.run();
        long nanos = nanoClock.getAsLong() - start;
        suspectFlushes = nanos >= STALL_NANOS ? FLUSHES_AFTER_STALL : Math.max(0, suspectFlushes - 1);
        // The limit keeps one short spike from changing the mode.
        meanNanos += (Math.min(nanos, 3 * SLOW_NANOS) - meanNanos) / AVERAGED_FLUSHES;
        return nanos;
    }

    /** Runs a flush in the background. {@code onDone} is called once the result is complete, even after a failure. */
    CompletableFuture<Long> start(Runnable flush, Runnable onDone) {
        CompletableFuture<Long> nanos = CompletableFuture.supplyAsync(() -> run(flush), thread);
        var _ = nanos.whenComplete((result, failure) -> onDone.run());
        return nanos;
    }

    /** Waits for a result of {@link #start}, and throws what the flush has thrown. */
    static long await(CompletableFuture<Long> nanos) {
        try {
            return nanos.join();
        } catch (CompletionException wrapped) {
            throw wrapped.getCause() instanceof RuntimeException failure ? failure : wrapped;
        }
    }

    /** Lets the thread exit. No flush may be in progress. */
    @Override
    public void close() {
        thread.shutdown();
    }
}
