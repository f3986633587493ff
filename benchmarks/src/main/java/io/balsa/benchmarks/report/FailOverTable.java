package io.balsa.benchmarks.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToIntFunction;

/** The table of failovers, with one row per system, timeout setting and fault. */
final class FailOverTable {
    private FailOverTable() {}

    static Markdown of(List<Outage> outages) {
        record Case(String system, String setting, String fault) {}
        Map<Case, List<Outage>> cases = new LinkedHashMap<>();
        for (Outage outage : outages) {
            cases.computeIfAbsent(new Case(outage.system(), outage.setting(), outage.fault()), key -> new ArrayList<>())
                    .add(outage);
        }
        Markdown table = Markdown.table(
                "system",
                "timeouts",
                "fault",
                "runs",
                "median",
                "min",
                "max",
                "slowest client, median",
                "writes",
                "lost");
        cases.forEach((of, rounds) -> {
            Spread gap = Spread.of(rounds.stream().map(Outage::gapMillis).toList());
            Spread slowest =
                    Spread.of(rounds.stream().map(Outage::slowestClientMillis).toList());
            table.row(
                    of.system(),
                    of.setting(),
                    of.fault(),
                    Integer.toString(rounds.size()),
                    Markdown.number(gap.median()),
                    Markdown.number(gap.least()),
                    Markdown.number(gap.greatest()),
                    Markdown.number(slowest.median()),
                    total(rounds, Outage::acknowledged),
                    total(rounds, Outage::lost));
        });
        return table;
    }

    private static String total(List<Outage> rounds, ToIntFunction<Outage> number) {
        return String.format(
                Locale.ROOT, "%,d", rounds.stream().mapToInt(number).sum());
    }
}
