package io.balsa.benchmarks.operations;

import io.balsa.benchmarks.client.Protocol;
import io.balsa.benchmarks.cluster.BalsaOptions;
import io.balsa.benchmarks.cluster.BalsaServers;
import io.balsa.benchmarks.cluster.Certificates;
import io.balsa.benchmarks.cluster.Checkout;
import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.EtcdServers;
import io.balsa.benchmarks.cluster.ServerKind;
import io.balsa.benchmarks.cluster.Shell;
import io.balsa.benchmarks.cluster.SlowDiskServers;
import io.balsa.benchmarks.cluster.ZooKeeperServers;
import io.balsa.benchmarks.operations.trial.Operation.Scale;
import io.balsa.benchmarks.report.Comparison;
import io.balsa.benchmarks.report.Machine;
import io.balsa.benchmarks.report.Report;
import io.balsa.benchmarks.report.Results;
import io.balsa.benchmarks.report.Summary;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command line of the measurement of locks, transactions and other operations. */
@Command(
        name = Operations.PROGRAM,
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description =
                "Measures locks, transactions and other operations on local three-node clusters. Exits with 1 if a"
                        + " system is missing, a call fails, or a result is wrong.")
public final class Operations implements Comparison {
    static final String PROGRAM = "benchmarks/run operations";

    private static final long ETCD_QUOTA_BYTES = 8_000_000_000L;

    @Option(
            names = "--rows",
            split = ",",
            defaultValue = "targets",
            description =
                    "Rows such as lock:256, cold-one-lock:16 and command-get, or the groups targets, plain and all."
                            + " See benchmarks/README.md.")
    private List<String> rowNames = List.of();

    @Option(
            names = "--systems",
            split = ",",
            defaultValue = "BALSA,ETCD,ZOOKEEPER",
            description = "Systems to measure.")
    private List<Protocol> systems = List.of();

    @Option(
            names = "--other",
            paramLabel = "CHECKOUT",
            description = "Also measure this built checkout of Balsa, with its own servers, client and command line.")
    private @Nullable Path other;

    @Option(names = "--rounds", defaultValue = "3", description = "Number of rounds.")
    private int rounds;

    @Option(names = "--seconds", defaultValue = "1", description = "Measured duration of each round.")
    private double seconds;

    @Option(names = "--warm-up", defaultValue = "3", description = "Seconds of warm-up for each row and system.")
    private double warmUpSeconds;

    @Option(names = "--cold-warm-up", defaultValue = "10", description = "The same for rows on new JVMs.")
    private double coldWarmUpSeconds;

    @Option(
            names = "--flush-delay-ms",
            defaultValue = "0",
            description = "Simulate a slower disk, by adding this time to every flush of every server.")
    private int flushDelayMillis;

    @Option(names = "--tls", description = "Use TLS between clients and servers.")
    private boolean usesTls;

    @Mixin
    private BalsaOptions balsa = new BalsaOptions();

    @Option(names = "--zookeeper-jars", description = "Directory with ZooKeeper's server jars.")
    private Path zooKeeperJars = Path.of("benchmarks/target/zookeeper");

    @Option(names = "--out", description = "Output directory for RESULTS.md and results/.")
    private Path out = Path.of("benchmarks/target/operations-report");

    @Option(names = "--work-dir", description = "Directory for cluster data.")
    private Path work = Path.of("benchmarks/target/operations");

    private final String command;
    private final PrintStream console;
    private final Results results = new Results();
    private List<String> versions = List.of();

    private Operations(PrintStream console, List<String> arguments) {
        this.command = Report.command(PROGRAM, arguments);
        this.console = console;
    }

    public static void main(String... arguments) {
        System.exit(parser(new Operations(System.out, List.of(arguments))).execute(arguments));
    }

    /** Returns a measurement that has yet to run. */
    public static Operations of(PrintStream console, List<String> arguments) {
        Operations operations = new Operations(console, arguments);
        parser(operations).parseArgs(arguments.toArray(String[]::new));
        return operations;
    }

    private static CommandLine parser(Operations operations) {
        return new CommandLine(operations).setCaseInsensitiveEnumValuesAllowed(true);
    }

