package io.balsa.benchmarks.load;

import java.util.HashMap;
import java.util.Map;

/**
 * The result of one load.
 *
 * @param seconds the duration of the recording
 * @param done the number of successful operations
 * @param conflicts the number of operations whose condition did not hold
 * @param failures the number of failed operations by reason, including those before and after the recording
 */
public record LoadResult(double seconds, long done, long conflicts, Map<String, Long> failures, Latencies latencies) {
    public LoadResult {
        failures = Map.copyOf(failures);
    }

    public LoadResult plusFailures(Map<String, Long> more) {
        Map<String, Long> sum = new HashMap<>(failures);
        more.forEach((reason, count) -> sum.merge(reason, count, Long::sum));
        return new LoadResult(seconds, done, conflicts, sum, latencies);
    }

    public double donePerSecond() {
        return done / seconds;
    }

    /** Returns the number of completed operations, including conflicts. */
    public long answered() {
        return done + conflicts;
    }

    public long failed() {
        return failures.values().stream().mapToLong(Long::longValue).sum();
    }
}
