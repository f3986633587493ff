package io.balsa;

import io.balsa.base.arguments.Arguments;
import io.balsa.base.logging.Logging;
import io.balsa.cli.Balsa;
import io.balsa.cli.launch.DoctorCommand;
import io.balsa.cli.launch.FastStartup;
import io.balsa.cli.launch.RecoverCommand;
import io.balsa.cli.launch.RestoreCommand;
import io.balsa.cli.launch.ServerCommand;
import io.balsa.cli.launch.ShrinkCommand;
import io.balsa.cli.settings.Settings;
import io.balsa.cli.support.StandardOutput;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/** The entry point of the {@code balsa} command: it runs a server, works on a data directory, or acts as a client. */
public final class Main {
    /** The commands that use a local data directory, in the order of the help text. */
    private static final Map<String, Class<?>> LOCAL_COMMANDS = localCommands();

    private Main() {}

    public static void main(String[] args) {
        System.exit(execute(args));
    }

    private static Map<String, Class<?>> localCommands() {
        Map<String, Class<?>> commands = new LinkedHashMap<>();
        commands.put("server", ServerCommand.class);
        commands.put("recover", RecoverCommand.class);
        commands.put("restore", RestoreCommand.class);
        commands.put("shrink", ShrinkCommand.class);
        commands.put("doctor", DoctorCommand.class);
        return commands;
    }

    /** Returns the complete command tree, for generating documentation. */
    public static CommandLine commandLine() {
        return Balsa.commandLine(LOCAL_COMMANDS);
    }

    private static int serve(String... args) {
        // The log keeps System.out, so that a failure to write it does not change the exit code.
        CommandLine server = Balsa.forSingleCommand(new ServerCommand(), StandardOutput.ofProcess())
                .setExpandAtFiles(true);
        try {
            Settings.apply(server, List.of(args), System.getenv());
            return server.execute(args);
        } catch (CommandLine.InitializationException | IllegalArgumentException unusableFile) {
            server.getErr().println("balsa: " + unusableFile.getMessage());
            return server.getCommandSpec().exitCodeOnInvalidInput();
        }
    }

    static int execute(String... decoded) {
        String[] args;
        try {
            args = Arguments.checked(decoded);
        } catch (IllegalArgumentException unreadable) {
            CommandLine balsa = Balsa.commandLine();
            balsa.getErr().println("balsa: " + unreadable.getMessage());
            return balsa.getCommandSpec().exitCodeOnInvalidInput();
        }
        // Skip loading the other commands, so that a restarted server rejoins its cluster sooner.
        if (args.length > 0 && args[0].equals("server")) {
            return serve(Arrays.copyOfRange(args, 1, args.length));
        }
        Logging.forClientCommand();
        // The default uses the JDK's jspawnhelper, which rejects a running JVM once Java is updated.
        System.getProperties().putIfAbsent("jdk.lang.Process.launchMechanism", "FORK");
        System.setOut(StandardOutput.ofProcess());
        return FastStartup.prepare(args, () -> Balsa.commandLine(LOCAL_COMMANDS, args))
                .execute(args);
    }
}
