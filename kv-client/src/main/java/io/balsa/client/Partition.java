package io.balsa.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A partition that this worker owns, with its lock and fencing token. Instances are thread-safe.
 *
 * <p>{@link #isAlive} turns false when the task must stop. In a handover, the worker keeps the lock until the task has returned,
 * so the task can finish its record, and save its progress with {@link CallOption#fence(Held)}. If the lock is
 * {@linkplain #lost lost}, such a write throws {@link FenceLostException}.
 */
public interface Partition extends Held {
    /** {@return the partition's number, counted from 0} */
    int number();

    /**
     * Waits until the task must stop. Use it instead of sleeping, so that an idle task hands over immediately.
     *
     * @param timeMax the maximum time to wait
     * @return whether the task must stop
     * @throws InterruptedException if the thread is interrupted
     */
    boolean awaitStop(Duration timeMax) throws InterruptedException;

    /**
     * Returns a future that completes when the task must stop. Use it to wake a task that waits for something else. Its
     * callbacks may block.
     *
     * @return a future with the reason
     */
    CompletableFuture<String> stopRequested();
}
