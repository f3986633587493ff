package io.balsa.cli.verify;

import io.balsa.base.arguments.Arguments;
import io.balsa.base.arguments.OptionRange;
import io.balsa.base.platform.Platform;
import io.balsa.cli.load.ScratchKeyspace;
import io.balsa.cli.support.ClientOptions;
import io.balsa.cli.support.ClusterCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Interruption;
import io.balsa.cli.support.Json;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClusterStatus;
import io.balsa.client.Consistency;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code balsa verify}. */
@Command(
        name = "verify",
        mixinStandardHelpOptions = true,
        description = {
            "Test the consistency guarantees of a staging cluster.",
            "Concurrent clients run reads, writes, compare-and-set operations and locks, while"
                    + " leadership is transferred and an optional hook restarts servers. The recorded"
                    + " history is then checked for linearizability and mutual exclusion.",
            "A pass means only that no violation was observed in this run.",
            "The test uses keys under balsa-verify/ and deletes them at the end, even after"
                    + " Ctrl-C. If the cluster contains other data, the test requires --yes."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa verify",
            "  balsa verify --seconds 120 --hook ./break      # runs: ./break n1 restart",
            "",
            "Exit codes: 0 no violation, 1 violation found, 2 usage error, 4 no server"
                    + " available or the cluster contains other data, 5 inconclusive."
        })
public final class VerifyCommand extends ClusterCommand {
    private static final int EXIT_VIOLATION = 1;
    private static final int CLIENTS_MAX = 50;
    private static final int SECONDS_MAX = 3_600;
    private static final int RATE_MAX = 2_000;
    private static final DateTimeFormatter DIRECTORY = DateTimeFormatter.ofPattern(
                    "'balsa-verify-'uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "30",
            description = "Duration of the test in seconds. The test runs longer if too few"
                    + " operations have completed. Default: ${DEFAULT-VALUE}")
    private int seconds = 30;

    @Option(
            names = "--clients",
            paramLabel = "N",
            defaultValue = "6",
            description = "Number of clients that read and write. Half as many"
                    + " additional clients acquire locks. Default: ${DEFAULT-VALUE}")
    private int clients = 6;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "300",
            description = "Maximum number of reads and writes per second across all clients. Default: ${DEFAULT-VALUE}")
    private int rate = 300;

    @Option(
            names = "--every",
            paramLabel = "TIME",
            defaultValue = "3s",
            converter = ClientOptions.TimeConverter.class,
            description =
                    "Interval between injected faults (leadership transfers and hook calls). Default: ${DEFAULT-VALUE}")
    private Duration every = Duration.ofSeconds(3);

    @Option(
            names = "--hook",
            paramLabel = "CMD",
            description = "Shell command that injects a fault. It is called for each server in turn,"
                    + " with the server id and an action as arguments. It must perform the"
                    + " action, bring the server back up, and exit with 0. Connection settings"
                    + " are passed in environment variables such as BALSA_ENDPOINTS.")
    private @Nullable String hook;

    @Option(
            names = "--actions",
            split = ",",
            paramLabel = "NAME",
            defaultValue = "restart",
            description = "Comma-separated actions to pass to the hook in turn, such"
                    + " as restart,kill,pause. Default: ${DEFAULT-VALUE}")
    private List<String> actions = List.of("restart");

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "Directory for the report and the full operation history. Default:"
                    + " balsa-verify-TIME, created only if the test does not pass")
    private @Nullable String report;

    @Option(names = "--yes", description = "Run even if the cluster contains other data.")
    private boolean confirmed;

    @Option(names = "--json", description = "Same as --output json.")
    private boolean json;

    @Override
    public Integer call() throws IOException, InterruptedException {
        OptionRange.within("--seconds", seconds, 1, SECONDS_MAX);
        OptionRange.within("--clients", clients, 1, CLIENTS_MAX);
        OptionRange.within("--rate", rate, 1, RATE_MAX);
        if ((long) rate * seconds > Keys.OPERATIONS_MAX) {
            throw new IllegalArgumentException(
                    "--rate multiplied by --seconds must not exceed " + Keys.OPERATIONS_MAX + " operations");
        }
        if (options.consistency() == Consistency.STALE) {
            throw new IllegalArgumentException(
                    "--consistency stale cannot be verified, because stale reads are allowed to return old values");
        }
        if (hook != null) {
            Platform.CURRENT.requireShell("--hook");
        }
        ResultFiles wanted = report == null ? null : new ResultFiles(Arguments.file(report));
        if (wanted != null) {
            wanted.create();
        }
        Interruption interruption = Interruption.listen();
        try (BalsaClient client = options.open()) {
            List<ClusterStatus.Member> members = client.cluster().members();
            ScratchKeyspace keyspace = ScratchKeyspace.acquire(client, "balsa-verify", confirmed);
            FaultInjector faults = new FaultInjector(
                    client, members, hook == null ? null : new Hook(hook, options.environment()), actions);
            List<String> urls = faults.reachableUrls();
            VerifyWorkload workload = new VerifyWorkload(keyspace, interruption, rate, seconds);
            try (workload) {
                workload.start(options, urls, clients);
                // Shorten the interval if necessary, so that even a short run has faults.
                Duration maxInterval = Duration.ofSeconds(seconds).dividedBy(4);
                faults.run(every.compareTo(maxInterval) < 0 ? every : maxInterval, workload.endNanos(), interruption);
                workload.finish();
            } finally {
                keyspace.remove(workload.progress().hasUnknown()).ifPresent(this::report);
            }
            return interruption.isInterrupted() ? interruption.exitCode(0) : checkAndReport(workload, faults, wanted);
        }
    }

    private int checkAndReport(VerifyWorkload workload, FaultInjector faults, @Nullable ResultFiles wanted)
            throws IOException {
        VerifyResult result = VerifyResult.of(workload.history(), workload.holds(), workload.progress(), faults);
        Summary summary = new Summary(result, workload.progress(), faults);
        String directory = report;
        ResultFiles evidence = wanted;
        if (evidence == null && result.verdict() != VerifyResult.Verdict.NO_VIOLATION) {
            directory = DIRECTORY.format(Instant.now());
            evidence = new ResultFiles(Arguments.file(directory));
            evidence.create();
        }
        if (evidence != null) {
            evidence.write(summary.text(), result, workload.history().operations(), workload.holds());
        }
        String written = directory;
        if (json || options.json()) {
            Json.line(out(), document -> {
                summary.write(document);
                document.writeStringProperty("report", written);
            });
        } else {
            out().print(summary.text());
            out().flush();
            if (written != null) {
                out().println("The report and the operation history are in " + written);
            }
        }
        return switch (result.verdict()) {
            case NO_VIOLATION -> ExitCodes.OK;
            case VIOLATION -> EXIT_VIOLATION;
            case UNKNOWN -> ExitCodes.UNKNOWN;
        };
    }
}
