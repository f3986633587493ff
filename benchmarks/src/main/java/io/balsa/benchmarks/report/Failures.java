package io.balsa.benchmarks.report;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Reports failed operations as sums, because a median would hide a round in which they occurred. */
final class Failures {
    private Failures() {}

    static <T> String sum(List<T> rounds, ToLongFunction<T> failed) {
        return Long.toString(rounds.stream().mapToLong(failed).sum());
    }

    /** Returns the paragraph that stands above the table of these rounds. */
    static <T> String summary(List<T> rounds, Function<T, String> system, ToLongFunction<T> failed) {
        Map<String, Long> bySystem = rounds.stream()
                .filter(round -> failed.applyAsLong(round) > 0)
                .collect(Collectors.groupingBy(system, TreeMap::new, Collectors.summingLong(failed)));
        String counts = bySystem.entrySet().stream()
                .map(count -> count.getValue() + " on " + count.getKey())
                .collect(Collectors.joining(", "));
        return (counts.isEmpty() ? "No operation failed." : "**Operations failed: " + counts + ".**")
                + " Failures are summed over all rounds; the other figures are medians.\n\n";
    }
}
