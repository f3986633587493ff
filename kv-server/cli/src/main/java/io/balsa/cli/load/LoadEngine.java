package io.balsa.cli.load;

import io.balsa.base.platform.Daemons;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a fixed number of clients, each with at most one operation in flight. An engine runs once.
 *
 * <p>Without a rate (closed loop), a client starts its next operation on the thread that completed the previous one, so the engine
 * takes little CPU from servers on the same machine. With a rate (open loop), latency is measured from each operation's scheduled
 * time, so a stall counts for every operation that it delays.
 */
public final class LoadEngine {
    /** For a duration or timeout that should not apply. */
    public static final Duration UNLIMITED = Duration.ofNanos(Long.MAX_VALUE);

    private static final long TIMEOUT_CHECK_MILLIS = 20;

    /** Supplies the operations. Called from any thread. */
    public interface Operations {
        /** Starts one operation without blocking. */
        void start(Client client);

        /** Called for every success, even after the operation has timed out. */
        default void succeeded(int client, long nanoTime) {}
    }

    /**
     * How operations are scheduled.
     *
     * @param perSecond the rate of all clients together, or 0 for a closed loop
     * @param failurePause how long a client waits after a failure
     * @param timeout after this time an operation counts as failed, and its client continues
     */
    public record Schedule(int clients, double perSecond, Duration failurePause, Duration timeout) {}

    private final Operations operations;
    private final Schedule schedule;
    private final List<Client> clients;
    private final AtomicLong scheduled = new AtomicLong();
    private final ScheduledExecutorService timer =
            new ScheduledThreadPoolExecutor(1, Daemons.named("load-timer"), new ThreadPoolExecutor.DiscardPolicy());
    private final long startNanos = System.nanoTime();
    private volatile long lengthNanos;

    private LoadEngine(Operations operations, Schedule schedule, Duration length) {
        this.operations = operations;
        this.schedule = schedule;
        this.lengthNanos = length.toNanos();
        this.clients =
                IntStream.range(0, schedule.clients()).mapToObj(Client::new).toList();
    }

    /** Starts operations in the background for {@code length} at most. The caller must {@link #stop} the engine. */
    public static LoadEngine start(Operations operations, Schedule schedule, Duration length) {
        LoadEngine engine = new LoadEngine(operations, schedule, length);
        engine.clients.forEach(Client::next);
        var _ = engine.timer.scheduleWithFixedDelay(
                engine::checkTimeouts, TIMEOUT_CHECK_MILLIS, TIMEOUT_CHECK_MILLIS, TimeUnit.MILLISECONDS);
        return engine;
    }

    /** Starts no more operations, and waits up to {@code drain} for those in flight. */
    public void stop(Duration drain) throws InterruptedException {
        lengthNanos = 0;
        long stopNanos = System.nanoTime();
        try {
            while (clients.stream().anyMatch(client -> client.busy)
                    && System.nanoTime() - stopNanos < drain.toNanos()) {
                TimeUnit.MILLISECONDS.sleep(1);
            }
        } finally {
            timer.shutdownNow();
        }
    }

    private void checkTimeouts() {
        long now = System.nanoTime();
        for (Client client : clients) {
            Call call = client.call;
            if (call != null && now - call.sentNanos > schedule.timeout().toNanos()) {
                call.timeOut(now);
            }
        }
    }

    /** One simulated client. */
    public final class Client {
        private final int number;
        private long dueNanos;
        private long sentNanos;
        private volatile @Nullable Call call;
        private volatile boolean busy;

        /**
         * The thread that is currently inside {@link Operations#start}. If an operation completes synchronously on that
         * thread, the next one is scheduled instead of started recursively. The field is not volatile, because a stale
         * value causes at most one level of recursion.
         */
        private @Nullable Thread starter;

        private Client(int number) {
            this.number = number;
        }

        /** Returns the client's number, counted from 0. */
        public int number() {
            return number;
        }

        /** Returns the completion of the operation that is being started, which records its outcome in {@code tally}. */
        public Completion completion(Tally tally) {
            Call started = new Call(this, tally);
            call = started;
            return started;
        }

        private void next() {
            long now = System.nanoTime();
            double rate = schedule.perSecond();
            dueNanos = rate == 0 ? now : startNanos + (long) (scheduled.getAndIncrement() * 1e9 / rate);
            // Use the timer if the operation is not due yet. Also use it if the previous operation completed
            // synchronously, because sending directly would then recurse.
            if (dueNanos - now > 0 || Thread.currentThread().equals(starter)) {
                after(dueNanos - now, () -> send(System.nanoTime()));
            } else {
                send(now);
            }
        }

        private void send(long now) {
            busy = true; // Set before lengthNanos is read, so that stop cannot miss this operation.
            if (now - startNanos >= lengthNanos) {
                busy = false;
                return;
            }
            sentNanos = now;
            starter = Thread.currentThread();
            operations.start(this);
            starter = null;
        }

        private void after(long nanos, Runnable task) {
            busy = false;
            var _ = timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
        }
    }

    /** One operation. Its response or its timeout ends it, whichever comes first. */
    private final class Call implements Completion {
        private final AtomicBoolean ended = new AtomicBoolean();
        private final Client client;
        private final Tally tally;
        private final long sentNanos;

        Call(Client client, Tally tally) {
            this.client = client;
            this.tally = tally;
            this.sentNanos = client.sentNanos;
        }

        @Override
        public void done() {
            long now = System.nanoTime();
            operations.succeeded(client.number, now);
            if (!ended.getAndSet(true)) {
                tally.done(now - client.dueNanos);
                client.next();
            }
        }

        @Override
        public void conflict() {
            if (!ended.getAndSet(true)) {
                tally.conflict(System.nanoTime() - client.dueNanos);
                client.next();
            }
        }

        @Override
        public void failed(String reason) {
            if (!ended.getAndSet(true)) {
                tally.failed(reason);
                client.after(schedule.failurePause().toNanos(), client::next);
            }
        }

        void timeOut(long now) {
            if (!ended.getAndSet(true)) {
                tally.addLatency(now - client.dueNanos);
                tally.failed("no response within " + schedule.timeout().toMillis() + " ms");
                client.next();
            }
        }
    }
}
