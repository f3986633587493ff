package io.balsa.cli.doctor;

import io.balsa.base.arguments.Arguments;
import io.balsa.cli.admin.BackupDirectory;
import io.balsa.cli.cluster.Survey;
import io.balsa.cli.cluster.Surveyor;
import io.balsa.cli.support.ClusterCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Json;
import io.balsa.report.health.ClusterHealth.MemberState;
import io.balsa.report.health.Finding;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa doctor}. A subclass supplies the parsing of server settings. */
@Command(
        name = "doctor",
        mixinStandardHelpOptions = true,
        description = {
            "Diagnose problems with a server's machine or with a cluster, and suggest fixes.",
            "With --config, --data-dir or server options, the command checks this machine. With"
                    + " --endpoints or no options, it checks a running cluster. It changes nothing."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa doctor --config balsa.conf       # the server need not be running",
            "  balsa doctor -- --id n1 --data-dir data/n1 --http 10.0.0.1:8081",
            "  balsa doctor --endpoints http://10.0.0.1:8081 --backups /var/backups/balsa",
            "",
            "Exit codes: 0 no problems found, 1 problems found, 2" + " usage error, 4 the check could not be performed."
        })
public abstract class Doctor extends ClusterCommand {
    private static final int EXIT_FINDINGS = 1;

    /** The shortest election timeout of the standard preset. */
    private static final int ELECTION_TIMEOUT_MILLIS = 150;

    private static final long MIN_FREE_BYTES = 64L << 20;
    private static final Duration BACKUP_AGE_MAX = Duration.ofHours(36);

    @Option(names = "--config", paramLabel = "FILE", description = "Configuration file of a server on this machine.")
    private @Nullable String config;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "Data directory of the server. Without other server"
                    + " settings, only the data, the disk and the machine are checked.")
    private @Nullable String dataDirectory;

    @Option(
            names = "--backups",
            paramLabel = "DIR",
            description = "Check that this directory contains a backup less than 36 hours old.")
    private @Nullable String backups;

    @Option(names = "--json", description = "Same as --output json.")
    private boolean json;

    @Parameters(
            paramLabel = "SERVER-OPTION",
            arity = "0..*",
            description = "Options of 'balsa server' to check, given after --.")
    private List<String> serverOptions = List.of();

    /**
     * Parses and checks the settings of a server without starting it.
     *
     * @param arguments the arguments of {@code balsa server}
     * @throws IllegalArgumentException if the arguments are invalid
     */
    protected abstract ServerPlan plan(List<String> arguments);

    /** Verifies the current and quarantined stores in a data directory, which need not exist. */
    protected abstract List<Finding> checkStores(Path directory);

    @Override
    public final Integer call() throws IOException, InterruptedException {
        Diagnosis diagnosis = new Diagnosis();
        boolean checksMachine = config != null || dataDirectory != null || !serverOptions.isEmpty();
        if (checksMachine) {
            machine(diagnosis);
        }
        boolean namesServers = line().getParseResult().hasMatchedOption("--endpoints");
        if (namesServers || !(checksMachine || backups != null)) {
            cluster(diagnosis);
        }
        if (backups != null) {
            backups(Arguments.file(backups), diagnosis);
        }
        if (json || options.json()) {
            Json.line(out(), diagnosis::write);
        } else {
            diagnosis.print(out());
        }
        if (diagnosis.findings().isEmpty()) {
            return ExitCodes.OK;
        }
        return diagnosis.findings().stream().allMatch(finding -> finding.name().equals(Finding.NOT_CHECKED))
                ? ExitCodes.NOT_APPLIED
                : EXIT_FINDINGS;
    }

    private void machine(Diagnosis diagnosis) throws IOException {
        if (config == null && serverOptions.isEmpty()) {
            Path directory = Arguments.file(Objects.requireNonNull(dataDirectory));
            new HostCheck(Path.of("/"), RunningServer.process(directory)).run(diagnosis);
            new DiskCheck(directory, ELECTION_TIMEOUT_MILLIS, MIN_FREE_BYTES).run(diagnosis);
            checkStores(directory).forEach(diagnosis::finding);
            return;
        }
        List<String> arguments = new ArrayList<>(serverOptions);
        if (config != null) {
            arguments.addAll(List.of("--config", config));
        }
        if (dataDirectory != null) {
            arguments.addAll(List.of("--data-dir", dataDirectory));
        }
        ServerPlan plan = plan(arguments);
        String process = RunningServer.process(plan.dataDirectory());
        boolean isRunning = !process.equals("self");
        diagnosis.fact("server", plan.id() + (isRunning ? ", running as process " + process : ", not running"));
        plan.notes().forEach(diagnosis::fact);
        plan.findings().forEach(diagnosis::finding);
        new HostCheck(Path.of("/"), process).run(diagnosis);
        new DiskCheck(plan.dataDirectory(), plan.electionTimeoutMillis(), plan.minFreeBytes()).run(diagnosis);
        checkStores(plan.dataDirectory()).forEach(diagnosis::finding);
        new NetworkCheck(plan, InetAddress::getAllByName).run(diagnosis);
    }

    private void cluster(Diagnosis diagnosis) throws IOException, InterruptedException {
        try (Surveyor surveyor = Surveyor.ofAllMembers(options)) {
            // It takes the leader a few seconds to confirm that a member has stopped.
            Survey survey =
                    surveyor.surveyUntil(round -> !round.health().members().containsValue(MemberState.UNKNOWN));
            new ClusterCheck(survey, surveyor::access, diagnosis).run();
            survey.responding().stream().findFirst().ifPresent(server -> {
                HistoryCheck.run(surveyor.history(server).body(), diagnosis);
                OperatorCheck.run(surveyor.users(server), user -> surveyor.tokens(server, user), diagnosis);
            });
        }
    }

    private static void backups(Path directory, Diagnosis diagnosis) throws IOException {
        Optional<Instant> newest = new BackupDirectory(directory).newest();
        newest.ifPresent(time -> diagnosis.fact("last backup", time.toString()));
        if (newest.isEmpty() || newest.get().isBefore(Instant.now().minus(BACKUP_AGE_MAX))) {
            diagnosis.finding(
                    "old-backup",
                    directory.toString(),
                    newest.map(time -> "the last backup was created at " + time).orElse("there is no backup"),
                    "Schedule a daily backup: balsa backup --keep 14 " + directory);
        }
    }
}
