package io.balsa.benchmarks.mainreport;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.balsa.benchmarks.compare.Compare;
import io.balsa.benchmarks.fleet.FleetLoad;
import io.balsa.benchmarks.operations.Operations;
import io.balsa.benchmarks.report.Comparison;
import io.balsa.benchmarks.report.Machine;
import io.balsa.benchmarks.report.Results;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the comparison of each {@link Section}, and writes them as one report. */
@Command(
        name = "benchmarks/run main-report",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description =
                "Measures Balsa beside etcd and ZooKeeper, and writes the main report. Fails if Balsa loses a write,"
                        + " or if one of its operations fails without an injected fault.")
public final class MainReport implements Callable<Integer> {
    private static final String DATA = "results/data/";

    @Option(names = "--out", description = "Output directory. Use benchmarks to replace the published report.")
    private Path out = Path.of("benchmarks/target/main-report");

    @Option(
            names = "--sections",
            split = ",",
            description = "Sections to measure. RESULTS.md is replaced, and then has only these sections.")
    private List<Section> sections = List.of(Section.values());

    @Option(names = "--work-dir", description = "Directory for cluster data, and for each section's full tables.")
    private Path work = Path.of("benchmarks/target/compare");

    @Option(names = "--balsa-jar", description = "Balsa's server jar.")
    private Path balsaJar = Path.of("kv-server/target/kv-server.jar");

    @Option(
            names = "--balsa-java-opts",
            description = "JVM flags for Balsa. The script defaults to the launcher's flags.")
    private String balsaJavaOptions = "";

    private final PrintStream console;
    private final List<String> problems = new ArrayList<>();

    MainReport(PrintStream console) {
        this.console = console;
    }

    public static void main(String... arguments) {
        System.exit(new CommandLine(new MainReport(System.out)).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Map<Section, Comparison> comparisons = new EnumMap<>(Section.class);
        sections.forEach(section -> comparisons.put(section, comparison(section)));
        comparisons.values().forEach(compare -> problems.addAll(compare.missing()));
        if (problems.isEmpty()) {
            measure(comparisons);
        }
        problems.stream().distinct().forEach(problem -> console.println("FAILED: " + problem));
        return problems.isEmpty() ? 0 : 1;
    }

    private Comparison comparison(Section section) {
        List<String> arguments = new ArrayList<>(List.of(section.arguments.split(" ")));
        arguments.addAll(List.of(
                "--out=" + work.resolve(section.toString()),
                "--work-dir=" + work,
                "--balsa-java-opts",
                balsaJavaOptions));
        arguments.add(section.tool.jarOption + "=" + balsaJar);
        return switch (section.tool) {
            case COMPARE -> Compare.of(console, arguments);
            case OPERATIONS -> Operations.of(console, arguments);
            case FLEET -> FleetLoad.of(arguments);
        };
    }

    void measure(Map<Section, Comparison> comparisons) throws IOException, InterruptedException {
        long start = System.nanoTime();
        if (comparisons.size() < Section.values().length && Files.exists(out.resolve("RESULTS.md"))) {
            console.println(
                    "WARNING: " + out.resolve("RESULTS.md") + " will be replaced, and then have only the sections "
                            + comparisons.keySet() + ". To keep it, press Ctrl-C and choose another --out.");
        }
        Files.createDirectories(out.resolve(DATA));
        List<String> machine = Machine.describe(Files.createDirectories(work));
        StringBuilder text = new StringBuilder("""
                # Balsa compared with etcd and ZooKeeper

                `benchmarks/run main-report` wrote this page in one run. Three servers and the load generator share
                [one machine](#machine-and-versions). Its speed varies from minute to minute, so compare figures only within a table.
                Figures are medians, with the range in parentheses. Memory and disk writes are totals of the three servers. See also the
                [column definitions](README.md#columns) and the [other reports](README.md#results).
                """);
        Map<String, String> versions = new TreeMap<>();
        for (Map.Entry<Section, Comparison> each : comparisons.entrySet()) {
            Section section = each.getKey();
            Comparison compare = each.getValue();
            console.println("== " + section.title);
            compare.call(); // Its status is ignored, because a fleet's losses are results to publish.
            compare.versions().forEach(line -> versions.putIfAbsent(line.substring(0, line.indexOf(' ')), line));
            text.append(publish(section, compare));
            Files.writeString(
                    out.resolve("RESULTS.md"),
                    text + "\n## Machine and versions\n\n" + bullets(machine) + bullets(versions.values()));
            console.println("Wrote " + out.resolve("RESULTS.md") + " after "
                    + Duration.ofNanos(System.nanoTime() - start).toMinutes() + " minutes");
        }
    }

    private static String bullets(Collection<String> lines) {
        return lines.stream().map(line -> "- " + line + "\n").collect(Collectors.joining());
    }

    /** Copies a section's files into the report, notes its problems, and returns its text. */
    private String publish(Section section, Comparison compare) throws IOException {
        Results results = compare.results();
        Path files = work.resolve(section.toString()).resolve("results");
        String runs = DATA + section + ".csv";
        Files.copy(files.resolve(section.runs), out.resolve(runs), REPLACE_EXISTING);
        List<String> paragraphs = new ArrayList<>(List.of("## " + section.title, section.introduction));
        for (String problem : problemsOf(results)) {
            problems.add(section.title + ": " + problem);
            paragraphs.add("**Failed: " + problem + ".**");
        }
        if (!section.chart.isEmpty() && !results.hasFailed()) {
            Files.copy(files.resolve(section.chart), out.resolve(DATA + section.chart), REPLACE_EXISTING);
            paragraphs.add("![" + section.title + "](" + DATA + section.chart + ")");
        }
        paragraphs.add(compare.summary().strip());
        paragraphs.add("[All runs](" + runs + ") of `" + section.tool.program + " " + section.arguments + "`.");
        return "\n" + String.join("\n\n", paragraphs) + "\n";
    }

    static List<String> problemsOf(Results results) {
        List<String> problems = new ArrayList<>(results.hasFailed() ? results.notes() : List.of());
        if (results.balsaFailures() > 0) {
            problems.add(results.balsaFailures() + " of Balsa's operations failed or were lost");
        }
        return problems;
    }
}
