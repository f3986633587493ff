package io.balsa.cli.bench;

import com.sun.management.OperatingSystemMXBean;
import io.balsa.cli.load.ScratchKeyspace;
import io.balsa.cli.support.ClientOptions;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Interruption;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.ClusterStatus;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa bench}. */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        description = {
            "Measure how fast the cluster is, from here.",
            "Its keys are its own, below balsa-bench/, and are removed at the end, also after Ctrl-C. A cluster that holds anything else is left alone without --yes, since the load slows others down."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa bench",
            "  balsa bench puts --clients 64 --value-bytes 1000 --seconds 30",
            "  balsa bench gets --rate 2000       # how long each takes at 2,000 a second"
        })
public final class BenchCommand implements Callable<Integer> {
    private static final Duration WARM_UP = Duration.ofSeconds(2);
    private static final int CLIENTS_UNASKED = 64;
    private static final int CLIENTS_MAX = 4_096;
    private static final int SECONDS_UNASKED = 60;
    private static final int SECONDS_MAX = 3_600;
    private static final int VALUE_BYTES_MAX = 1 << 20;
    private static final int RATE_MAX = 1_000_000;

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private final ClientOptions options = new ClientOptions();

    @Parameters(
            paramLabel = "puts|gets|locks|mix",
            arity = "0..1",
            defaultValue = "mix",
            description =
                    "What the clients do; gets are linearizable. Of ten in a mix, five are gets, four are puts and one takes a lock.")
    private Workload workload = Workload.MIX;

    @Option(
            names = "--clients",
            paramLabel = "N",
            defaultValue = "16",
            description = "Operations under way at a time; more than 64 need --yes. Default: ${DEFAULT-VALUE}")
    private int clients = 16;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "10",
            description =
                    "How long to measure, after two seconds to warm up; more than 60 need --yes. Default: ${DEFAULT-VALUE}")
    private int seconds = 10;

    @Option(
            names = "--value-bytes",
            paramLabel = "N",
            defaultValue = "256",
            description = "Size of each value. Default: ${DEFAULT-VALUE}")
    private int valueBytes = 256;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description =
                    "So many operations a second, whatever becomes of those before: each is timed from when it should have begun."
                            + " Default: each client begins one when its last has ended")
    private int rate;

    @Option(names = "--yes", description = "Also beside other data, and with any load.")
    private boolean sure;

    @Option(names = "--json", description = "The same as --output json.")
    private boolean json;

    @Override
    public Integer call() throws IOException, InterruptedException {
        within("--clients", clients, 1, sure ? CLIENTS_MAX : CLIENTS_UNASKED);
        within("--seconds", seconds, 1, sure ? SECONDS_MAX : SECONDS_UNASKED);
        within("--value-bytes", valueBytes, 1, VALUE_BYTES_MAX);
        within("--rate", rate, 0, RATE_MAX);
        Interruption interruption = Interruption.listen();
        try (BalsaClient client = options.open()) {
            ScratchKeyspace keyspace = ScratchKeyspace.take(client, "balsa-bench", sure);
            Traffic traffic = new Traffic(options, keyspace, workload, valueBytes, clients);
            Report report = null;
            try (traffic) {
                report = measure(client, keyspace, traffic, interruption);
            } finally {
                keyspace.remove(traffic.hasUnknown()).ifPresent(this::complain);
            }
            if (report != null) {
                report.write(Objects.requireNonNull(spec).commandLine().getOut(), json || options.json());
            }
            boolean worked = report == null || report.worked();
            return interruption.exitCode(worked ? ExitCodes.OK : ExitCodes.NOT_APPLIED);
        }
    }

    private void within(String option, int value, int min, int max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    option + " takes " + min + " to " + max + (sure ? "" : " without --yes") + ", not " + value);
        }
    }

    /** Null when it was interrupted before there was anything to tell. */
    private @Nullable Report measure(
            BalsaClient client, ScratchKeyspace keyspace, Traffic traffic, Interruption interruption)
            throws InterruptedException {
        ClusterStatus cluster = cluster(client);
        traffic.fill();
        try (Load load = new Load(traffic, clients, rate)) {
            load.run(WARM_UP, interruption::await);
            if (interruption.hasCome()) {
                return null;
            }
            traffic.forget();
            OperatingSystemMXBean machine = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
            machine.getCpuLoad(); // The next answer is about the time from here on.
            long nanos = load.run(Duration.ofSeconds(seconds), interruption::await);
            double cpu = machine.getCpuLoad();
            Steps alone = interruption.hasCome()
                    ? null
                    : Steps.measure(options.builder(), cluster, keyspace.name("alone"), traffic.value());
            return new Report(workload, clients, valueBytes, rate, nanos, traffic.tallies(), cluster, alone, cpu);
        }
    }

    /** Null when this client may not see it. */
    private static @Nullable ClusterStatus cluster(BalsaClient client) {
        try {
            return client.cluster();
        } catch (BalsaException notTold) {
            return null;
        }
    }

    private void complain(String message) {
        Objects.requireNonNull(spec).commandLine().getErr().println("balsa: " + ExitCodes.oneLine(message));
    }
}
