package io.balsa.benchmarks.report;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The table and the chart of one lifecycle workload. */
final class LifecycleReport {
    private static final int LATER_SECOND = 20;

    private final Map<String, List<Lifecycle>> bySystem;

    LifecycleReport(List<Lifecycle> runs) {
        bySystem = runs.stream()
                .collect(Collectors.groupingBy(Lifecycle::system, LinkedHashMap::new, Collectors.toList()));
    }

    Markdown table() {
        Markdown table = Markdown.table(cells("", bySystem.keySet().stream().map(SystemNames::of)));
        row(table, "Start to first write, s", Lifecycle::startSeconds);
        int seconds = bySystem.values().iterator().next().getFirst().light().seconds();
        lightRows(
                table,
                "first " + Math.min(seconds, Lifecycle.Light.EARLY_SECONDS),
                run -> run.light().early());
        if (seconds > Lifecycle.Light.RUNNING_SECOND) {
            lightRows(
                    table,
                    "after " + Lifecycle.Light.RUNNING_SECOND,
                    run -> run.light().running());
        }
        failureRow(table, "Light load", run -> run.light().failed());
        burstRows(table, "Burst", Lifecycle::first);
        burstRows(table, "Burst after failover", Lifecycle::afterFailover);
        return table;
    }

    private void lightRows(Markdown table, String period, Function<Lifecycle, Lifecycle.Medians> medians) {
        String name = "Light load, " + period + " s: ";
        row(table, name + "put, median ms", run -> medians.apply(run).putMillis());
        row(table, name + "get, median ms", run -> medians.apply(run).getMillis());
        row(
                table,
                name + "lock and unlock, median ms",
                run -> medians.apply(run).lockMillis());
    }

    private void burstRows(Markdown table, String name, Function<Lifecycle, Lifecycle.Burst> burst) {
        int lastWindow = burst.apply(bySystem.values().iterator().next().getFirst())
                        .completed()
                        .size()
                - Lifecycle.Burst.WINDOW_SECONDS;
        IntStream.of(0, Math.min(LATER_SECOND, lastWindow), lastWindow)
                .filter(second -> second >= 0)
                .distinct()
                .forEach(second -> row(
                        table,
                        name + ": ops/s from " + second + " s",
                        run -> burst.apply(run).perSecondFrom(second)));
        failureRow(table, name, run -> burst.apply(run).failed());
        row(
                table,
                name + ": compilation, % of CPU",
                run -> 100 * burst.apply(run).compilerShare());
    }

    private void row(Markdown table, String name, ToDoubleFunction<Lifecycle> figure) {
        table.row(cells(name, bySystem.values().stream().map(runs -> Markdown.spread(spread(runs, figure)))));
    }

    private void failureRow(Markdown table, String phase, ToLongFunction<Lifecycle> failed) {
        table.row(cells(phase + ": failed", bySystem.values().stream().map(runs -> Failures.sum(runs, failed))));
    }

    private static String[] cells(String first, Stream<String> others) {
        return Stream.concat(Stream.of(first), others).toArray(String[]::new);
    }

    /** Draws the two bursts end to end. The failover takes no space, so that the systems' curves align. */
    Plot plot() {
        Lifecycle any = bySystem.values().iterator().next().getFirst();
        Plot plot = Plot.overTime(
                (any.workload().endsWith("kubernetes") ? "A Kubernetes-like burst" : "A burst of puts and gets")
                        + " on a new cluster, and on its next leader",
                "seconds of load, without the outage",
                "operations/s");
        plot.mark("leader killed", any.first().completed().size() + 0.5);
        bySystem.forEach((system, runs) -> IntStream.range(0, timeline(any).size())
                .forEach(second -> {
                    double median =
                            spread(runs, run -> timeline(run).get(second)).median();
                    plot.add(system, second + 1, Spread.of(List.of(Math.max(1, median))));
                }));
        return plot;
    }

    private static List<Double> timeline(Lifecycle run) {
        return Stream.of(run.first(), run.afterFailover())
                .flatMap(burst -> burst.completed().stream())
                .map(Long::doubleValue)
                .toList();
    }

    private static Spread spread(List<Lifecycle> runs, ToDoubleFunction<Lifecycle> figure) {
        return Spread.of(runs.stream().map(figure::applyAsDouble).toList());
    }
}
