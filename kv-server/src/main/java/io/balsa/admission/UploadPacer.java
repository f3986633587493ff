package io.balsa.admission;

import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the time that one pass of an event loop spends on large request bodies, including rejected ones. A small
 * request, such as a lease renewal, then waits for one round instead of a thousand uploads. Owned by that loop.
 */
public final class UploadPacer {

    /** Requests with a body up to this size are never paused. */
    public static final int SMALL_BODY_BYTES = 16 << 10;

    static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Each resumed connection reads once more in the next pass, which the time limit does not cover. */
    static final int RESUMES_PER_ROUND = 16;

    private final Executor nextPass;
    private final LongSupplier nanoClock;
    private final ArrayDeque<Runnable> paused = new ArrayDeque<>();
    private boolean inRound;
    private long roundStartNanos;

    /**
     * Creates the pacer of one event loop.
     *
     * @param vertx on whose current event loop the pacer is used
     */
    public UploadPacer(Vertx vertx) {
        this(task -> vertx.setTimer(1, timer -> task.run()), System::nanoTime);
    }

    /** @param nextPass runs a task after the event loop has polled its sockets */
    UploadPacer(Executor nextPass, LongSupplier nanoClock) {
        this.nextPass = nextPass;
        this.nanoClock = nanoClock;
    }

    /**
     * Decides whether work on a large body must wait.
     *
     * @param resume runs in a later round, if the result is true
     * @return false if the caller may proceed now
     */
    public boolean pauses(Runnable resume) {
        if (!inRound) {
            beginRound();
        }
        if (paused.isEmpty() && hasTime()) {
            return false;
        }
        paused.add(resume);
        return true;
    }

    private void beginRound() {
        inRound = true;
        roundStartNanos = nanoClock.getAsLong();
        nextPass.execute(this::endRound);
    }

    private boolean hasTime() {
        return nanoClock.getAsLong() - roundStartNanos < ROUND_NANOS;
    }

    private void endRound() {
        inRound = false;
        if (!paused.isEmpty()) {
            beginRound();
        }
        for (int i = 0; i < RESUMES_PER_ROUND && !paused.isEmpty() && hasTime(); i++) {
            paused.remove().run();
        }
    }
}
