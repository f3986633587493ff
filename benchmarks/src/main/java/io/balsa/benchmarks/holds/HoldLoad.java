package io.balsa.benchmarks.holds;

import io.balsa.benchmarks.client.Adapter;
import io.balsa.benchmarks.client.Store;
import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.BalsaOptions;
import io.balsa.benchmarks.cluster.BalsaServers;
import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.EtcdServers;
import io.balsa.benchmarks.cluster.ServerKind;
import io.balsa.benchmarks.cluster.Tuning;
import io.balsa.benchmarks.cluster.ZooKeeperServers;
import io.balsa.benchmarks.holds.ClientProcess.Request;
import io.balsa.benchmarks.report.Markdown;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command line of the measurement of many holds. */
@Command(
        name = "benchmarks/run holds",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Measures one client with many locks, registrations or waits on local three-node clusters. Exits"
                + " with 1 if a system is missing, or if its servers do not have the expected keys and locks.")
public final class HoldLoad implements Callable<Integer> {
    /** The benchmark's own clients do not renew during a measurement. ZooKeeper grants less, but logs no renewals. */
    private static final Duration LONG_TTL = Duration.ofHours(1);

    @Option(
            names = "--systems",
            split = ",",
            defaultValue = "BALSA,ETCD,ZOOKEEPER",
            description = "Systems to measure. OTHER is another build of Balsa.")
    private List<Library> systems = List.of();

    @Option(
            names = "--holds",
            split = ",",
            defaultValue = "LOCKS,REGISTRATIONS,WAITS,CANDIDATES",
            description = "What the client takes.")
    private List<Hold> holds = List.of();

    @Option(names = "--count", defaultValue = "1000", description = "How many of them it takes.")
    private int count;

    @Option(names = "--rounds", defaultValue = "4", description = "How often it takes them.")
    private int rounds;

    @Option(names = "--settle", defaultValue = "45", description = "Seconds in which surplus connections close.")
    private int settleSeconds;

    @Option(names = "--seconds", defaultValue = "15", description = "Duration of the idle measurement.")
    private int seconds;

    @Mixin
    private BalsaOptions balsa = new BalsaOptions();

    @Option(names = "--other-balsa-jar", description = "Server jar of the system OTHER.")
    private Path otherJar = Path.of("other.jar");

    @Option(names = "--other-client-jar", description = "Its client, instead of the one in its server jar.")
    private @Nullable Path otherClientJar;

    @Option(names = "--other-balsa-java-opts", split = " ", description = "JVM flags for its servers.")
    private List<String> otherJavaOptions = new ArrayList<>();

    @Option(names = "--zookeeper-jars", description = "Directory with ZooKeeper's server jars.")
    private Path zooKeeperJars = Path.of("benchmarks/target/zookeeper");

    @Option(names = "--work-dir", description = "Directory for cluster data.")
    private Path work = Path.of("benchmarks/target/holds");

    /** The results by row and system. */
    private final Map<String, Map<Library, String>> rows = new LinkedHashMap<>();

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new HoldLoad())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        boolean hasPassed = true;
        for (Library system : systems) {
            String missing = missing(system);
            if (missing != null) {
                System.err.println("FAILED: " + servers(system).name() + ": " + missing);
                hasPassed = false;
                continue;
            }
            try (Cluster cluster = Cluster.start(servers(system), 3, Tuning.DEFAULT, work)) {
                cluster.awaitAllServing();
                for (Hold hold : holds) {
                    measure(system, cluster, hold);
                }
            } catch (InterruptedException interrupted) {
                throw interrupted;
            } catch (Exception failure) { // The client libraries declare Exception.
                System.err.println("FAILED: " + servers(system).name() + ": " + failure);
                hasPassed = false;
            }
        }
        Markdown table = Markdown.table(cells("", system -> servers(system).name()));
        rows.forEach((name, values) -> table.row(cells(name, system -> values.getOrDefault(system, "–"))));
        System.out.print(table);
        return hasPassed ? 0 : 1;
    }

    private void measure(Library system, Cluster cluster, Hold hold) throws Exception {
        List<String> servers = new ArrayList<>(
                cluster.addresses().stream().map(Address::clientHostAndPort).toList());
        Collections.swap(servers, 0, cluster.awaitLeader());
        Adapter observer = system.target(servers, LONG_TTL).connect();
        Adapter holder = hold.waits() ? system.target(servers, LONG_TTL).connect() : null;
        if (holder != null) {
            hold.take(holder, count).get(HoldTrial.WAIT_MAX.toSeconds(), TimeUnit.SECONDS);
        }
        try (ClientProcess client =
                new ClientProcess(system.target(servers, Store.TTL), clientJar(system), hold, count)) {
            HoldTrial trial = new HoldTrial(
                    cluster,
                    observer,
                    client,
                    hold,
                    count,
                    (row, value) -> add(system, hold.title + ": " + row, value));
            int threads = client.send(Request.THREADS);
            trial.take(rounds);
            trial.size("after taking", threads);
            TimeUnit.SECONDS.sleep(settleSeconds);
            trial.idle(Duration.ofSeconds(seconds));
            trial.size("after " + (settleSeconds + seconds) + " s", threads);
            // With etcd, some of many simultaneous waiters may never get their released locks.
            if (holder != null && system != Library.ETCD) {
                trial.takeOver(holder);
            } else if (holder != null) {
                holder.close();
            }
            trial.leave();
        }
        observer.close();
    }

    private void add(Library system, String row, String value) {
        System.err.println(servers(system).name() + ": " + row + ": " + value);
        rows.computeIfAbsent(row, name -> new LinkedHashMap<>()).put(system, value);
    }

    private String[] cells(String first, Function<Library, String> others) {
        return Stream.concat(Stream.of(first), systems.stream().map(others)).toArray(String[]::new);
    }

    /** Also checks the client's jar, because the JVM would silently use this build's client instead. */
    private @Nullable String missing(Library system) {
        Path jar = clientJar(system);
        return jar == null || Files.isRegularFile(jar) ? servers(system).missing() : jar + " not found";
    }

    private @Nullable Path clientJar(Library system) {
        return system == Library.OTHER ? Objects.requireNonNullElse(otherClientJar, otherJar) : null;
    }

    private ServerKind servers(Library system) {
        return switch (system) {
            case BALSA -> balsa.servers(List.of());
            case OTHER -> new BalsaServers("balsa-other", otherJar, "java", otherJavaOptions, List.of());
            case ETCD -> new EtcdServers(0);
            case ZOOKEEPER -> new ZooKeeperServers(zooKeeperJars, "java", "-Xmx1g");
        };
    }
}
