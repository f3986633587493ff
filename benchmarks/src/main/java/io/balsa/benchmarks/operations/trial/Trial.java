package io.balsa.benchmarks.operations.trial;

import io.balsa.benchmarks.client.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** The clients and settings of one round of one operation. */
public record Trial(Cli cli, List<Store> clients, String directory, int size, Timing timing) {
    /**
     * The durations of a round.
     *
     * @param leadIn the load before the measurement, in which threads start and connections open
     * @param patience the longest wait for a background release or an event
     */
    public record Timing(Duration leadIn, Duration measured, Duration patience) {}

    private static final long POLL_MILLIS = 5;

    /** Returns the client of a caller. Callers share the clients in turn. */
    Store client(int caller) {
        return clients.get(caller % clients.size());
    }

    String key(int number) {
        return Store.key(directory, number);
    }

    /** Repeats a slow call for the measured duration, at least once, and returns its results. */
    <T> List<T> repeat(Callable<T> call) throws Exception {
        List<T> results = new ArrayList<>();
        long begin = System.nanoTime();
        do {
            results.add(call.call());
        } while (System.nanoTime() - begin < timing.measured().toNanos());
        return results;
    }

    /** Waits until a count has reached the expected value. Throws if that takes too long. */
    void awaitCount(String what, long expected, Callable<Long> count) throws Exception {
        long begin = System.nanoTime();
        long found = count.call();
        while (found != expected
                && System.nanoTime() - begin < timing.patience().toNanos()) {
            Thread.sleep(POLL_MILLIS);
            found = count.call();
        }
        WrongResultException.expect(what, expected, found);
    }
}
