package io.balsa.benchmarks.lock;

import io.balsa.benchmarks.cluster.BalsaOptions;
import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.EtcdServers;
import io.balsa.benchmarks.cluster.ServerKind;
import io.balsa.benchmarks.cluster.Tuning;
import io.balsa.benchmarks.cluster.ZooKeeperServers;
import io.balsa.benchmarks.report.Markdown;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command line of the measurement of locks and elections. */
@Command(
        name = "benchmarks/locks",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Measures lease renewals, lost locks and leadership handovers on local three-node clusters.")
public final class LockLoad implements Callable<Integer> {
    private static final long ETCD_QUOTA_BYTES = 8_000_000_000L;

    enum Test {
        /** A lease is renewed during a large delete. */
        DELETE,
        /** The leader's process is killed. */
        CRASH,
        MOVE,
        /** Locks are held under full load. */
        HOLD
    }

    @Option(
            names = "--systems",
            split = ",",
            defaultValue = "BALSA,ETCD,ZOOKEEPER",
            description = "Systems to measure.")
    private List<Recipe> systems = List.of();

    @Option(names = "--tests", split = ",", defaultValue = "DELETE,CRASH,HOLD", description = "Tests to run.")
    private List<Test> tests = List.of();

    @Option(names = "--locks", defaultValue = "10", description = "Number of locks in the tests crash and hold.")
    private int locks;

    @Option(
            names = "--ttl",
            defaultValue = "2",
            description = "Their TTL in seconds, or the nearest that the system grants.")
    private int ttl;

    @Option(names = "--tuning", defaultValue = "DEFAULT", description = "Server timeouts: ${COMPLETION-CANDIDATES}.")
    private Tuning tuning = Tuning.DEFAULT;

    @Option(names = "--seconds", defaultValue = "600", description = "Duration of the test hold.")
    private int seconds;

    @Option(names = "--delete-mib", defaultValue = "1000", description = "Total size of the deleted values.")
    private int deleteMib;

    @Option(
            names = "--window",
            defaultValue = "5",
            description = "Seconds of renewals in each phase of the test delete.")
    private int windowSeconds;

    @Mixin
    private BalsaOptions balsa = new BalsaOptions();

    @Option(
            names = "--zookeeper-jars",
            defaultValue = "benchmarks/target/zookeeper",
            description = "Directory with ZooKeeper's server jars.")
    private Path zooKeeperJars = Path.of("benchmarks/target/zookeeper");

    @Option(names = "--work-dir", defaultValue = "benchmarks/target/locks", description = "Directory for cluster data.")
    private Path work = Path.of("benchmarks/target/locks");

    /** The results by row and system. */
    private final Map<String, Map<Recipe, String>> rows = new LinkedHashMap<>();

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new LockLoad())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        int exitCode = 0;
        for (Recipe system : systems) {
            ServerKind servers = servers(system);
            String missing = servers.missing();
            if (missing != null) {
                System.err.println("SKIPPED: " + servers.name() + ": " + missing);
                continue;
            }
            add(system, "Version", servers.version());
            for (Test test : tests) {
                if (test == Test.MOVE && system != Recipe.BALSA) {
                    continue;
                }
                try (Cluster cluster = Cluster.start(servers, 3, tuning, work)) {
                    cluster.awaitAllServing();
                    measure(system, test, cluster);
                } catch (InterruptedException interrupted) {
                    throw interrupted;
                } catch (Exception failure) { // The client libraries declare Exception.
                    System.err.println("FAILED: " + servers.name() + ", " + test + ": " + failure);
                    exitCode = 1;
                }
            }
        }
        Markdown table = Markdown.table(cells("", system -> servers(system).name()));
        rows.forEach((name, values) -> table.row(cells(name, system -> values.getOrDefault(system, "not measured"))));
        System.out.print(table);
        return exitCode;
    }

    private void measure(Recipe system, Test test, Cluster cluster) throws Exception {
        Duration granted = Duration.ofSeconds(system.grantedSeconds(ttl, tuning));
        if (test != Test.DELETE) {
            add(system, "TTL, s", Long.toString(granted.toSeconds()));
        }
        LockTrial trial = new LockTrial(system, cluster, (row, value) -> add(system, row, value));
        switch (test) {
            case DELETE -> trial.delete(deleteMib, Duration.ofSeconds(windowSeconds));
            case CRASH -> trial.crash(locks, granted);
            case MOVE -> PlannedMoves.measure(cluster, granted, (row, value) -> add(system, row, value));
            case HOLD -> trial.hold(locks, granted, Duration.ofSeconds(seconds));
        }
    }

    private void add(Recipe system, String row, String value) {
        System.err.println(servers(system).name() + ": " + row + ": " + value);
        rows.computeIfAbsent(row, name -> new LinkedHashMap<>()).put(system, value);
    }

    private String[] cells(String first, Function<Recipe, String> others) {
        return Stream.concat(Stream.of(first), systems.stream().map(others)).toArray(String[]::new);
    }

    private ServerKind servers(Recipe system) {
        return switch (system) {
            case BALSA -> balsa.servers(List.of());
            case ETCD -> new EtcdServers(ETCD_QUOTA_BYTES);
            case ZOOKEEPER -> new ZooKeeperServers(zooKeeperJars, "java", "-Xmx" + (2_000 + 2 * deleteMib) + "m");
        };
    }
}
