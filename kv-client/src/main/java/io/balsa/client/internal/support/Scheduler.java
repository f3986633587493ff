package io.balsa.client.internal.support;

import java.time.Duration;

/** A monotonic clock that runs tasks after a delay. */
public interface Scheduler {
    /** Returns the current time. It is comparable only with other readings of this clock. */
    long nanoTime();

    /** Like {@link #nanoTime}, but also counts the time for which the machine was suspended. Does not allocate. */
    default long nanoTimeWithSuspends() {
        return nanoTime();
    }

    /** Schedules the task and returns an action that cancels it. A closed client drops the task. */
    Runnable arm(Duration delay, Runnable task);
}
