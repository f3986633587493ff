package io.balsa.cli.verify;

import io.balsa.cli.load.ScratchKeyspace;
import io.balsa.cli.support.ClientOptions;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Interruption;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.RawArguments;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClusterStatus;
import io.balsa.client.Consistency;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code balsa verify}. */
@Command(
        name = "verify",
        mixinStandardHelpOptions = true,
        description = {
            "Check that a cluster for staging keeps its promises.",
            "Several clients read, write, compare and set, and take locks, while leadership is handed over and your hook restarts servers. Then all that they saw is judged: whether it is linearizable, and whether each lock had one holder at a time.",
            "A pass means that nothing wrong was seen in this run, and no more.",
            "Its keys are its own, below balsa-verify/, and are removed at the end, also after Ctrl-C. A cluster that holds anything else is left alone without --yes."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa verify",
            "  balsa verify --seconds 120 --hook ./break      # runs: ./break n1 restart",
            "",
            "Exit codes: 0 no violation, 1 a violation, 2 wrong command line, 4 no server available, or in use, 5 too little was seen to say anything."
        })
public final class VerifyCommand implements Callable<Integer> {
    private static final int EXIT_VIOLATION = 1;
    private static final int CLIENTS_MAX = 50;
    private static final int SECONDS_MAX = 3_600;
    private static final int RATE_MAX = 2_000;
    private static final DateTimeFormatter DIRECTORY = DateTimeFormatter.ofPattern(
                    "'balsa-verify-'uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private final ClientOptions options = new ClientOptions();

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "30",
            description =
                    "How long there is load; longer, until there is something to judge. Default: ${DEFAULT-VALUE}")
    private int seconds = 30;

    @Option(
            names = "--clients",
            paramLabel = "N",
            defaultValue = "6",
            description = "How many read and write; half as many take locks. Default: ${DEFAULT-VALUE}")
    private int clients = 6;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "300",
            description = "Reads and writes a second at most, of all clients together. Default: ${DEFAULT-VALUE}")
    private int rate = 300;

    @Option(
            names = "--every",
            paramLabel = "TIME",
            defaultValue = "3s",
            converter = ClientOptions.TimeConverter.class,
            description =
                    "Pause between two disturbances: hand-overs of leadership, and calls of the hook. Default: ${DEFAULT-VALUE}")
    private Duration every = Duration.ofSeconds(3);

    @Option(
            names = "--hook",
            paramLabel = "CMD",
            description =
                    "A shell runs this with a server's id and an action behind it, for one server after the other. It does that to the server, sees"
                            + " to it that it runs again, and exits with 0. It has BALSA_ENDPOINTS and the like.")
    private @Nullable String hook;

    @Option(
            names = "--actions",
            split = ",",
            paramLabel = "NAME",
            defaultValue = "restart",
            description =
                    "What the hook is called with, in turn, such as restart,kill,pause. Default: ${DEFAULT-VALUE}")
    private List<String> actions = List.of("restart");

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description =
                    "For the report and the whole history. Default: balsa-verify-TIME, and only if there is no pass")
    private @Nullable String report;

    @Option(names = "--yes", description = "Also beside other data.")
    private boolean sure;

    @Option(names = "--json", description = "The same as --output json.")
    private boolean json;

    @Override
    public Integer call() throws IOException, InterruptedException {
        within("--seconds", seconds, SECONDS_MAX);
        within("--clients", clients, CLIENTS_MAX);
        within("--rate", rate, RATE_MAX);
        if ((long) rate * seconds > Keys.OPERATIONS_MAX) {
            throw new IllegalArgumentException(
                    "--rate times --seconds is at most " + Keys.OPERATIONS_MAX + " operations");
        }
        if (options.consistency() == Consistency.STALE) {
            throw new IllegalArgumentException(
                    "reads with --consistency stale may be old, so nothing can be wrong with them");
        }
        ResultFiles wanted = report == null ? null : new ResultFiles(RawArguments.file(report));
        if (wanted != null) {
            wanted.create();
        }
        Interruption interruption = Interruption.listen();
        try (BalsaClient client = options.open()) {
            List<ClusterStatus.Member> members = client.cluster().members();
            ScratchKeyspace keyspace = ScratchKeyspace.take(client, "balsa-verify", sure);
            FaultInjector disturbances = new FaultInjector(
                    client, members, hook == null ? null : new Hook(hook, options.environment()), actions);
            List<String> urls = disturbances.reachableUrls();
            VerifyWorkload trial = new VerifyWorkload(keyspace, interruption, rate, seconds);
            try (trial) {
                trial.start(options, urls, clients);
                // However short the run is, it has some.
                Duration often = Duration.ofSeconds(seconds).dividedBy(4);
                disturbances.run(every.compareTo(often) < 0 ? every : often, trial.endNanos(), interruption);
                trial.finish();
            } finally {
                keyspace.remove(trial.progress().hasUnknown()).ifPresent(this::complain);
            }
            return interruption.hasCome() ? interruption.exitCode(0) : judge(trial, disturbances, wanted);
        }
    }

    private static void within(String option, int value, int max) {
        if (value < 1 || value > max) {
            throw new IllegalArgumentException(option + " takes 1 to " + max + ", not " + value);
        }
    }

    private int judge(VerifyWorkload trial, FaultInjector disturbances, @Nullable ResultFiles wanted)
            throws IOException {
        VerifyResult judgement = VerifyResult.of(trial.history(), trial.holds(), trial.progress(), disturbances);
        Summary summary = new Summary(judgement, trial.progress(), disturbances);
        String directory = report;
        ResultFiles evidence = wanted;
        if (evidence == null && judgement.verdict() != VerifyResult.Verdict.NO_VIOLATION) {
            directory = DIRECTORY.format(Instant.now());
            evidence = new ResultFiles(RawArguments.file(directory));
            evidence.create();
        }
        if (evidence != null) {
            evidence.write(summary.text(), judgement, trial.history().operations(), trial.holds());
        }
        PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
        String written = directory;
        if (json || options.json()) {
            Json.line(out, document -> {
                summary.write(document);
                document.writeStringField("report", written);
            });
        } else {
            out.print(summary.text());
            out.flush();
            if (written != null) {
                out.println("All that was seen is in " + written);
            }
        }
        return switch (judgement.verdict()) {
            case NO_VIOLATION -> ExitCodes.OK;
            case VIOLATION -> EXIT_VIOLATION;
            case UNKNOWN -> ExitCodes.UNKNOWN;
        };
    }

    private void complain(String message) {
        Objects.requireNonNull(spec).commandLine().getErr().println("balsa: " + ExitCodes.oneLine(message));
    }
}
