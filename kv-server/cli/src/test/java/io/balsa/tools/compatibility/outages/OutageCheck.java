package io.balsa.tools.compatibility.outages;

import io.balsa.testkit.compatibility.Build;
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

/** The entry point of {@code kv-server/compatibility outages}. The Java client must stay within every limit. */
public final class OutageCheck {
    /** Rows that can run at the same time on two cores, on this many clusters. */
    private enum Phase {
        /** The election timeout outlasts short stalls, and leaves a waiter most of its 5 s. */
        RUNNING_CLUSTER(3, "--election-ms=1000-1500"),
        /** The restarts need so much CPU that they would disturb the other rows. */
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

    private static final String LINE = "%-48s%12s%8s";

    private final Build server;
    private final Path work;
    private final boolean checksTimes;
    private final List<String> findings = new ArrayList<>();

    private OutageCheck(Build server, Path work, boolean checksTimes) {
        this.server = server;
        this.work = work;
        this.checksTimes = checksTimes;
    }

    /**
     * Prints the figures of each row, and exits with 1 if a check has failed.
     *
     * @param arguments a pattern for the rows' names, a working directory, the current jar, and {@code timed-outages} if exceeded times are failures too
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
        OutageCheck check = new OutageCheck(
                Build.of("this build", Path.of(arguments[2])),
                Path.of(arguments[1]),
                arguments[3].equals("timed-outages"));
        for (Phase phase : Phase.values()) {
            check.run(rows.stream().filter(row -> Phase.of(row) == phase).toList(), phase);
        }
        check.findings.forEach(System.out::println);
        long failed = check.findings.stream()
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
                try (FaultInjector faults =
                        new FaultInjector(server, work.resolve(row.name().replace('/', '-')), phase.timeouts)) {
                    for (; row != null; row = left.poll()) {
                        report(row, row.run(faults));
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

    private synchronized void report(Row row, Figures figures) {
        System.out.println(LINE.formatted(row.name(), "measured", "limit"));
        for (Figure figure : figures.all) {
            System.out.println(
                    LINE.formatted("  " + figure.name(), Figures.format(figure.value()), Figures.format(figure.limit()))
                            .stripTrailing());
            if (figure.isMissed()) {
                findings.add((figure.isTime() && !checksTimes ? "SLOW " : "FAILED ") + row.name() + ": " + figure);
            }
        }
    }
}
