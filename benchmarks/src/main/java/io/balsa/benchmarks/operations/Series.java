package io.balsa.benchmarks.operations;

import io.balsa.benchmarks.client.Protocol;
import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.Tuning;
import io.balsa.benchmarks.operations.trial.Cli;
import io.balsa.benchmarks.report.Figure;
import io.balsa.benchmarks.report.Markdown;
import io.balsa.benchmarks.report.Results;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Measures rows on one new cluster and client JVM per system. The systems take turns while the others idle. */
final class Series implements AutoCloseable {
    private static final int NODES = 3;

    private record Started(Contender system, Process generator) {}

    private final Results results;
    private final PrintStream console;
    private final List<Cluster> clusters = new ArrayList<>();
    private final List<Started> started = new ArrayList<>();

    Series(Results results, PrintStream console) {
        this.results = results;
        this.console = console;
    }

    void start(Contender system, Path work) throws IOException {
        Cluster cluster = Cluster.start(system.servers(), NODES, Tuning.DEFAULT, work);
        clusters.add(cluster);
        cluster.awaitAllServing();
        started.add(new Started(
                system, Generator.start(new Cli(system.command(), system.target(cluster)), system.clientJar())));
    }

    /** Runs a row without recording it. etcd gets half the time, because only its client has code to compile. */
    void warmUp(Row row, Duration duration) {
        for (Started each : supporting(row)) {
            boolean isShort = each.system.protocol() == Protocol.ETCD && !row.isCold();
            run(each, row.forWarmUp(), "warm-up", isShort ? duration.dividedBy(2) : duration);
        }
    }

    /** Records the rounds of a row. The order of the systems rotates between rounds. */
    void measure(Row row, int rounds, Duration duration) {
        List<Started> order = new ArrayList<>(supporting(row));
        for (int round = 1; round <= rounds; round++) {
            for (Started each : order) {
                double value = run(each, row, "round " + round, duration);
                results.add(new Figure(
                        row.toString(), row.title(), row.operation().unit(), each.system.name(), round, value));
            }
            Collections.rotate(order, -1);
        }
    }

    private List<Started> supporting(Row row) {
        return started.stream()
                .filter(each -> row.operation().isSupportedBy(each.system.protocol()))
                .toList();
    }

    /** Returns the result of one round, or records its failure and returns NaN. */
    private double run(Started each, Row row, String round, Duration duration) {
        String what = row + ", " + each.system.name() + ", " + round;
        try {
            double value = Generator.measure(each.generator, row, duration);
            console.println(
                    what + ": " + Markdown.number(value) + " " + row.operation().unit());
            return value;
        } catch (IOException failure) {
            results.fail(what + " failed: " + failure.getMessage());
            console.println("FAILED: " + what + ": " + failure.getMessage());
            return Double.NaN;
        }
    }

    @Override
    public void close() throws IOException {
        started.forEach(each -> each.generator.destroyForcibly().onExit().join());
        for (Cluster cluster : clusters) {
            cluster.close();
        }
    }
}
