package io.balsa.benchmarks.report;

import java.util.List;
import java.util.stream.Stream;

/** One round's samples of the time until a watcher or waiter learns of a change. */
public record WatchLatency(String system, String measurement, List<Double> millis) {
    /** Returns the medians over all rounds, with a row for each measurement and a column for each system. */
    static Markdown table(List<WatchLatency> rounds) {
        List<String> systems =
                rounds.stream().map(WatchLatency::system).distinct().toList();
        Markdown table = Markdown.table(
                Stream.concat(Stream.of("measurement"), systems.stream()).toArray(String[]::new));
        for (String name :
                rounds.stream().map(WatchLatency::measurement).distinct().toList()) {
            Stream<String> medians = systems.stream().map(system -> median(rounds, name, system));
            table.row(Stream.concat(Stream.of(name), medians).toArray(String[]::new));
        }
        return table;
    }

    private static String median(List<WatchLatency> rounds, String measurement, String system) {
        List<Double> samples = rounds.stream()
                .filter(round -> round.measurement.equals(measurement) && round.system.equals(system))
                .flatMap(round -> round.millis.stream())
                .toList();
        return Markdown.number(Spread.of(samples).median());
    }
}
