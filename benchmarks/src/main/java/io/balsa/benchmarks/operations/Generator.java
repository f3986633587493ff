package io.balsa.benchmarks.operations;

import io.balsa.benchmarks.client.Retry;
import io.balsa.benchmarks.client.Store;
import io.balsa.benchmarks.client.Target;
import io.balsa.benchmarks.cluster.ChildJvm;
import io.balsa.benchmarks.load.Outcomes;
import io.balsa.benchmarks.operations.trial.Cli;
import io.balsa.benchmarks.operations.trial.Parallel;
import io.balsa.benchmarks.operations.trial.Trial;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The process that runs one system's clients, so that systems share no heap and no compiler profiles. It reads lines with
 * a row and a duration, and responds to each with a result or a failure.
 */
public final class Generator {
    private static final String RESULT = "result ";
    private static final String FAILURE = "failure ";
    private static final Duration LEAD_IN = Duration.ofMillis(200);

    private final Cli cli;
    private final List<Store> clients = new ArrayList<>();
    private int trials;

    private Generator(Cli cli) {
        this.cli = cli;
    }

    static Process start(Cli cli, @Nullable Path clientJar) throws IOException {
        return ChildJvm.start(
                List.of("-Xms1g", "-Xmx1g", "-XX:+UseParallelGC", "--enable-native-access=ALL-UNNAMED"),
                clientJar,
                Generator.class,
                Stream.concat(cli.target().arguments().stream(), Stream.of(cli.executable()))
                        .toList());
    }

    /** Lets a started process measure one round, and returns the result. Throws if a call or a check fails. */
    static double measure(Process process, Row row, Duration duration) throws IOException {
        process.outputWriter().append(row + " " + duration + "\n").flush();
        for (String line; (line = process.inputReader().readLine()) != null; ) {
            if (line.startsWith(RESULT)) {
                return Double.parseDouble(line.substring(RESULT.length()));
            }
            if (line.startsWith(FAILURE)) {
                throw new IOException(line.substring(FAILURE.length()));
            }
            System.err.println(line);
        }
        throw new IOException("the client's process has exited");
    }

    /** Runs the process, which exits at the end of its input. The arguments are those of a {@link Target}, and the command. */
    public static void main(String[] arguments) {
        Generator generator = new Generator(new Cli(List.of(arguments).getLast(), Target.parse(List.of(arguments))));
        try {
            for (String line; (line = IO.readln()) != null; ) {
                String[] words = line.split(" ", 2);
                IO.println(generator.respond(Row.named(words[0]), Duration.parse(words[1])));
            }
        } catch (Error fatal) {
            IO.println(FAILURE + fatal);
        } finally {
            Runtime.getRuntime().halt(0); // The libraries' threads would keep the process alive.
        }
    }

    private String respond(Row row, Duration duration) {
        try {
            resizeClients(row.operation().clients(row.size()));
            Trial.Timing timing = new Trial.Timing(LEAD_IN, duration, Store.TTL.dividedBy(2));
            return RESULT
                    + row.operation()
                            .measure(new Trial(cli, List.copyOf(clients), "trial-" + ++trials, row.size(), timing));
        } catch (Exception | LinkageError failure) { // The client libraries declare Exception.
            return FAILURE + Outcomes.reason(failure).replaceAll("\\R", " ");
        }
    }

    /** Opens or closes clients until there are this many. The others stay connected between rounds. */
    private void resizeClients(int count) throws Exception {
        List<Store> surplus = new ArrayList<>();
        while (clients.size() > count) {
            surplus.add(clients.removeLast());
        }
        Parallel.forEach(surplus.size(), number -> surplus.get(number).close());
        while (clients.size() < count) {
            clients.add(cli.target().connect());
            Retry.call(() -> clients.getLast().count("none"));
        }
    }
}
