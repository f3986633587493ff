package io.balsa.client;

import io.balsa.client.internal.support.Scheduler;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A clock for {@link ClientBuilder#callClock} that only the test advances. Tasks run on the advancing thread. Blocking
 * calls also time out in real time, so tests of deadlines use the asynchronous methods. Thread-safe.
 */
public final class ManualClock implements Scheduler {
    /** The longest delay between two attempts of a call. */
    public static final Duration BACKOFF_MAX = Duration.ofMillis(500);

    private record Task(long dueNanos, long sequence, Runnable action) {}

    private final NavigableSet<Task> tasks =
            new TreeSet<>(Comparator.comparingLong(Task::dueNanos).thenComparingLong(Task::sequence));
    private long nowNanos;
    private long sequence;

    /** Returns a builder for a client that uses this clock. */
    public ClientBuilder client(String... urls) {
        return BalsaClient.builder()
                .endpoints(urls)
                .connectTimeout(Duration.ofSeconds(30))
                .callClock(this);
    }

    @Override
    public synchronized long nanoTime() {
        return nowNanos;
    }

    @Override
    public synchronized Runnable arm(Duration delay, Runnable action) {
        Task task = new Task(nowNanos + delay.toNanos(), sequence++, action);
        tasks.add(task);
        return () -> cancel(task);
    }

    private synchronized void cancel(Task task) {
        tasks.remove(task);
    }

    /** Moves the clock in one step, and then runs the tasks that are due. */
    public void advance(Duration time) {
        synchronized (this) {
            nowNanos += time.toNanos();
        }
        for (Task task = takeDue(); task != null; task = takeDue()) {
            task.action().run();
        }
    }

    private synchronized @Nullable Task takeDue() {
        return !tasks.isEmpty() && tasks.first().dueNanos() <= nowNanos ? tasks.pollFirst() : null;
    }

    /** Returns the remaining delay of each task, shortest first. */
    public synchronized List<Duration> delays() {
        return tasks.stream()
                .map(task -> Duration.ofNanos(task.dueNanos() - nowNanos))
                .toList();
    }

    /** Waits until a retry is scheduled, and returns its delay. The client must have no other short timer. */
    public Duration awaitBackoff() {
        Await.until(() -> delays().stream().anyMatch(delay -> delay.compareTo(BACKOFF_MAX) <= 0));
        return delays().get(0);
    }
}
