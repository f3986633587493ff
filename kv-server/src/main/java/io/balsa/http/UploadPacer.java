package io.balsa.http;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the time that one pass of an event loop spends on large request bodies, including rejected ones. A small
 * request, such as a lease renewal, then waits for one round instead of a thousand uploads. Owned by that loop.
 */
final class UploadPacer {

    /** Requests with a body up to this size are never paused. */
    static final int SMALL_BODY_BYTES = 16 << 10;

    static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Each resumed connection reads once more in the next pass, which the time limit does not cover. */
    static final int RESUMES_PER_ROUND = 16;

    private final Executor nextPass;
    private final LongSupplier nanoClock;
    private final ArrayDeque<Runnable> paused = new ArrayDeque<>();
    private boolean inRound;
    private long roundStartNanos;

    /** @param nextPass runs a task after the event loop has polled its sockets */
    UploadPacer(Executor nextPass, LongSupplier nanoClock) {
        this.nextPass = nextPass;
        this.nanoClock = nanoClock;
    }

    /** Returns whether an upload must pause. If so, {@code resume} runs in a later round. */
    boolean pauses(Runnable resume) {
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
