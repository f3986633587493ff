package io.balsa.benchmarks.slow;

import io.balsa.benchmarks.light.Sample.Outcome;
import io.balsa.benchmarks.light.Sample.Series;
import io.balsa.benchmarks.report.Markdown;
import io.balsa.benchmarks.report.Plot;
import io.balsa.benchmarks.report.Spread;
import io.balsa.benchmarks.slow.Target.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Writes the tables and charts for a set of trials. */
final class SlowReport {
    private static final double CHART_INTERVAL_SECONDS = 0.5;
    private static final double CHART_POINTS_MAX = 60;

    private final List<Trial> trials;

    SlowReport(List<Trial> trials) {
        this.trials = trials;
    }

    void write(Path file) throws IOException {
        Markdown summary = Markdown.table("fault", "system", "runs that met all targets");
        StringBuilder sections = new StringBuilder();
        for (Fault fault : Fault.values()) {
            Map<String, List<Trial>> bySystem = trials.stream()
                    .filter(trial -> trial.fault() == fault)
                    .collect(Collectors.groupingBy(Trial::system, TreeMap::new, Collectors.toList()));
            if (bySystem.isEmpty()) {
                continue;
            }
            bySystem.forEach((system, runs) -> summary.row(
                    fault.title,
                    system,
                    runs.stream().filter(run -> unmet(run).isEmpty()).count() + " of " + runs.size()));
            String chart = fault + ".svg";
            Files.writeString(file.resolveSibling(chart), chart(fault, bySystem));
            sections.append(
                    "\n## " + fault.title + "\n\n![Put latency over time](" + chart + ")\n\n" + table(bySystem));
        }
        Files.writeString(
                file,
                "# Slow and hung servers\n\nPairs of times and shares are for puts / gets. `benchmarks/README.md` defines the columns and targets.\n\n"
                        + summary + sections + "\n## Setup\n\n" + setups());
    }

    private String setups() {
        return trials.stream()
                .map(trial -> "- " + trial.system() + ": " + trial.setup() + fullLoad(trial) + "\n")
                .distinct()
                .collect(Collectors.joining());
    }

    private static String fullLoad(Trial trial) {
        return trial.fault() == Fault.FULL_LOAD
                ? "; full load: " + trial.fullLoadPuts() / trial.seconds() + " puts/s"
                : "";
    }

    private Markdown table(Map<String, List<Trial>> bySystem) {
        Markdown table = Markdown.table(
                "system",
                "run",
                "duration s",
                "healthy ms",
                "fault ms",
                "final p90 ms",
                "delayed %",
                "handover s",
                "before handover ms",
                "recovery s",
                "failed / unknown",
                "5 s / 15 s locks lost",
                "staleness ms",
                "caches current s",
                "leader changes / transfers",
                "targets");
        for (List<Trial> runs : bySystem.values()) {
            for (int i = 0; i < runs.size(); i++) {
                addRow(table, runs.get(i), i + 1);
            }
        }
        return table;
    }

    private void addRow(Markdown table, Trial trial, int run) {
        Analysis analysis = new Analysis(trial);
        Counts counts = trial.counts();
        table.row(
                trial.system(),
                Integer.toString(run),
                Integer.toString(trial.seconds()),
                putsAndGets(analysis::healthyMedian),
                putsAndGets(analysis::faultMedian),
                putsAndGets(analysis::finalP90),
                putsAndGets(analysis::delayedPercent),
                number(trial.handoverSeconds()),
                putsAndGets(analysis::medianBeforeHandover),
                putsAndGets(analysis::recoverySeconds),
                analysis.calls(Outcome.FAILED) + " / " + analysis.calls(Outcome.UNKNOWN),
                counts.shortLocksLost() + " / " + counts.longLocksLost(),
                number(analysis.maxStalenessMillis()),
                number(analysis.cacheRecoverySeconds()),
                counts.leaderChanges() + " / " + counts.transfers(),
                verdict(trial));
    }

    /** Returns "met", or the targets that were not. */
    String verdict(Trial trial) {
        List<String> unmet = unmet(trial);
        return unmet.isEmpty() ? "met" : String.join("; ", unmet);
    }

    private List<String> unmet(Trial trial) {
        return Target.check(trial, trials).stream()
                .filter(target -> target.verdict() != Verdict.MET)
                .map(target -> (target.verdict() == Verdict.MISSED ? "missed: " : "not measured: ") + target.name())
                .toList();
    }

    private static String putsAndGets(ToDoubleFunction<Series> figure) {
        return number(figure.applyAsDouble(Series.PUT)) + " / " + number(figure.applyAsDouble(Series.GET));
    }

    private static String number(double value) {
        return Double.isInfinite(value) ? "none" : String.format(Locale.ROOT, value >= 100 ? "%,.0f" : "%.1f", value);
    }

    private static String chart(Fault fault, Map<String, List<Trial>> bySystem) {
        boolean repeated = bySystem.values().stream().anyMatch(runs -> runs.size() > 1);
        String axis = "seconds since the start" + (repeated ? "; bars show the range of the runs" : "");
        Plot plot = Plot.overTime(fault.title, axis, "median put latency, ms");
        bySystem.forEach((system, runs) -> {
            double interval = Math.max(CHART_INTERVAL_SECONDS, runs.getFirst().seconds() / CHART_POINTS_MAX);
            Map<Double, List<Double>> medians = new TreeMap<>();
            for (Trial run : runs) {
                new Analysis(run)
                        .timeline(Series.PUT, interval)
                        .forEach((time, median) -> medians.computeIfAbsent(time, key -> new ArrayList<>())
                                .add(median));
            }
            medians.forEach((time, values) -> plot.add(system, time, Spread.of(values)));
        });
        return plot.svg();
    }
}
