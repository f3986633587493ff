package io.balsa.cli.bench;

import com.sun.management.OperatingSystemMXBean;
import io.balsa.base.arguments.OptionRange;
import io.balsa.cli.load.LoadEngine;
import io.balsa.cli.load.ScratchKeyspace;
import io.balsa.cli.support.ClusterCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Interruption;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.ClusterStatus;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa bench}. */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        description = {
            "Measure the throughput and latency of the cluster from this machine.",
            "The benchmark writes only keys under balsa-bench/ and deletes them when it ends, even after Ctrl-C. Because the load slows down other clients, a cluster that contains other keys or locks requires --yes."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa bench",
            "  balsa bench puts --clients 64 --value-bytes 1000 --seconds 30",
            "  balsa bench gets --rate 2000       # latency at 2,000 operations/s"
        })
public final class BenchCommand extends ClusterCommand {
    private static final Duration WARM_UP = Duration.ofSeconds(2);
    private static final Duration FAILURE_PAUSE = Duration.ofMillis(5);
    private static final int CLIENTS_MAX_UNCONFIRMED = 64;
    private static final int CLIENTS_MAX = 4_096;
    private static final int SECONDS_MAX_UNCONFIRMED = 60;
    private static final int SECONDS_MAX = 3_600;
    private static final int VALUE_BYTES_MAX = 1 << 20;
    private static final int RATE_MAX = 1_000_000;

    @Parameters(
            paramLabel = "puts|gets|locks|mix",
            arity = "0..1",
            defaultValue = "mix",
            description =
                    "Workload to run. Gets are linearizable. The default, mix, is 50%% gets, 40%% puts and 10%% lock acquisitions.")
    private Workload workload = Workload.MIX;

    @Option(
            names = "--clients",
            paramLabel = "N",
            defaultValue = "16",
            description = "Number of concurrent operations. Values above 64 require --yes. Default: ${DEFAULT-VALUE}")
    private int clients = 16;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "10",
            description =
                    "Duration of the measurement, which follows a 2-second warm-up. Values above 60 require --yes. Default: ${DEFAULT-VALUE}")
    private int seconds = 10;

    @Option(
            names = "--value-bytes",
            paramLabel = "N",
            defaultValue = "256",
            description = "Size of each value in bytes. Default: ${DEFAULT-VALUE}")
    private int valueBytes = 256;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Schedule N operations per second, and measure the latency of each from its scheduled start."
                    + " By default, each client starts an operation as soon as its previous one completes.")
    private int rate;

    @Option(
            names = "--yes",
            description = "Run even if the cluster contains other data, and allow more than 64 clients or 60 seconds.")
    private boolean confirmed;

    @Option(names = "--json", description = "Same as --output json.")
    private boolean json;

    @Override
    public Integer call() throws IOException, InterruptedException {
        OptionRange.within("--clients", clients, 1, CLIENTS_MAX);
        OptionRange.within("--seconds", seconds, 1, SECONDS_MAX);
        OptionRange.within("--value-bytes", valueBytes, 1, VALUE_BYTES_MAX);
        OptionRange.within("--rate", rate, 0, RATE_MAX);
        if (!confirmed && (clients > CLIENTS_MAX_UNCONFIRMED || seconds > SECONDS_MAX_UNCONFIRMED)) {
            throw new IllegalArgumentException("pass --yes to run with more than " + CLIENTS_MAX_UNCONFIRMED
                    + " clients or for more than " + SECONDS_MAX_UNCONFIRMED + " seconds");
        }
        Interruption interruption = Interruption.listen();
        try (BalsaClient client = options.open()) {
            ScratchKeyspace keyspace = ScratchKeyspace.acquire(client, "balsa-bench", confirmed);
            Traffic traffic = new Traffic(options, keyspace, workload, valueBytes, clients);
            Report report = null;
            try (traffic) {
                report = measure(client, keyspace, traffic, interruption);
            } finally {
                keyspace.remove(traffic.hasUnknown()).ifPresent(this::report);
            }
            if (report != null) {
                report.write(out(), json || options.json());
            }
            boolean worked = report == null || report.anySucceeded();
            return interruption.exitCode(worked ? ExitCodes.OK : ExitCodes.NOT_APPLIED);
        }
    }

    /** Runs the warm-up and the measurement. Returns null if interrupted before the measurement started. */
    private @Nullable Report measure(
            BalsaClient client, ScratchKeyspace keyspace, Traffic traffic, Interruption interruption)
            throws InterruptedException {
        ClusterStatus cluster = cluster(client);
        traffic.fill();
        run(traffic, WARM_UP, interruption);
        if (interruption.isInterrupted()) {
            return null;
        }
        traffic.endInterval();
        OperatingSystemMXBean machine = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        machine.getCpuLoad(); // The next call returns the load since this one.
        long nanos = run(traffic, Duration.ofSeconds(seconds), interruption);
        double cpu = machine.getCpuLoad();
        IdleLatencies idleLatencies = interruption.isInterrupted()
                ? null
                : IdleLatencies.measure(options.builder(), cluster, keyspace.name("alone"), traffic.value());
        return new Report(
                workload, clients, valueBytes, rate, nanos, traffic.endInterval(), cluster, idleLatencies, cpu);
    }

    /**
     * Runs the load and returns the elapsed nanoseconds. The engine needs no timeout, because every client call has a
     * deadline.
     */
    private long run(Traffic traffic, Duration length, Interruption interruption) throws InterruptedException {
        var schedule = new LoadEngine.Schedule(clients, rate, FAILURE_PAUSE, LoadEngine.UNLIMITED);
        long start = System.nanoTime();
        LoadEngine engine = LoadEngine.start(traffic, schedule, length);
        try {
            interruption.await(length);
        } finally {
            engine.stop(LoadEngine.UNLIMITED);
        }
        return System.nanoTime() - start;
    }

    /** Returns the cluster's status, or null if the request fails, for example for lack of permission. */
    private static @Nullable ClusterStatus cluster(BalsaClient client) {
        try {
            return client.cluster();
        } catch (BalsaException unavailable) {
            return null;
        }
    }
}
