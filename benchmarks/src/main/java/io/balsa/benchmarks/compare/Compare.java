package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.client.JarClient;
import io.balsa.benchmarks.cluster.BalsaServers;
import io.balsa.benchmarks.cluster.BalsaServers.Feature;
import io.balsa.benchmarks.cluster.EtcdServers;
import io.balsa.benchmarks.cluster.ServerKind;
import io.balsa.benchmarks.cluster.Shell;
import io.balsa.benchmarks.cluster.Tuning;
import io.balsa.benchmarks.cluster.ZooKeeperServers;
import io.balsa.benchmarks.compare.FailOvers.Fault;
import io.balsa.benchmarks.driver.DriverKind;
import io.balsa.benchmarks.load.Workload;
import io.balsa.benchmarks.report.Comparison;
import io.balsa.benchmarks.report.Machine;
import io.balsa.benchmarks.report.Report;
import io.balsa.benchmarks.report.Results;
import io.balsa.process.SlowDisk;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command line of the whole-system comparison. */
@Command(
        name = "benchmarks/run compare",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Runs the same workloads against local Balsa, etcd and ZooKeeper clusters.")
public final class Compare implements Comparison {
    private static final int EXIT_FAILURE = 1;
    private static final String WATCH = "watch";

    @Option(
            names = "--systems",
            split = ",",
            defaultValue = "balsa,etcd,zookeeper",
            description = "Systems to measure. balsa, etcd, zookeeper: Java clients; balsa-wrk, etcd-wrk: puts over"
                    + " plain HTTP/1.1; balsa-other-wrk, balsa-other: see --other-balsa-jar;"
                    + " balsa-release: like balsa-other, with that jar's client;"
                    + " FILE.jar: that jar's servers and client; balsa-history: with history on;"
                    + " etcd-light, balsa-etcd-light, balsa-other-etcd-light: a light gRPC client, which also runs"
                    + " the workload kubernetes;"
                    + " zookeeper-delay-N: with a flushDelay of N ms;"
                    + " balsa-follower: writes forwarded by one follower.")
    private List<String> systemNames = List.of();

    @Option(names = "--workloads", split = ",", defaultValue = "put,get,mix,put-16k", description = "Workloads to run.")
    private List<String> workloadNames = List.of();

    @Option(
            names = "--clients",
            split = ",",
            defaultValue = "1,16,64,256",
            description = "Numbers of concurrent clients.")
    private List<Integer> clients = List.of();

    @Option(names = "--every-count", description = "Run every workload, not only put, with every client count.")
    private boolean everyCount;

    @Option(names = "--rates", split = ",", description = "Also run at these fixed rates, in operations per second.")
    private List<Double> rates = new ArrayList<>();

    @Option(names = "--rates-only", description = "Run only at the fixed --rates, so that the servers stay cold.")
    private boolean ratesOnly;

    @Option(names = "--value-bytes", defaultValue = "256", description = "Value size in bytes.")
    private int valueBytes;

    @Option(names = "--keys", defaultValue = "10000", description = "Number of keys to preload.")
    private long keys;

    @Option(names = "--nodes", split = ",", defaultValue = "3", description = "Cluster sizes.")
    private List<Integer> nodes = List.of();

    @Option(names = "--seconds", defaultValue = "20", description = "Measured duration of each run.")
    private int seconds;

    @Option(names = "--warm-up", defaultValue = "5", description = "Warm-up before each run, in seconds.")
    private int warmUpSeconds;

    @Option(
            names = "--settle",
            defaultValue = "0",
            description = "Additional warm-up for each new cluster, in seconds, to let JIT compilation finish.")
    private int settleSeconds;

    @Option(
            names = "--light-seconds",
            defaultValue = "80",
            description = "Duration of the light load in the workload lifecycle.")
    private int lightSeconds;

    @Option(names = "--rounds", defaultValue = "5", description = "Number of rounds. Use 0 to run only --fail-over.")
    private int rounds;

    @Option(
            names = "--together",
            description = "Keep all clusters running and alternate the load between them. With short runs and"
                    + " many rounds, this detects differences of a few percent. Excludes cold starts and --rates.")
    private boolean together;

    @Option(names = "--fail-over", defaultValue = "0", description = "Number of failovers to measure for each fault.")
    private int failOvers;

    @Option(names = "--faults", split = ",", defaultValue = "KILL,STOP", description = "${COMPLETION-CANDIDATES}")
    private List<Fault> faults = List.of();

    @Option(names = "--tunings", split = ",", defaultValue = "DEFAULT,TIGHT", description = "${COMPLETION-CANDIDATES}")
    private List<Tuning> tunings = List.of();

    @Option(
            names = "--flush-delay-ms",
            defaultValue = "0",
            description = "Simulate a slower disk, by adding this time to every flush of every server.")
    private int flushDelayMillis;

    @Option(
            names = "--watchers",
            split = ",",
            defaultValue = "1,1000",
            description = "Numbers of watchers in the workload watch.")
    private List<Integer> watchers = List.of();

    @Option(names = "--minutes-max", defaultValue = "180", description = "Time limit after which no new run starts.")
    private int minutesMax;

    @Option(
            names = "--out",
            defaultValue = "benchmarks/target/report",
            description = "Output directory for RESULTS.md and results/.")
    private Path out = Path.of("benchmarks/target/report");

    @Option(
            names = "--work-dir",
            defaultValue = "benchmarks/target/compare",
            description = "Directory for cluster data.")
    private Path work = Path.of("benchmarks/target/compare");

    @Option(
            names = "--java",
            defaultValue = "java",
            description = "Java executable for the Balsa and ZooKeeper servers.")
    private String java = "java";

    @Option(names = "--balsa-jar", defaultValue = "kv-server/target/kv-server.jar", description = "Balsa's server jar.")
    private Path balsaJar = Path.of("kv-server/target/kv-server.jar");

    @Option(
            names = "--other-balsa-jar",
            defaultValue = "kv-server/target/kv-server.jar",
            description = "Server jar for balsa-other. Use the same jar to measure noise.")
    private Path otherBalsaJar = Path.of("kv-server/target/kv-server.jar");

    @Option(
            names = "--balsa-java-opts",
            defaultValue = "",
            description = "JVM flags for Balsa. The script defaults to the launcher's flags.")
    private String balsaJavaOptions = "";

    @Option(
            names = "--other-balsa-java-opts",
            description = "JVM flags for balsa-other. Defaults to --balsa-java-opts.")
    private @Nullable String otherBalsaJavaOptions;

    @Option(names = "--balsa-args", defaultValue = "", description = "Additional arguments for every Balsa server.")
    private String balsaArguments = "";

    @Option(
            names = "--zookeeper-jars",
            defaultValue = "benchmarks/target/zookeeper",
            description = "Directory with ZooKeeper's server jars.")
    private Path zooKeeperJars = Path.of("benchmarks/target/zookeeper");

    @Option(names = "--zookeeper-heap", defaultValue = "-Xmx1000m", description = "Heap size flag for ZooKeeper.")
    private String zooKeeperHeap = "-Xmx1000m";

    @Option(
            names = "--etcd-quota-bytes",
            defaultValue = "0",
            description = "Storage quota for etcd; 0 uses its default.")
    private long etcdQuotaBytes;

    private final String command;
    private final PrintStream console;
    private final Results results = new Results();

    private Compare(String command, PrintStream console) {
        this.command = command;
        this.console = console;
    }

    public static void main(String... arguments) {
        System.exit(execute(System.out, arguments));
    }

    /** Runs the comparison and returns its exit code. */
    static int execute(PrintStream console, String... arguments) {
        String command = Report.command("benchmarks/run compare", List.of(arguments));
        return new CommandLine(new Compare(command, console))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments);
    }

    /** Returns a comparison that has yet to run. */
    public static Compare of(PrintStream console, List<String> arguments) {
        Compare compare = new Compare("benchmarks/run compare " + String.join(" ", arguments), console);
        new CommandLine(compare).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(arguments.toArray(String[]::new));
        return compare;
    }

    @Override
    public Results results() {
        return results;
    }

    @Override
    public List<String> missing() {
        return Stream.concat(
                        Stream.ofNullable(optionConflict()),
                        systemNames.stream().map(name -> missing(named(name))))
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public List<String> versions() {
        return versions(systemNames.stream().map(this::named).toList());
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        String conflict = optionConflict();
        if (conflict != null) {
            console.println(conflict);
            return EXIT_FAILURE;
        }
        Files.createDirectories(work);

        if (flushDelayMillis > 0) {
            results.note("Every flush has a simulated delay of " + flushDelayMillis + " ms.");
        }
        List<MeasuredSystem> systems = available();
        if (systems.isEmpty()) {
            console.println("There is nothing to measure.");
            return EXIT_FAILURE;
        }
        Settings settings = settings(systems);
        Report report = new Report(results, command, Machine.describe(work), versions(systems));
        Rounds loads = new Rounds(settings, results, console);
        for (String workload : workloadNames) {
            if (workload.equals(Lifecycles.NAME)) {
                new Lifecycles(settings, Duration.ofSeconds(lightSeconds), results, console)
                        .run(() -> report.write(out));
            } else if (workload.equals(WATCH)) {
                guarded(WATCH, () -> new WatchLatencies(settings, results, console).run(watchers));
            }
        }
        if (together && !settings.workloads().isEmpty()) {
            loads.runTogether(() -> report.write(out));
        } else if (!settings.workloads().isEmpty()) {
            loads.run(() -> report.write(out));
        }
        FailOvers failoverRuns = new FailOvers(settings, results, console);
        for (MeasuredSystem system : systems) {
            if (!system.usesWrk()) {
                guarded(system.name() + ", fail-over", () -> breakLeaders(system, failoverRuns));
                report.write(out);
            }
        }
        report.write(out);
        console.println("Wrote " + out.resolve("RESULTS.md"));
        return results.hasFailed() ? EXIT_FAILURE : 0;
    }

    private @Nullable String optionConflict() {
        if (together && !rates.isEmpty()) {
            return "--together cannot be combined with --rates.";
        }
        if (ratesOnly && rates.isEmpty()) {
            return "--rates-only requires --rates.";
        }
        if (systemNames.stream().map(name -> named(name).name()).distinct().count() < systemNames.size()) {
            return "--systems has the same name twice. Jars need different file names.";
        }
        if (flushDelayMillis < 0) {
            return "--flush-delay-ms must not be negative.";
        }
        return flushDelayMillis == 0 ? null : SlowDisk.unavailable().orElse(null);
    }

    private void breakLeaders(MeasuredSystem system, FailOvers failoverRuns) throws IOException, InterruptedException {
        if (failOvers == 0) {
            return;
        }
        for (Tuning tuning : tunings) {
            for (Fault fault : faults) {
                failoverRuns.run(system, tuning, fault, failOvers);
            }
        }
    }

    private interface Part {
        void run() throws Exception;
    }

    private void guarded(String what, Part part) throws InterruptedException {
        try {
            part.run();
        } catch (InterruptedException interrupted) {
            throw interrupted;
        } catch (Exception e) { // The client libraries declare Exception.
            results.fail(what + " failed: "
                    + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
            console.println("FAILED: " + what + ": " + e);
        }
    }

    private Settings settings(List<MeasuredSystem> systems) {
        return new Settings(
                systems,
                workloadNames.stream()
                        .filter(name -> !name.equals(Lifecycles.NAME) && !name.equals(WATCH))
                        .map(Workload::named)
                        .toList(),
                clients,
                rates,
                ratesOnly,
                everyCount,
                valueBytes,
                keys,
                nodes,
                Duration.ofSeconds(settleSeconds),
                Duration.ofSeconds(warmUpSeconds),
                Duration.ofSeconds(seconds),
                rounds,
                work,
                System.nanoTime() + TimeUnit.MINUTES.toNanos(minutesMax));
    }

    /** Returns the requested systems that can run on this machine. Prints and records a note for each other one. */
    private List<MeasuredSystem> available() {
        List<MeasuredSystem> systems = new ArrayList<>();
        for (String name : systemNames) {
            MeasuredSystem system = named(name);
            String missing = missing(system);
            if (missing == null) {
                systems.add(system.withFlushDelay(Duration.ofMillis(flushDelayMillis)));
            } else if (system.servers() instanceof BalsaServers
                    && system.servers().missing() != null) {
                results.fail(name + " failed: " + missing);
                console.println("FAILED: " + name + ": " + missing);
            } else {
                String note = "SKIPPED: " + name + ": " + missing;
                results.note(note);
                console.println("*** " + note + " ***");
            }
        }
        return systems;
    }

    private static @Nullable String missing(MeasuredSystem system) {
        if (system.usesWrk() && !Shell.has("wrk")) {
            return "wrk is not installed: apt-get install wrk";
        }
        return system.servers().missing();
    }

    private MeasuredSystem named(String name) {
        if (name.matches(ZooKeeperServers.WITH_FLUSH_DELAY + "[1-9]\\d{0,3}")) {
            int delay = Integer.parseInt(name.substring(ZooKeeperServers.WITH_FLUSH_DELAY.length()));
            return new MeasuredSystem(
                    name, new ZooKeeperServers(zooKeeperJars, java, zooKeeperHeap, delay), DriverKind.ZOOKEEPER);
        }
        if (name.endsWith(".jar")) {
            Path jar = Path.of(name);
            String label = "balsa-" + String.valueOf(jar.getFileName()).replaceFirst("\\.jar$", "");
            return new MeasuredSystem(label, otherBalsa(label, jar), new JarClient(jar));
        }
        ServerKind balsa = balsa("balsa", balsaJar, balsaJavaOptions);
        ServerKind etcd = new EtcdServers(etcdQuotaBytes);
        ServerKind zooKeeper = new ZooKeeperServers(zooKeeperJars, java, zooKeeperHeap);
        return switch (name) {
            case "balsa" -> new MeasuredSystem(name, balsa, DriverKind.BALSA_CLIENT);
            case "balsa-history" ->
                new MeasuredSystem(
                        name, balsa(name, balsaJar, balsaJavaOptions).with(Feature.HISTORY), DriverKind.BALSA_CLIENT);
            case "balsa-etcd-light" ->
                new MeasuredSystem(
                        name,
                        balsa(name, balsaJar, balsaJavaOptions).with(Feature.ETCD_PORT),
                        DriverKind.LIGHT_GRPC_ON_BALSA);
            case "balsa-other-etcd-light" ->
                new MeasuredSystem(name, otherBalsa(name).with(Feature.ETCD_PORT), DriverKind.LIGHT_GRPC_ON_BALSA);
            case "balsa-other" -> new MeasuredSystem(name, otherBalsa(name), DriverKind.BALSA_CLIENT);
            case "balsa-release" -> new MeasuredSystem(name, otherBalsa(name), new JarClient(otherBalsaJar));
            case "balsa-follower" ->
                new MeasuredSystem(name, balsa(name, balsaJar, balsaJavaOptions), DriverKind.BALSA_FOLLOWER);
            case "balsa-wrk" -> new MeasuredSystem(name, balsa, DriverKind.BALSA_CLIENT, true, null);
            case "balsa-other-wrk" -> new MeasuredSystem(name, otherBalsa(name), DriverKind.BALSA_CLIENT, true, null);
            case "etcd" -> new MeasuredSystem(name, etcd, DriverKind.JETCD);
            case "etcd-light" -> new MeasuredSystem(name, etcd, DriverKind.LIGHT_GRPC);
            case "etcd-wrk" -> new MeasuredSystem(name, etcd, DriverKind.JETCD, true, null);
            case "zookeeper" -> new MeasuredSystem(name, zooKeeper, DriverKind.ZOOKEEPER);
            default -> throw new IllegalArgumentException("unknown system " + name + "; see --help");
        };
    }

    private BalsaServers otherBalsa(String name) {
        return otherBalsa(name, otherBalsaJar);
    }

    private BalsaServers otherBalsa(String name, Path jar) {
        return balsa(name, jar, Objects.requireNonNullElse(otherBalsaJavaOptions, balsaJavaOptions));
    }

    private BalsaServers balsa(String name, Path jar, String javaOptions) {
        return new BalsaServers(name, jar, java, flagsFor(jar, javaOptions), words(balsaArguments));
    }

    /** Omits an AOT cache that is not named after the jar, because JDK 25.0.3 would run its classes all the same. */
    static List<String> flagsFor(Path jar, String javaOptions) {
        String flag = "-XX:AOTCache=";
        String own = jar.toAbsolutePath().toString().replaceFirst("\\.jar$", "-");
        return words(javaOptions).stream()
                .filter(word -> !word.startsWith(flag)
                        || Path.of(word.substring(flag.length()))
                                .toAbsolutePath()
                                .toString()
                                .startsWith(own))
                .toList();
    }

    private static List<String> words(String line) {
        return Arrays.stream(line.trim().split("\\s+"))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    private List<String> versions(List<MeasuredSystem> systems) {
        return systems.stream()
                .map(MeasuredSystem::servers)
                .collect(Collectors.toMap(ServerKind::name, kind -> kind, (one, same) -> one))
                .values()
                .stream()
                .map(this::version)
                .sorted()
                .toList();
    }

    private String version(ServerKind servers) {
        String options = servers.options(Tuning.DEFAULT).trim();
        String tight = servers.options(Tuning.TIGHT).trim();
        return servers.description() + (failOvers > 0 && !tight.equals(options) ? "; tight: `" + tight + "`" : "");
    }
}
