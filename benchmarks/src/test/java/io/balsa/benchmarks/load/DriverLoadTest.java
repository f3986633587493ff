package io.balsa.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.load.Completion;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

final class DriverLoadTest {
    private static final Duration NO_TIMEOUT = Duration.ofMinutes(1);

    /** Has a permit for each operation that a driver has started. */
    private final Semaphore started = new Semaphore(0);

    /** Ends the measured interval after a number of operations, however long they take. */
    private void awaitOperations() throws InterruptedException {
        started.drainPermits();
        assertThat(started.tryAcquire(30, 1, TimeUnit.MINUTES)).isTrue();
    }

    private static Load load(int clients, Duration operationTimeout) {
        return new Load(
                Workload.named("put"), clients, 100, Duration.ofMillis(50), Duration.ofMillis(300), operationTimeout);
    }

    /** Responds after a fixed time once every client has started, and records the peak concurrency. */
    private final class SlowDriver implements Driver {
        private final CompletableFuture<Boolean> allStarted = new CompletableFuture<>();
        private final int clients;
        private final long millis;
        final AtomicInteger now = new AtomicInteger();
        final AtomicInteger most = new AtomicInteger();

        SlowDriver(int clients, long millis) {
            this.clients = clients;
            this.millis = millis;
        }

        @Override
        public boolean supports(Kind kind) {
            return true;
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored")
        public void start(int client, Kind kind, long key, Completion completion) {
            started.release();
            most.accumulateAndGet(now.incrementAndGet(), Math::max);
            if (most.get() >= clients) {
                allStarted.complete(true);
            }
            allStarted.thenRunAsync(
                    () -> {
                        now.decrementAndGet();
                        completion.done();
                    },
                    CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS));
        }

        @Override
        public void close() {}
    }

    @Test
    void eachClientHasOneOperationInFlight() throws InterruptedException {
        SlowDriver driver = new SlowDriver(7, 5);
        LoadResult result =
                new DriverLoad(driver, load(7, NO_TIMEOUT), 0, Acks.IGNORED).run(Window.IGNORED, this::awaitOperations);
        assertThat(driver.most.get()).isEqualTo(7);
        assertThat(result.done()).isPositive();
        assertThat(result.failed()).isZero();
        assertThat(result.latencies().rawP50()).isGreaterThanOrEqualTo(4.9);
    }

    @Test
    void operationWithoutResponseTimesOutAndItsClientContinues() throws InterruptedException {
        Driver silent = new Driver() {
            @Override
            public boolean supports(Kind kind) {
                return true;
            }

            @Override
            public void start(int client, Kind kind, long key, Completion completion) {
                started.release();
            }

            @Override
            public void close() {}
        };
        // Those in flight at the end are never answered, so the loop stops after its grace; a clock ends them here too.
        LoadResult result = new DriverLoad(silent, load(3, Duration.ofMillis(40)), 0, Acks.IGNORED)
                .run(Window.IGNORED, this::awaitOperations);
        assertThat(result.done()).isZero();
        assertThat(result.failed()).isGreaterThan(3);
        assertThat(result.latencies().rawP50()).isGreaterThanOrEqualTo(39);
    }

    @Test
    void synchronousFailureInStartDoesNotRecurse() throws InterruptedException {
        Driver refusing = new Driver() {
            @Override
            public boolean supports(Kind kind) {
                return true;
            }

            @Override
            public void start(int client, Kind kind, long key, Completion completion) {
                started.release();
                completion.failed("refused");
            }

            @Override
            public void close() {}
        };
        LoadResult result = new DriverLoad(refusing, load(2, NO_TIMEOUT), 0, Acks.IGNORED)
                .run(Window.IGNORED, this::awaitOperations);
        assertThat(result.failures()).containsOnlyKeys("refused");
        assertThat(result.latencies().p50()).isNaN();
    }

    @Test
    void closedLoopLatenciesAreCorrectedForCoordinatedOmission() {
        Histogram recorded = new Histogram(3);
        recorded.recordValueWithCount(1_000_000, 99);
        recorded.recordValue(1_000_000_000);
        Latencies latencies = Latencies.ofClosedLoop(recorded, 1_000_000);
        assertThat(latencies.rawP50()).isBetween(0.99, 1.01);
        // About 1,000 operations would have waited, evenly between 1 ms and 1 s.
        assertThat(latencies.p50()).isBetween(400.0, 500.0);
    }

    @Test
    void anOpenLoopTimesFromWhenAnOperationWasDue() throws InterruptedException {
        // One client and 20 ms an operation: 50 a second are done, 500 a second are due, so the wait grows.
        SlowDriver driver = new SlowDriver(1, 20);
        LoadResult result = new DriverLoad(driver, load(1, NO_TIMEOUT), 500, Acks.IGNORED)
                .run(Window.IGNORED, this::awaitOperations);
        assertThat(driver.most.get()).isEqualTo(1);
        assertThat(result.latencies().p50()).isGreaterThan(100);
    }

    @Test
    void failuresBeforeAndAfterTheMeasuredIntervalCount() throws InterruptedException {
        Driver refusingThenSilent = new Driver() {
            private final AtomicInteger calls = new AtomicInteger();

            @Override
            public boolean supports(Kind kind) {
                return true;
            }

            @Override
            public void start(int client, Kind kind, long key, Completion completion) {
                if (calls.incrementAndGet() == 1) {
                    completion.failed("refused");
                }
            }

            @Override
            public void close() {}
        };
        LoadResult result = new DriverLoad(refusingThenSilent, load(2, Duration.ofMillis(300)), 0, Acks.IGNORED)
                .run(Window.IGNORED, () -> {});
        assertThat(result.failures()).containsOnlyKeys("refused", "no response within 300 ms");
    }
}
