package io.balsa.benchmarks.slow;

import io.balsa.benchmarks.client.Protocol;
import io.balsa.benchmarks.cluster.BalsaOptions;
import io.balsa.benchmarks.cluster.EtcdServers;
import io.balsa.benchmarks.cluster.ServerKind;
import io.balsa.benchmarks.cluster.SlowDiskServers;
import io.balsa.benchmarks.cluster.Tuning;
import io.balsa.benchmarks.cluster.ZooKeeperServers;
import io.balsa.benchmarks.driver.DriverKind;
import io.balsa.benchmarks.report.Machine;
import io.balsa.benchmarks.slow.Experiment.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command line of the measurement of slow and hung servers. */
@Command(
        name = "benchmarks/run slow-servers",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Measures latency, locks and caches while servers of local three-node clusters are slow or hung.")
public final class SlowServers implements Callable<Integer> {
    /** The recovery target, and one window in which to observe it. */
    private static final int SECONDS_MIN = 7;

    @Option(
            names = "--systems",
            split = ",",
            defaultValue = "balsa,etcd,zookeeper",
            description = "Systems to measure.")
    private List<Protocol> systems = List.of();

    @Option(
            names = "--faults",
            split = ",",
            description = "Any of ${COMPLETION-CANDIDATES}. Only Balsa runs full-load.")
    private List<Fault> faults = List.copyOf(EnumSet.complementOf(EnumSet.of(Fault.FULL_LOAD)));

    @Option(names = "--runs", defaultValue = "1", description = "Runs per system and fault; 0 only writes the report.")
    private int runs;

    @Option(
            names = "--seconds",
            description =
                    "Duration of each fault. Default: 10; 16 for all-*; 100 for random-stalls; 600 for full-load.")
    private @Nullable Integer seconds;

    @Option(names = "--warm-up", defaultValue = "2", description = "Seconds of warm-up for each cluster.")
    private int warmUp;

    @Mixin
    private BalsaOptions balsa = new BalsaOptions();

    @Option(names = "--balsa-name", description = "Balsa's name in the report, to distinguish several jars.")
    private String balsaName = "balsa";

    @Option(names = "--zookeeper-jars", description = "Directory with ZooKeeper's server jars.")
    private Path zooKeeperJars = Path.of("benchmarks/target/zookeeper");

    @Option(names = "--work-dir", description = "Directory for cluster data.")
    private Path work = Path.of("benchmarks/target/slow-servers");

    @Option(names = "--out", description = "Report directory. The report includes the runs that it already contains.")
    private Path out = Path.of("benchmarks/target/slow-servers-report");

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new SlowServers())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (seconds != null && seconds < SECONDS_MIN) {
            System.err.println("--seconds must be at least " + SECONDS_MIN);
            return CommandLine.ExitCode.USAGE;
        }
        Files.createDirectories(runsDirectory());
        boolean complete = true;
        if (runs > 0) {
            String machine = String.join("; ", Machine.describe(Files.createDirectories(work)));
            for (Protocol system : systems) {
                complete &= measure(system, subject(system, machine));
            }
        }
        Path report = out.resolve("RESULTS.md");
        new SlowReport(TrialFiles.readAll(runsDirectory())).write(report);
        System.out.println("Report: " + report);
        return complete ? 0 : 1;
    }

    /** Runs all trials of a system, and returns false if one was aborted. */
    private boolean measure(Protocol system, Subject subject) throws InterruptedException {
        String missing = new SlowDiskServers(subject.servers(), Duration.ZERO).missing();
        if (missing != null) {
            System.err.println("SKIPPED: " + subject.name() + ": " + missing);
            return true;
        }
        boolean complete = true;
        for (int run = 1; run <= runs; run++) {
            for (Fault fault : faults) {
                if (fault != Fault.FULL_LOAD || system == Protocol.BALSA) {
                    complete &= runTrial(subject, fault, run);
                }
            }
        }
        return complete;
    }

    private boolean runTrial(Subject subject, Fault fault, int run) throws InterruptedException {
        String label = subject.name() + ", " + fault + ", run " + run + ": ";
        try (Experiment experiment = new Experiment(subject, fault, work)) {
            Trial trial = experiment.run(Duration.ofSeconds(warmUp), seconds == null ? fault.scope.seconds : seconds);
            TrialFiles.add(runsDirectory(), trial);
            System.out.println(label + new SlowReport(TrialFiles.readAll(runsDirectory())).verdict(trial));
            return true;
        } catch (InterruptedException interrupted) {
            throw interrupted;
        } catch (Exception failed) {
            System.err.println("ABORTED: " + label + failed);
            return false;
        }
    }

    private Path runsDirectory() {
        return out.resolve("runs");
    }

    private Subject subject(Protocol system, String machine) {
        ServerKind servers = switch (system) {
            case BALSA -> balsa.servers(List.of());
            case ETCD -> new EtcdServers(0);
            case ZOOKEEPER -> new ZooKeeperServers(zooKeeperJars, "java", "-Xmx1000m");
        };
        DriverKind driver = switch (system) {
            case BALSA -> DriverKind.BALSA_CLIENT;
            case ETCD -> DriverKind.JETCD;
            case ZOOKEEPER -> DriverKind.ZOOKEEPER;
        };
        String setup = (servers.version() + " " + servers.options(Tuning.DEFAULT)).strip() + "; " + machine;
        return new Subject(system == Protocol.BALSA ? balsaName : servers.name(), setup, servers, driver);
    }
}
