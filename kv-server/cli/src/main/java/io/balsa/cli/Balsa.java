package io.balsa.cli;

import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.StandardOutput;
import io.balsa.cli.support.StandardStreams;
import java.io.Console;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParseResult;

/** The top-level command, {@code balsa}. {@link #commandLine} adds its {@link Commands} and error handling. */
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
                    + " (rejected, permission denied or no server available), 5 outcome unknown, 6 output not written."
        })
public final class Balsa implements StandardStreams {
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

    @Override
    public boolean isAnyTerminal() {
        return isTerminal() || hasConsole();
    }

    /** Some CI systems give their jobs a terminal, but nobody answers there, and its output is a log. */
    private static boolean hasTerminal() {
        return System.getenv().getOrDefault("CI", "").matches("(?i)|false|0") && hasConsole();
    }

    /** Returns whether the standard streams are a terminal. */
    @SuppressWarnings("SystemConsoleNull")
    private static boolean hasConsole() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    /** Creates a command line that uses the standard streams of this process. The result is not thread-safe. */
    public static CommandLine commandLine() {
        return commandLine(System.in, System.out, System.err, Balsa::hasTerminal);
    }

    public static CommandLine commandLine(InputStream in, PrintStream out, PrintStream err, String... arguments) {
        return commandLine(in, out, err, () -> false, arguments);
    }

    /** Creates a command line with the subcommands that these arguments need, or with all if there are no arguments. */
    public static CommandLine commandLine(
            InputStream in, PrintStream out, PrintStream err, BooleanSupplier isTerminal, String... arguments) {
        CommandLine balsa = new CommandLine(new Balsa(in, out, isTerminal));
        new Commands(Map.of()).addTo(balsa, arguments);
        return prepared(balsa, out, err);
    }

    /**
     * Creates a command line with only the subcommands that these arguments need, which starts faster.
     *
     * @param more additional commands by name, listed after the client commands
     */
    public static CommandLine commandLine(Map<String, Class<?>> more, String... arguments) {
        CommandLine balsa = new CommandLine(new Balsa(System.in, System.out, Balsa::hasTerminal));
        new Commands(more).addTo(balsa, arguments);
        return prepared(balsa, System.out, System.err);
    }

    /**
     * Creates a command line for a single subcommand, with the usual streams and error handling. This saves reading the
     * annotations of all other commands at startup. Execute it with the arguments that follow the subcommand's name.
     */
    public static CommandLine forSingleCommand(Object command) {
        return forSingleCommand(command, System.out);
    }

    public static CommandLine forSingleCommand(Object command, PrintStream out) {
        CommandLine commandLine = new CommandLine(command);
        commandLine.setCommandName("balsa " + commandLine.getCommandName());
        return prepared(commandLine, out, System.err);
    }

    /** Runs the command, and turns its success into a failure if its output was lost. */
    private static int execute(ParseResult parsed, PrintStream out) {
        CommandLine commandLine = parsed.commandSpec().commandLine();
        Suggestions.rejectAccidentalHelp(parsed);
        int exitCode = new CommandLine.RunLast().execute(parsed);
        commandLine.getOut().flush();
        String loss = StandardOutput.loss(out);
        if (loss == null) {
            return exitCode;
        }
        commandLine.getErr().println("balsa: " + loss);
        return exitCode == ExitCodes.OK ? ExitCodes.OUTPUT_LOST : exitCode;
    }

    private static CommandLine prepared(CommandLine commandLine, PrintStream out, PrintStream err) {
        commandLine.setOut(new PrintWriter(out, true, StandardCharsets.UTF_8));
        commandLine.setErr(new PrintWriter(err, true, StandardCharsets.UTF_8));
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        commandLine.setExpandAtFiles(false); // A value may begin with @.
        LeadingOptions.allow(commandLine);
        commandLine.setExecutionStrategy(parsed -> execute(parsed, out));
        commandLine.setParameterExceptionHandler((error, arguments) -> {
            CommandLine where = error.getCommandLine();
            String name = where.getCommandSpec().qualifiedName();
            String explanation = Suggestions.explain(error, List.of(arguments));
            where.getErr().println("balsa: " + ExitCodes.oneLine(explanation) + " (see " + name + " --help)");
            return ExitCodes.USAGE;
        });
        commandLine.setExecutionExceptionHandler((error, command, parsed) -> {
            command.getErr().println("balsa: " + ExitCodes.oneLine(error.getMessage()));
            return ExitCodes.of(error);
        });
        return commandLine;
    }
}
