package io.balsa.cli;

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
import io.balsa.cli.lease.ElectCommand;
import io.balsa.cli.lease.LeaseCommand;
import io.balsa.cli.lease.LockCommand;
import io.balsa.cli.transfer.ExportCommand;
import io.balsa.cli.transfer.ImportCommand;
import io.balsa.cli.verify.VerifyCommand;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;

/**
 * The subcommands by name, in the order of the help. Reading the annotations of all commands would take most of a short
 * command's run time, so only the commands that the arguments need are added.
 */
final class Commands {
    private static final String HELP = "help";

    private final Map<String, Class<?>> byName = new LinkedHashMap<>();

    Commands(Map<String, Class<?>> more) {
        byName.put("get", GetCommand.class);
        byName.put("put", PutCommand.class);
        byName.put("del", DelCommand.class);
        byName.put("list", ListCommand.class);
        byName.put("count", CountCommand.class);
        byName.put("txn", TxnCommand.class);
        byName.put("watch", WatchCommand.class);
        byName.put("versions", VersionsCommand.class);
        byName.put("diff", DiffCommand.class);
        byName.put("rollback", RollbackCommand.class);
        byName.put("history", HistoryCommand.class);
        byName.put("lease", LeaseCommand.class);
        byName.put("lock", LockCommand.class);
        byName.put("elect", ElectCommand.class);
        byName.put("status", StatusCommand.class);
        byName.put("elections", ElectionsCommand.class);
        byName.put("member", MemberCommand.class);
        byName.put("leader", LeaderCommand.class);
        byName.put("access", AccessCommand.class);
        byName.put("role", RoleCommand.class);
        byName.put("user", UserCommand.class);
        byName.put("token", TokenCommand.class);
        byName.put("backup", BackupCommand.class);
        byName.put("export", ExportCommand.class);
        byName.put("import", ImportCommand.class);
        byName.put("cert", CertCommand.class);
        byName.put("bench", BenchCommand.class);
        byName.put("verify", VerifyCommand.class);
        byName.putAll(more);
        byName.put(HELP, CommandLine.HelpCommand.class);
    }

    void addTo(CommandLine balsa) {
        byName.values().forEach(balsa::addSubcommand);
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
