package io.balsa.benchmarks.elections;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The command line of the comparison of leader election algorithms. */
@Command(
        name = "benchmarks/run elections",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Compares leader election algorithms under identical faults in a deterministic network" + " simulation.",
            "Without options, prints the tables in docs/internals/election-algorithms.md."
        },
        footer = {
            "",
            "Examples:",
            "  benchmarks/run elections --algorithm raft,bully --scenario partition,pause",
            "  benchmarks/run elections --scenario crash --nodes 3,5,9,25 --seeds 200",
            "  benchmarks/run elections --algorithm bully --scenario partition --seed 7",
            "  benchmarks/run elections --algorithm bully --scenario pause --seed 7 --svg out.svg"
        })
public final class Elections implements Callable<Integer> {
    private static final int NODES_MIN = 3;
    private static final int NODES_MAX = 31;
    private static final int SEEDS_MAX = 1_000_000;

    @Spec
    @SuppressWarnings("NullAway.Init") // Set by picocli.
    private CommandSpec spec;

    @Option(
            names = "--algorithm",
            split = ",",
            paramLabel = "NAME",
            description = "One or more of: ${COMPLETION-CANDIDATES}. Default: all")
    private List<Algorithm> algorithms = List.of(Algorithm.values());

    @Option(
            names = "--scenario",
            split = ",",
            paramLabel = "NAME",
            description = "One or more of: ${COMPLETION-CANDIDATES}. Default: all")
    private List<Scenario> scenarios = List.of(Scenario.values());

    @Option(
            names = "--nodes",
            split = ",",
            paramLabel = "N",
            description = "Cluster sizes to compare, from 3 to 31. Default: 5")
    private List<Integer> nodes = List.of(5);

    @Option(
            names = "--seeds",
            defaultValue = "1000",
            paramLabel = "N",
            description = "Number of runs for each algorithm and scenario. Default: ${DEFAULT-VALUE}")
    private int seeds;

    @Option(
            names = "--from",
            defaultValue = "1",
            paramLabel = "SEED",
            description = "First seed. Default: ${DEFAULT-VALUE}")
    private long from;

    @Option(
            names = "--csv",
            paramLabel = "FILE",
            description = "Also write the medians, worst cases and their seeds to this file.")
    private @Nullable Path csv;

    @Option(
            names = "--seed",
            paramLabel = "SEED",
            description = "Run a single seed of one algorithm and scenario, and print its events.")
    private @Nullable Long seed;

    @Option(
            names = "--svg",
            paramLabel = "FILE",
            description = "With --seed, write a sequence diagram to this file instead.")
    private @Nullable Path svg;

    public static void main(String[] arguments) {
        System.exit(run(arguments));
    }

    /** Runs the command and returns its exit code, which is 2 for a usage error. */
    static int run(String... arguments) {
        return commandLine().execute(arguments);
    }

    static CommandLine commandLine() {
        return new CommandLine(new Elections())
                .registerConverter(Algorithm.class, name -> named(name, Algorithm.values()))
                .registerConverter(Scenario.class, name -> named(name, Scenario.values()))
                .setParameterExceptionHandler((wrong, arguments) -> printError(wrong.getCommandLine(), wrong, 2))
                .setExecutionExceptionHandler((failure, command, arguments) -> {
                    if (failure instanceof IOException) {
                        return printError(command, new IOException("cannot write " + failure.getMessage(), failure), 1);
                    }
                    throw failure;
                });
    }

    private static int printError(CommandLine command, Exception why, int exitCode) {
        command.getErr().println("benchmarks/run elections: " + why.getMessage() + "\nSee --help.");
        return exitCode;
    }

    private static <T> T named(String name, T[] all) {
        for (T one : all) {
            if (one.toString().equalsIgnoreCase(name)) {
                return one;
            }
        }
        throw new TypeConversionException("unknown value '" + name + "'; expected one of " + Arrays.toString(all));
    }

    @Override
    public Integer call() throws IOException {
        for (int number : nodes) {
            check(number >= NODES_MIN && number <= NODES_MAX, "--nodes must be between 3 and 31, not " + number);
        }
        check(seeds >= 1 && seeds <= SEEDS_MAX, "--seeds must be between 1 and 1000000, not " + seeds);
        PrintWriter out = spec.commandLine().getOut();
        if (seed != null) {
            check(
                    algorithms.size() == 1 && scenarios.size() == 1 && nodes.size() == 1,
                    "--seed requires one --algorithm, one --scenario and at most one --nodes");
            check(csv == null, "--csv cannot be combined with --seed");
            printTrace(out, algorithms.getFirst(), scenarios.getFirst(), nodes.getFirst(), seed);
        } else {
            check(svg == null, "--svg requires --seed");
            compare(out);
        }
        out.flush();
        return 0;
    }

    private void check(boolean valid, String message) {
        if (!valid) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    private void printTrace(PrintWriter out, Algorithm algorithm, Scenario scenario, int size, long number)
            throws IOException {
        Recording recording = new Recording();
        Findings findings = new World(algorithm, scenario, size, number, recording).run();
        if (svg == null) {
            out.println(algorithm.description() + ": " + scenario.description());
            out.print(recording);
        } else {
            String command = "benchmarks/run elections --algorithm " + algorithm + " --scenario " + scenario
                    + " --seed " + number + (size == 5 ? "" : " --nodes " + size);
            String title = algorithm.description() + ": " + scenario.description();
            Files.writeString(svg, new Picture(title, command, size, recording).svg());
        }
        for (Measure measure : Measure.values()) {
            out.printf("%-36s %,d%n", measure.toString().replace('_', ' '), measure.of(findings));
        }
    }

    private void compare(PrintWriter out) throws IOException {
        List<Tally> tallies = new ArrayList<>();
        for (Algorithm algorithm : algorithms) {
            for (int size : nodes) {
                for (Scenario scenario : scenarios) {
                    tallies.add(Tally.of(algorithm, scenario, size, from, seeds));
                }
            }
            spec.commandLine().getErr().println("done: " + algorithm);
        }
        Report report = new Report(tallies);
        out.print(report.tables());
        if (csv != null) {
            Files.writeString(csv, report.csv());
        }
    }
}
