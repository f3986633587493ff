package io.balsa.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.load.Completion;
import io.balsa.cli.load.LoadEngine;
import io.balsa.cli.load.Tally;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class LoadTest {
    private static final long STALL_MILLIS = 300;

    private final Tally tally = new Tally();
    private final AtomicInteger begun = new AtomicInteger();

    private static LoadEngine start(int clients, double rate, LoadEngine.Operations operations) {
        return LoadEngine.start(
                operations,
                new LoadEngine.Schedule(clients, rate, Duration.ofMillis(5), LoadEngine.UNLIMITED),
                LoadEngine.UNLIMITED);
    }

    private void stopAfter(int operations, LoadEngine engine) throws InterruptedException {
        await().atMost(Duration.ofMinutes(1)).until(() -> begun.get() >= operations);
        engine.stop(LoadEngine.UNLIMITED);
    }

    private static void after(long millis, Runnable task) {
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS).execute(task);
    }

    @Test
    void stallIsIncludedInTheLatencyOfEveryDelayedOperation() throws InterruptedException {
        Tally surplus = new Tally();
        long start = System.nanoTime();
        stopAfter(1_000, start(1, 1_000, client -> {
            int number = begun.incrementAndGet();
            Completion completion = client.completion(number <= 1_000 ? tally : surplus);
            if (number == 100) {
                after(STALL_MILLIS, completion::done);
            } else {
                completion.done();
            }
        }));
        assertThat((long) begun.get())
                .as("the rate is not exceeded")
                .isLessThanOrEqualTo(1 + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
        Tally.Summary summary = tally.endInterval();
        assertThat(summary.done()).isEqualTo(1_000);
        assertThat(summary.percentileNanos(90)).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(STALL_MILLIS / 3));
        assertThat(summary.percentileNanos(100)).isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(STALL_MILLIS));
    }

    @Test
    void stopWaitsForOperationsInFlight() throws InterruptedException {
        stopAfter(50, start(8, 0, client -> {
            begun.incrementAndGet();
            after(5, client.completion(tally)::done);
        }));
        assertThat(tally.endInterval().done()).isEqualTo(begun.get());
    }

    @Test
    void stopDoesNotWaitForOperationsThatAreNotYetDue() throws InterruptedException {
        start(8, 0.001, client -> client.completion(tally).done()).stop(LoadEngine.UNLIMITED);
        assertThat(tally.endInterval().done()).isEqualTo(1);
    }

    @Test
    void loadGeneratorDoesNotOverflowTheStackWhenOperationsCompleteSynchronously() throws InterruptedException {
        stopAfter(50_000, start(1, 0, client -> {
            begun.incrementAndGet();
            client.completion(tally).done();
        }));
        assertThat(tally.endInterval().done()).isEqualTo(begun.get());
    }

    @Test
    void lateResponseInvokesTheSuccessCallbackButIsCountedOnlyAsATimeout() throws InterruptedException {
        BlockingQueue<Completion> pending = new LinkedBlockingQueue<>();
        AtomicInteger successes = new AtomicInteger();
        LoadEngine.Operations operations = new LoadEngine.Operations() {
            @Override
            public void start(LoadEngine.Client client) {
                pending.add(client.completion(tally));
            }

            @Override
            public void succeeded(int client, long nanoTime) {
                successes.incrementAndGet();
            }
        };
        var schedule = new LoadEngine.Schedule(1, 0, Duration.ZERO, Duration.ofMillis(1));
        LoadEngine.start(operations, schedule, LoadEngine.UNLIMITED).stop(LoadEngine.UNLIMITED);
        pending.take().done();
        Tally.Summary summary = tally.endInterval();
        assertThat(successes).hasValue(1);
        assertThat(summary.done()).isZero();
        assertThat(summary.failures()).containsOnlyKeys("no response within 1 ms");
    }

    @Test
    void failuresAreCountedByOutcomeAndNotAsLatencies() throws InterruptedException {
        long start = System.nanoTime();
        stopAfter(3, start(1, 0, client -> {
            begun.incrementAndGet();
            client.completion(tally).failed(Traffic.reason(new IllegalStateException("no")));
        }));
        Tally.Summary summary = tally.endInterval();
        assertThat(summary.failures()).containsOnlyKeys("not_applied IllegalStateException");
        assertThat(summary.failed())
                .as("a pause follows each failure")
                .isBetween(3L, 1 + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) / 5);
        assertThat(summary.latencies().getTotalCount()).isZero();
    }

    @Test
    void latencyPercentilesAreWithinTwoPercentOfTheExactValues() {
        for (long micros = 1; micros <= 10_000; micros++) {
            tally.done(micros * 1_000);
        }
        Tally.Summary latencies = tally.endInterval();
        for (double percent : new double[] {1, 50, 90, 99, 99.9, 100}) {
            double exact = percent / 100 * 10_000_000;
            assertThat((double) latencies.percentileNanos(percent))
                    .as("%s %%", percent)
                    .isBetween(exact, exact * 1.02);
        }
        assertThat(tally.endInterval().percentileNanos(50)).isZero();
    }

    @Test
    void bottleneckIsInferredFromMeasurements() {
        IdleLatencies alone = new IdleLatencies(100_000, 200_000, 900_000);
        assertThat(Bottleneck.of(Workload.PUTS, alone, 0.2, 1, 1_000_000)).isEqualTo(Bottleneck.RATE);
        assertThat(Bottleneck.of(Workload.PUTS, alone, 0.95, 0, 1_000_000)).isEqualTo(Bottleneck.THIS_MACHINE);
        assertThat(Bottleneck.of(Workload.PUTS, alone, 0.2, 0, 1_000_000)).isEqualTo(Bottleneck.FLUSH);
        assertThat(Bottleneck.of(Workload.GETS, alone, 0.2, 0, 250_000)).isEqualTo(Bottleneck.NETWORK);
        assertThat(Bottleneck.of(Workload.PUTS, alone, 0.2, 0.5, 9_000_000)).isEqualTo(Bottleneck.LEADER);
        assertThat(Bottleneck.of(Workload.PUTS, null, 0.2, 0, 1_000_000)).isEqualTo(Bottleneck.UNKNOWN);
    }
}
