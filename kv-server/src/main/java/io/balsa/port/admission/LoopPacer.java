package io.balsa.port.admission;

import io.vertx.core.Vertx;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the time that one pass of an event loop spends on large request bodies, including rejected ones. A small
 * request, such as a lease renewal, then waits for one time slice instead of a thousand uploads. New connections
 * are paced in the same way. Owned by that loop.
 */
public final class LoopPacer {

    /** Requests with a body up to this size are never paused. */
    public static final int SMALL_BODY_BYTES = 16 << 10;

    static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /**
     * The maximum number of paused uploads that are resumed in one time slice. The slice's time limit is not enough,
     * because each resumed upload also causes a socket read after the slice has ended.
     */
    static final int RESUMES_PER_ROUND = 16;

    private final Executor nextPass;
    private final LongSupplier nanoClock;
    private final Set<Runnable> paused = new LinkedHashSet<>();
    private int startsPerRound = Integer.MAX_VALUE;
    private int starts;
    private boolean inRound;
    private long roundStartNanos;

    /** Creates a pacer for the current event loop of {@code vertx}. */
    public LoopPacer(Vertx vertx) {
        this(task -> vertx.setTimer(1, timer -> task.run()), System::nanoTime);
    }

    /** Creates a pacer. {@code nextPass} runs a task after the event loop has next polled its sockets. */
    LoopPacer(Executor nextPass, LongSupplier nanoClock) {
        this.nextPass = nextPass;
        this.nanoClock = nanoClock;
    }

    /** Creates a pacer for first reads. Their work follows in the next pass, so it limits their number as well. */
    public static LoopPacer ofNewConnections(Vertx vertx) {
        LoopPacer pacer = new LoopPacer(vertx);
        pacer.startsPerRound = RESUMES_PER_ROUND;
        return pacer;
    }

    /** Returns whether work on a large body must wait. If so, {@code resume} runs in a later time slice. */
    public boolean pauses(Runnable resume) {
        if (!inRound) {
            beginRound();
        }
        if (paused.isEmpty() && hasTime() && starts < startsPerRound) {
            starts++;
            return false;
        }
        paused.add(resume);
        return true;
    }

    /**
     * Removes the waiting task of a cancelled request from the queue, so that the queue never has more entries than
     * there are open requests.
     */
    public void cancel(Runnable resume) {
        paused.remove(resume);
    }

    /**
     * Runs a task when the queue has become short. The queue may be refilled from a longer one, so the task lines up
     * again until it has waited behind {@code aheadMax} entries.
     */
    public void runAfterQueue(Runnable task, int aheadMax) {
        int ahead = paused.size();
        if (ahead <= RESUMES_PER_ROUND || aheadMax <= 0) {
            task.run();
        } else {
            paused.add(() -> runAfterQueue(task, aheadMax - ahead));
        }
    }

    private void beginRound() {
        inRound = true;
        starts = 0;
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
            Runnable oldest = paused.iterator().next();
            paused.remove(oldest);
            oldest.run();
        }
    }
}
