package io.balsa.benchmarks.report;

/** The results of one comparison as a single table, with fewer columns than in {@link Report}. */
public final class Summary {
    private static final double MIB = 1 << 20;

    private Summary() {}

    public static String of(Results results) {
        if (!results.outages().isEmpty()) {
            return FailOverTable.of(results.outages()).toString();
        }
        if (!results.figures().isEmpty()) {
            return FigureTable.of(results.figures()).toString();
        }
        if (!results.lifecycles().isEmpty()) {
            return new LifecycleReport(results.lifecycles()).table().toString();
        }
        Markdown table = Markdown.table(
                "Workload",
                "Callers",
                "System",
                "ops/s",
                "p50, ms",
                "p99, ms",
                "Longest, ms",
                "Anonymous MiB",
                "Disk KiB/op");
        results.cases()
                .forEach((of, rounds) -> table.row(
                        of.workload(),
                        Integer.toString(of.clients()),
                        SystemNames.of(of.system()),
                        Markdown.spread(
                                Results.spread(rounds, run -> run.result().donePerSecond())),
                        Report.median(rounds, run -> run.result().latencies().p50()),
                        Report.median(rounds, run -> run.result().latencies().p99()),
                        Report.median(rounds, run -> run.result().latencies().max()),
                        Report.median(rounds, run -> run.servers().anonymousBytes() / MIB),
                        Report.median(rounds, run -> run.writtenBytesPerOperation() / 1024)));
        return Failures.summary(results.runs(), Run::system, run -> run.result().failed()) + table;
    }
}
