package io.balsa.benchmarks.elections;

import io.balsa.benchmarks.report.Markdown;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/** Formats the results as Markdown tables or CSV. */
final class Report {
    private final List<Tally> tallies;

    /** Creates a report from one tally per algorithm, scenario and cluster size. */
    Report(List<Tally> tallies) {
        this.tallies = tallies;
    }

    /** Returns Markdown tables with a column per cluster size if there are several, and otherwise per scenario. */
    String tables() {
        return has(Tally::nodes) > 1 ? byNodes() : byScenario();
    }

    private long has(Function<Tally, Object> what) {
        return tallies.stream().map(what).distinct().count();
    }

    private String byScenario() {
        Function<Tally, String> scenario = tally -> tally.scenario().toString();
        return "Longest time without a single accepted leader, in seconds: median / worst, " + seeds() + "\n\n"
                + table(scenario, tally -> seconds(tally, Measure.WAIT_MICROS))
                + "\nTime with multiple leaders, in seconds: median / worst; 0 means never\n\n"
                + table(scenario, tally -> seconds(tally, Measure.TWO_LEADERS_MICROS))
                + "\nAll scenarios combined; messages per election are measured after a crash\n\n" + sums();
    }

    private String byNodes() {
        StringBuilder text = new StringBuilder();
        for (Scenario scenario : Scenario.values()) {
            List<Tally> its = tallies.stream()
                    .filter(tally -> tally.scenario() == scenario)
                    .toList();
            if (!its.isEmpty()) {
                Report one = new Report(its);
                Function<Tally, String> nodes = tally -> tally.nodes() + " nodes";
                text.append("Messages, when " + scenario.description() + ": median / worst, " + seeds() + "\n\n")
                        .append(one.table(nodes, Report::messages))
                        .append("\nLongest time without a single accepted leader, in seconds\n\n")
                        .append(one.table(nodes, tally -> seconds(tally, Measure.WAIT_MICROS)))
                        .append('\n');
            }
        }
        return text.toString();
    }

    private String seeds() {
        return String.format(
                Locale.ROOT, "%,d seeds each", tallies.getFirst().findings().size());
    }

    /** Returns a table with one row per algorithm. */
    private String table(Function<Tally, String> column, Function<Tally, String> cell) {
        Stream<String> columns = tallies.stream().map(column).distinct();
        Markdown table =
                Markdown.table(Stream.concat(Stream.of("algorithm"), columns).toArray(String[]::new));
        for (Algorithm algorithm : Algorithm.values()) {
            List<Tally> its = of(algorithm);
            if (!its.isEmpty()) {
                table.row(Stream.concat(
                                Stream.of(algorithm.toString()), its.stream().map(cell))
                        .toArray(String[]::new));
            }
        }
        return table.toString();
    }

    private List<Tally> of(Algorithm algorithm) {
        return tallies.stream().filter(tally -> tally.algorithm() == algorithm).toList();
    }

    private String sums() {
        Markdown table = Markdown.table(
                "algorithm",
                "runs with stale writes",
                "with fencing",
                "seconds without a leader",
                "failed campaigns",
                "messages per election",
                "messages/s when idle");
        for (Algorithm algorithm : Algorithm.values()) {
            List<Tally> its = of(algorithm);
            if (!its.isEmpty()) {
                Tally all = all(its);
                Tally election = its.getFirst();
                table.row(
                        algorithm.toString(),
                        all.percentWith(Measure.OLD_ORDERS_DONE) + " %",
                        algorithm.hasFence()
                                ? all.percentWith(Measure.OLD_ORDERS_DONE_IN_SPITE_OF_FENCE) + " %"
                                : "no token",
                        String.format(Locale.ROOT, "%.1f", all.mean(Measure.WITHOUT_LEADER_MICROS) / World.SECOND),
                        String.format(Locale.ROOT, "%.1f", all.mean(Measure.VAIN_CALLS)),
                        election.scenario() == Scenario.CRASH ? messages(election) : "–",
                        String.valueOf(all.median(Measure.IDLE_MESSAGES_PER_SECOND)));
            }
        }
        return table.toString();
    }

    private static Tally all(List<Tally> some) {
        Tally first = some.getFirst();
        List<Findings> findings = new ArrayList<>();
        some.forEach(tally -> findings.addAll(tally.findings()));
        return new Tally(first.algorithm(), first.scenario(), first.nodes(), first.firstSeed(), findings);
    }

    private static String messages(Tally tally) {
        return String.format(Locale.ROOT, "%,d / %,d", tally.median(Measure.MESSAGES), tally.worst(Measure.MESSAGES));
    }

    private static String seconds(Tally tally, Measure measure) {
        return seconds(tally.median(measure)) + " / " + seconds(tally.worst(measure));
    }

    /** Formats a duration. "0" means that it never happened, and "0.0" that it was too short to show. */
    private static String seconds(long micros) {
        return micros == 0 ? "0" : String.format(Locale.ROOT, "%.1f", (double) micros / World.SECOND);
    }

    /** Returns one line per algorithm, scenario and cluster size, including the seed of each worst case. */
    String csv() {
        StringBuilder csv = new StringBuilder("algorithm,scenario,nodes,seeds,first_seed");
        for (Measure measure : Measure.values()) {
            csv.append(String.format(Locale.ROOT, ",%s_median,%s_worst,%s_worst_seed", measure, measure, measure));
        }
        for (Tally tally : tallies) {
            csv.append('\n')
                    .append(tally.algorithm() + "," + tally.scenario() + "," + tally.nodes() + ","
                            + tally.findings().size() + "," + tally.firstSeed());
            for (Measure measure : Measure.values()) {
                csv.append("," + tally.median(measure) + "," + tally.worst(measure) + "," + tally.seedOfWorst(measure));
            }
        }
        return csv.append('\n').toString();
    }
}
