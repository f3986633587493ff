package io.balsa.cli;

import static java.util.Map.entry;

import io.balsa.cli.admin.BackupCommand;
import io.balsa.cli.admin.ElectionsCommand;
import io.balsa.cli.admin.LeaderCommand;
import io.balsa.cli.admin.MemberCommand;
import io.balsa.cli.admin.StatusCommand;
import io.balsa.cli.auth.AccessCommand;
import io.balsa.cli.auth.RoleCommand;
import io.balsa.cli.auth.TokenCommand;
import io.balsa.cli.auth.UserCommand;
import io.balsa.cli.bench.BenchCommand;
import io.balsa.cli.cert.CertCommand;
import io.balsa.cli.files.pull.PullCommand;
import io.balsa.cli.files.push.PushCommand;
import io.balsa.cli.history.DiffCommand;
import io.balsa.cli.history.HistoryCommand;
import io.balsa.cli.history.RollbackCommand;
import io.balsa.cli.history.VersionsCommand;
import io.balsa.cli.keys.CountCommand;
import io.balsa.cli.keys.DelCommand;
import io.balsa.cli.keys.GetCommand;
import io.balsa.cli.keys.ListCommand;
import io.balsa.cli.keys.PutCommand;
import io.balsa.cli.keys.TxnCommand;
import io.balsa.cli.keys.WatchCommand;
import io.balsa.cli.lease.LeaseCommand;
import io.balsa.cli.lock.ElectCommand;
import io.balsa.cli.lock.LockCommand;
import io.balsa.cli.lock.LocksCommand;
import io.balsa.cli.lock.StepDownCommand;
import io.balsa.cli.partition.DrainCommand;
import io.balsa.cli.partition.PartitionsCommand;
import io.balsa.cli.partition.UndrainCommand;
import io.balsa.cli.transfer.ExportCommand;
import io.balsa.cli.transfer.ImportCommand;
import io.balsa.cli.verify.VerifyCommand;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * The subcommands by name, in the order of the help. Reading the annotations of all commands would take most of a short
 * command's run time, so only the commands that the arguments need are added.
 */
final class Commands {
    private static final String HELP = "help";

    private final Map<String, Class<?>> byName = new LinkedHashMap<>();
    private final Map<String, List<String>> namesByHeading = new LinkedHashMap<>();

    Commands(Map<String, Class<?>> more) {
        group(
                "Keys",
                List.of(
                        entry("get", GetCommand.class),
                        entry("put", PutCommand.class),
                        entry("del", DelCommand.class),
                        entry("list", ListCommand.class),
                        entry("count", CountCommand.class),
                        entry("txn", TxnCommand.class),
                        entry("watch", WatchCommand.class)));
        group(
                "Locks, leader election, leases and partitions",
                List.of(
                        entry("lock", LockCommand.class),
                        entry("elect", ElectCommand.class),
                        entry("step-down", StepDownCommand.class),
                        entry("locks", LocksCommand.class),
                        entry("lease", LeaseCommand.class),
                        entry("partitions", PartitionsCommand.class),
                        entry("drain", DrainCommand.class),
                        entry("undrain", UndrainCommand.class)));
        group("Configuration files", List.of(entry("push", PushCommand.class), entry("pull", PullCommand.class)));
        group(
                "History",
                List.of(
                        entry("versions", VersionsCommand.class),
                        entry("diff", DiffCommand.class),
                        entry("rollback", RollbackCommand.class),
                        entry("history", HistoryCommand.class)));
        group(
                "Backup and migration",
                List.of(
                        entry("backup", BackupCommand.class),
                        entry("export", ExportCommand.class),
                        entry("import", ImportCommand.class)));
        group(
                "Cluster",
                List.of(
                        entry("status", StatusCommand.class),
                        entry("elections", ElectionsCommand.class),
                        entry("member", MemberCommand.class),
                        entry("leader", LeaderCommand.class)));
        group(
                "Security",
                List.of(
                        entry("access", AccessCommand.class),
                        entry("role", RoleCommand.class),
                        entry("user", UserCommand.class),
                        entry("token", TokenCommand.class),
                        entry("cert", CertCommand.class)));
        group("Running and repairing a server", more.entrySet());
        group(
                "Tools",
                List.of(
                        entry("bench", BenchCommand.class),
                        entry("verify", VerifyCommand.class),
                        entry(HELP, CommandLine.HelpCommand.class)));
    }

    private void group(String heading, Collection<Map.Entry<String, Class<?>>> commands) {
        commands.forEach(command -> byName.put(command.getKey(), command.getValue()));
        namesByHeading.put(heading, commands.stream().map(Map.Entry::getKey).toList());
    }

    void addTo(CommandLine balsa) {
        byName.values().forEach(balsa::addSubcommand);
        balsa.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        balsa.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, this::groupedList);
    }

    private String groupedList(Help help) {
        StringBuilder text = new StringBuilder();
        namesByHeading.forEach((heading, names) -> {
            Map<String, Help> commands = new LinkedHashMap<>(help.subcommands());
            commands.values()
                    .removeIf(command -> !names.contains(command.commandSpec().name()));
            if (!commands.isEmpty()) {
                text.append(help.createHeading("%n%s:%n", heading)).append(help.commandList(commands));
            }
        });
        return text.toString();
    }

    /**
     * Adds only the named command, none for {@code --version}, and all for help or an unknown command. If options come
     * first, any argument may be the command.
     */
    void addTo(CommandLine balsa, String... arguments) {
        String first = arguments.length == 0 ? "" : arguments[0];
        if (first.equals("--version") || first.equals("-V")) {
            return;
        }
        Set<String> names = new HashSet<>(first.startsWith("-") ? List.of(arguments) : List.of(first));
        boolean wantsHelp = names.contains(HELP) || names.contains("--help") || names.contains("-h");
        names.retainAll(byName.keySet());
        if (wantsHelp || names.isEmpty()) {
            addTo(balsa);
        } else {
            names.forEach(name -> balsa.addSubcommand(byName.get(name)));
        }
    }
}
