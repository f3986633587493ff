package io.balsa.client.internal.support;

import java.time.Duration;

/** Runs tasks after a delay, on the client's timer thread. */
public interface Scheduler {
    /** Schedules the task and returns an action that cancels it. */
    Runnable arm(Duration delay, Runnable task);
}
