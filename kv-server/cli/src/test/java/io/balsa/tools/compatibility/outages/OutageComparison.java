package io.balsa.tools.compatibility.outages;

import io.balsa.testkit.compatibility.Build;
import io.balsa.testkit.compatibility.ClientLoader;
import io.balsa.tools.compatibility.outages.Figures.Figure;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.logging.LogManager;
import java.util.regex.Pattern;

/**
 * The entry point of {@code kv-server/compatibility outages}. The current client must stay within every limit, and the client of
 * 0.8.0, which is the control, must exceed one wherever {@link Row#failsTheControl} expects it.
 */
public final class OutageComparison {
    /** Rows that can run at the same time on two cores, on this many clusters. */
    private enum Phase {
        /** The election timeout outlasts short stalls, and leaves a waiter most of its 5 s. */
        RUNNING_CLUSTER(3, "--election-ms=1000-1500"),
        /** The restarts and the control's retries need so much CPU that they would disturb the other rows. */
        STOPPED_CLUSTER(3, "--election-ms=2000-3000"),
        /** The default timeouts shrink to these on a steady network. Longer ones would hide a slow client. */
        FAILOVER(1, "--preset=lan");

        final int clusters;
        final String timeouts;

        Phase(int clusters, String timeouts) {
            this.clusters = clusters;
            this.timeouts = timeouts;
        }

        static Phase of(Row row) {
            if (row.kind() == Row.Kind.PUT) {
                return FAILOVER;
            }
            return row.fault().stopsTheCluster() ? STOPPED_CLUSTER : RUNNING_CLUSTER;
        }
    }

    private static final String LINE = "%-48s%12s%12s%8s";

    private final Build server;
    private final Path work;
    private final List<ClientBuild> builds;
    private final boolean checksTimes;
    private final List<String> findings = new ArrayList<>();

    private OutageComparison(Build server, Path work, List<ClientBuild> builds, boolean checksTimes) {
        this.server = server;
        this.work = work;
        this.builds = builds;
        this.checksTimes = checksTimes;
    }

    /**
     * Prints the figures of each row, and exits with 1 if a check has failed.
     *
     * @param arguments a pattern for the rows' names, a working directory, the current jar, the control's name and jar, and
     *     {@code timed-outages} if exceeded times are failures too
     */
    public static void main(String[] arguments) throws Exception {
        Pattern pattern = Pattern.compile(arguments[0]);
        List<Row> rows = Row.all().stream()
                .filter(row -> pattern.matcher(row.name()).find())
                .toList();
        if (rows.isEmpty()) {
            System.err.println("no row matches '" + pattern + "'; the rows are:");
            Row.all().forEach(row -> System.err.println(row.name()));
            System.exit(2);
        }
        LogManager.getLogManager().reset(); // The clients' warnings would break up the table.
        Build.killServersOnExit();
        Path jar = Path.of(arguments[2]);
        OutageComparison comparison = new OutageComparison(
                Build.of("this build", jar),
                Path.of(arguments[1]),
                List.of(
                        new ClientBuild(arguments[3], ClientLoader.of(Path.of(arguments[4]), Application.class)),
                        new ClientBuild("current", ClientLoader.of(jar, Application.class))),
                arguments[5].equals("timed-outages"));
        for (Phase phase : Phase.values()) {
            comparison.run(rows.stream().filter(row -> Phase.of(row) == phase).toList(), phase);
        }
        comparison.findings.forEach(System.out::println);
        long failed = comparison.findings.stream()
                .filter(finding -> finding.startsWith("FAILED"))
                .count();
        System.out.println(rows.size() + " rows, " + failed + " checks failed");
        System.exit(failed == 0 ? 0 : 1);
    }

    private void run(List<Row> rows, Phase phase) throws Exception {
        Queue<Row> left = new ConcurrentLinkedQueue<>(rows);
        Callable<Boolean> worker = () -> {
            // Rows share a cluster, because starting one disturbs the others. One that throws leaves it in an unknown
            // state.
            for (Row row = left.poll(); row != null; row = left.poll()) {
                try (Servers servers = new Servers(server, work, row.name().replace('/', '-'), phase.timeouts)) {
                    for (; row != null; row = left.poll()) {
                        report(row, row.run(servers, builds));
                    }
                } catch (Exception | AssertionError failure) {
                    abort(String.valueOf(row), failure);
                }
            }
            return true;
        };
        ExecutorService threads = Executors.newFixedThreadPool(phase.clusters);
        for (Future<Boolean> done : threads.invokeAll(Collections.nCopies(phase.clusters, worker))) {
            done.get();
        }
        threads.shutdown();
    }

    private synchronized void abort(String row, Throwable failure) {
        failure.printStackTrace(System.out);
        findings.add("FAILED " + row + ": " + failure);
    }

    private synchronized void report(Row row, List<Figures> results) {
        Figures control = results.get(0);
        Figures current = results.get(1);
        System.out.println(
                LINE.formatted(row.name(), builds.get(0).name(), builds.get(1).name(), "limit"));
        for (int i = 0; i < current.all.size(); i++) {
            Figure figure = current.all.get(i);
            System.out.println(LINE.formatted(
                            "  " + figure.name(),
                            Figures.format(control.all.get(i).value()),
                            Figures.format(figure.value()),
                            Figures.format(figure.limit()))
                    .stripTrailing());
            if (figure.isMissed()) {
                findings.add((figure.isTime() && !checksTimes ? "SLOW " : "FAILED ") + row.name() + ": " + figure);
            }
        }
        if (row.failsTheControl() && control.missedCounts().isEmpty()) {
            findings.add("FAILED " + row.name() + ": the control has passed");
        }
    }
}
