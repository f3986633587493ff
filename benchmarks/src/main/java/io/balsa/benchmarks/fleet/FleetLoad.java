package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.cluster.BalsaOptions;
import io.balsa.benchmarks.cluster.BalsaServers;
import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.EtcdServers;
import io.balsa.benchmarks.cluster.ServerKind;
import io.balsa.benchmarks.fleet.FleetTrial.Fault;
import io.balsa.benchmarks.report.Comparison;
import io.balsa.benchmarks.report.Results;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command line of the fleet benchmark. */
@Command(
        name = "benchmarks/run fleet",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Runs many application instances on local three-node clusters. Exits with 1 if a fleet of Balsa"
                + " does not recover, loses a registration or a position in a queue, or loses a leader to a leader kill or a"
                + " rolling restart.")
public final class FleetLoad implements Comparison {
    @Option(
            names = "--systems",
            split = ",",
            defaultValue = "BALSA,ETCD",
            description = "Light clients of BALSA, its OTHER build or ETCD, or real JAVA clients of Balsa.")
    private List<InstanceKind> systems = List.of();

    @Option(names = "--instances", split = ",", defaultValue = "1000", description = "Fleet sizes.")
    private List<Integer> sizes = List.of();

    @Option(names = "--elections", defaultValue = "100", description = "Elections that the instances share.")
    private int elections;

    @Option(names = "--ramp-up", defaultValue = "30", description = "Seconds over which the instances start.")
    private int rampUpSeconds;

    @Option(
            names = "--settle",
            defaultValue = "45",
            description = "Seconds until the measurement, in which surplus connections close.")
    private int settleSeconds;

    @Option(names = "--seconds", defaultValue = "20", description = "Duration of the idle measurement.")
    private int seconds;

    @Option(
            names = "--faults",
            split = ",",
            arity = "0..1",
            defaultValue = "LEADER_KILL,ROLLING_RESTART,PAUSE,FULL_RESTART,OUTAGE",
            description = "Faults to inject, or none without a value.")
    private List<Fault> faults = List.of();

    @Option(names = "--balsa-args", split = " ", description = "Additional arguments for Balsa's servers.")
    private List<String> balsaArguments = new ArrayList<>();

    @Option(names = "--secure", description = "Give the light clients of BALSA a token, and use TLS.")
    private boolean isSecure;

    @Mixin
    private BalsaOptions balsa = new BalsaOptions();

    @Option(names = "--other-balsa-jar", description = "Server jar of the system OTHER.")
    private Path otherJar = Path.of("other.jar");

    @Option(names = "--other-balsa-java-opts", split = " ", description = "JVM flags for its servers.")
    private List<String> otherJavaOptions = new ArrayList<>();

    @Option(names = "--work-dir", defaultValue = "benchmarks/target/fleet", description = "Directory for cluster data.")
    private Path work = Path.of("benchmarks/target/fleet");

    @Option(names = "--out", description = "Output directory for results/fleet.csv.")
    private Path out = Path.of("benchmarks/target/fleet-report");

    private String secrets = "";
    private final List<String> columns = new ArrayList<>();
    private final FleetTable table = new FleetTable();

    /** Has only the aborted measurements. Losses are figures of the table. */
    private final Results results = new Results();

    public static void main(String[] arguments) {
        System.exit(parser(new FleetLoad()).execute(arguments));
    }

    /** Returns a measurement that has yet to run. */
    public static FleetLoad of(List<String> arguments) {
        FleetLoad load = new FleetLoad();
        parser(load).parseArgs(arguments.toArray(String[]::new));
        return load;
    }

    private static CommandLine parser(FleetLoad load) {
        return new CommandLine(load).setCaseInsensitiveEnumValuesAllowed(true);
    }

    @Override
    public List<String> missing() {
        return systems.stream()
                .map(kind -> servers(kind).missing())
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public List<String> versions() {
        return systems.stream().map(kind -> servers(kind).description()).toList();
    }

    @Override
    public Results results() {
        return results;
    }

    @Override
    public String summary() {
        return table.markdown(columns);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (isSecure) {
            Path directory =
                    Files.createTempDirectory(Files.createDirectories(work).toAbsolutePath(), "secrets-");
            balsaArguments.addAll(Security.create(directory, balsa.jar()));
            secrets = directory.toString();
        }
        boolean hasPassed = true;
        for (int size : sizes) {
            for (InstanceKind kind : systems) {
                ServerKind servers = servers(kind);
                String column =
                        String.format(Locale.ROOT, "%s, %,d", kind.name().toLowerCase(Locale.ROOT), size);
                if (servers.missing() != null) {
                    System.err.println("SKIPPED: " + column + ": " + servers.missing());
                    continue;
                }
                columns.add(column);
                try {
                    hasPassed &= measure(kind, size, servers, column) || !kind.mustPass();
                } catch (IOException failure) {
                    System.err.println("FAILED: " + column + ": " + failure);
                    results.fail("the fleet (" + column + ") was aborted: "
                            + String.valueOf(failure.getMessage())
                                    .lines()
                                    .findFirst()
                                    .orElse(""));
                    hasPassed &= !kind.mustPass();
                }
            }
        }
        System.out.print(summary());
        Files.writeString(Files.createDirectories(out.resolve("results")).resolve("fleet.csv"), table.csv());
        return hasPassed && !columns.isEmpty() ? 0 : 1;
    }

    private ServerKind servers(InstanceKind kind) {
        return switch (kind) {
            case BALSA, JAVA -> balsa.servers(balsaArguments);
            case OTHER -> new BalsaServers("balsa-other", otherJar, "java", otherJavaOptions, balsaArguments);
            case ETCD -> new EtcdServers(0);
        };
    }

    private boolean measure(InstanceKind kind, int size, ServerKind servers, String column)
            throws IOException, InterruptedException {
        Duration rampUp = Duration.ofSeconds(rampUpSeconds);
        try (Cluster cluster = Cluster.startWithLowPriority(servers, 3, work)) {
            cluster.awaitAllServing();
            try (Fleet fleet = new Fleet(kind, secrets, size, elections, rampUp, cluster.addresses())) {
                Store store = new Store(
                        kind == InstanceKind.ETCD,
                        cluster.addresses(),
                        kind == InstanceKind.ETCD ? "" : Security.read(secrets).token());
                FleetTrial trial = new FleetTrial(cluster, fleet, store, (row, value) -> {
                    System.err.println(column + ": " + row + ": " + FleetTable.format(List.of(value)));
                    table.add(row, column, value);
                });
                trial.settle(rampUp, Duration.ofSeconds(settleSeconds));
                boolean hasPassed = trial.idle(Duration.ofSeconds(seconds));
                for (Fault fault : faults) {
                    hasPassed &= trial.survive(fault);
                }
                return hasPassed;
            }
        }
    }
}
