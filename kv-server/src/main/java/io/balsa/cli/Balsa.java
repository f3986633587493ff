package io.balsa.cli;

import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.StandardStreams;
import java.io.Console;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.BooleanSupplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The top command, {@code balsa}. {@link #commandLine} gives it with its {@link Commands} and error handling.
 */
@Command(
        name = "balsa",
        description = "Balsa: a consistent, fault-tolerant key-value store.",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa put greeting hello",
            "  balsa get greeting",
            "",
            "Exit codes: 0 success, 1 not found, 2 usage error, 3 condition not met, 4 not applied"
                    + " (rejected, permission denied or no server available), 5 outcome unknown."
        })
public final class Balsa implements StandardStreams {
    private static final String BEHIND_DASHES = "; put -- before a key or value that starts with a hyphen";

    private final InputStream in;
    private final PrintStream out;
    private final BooleanSupplier isTerminal;

    private Balsa(InputStream in, PrintStream out, BooleanSupplier isTerminal) {
        this.in = in;
        this.out = out;
        this.isTerminal = isTerminal;
    }

    @Override
    public InputStream in() {
        return in;
    }

    @Override
    public PrintStream out() {
        return out;
    }

    @Override
    public boolean isTerminal() {
        return isTerminal.getAsBoolean();
    }

    /** In Java 22 to 24, there is a console even if the streams are redirected. */
    @SuppressWarnings("SystemConsoleNull")
    private static boolean hasTerminal() {
        Console console = System.console();
        try {
            return console != null
                    && (Boolean) Console.class.getMethod("isTerminal").invoke(console);
        } catch (ReflectiveOperationException beforeJava22) {
            return true;
        }
    }

    /** The command line on the process's own streams, ready to execute. Not thread-safe. */
    public static CommandLine commandLine() {
        return commandLine(System.in, System.out, System.err, Balsa::hasTerminal);
    }

    public static CommandLine commandLine(InputStream in, PrintStream out, PrintStream err) {
        return commandLine(in, out, err, () -> false);
    }

    public static CommandLine commandLine(
            InputStream in, PrintStream out, PrintStream err, BooleanSupplier isTerminal) {
        CommandLine balsa = new CommandLine(new Balsa(in, out, isTerminal));
        new Commands(Map.of()).addTo(balsa);
        return prepared(balsa, out, err);
    }

    /**
     * The command line for these arguments only, which is ready sooner.
     *
     * @param more commands, by name, behind those that talk to servers
     */
    public static CommandLine commandLine(Map<String, Class<?>> more, String... arguments) {
        CommandLine balsa = new CommandLine(new Balsa(System.in, System.out, Balsa::hasTerminal));
        new Commands(more).addTo(balsa, arguments);
        return prepared(balsa, System.out, System.err);
    }

    /**
     * One sub-command alone, with the streams and the error handling of the whole; to be executed with the arguments
     * behind its name. What a start-up waits for need not read the annotations of all others first.
     */
    public static CommandLine alone(Object command) {
        CommandLine commandLine = new CommandLine(command);
        commandLine.setCommandName("balsa " + commandLine.getCommandName());
        return prepared(commandLine, System.out, System.err);
    }

    /** Perhaps: what was taken for an option may have been meant as a key or a value. */
    private static boolean isValue(ParameterException error) {
        return error instanceof UnmatchedArgumentException unmatched
                && unmatched.isUnknownOption()
                && !error.getCommandLine()
                        .getCommandSpec()
                        .positionalParameters()
                        .isEmpty();
    }

    private static CommandLine prepared(CommandLine commandLine, PrintStream out, PrintStream err) {
        commandLine.setOut(new PrintWriter(out, true, StandardCharsets.UTF_8));
        commandLine.setErr(new PrintWriter(err, true, StandardCharsets.UTF_8));
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        commandLine.setExpandAtFiles(false); // A value may begin with @.
        commandLine.setParameterExceptionHandler((error, arguments) -> {
            CommandLine where = error.getCommandLine();
            String name = where.getCommandSpec().qualifiedName();
            where.getErr()
                    .println("balsa: " + ExitCodes.oneLine(error.getMessage()) + (isValue(error) ? BEHIND_DASHES : "")
                            + " (see " + name + " --help)");
            return ExitCodes.USAGE;
        });
        commandLine.setExecutionExceptionHandler((error, command, parsed) -> {
            command.getErr().println("balsa: " + ExitCodes.oneLine(error.getMessage()));
            return ExitCodes.of(error);
        });
        return commandLine;
    }
}