    @Override
    public List<String> missing() {
        if (rounds < 1 || !(seconds > 0) || warmUpSeconds < 0 || coldWarmUpSeconds < 0 || flushDelayMillis < 0) {
            return List.of("--rounds and --seconds must be positive, and other durations must not be negative");
        }
        try {
            List<String> missing = new ArrayList<>();
            boolean runsCommands = Row.select(rowNames).stream().anyMatch(row -> row.operation().scale == Scale.NONE);
            if (runsCommands && systems.contains(Protocol.ETCD) && !Shell.has("etcdctl")) {
                missing.add("etcdctl is not installed: apt-get install etcd-client");
            }
            systems.stream()
                    .map(system -> contender(system, null).servers().missing())
                    .filter(Objects::nonNull)
                    .forEach(missing::add);
            if (other != null) {
                var _ = new Checkout(other).clientJar();
            }
            return missing;
        } catch (IllegalArgumentException | IOException invalid) {
            return List.of(String.valueOf(invalid.getMessage()));
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<String> missing = missing();
        if (!missing.isEmpty()) {
            missing.forEach(problem -> console.println("FAILED: " + problem));
            return 1;
        }
        Path secrets = Files.createTempDirectory(Files.createDirectories(work).toAbsolutePath(), "certificates-");
        try {
            measure(contenders(usesTls ? Certificates.create(secrets, balsa.jar()) : null));
        } finally {
            Cluster.delete(secrets);
        }
        if (!results.figures().isEmpty()) {
            console.print("\n" + Summary.of(results) + "\n");
        }
        results.notes().forEach(console::println);
        console.println("Wrote " + out.resolve("RESULTS.md"));
        return results.hasFailed() ? 1 : 0;
    }

    private void measure(List<Contender> contenders) throws IOException {
        if (flushDelayMillis > 0) {
            results.note("Every flush has a simulated delay of " + flushDelayMillis + " ms.");
        }
        if (usesTls) {
            results.note("Clients connect with TLS.");
        }
        versions = contenders.stream()
                .map(system -> system.servers().description())
                .toList();
        Report report = new Report(results, command, Machine.describe(work), versions);
        List<Row> rows = Row.select(rowNames);
        series(contenders, rows.stream().filter(row -> !row.isCold()).toList(), warmUpSeconds, report);
        for (Row row : rows.stream().filter(Row::isCold).toList()) {
            series(contenders, List.of(row), coldWarmUpSeconds, report);
        }
    }

    /** Measures rows on new clusters. All warm-ups come first, so that each row also warms up the code that others share. */
    private void series(List<Contender> contenders, List<Row> rows, double warmUp, Report report) throws IOException {
        try (Series series = new Series(results, console)) {
            for (Contender system : contenders) {
                if (rows.stream().anyMatch(row -> row.operation().isSupportedBy(system.protocol()))) {
                    series.start(system, work);
                }
            }
            if (warmUp > 0) {
                rows.forEach(row -> series.warmUp(row, duration(warmUp)));
            }
            for (Row row : rows) {
                series.measure(row, rounds, duration(seconds));
                report.write(out);
            }
        } catch (IOException failure) {
            results.fail("a series failed: "
                    + String.valueOf(failure.getMessage()).lines().findFirst().orElse(""));
            console.println("FAILED: " + failure.getMessage());
        }
        report.write(out);
    }

    private static Duration duration(double seconds) {
        return Duration.ofNanos(Math.round(seconds * 1e9));
    }

    private List<Contender> contenders(@Nullable Certificates tls) throws IOException, InterruptedException {
        List<Contender> contenders = new ArrayList<>();
        systems.stream().distinct().forEach(system -> contenders.add(contender(system, tls)));
        if (other != null) {
            Checkout checkout = new Checkout(other);
            BalsaServers servers = new BalsaServers(
                    "balsa-other", checkout.serverJar(), "java", checkout.serverFlags(), balsaArguments(tls));
            contenders.add(new Contender(
                    onDisk(withUrls(servers)),
                    Protocol.BALSA,
                    checkout.clientJar(),
                    checkout.launcher().toString(),
                    tls));
        }
        return contenders;
    }

    private Contender contender(Protocol system, @Nullable Certificates tls) {
        return switch (system) {
            case BALSA ->
                new Contender(
                        onDisk(withUrls(balsa.servers(balsaArguments(tls)))),
                        system,
                        null,
                        new Checkout(Path.of("")).launcher().toString(),
                        tls);
            case ETCD -> new Contender(onDisk(new EtcdServers(ETCD_QUOTA_BYTES, tls)), system, null, "etcdctl", tls);
            case ZOOKEEPER -> {
                ZooKeeperServers servers = new ZooKeeperServers(zooKeeperJars, "java", "-Xmx1000m");
                yield new Contender(onDisk(tls == null ? servers : servers.with(tls)), system, null, "", tls);
            }
        };
    }

    private static List<String> balsaArguments(@Nullable Certificates tls) {
        return tls == null ? List.of() : tls.balsaArguments();
    }

    private BalsaServers withUrls(BalsaServers servers) {
        return usesTls ? servers.with(BalsaServers.Feature.HTTPS_URLS) : servers;
    }

    private ServerKind onDisk(ServerKind servers) {
        return SlowDiskServers.unlessZero(servers, Duration.ofMillis(flushDelayMillis));
    }

    @Override
    public List<String> versions() {
        return versions;
    }

    @Override
    public Results results() {
        return results;
    }
}
