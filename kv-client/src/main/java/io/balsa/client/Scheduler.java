package io.balsa.client;

import java.time.Duration;

/** Runs tasks after a delay, on the client's timer thread. */
interface Scheduler {
    /** Schedules the task and returns an action that cancels it. */
    Runnable arm(Duration delay, Runnable task);
}
