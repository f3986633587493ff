package io.balsa.benchmarks.load;

import io.balsa.cli.load.LoadEngine;
import io.balsa.cli.load.Tally;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Runs a {@link Load} against a {@link Driver} on the {@link LoadEngine}. */
public final class DriverLoad implements LoadGenerator, LoadEngine.Operations {
    /** How long to wait for the operations in flight at the end of a load. */
    public static final Duration DRAIN = Duration.ofSeconds(5);

    private static final Duration FAILURE_PAUSE = Duration.ofMillis(1);
    private static final long SEED = 42;

    private final Driver driver;
    private final Load load;
    private final double perSecond;
    private final Acks acks;
    private final List<SplittableRandom> randoms;
    private final Tally tally = new Tally();

    /** Prepares an open loop with {@code perSecond} operations per second, or a closed loop if that is 0. */
    public DriverLoad(Driver driver, Load load, double perSecond, Acks acks) {
        this.driver = driver;
        this.load = load;
        this.perSecond = perSecond;
        this.acks = acks;
        SplittableRandom seeds = new SplittableRandom(SEED);
        this.randoms =
                Stream.generate(() -> seeds.split()).limit(load.clients()).toList();
    }

    @Override
    public LoadResult run(Window window) throws InterruptedException {
        return run(window, () -> Thread.sleep(load.measured().toMillis()));
    }

    /** Decides when the measured interval ends. */
    interface Interval {
        void awaitEnd() throws InterruptedException;
    }

    LoadResult run(Window window, Interval measured) throws InterruptedException {
        LoadEngine engine = startEngine();
        Tally.Summary warmUp;
        Tally.Summary summary;
        long nanos;
        try {
            Thread.sleep(load.warmUp().toMillis());
            window.begins();
            long begin = System.nanoTime();
            warmUp = tally.endInterval();
            measured.awaitEnd();
            nanos = System.nanoTime() - begin;
            summary = tally.endInterval();
            window.ends();
        } finally {
            // An operation that hangs must reach its timeout, even if the run was shorter than that.
            engine.stop(load.operationTimeout().plus(DRAIN));
        }
        long paceNanos =
                nanos * load.clients() / Math.max(1, summary.latencies().getTotalCount());
        Latencies latencies = perSecond > 0
                ? Latencies.ofOpenLoop(summary.latencies())
                : Latencies.ofClosedLoop(summary.latencies(), paceNanos);
        return new LoadResult(nanos / 1e9, summary.done(), summary.conflicts(), summary.failures(), latencies)
                .plusFailures(warmUp.failures())
                .plusFailures(tally.endInterval().failures());
    }

    /** Runs the load until the caller stops the returned engine. */
    public LoadEngine startEngine() {
        var schedule = new LoadEngine.Schedule(load.clients(), perSecond, FAILURE_PAUSE, load.operationTimeout());
        return LoadEngine.start(this, schedule, LoadEngine.UNLIMITED);
    }

    @Override
    public void start(LoadEngine.Client client) {
        SplittableRandom random = randoms.get(client.number());
        driver.start(
                client.number(), load.workload().pick(random), random.nextLong(load.keys()), client.completion(tally));
    }

    @Override
    public void succeeded(int client, long nanoTime) {
        acks.acknowledged(client, nanoTime);
    }
}
