package io.balsa.cli;

import static java.util.Map.entry;

import io.balsa.cli.support.Typos;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Explains an invalid command line, with a suggestion if it looks like a typo or a habit from etcdctl or consul. */
final class Suggestions {
    /** The commands of other tools, and their equivalents. */
    private static final Map<String, String> COMMANDS = Map.ofEntries(
            entry("ls", "list PREFIX"),
            entry("set", "put KEY VALUE"),
            entry("delete", "del KEY"),
            entry("rm", "del KEY"),
            entry("kv", "get KEY"),
            entry("kv put", "put KEY VALUE"),
            entry("kv delete", "del KEY"),
            entry("kv export", "export"),
            entry("kv import", "import FILE"),
            entry("version", "--version"),
            entry("snapshot", "backup FILE"),
            entry("snapshot restore", "restore"),
            entry("endpoint", "status"),
            entry("health", "status"),
            entry("operator", "member list"),
            entry("members", "member list"),
            entry("move-leader", "leader transfer"),
            entry("compact", "history compact REVISION"),
            entry("compaction", "history compact REVISION"),
            entry("auth", "access status"),
            entry("auth enable", "access on"),
            entry("auth disable", "access off"),
            entry("holder", "locks NAME"),
            entry("leaders", "locks"),
            entry("agent", "server"),
            entry("lease timetolive", "lease get ID"),
            entry("user add", "user set"),
            entry("role add", "role set"));

    /** The options of other tools that need a different form of the command, by command and option. */
    private static final Map<String, String> FORMS = Map.ofEntries(
            entry("get --prefix", "list PREFIX"),
            entry("get -recurse", "list PREFIX"),
            entry("get --keys-only", "list PREFIX --keys-only"),
            entry("get -keys", "list PREFIX --keys-only"),
            entry("get --count-only", "count PREFIX"),
            entry("get --print-value-only", "get KEY"),
            entry("del -recurse", "del --prefix PREFIX"),
            entry("watch --prefix", "watch PREFIX"),
            entry("watch --rev", "watch PREFIX --from N"),
            entry("member add --peer-urls", "member add nN=HOST:PORT"));

    /** The options of other tools, and their equivalents. One is suggested only if the command has it. */
    private static final Map<String, String> OPTIONS = Map.of(
            "-w", "-o json",
            "--write-out", "-o json",
            "-format", "-o json",
            "--format", "-o json",
            "--json", "-o json",
            "--rev", "--revision N",
            "--prev-kv", "--previous",
            "--command-timeout", "--timeout TIME",
            "-http-addr", "--endpoints URL",
            "--user", "--token-file FILE");

    /** From this length, a word may have two typos instead of one. */
    private static final int LONG_WORD = 8;

    private Suggestions() {}

    static String explain(ParameterException error, List<String> arguments) {
        CommandSpec command = error.getCommandLine().getCommandSpec();
        List<String> unmatched = error.getCommandLine().getUnmatchedArguments();
        List<String> words = unmatched.subList(firstWord(unmatched), unmatched.size());
        if (!command.subcommands().isEmpty() && !words.isEmpty()) {
            // The next word is not among the unmatched ones if it names a command, as in "kv put".
            List<String> typed = arguments.subList(arguments.indexOf(words.getFirst()), arguments.size());
            return "unknown command '" + words.getFirst() + "'"
                    + forCommand(command, typed).map(Suggestions::suggest).orElse("");
        }
        for (String argument : unmatched) {
            String option = argument.split("=", 2)[0];
            Optional<String> better = option.startsWith("-") ? forOption(command, option) : Optional.empty();
            if (better.isPresent()) {
                return "unknown option '" + option + "'" + suggest(better.get());
            }
        }
        if (lacksPrefix(error)) {
            return error.getMessage() + suggest(command.qualifiedName() + " --prefix PREFIX");
        }
        boolean mayBeValue = !error.getCommandLine().isUsageHelpRequested()
                && !command.positionalParameters().isEmpty()
                && !unmatched.isEmpty()
                && unmatched.getFirst().startsWith("-");
        return error.getMessage() + (mayBeValue ? "; put -- before a key or value that starts with a hyphen" : "");
    }

    /**
     * Rejects an option such as Consul's {@code -http-addr}. The parser reads it as {@code -h} followed by other letters,
     * and the command would then print its help and succeed.
     */
    static void rejectAccidentalHelp(ParseResult parsed) {
        List<CommandLine> commands = parsed.asCommandLineList();
        if (commands.stream().noneMatch(CommandLine::isUsageHelpRequested)) {
            return;
        }
        CommandLine command = commands.getLast();
        for (String argument : parsed.originalArgs()) {
            String option = argument.split("=", 2)[0];
            if (option.matches("-h[a-z-]{2,}") && !option.equals("-help")) {
                Optional<String> better = forOption(command.getCommandSpec(), option);
                throw new ParameterException(
                        command,
                        "unknown option '" + option + "'"
                                + better.map(Suggestions::suggest).orElse(""));
            }
        }
    }

    private static String suggest(String better) {
        return "; try '" + better + "'";
    }

    /** Returns the index of the first argument that is neither an option nor likely to be the value of one. */
    private static int firstWord(List<String> arguments) {
        int index = 0;
        while (index < arguments.size() && arguments.get(index).startsWith("-")) {
            index += arguments.get(index).contains("=") ? 1 : 2;
        }
        return Math.min(index, arguments.size());
    }

    /** Returns whether {@code --prefix} was used as in etcdctl, where it is a flag. */
    private static boolean lacksPrefix(ParameterException error) {
        return error instanceof MissingParameterException missing
                && missing.getMissing().stream()
                        .anyMatch(argument -> argument instanceof OptionSpec option
                                && option.longestName().equals("--prefix"));
    }

    private static Optional<String> forCommand(CommandSpec parent, List<String> words) {
        String typed = path(parent) + words.getFirst();
        return Optional.ofNullable(words.size() > 1 ? COMMANDS.get(typed + " " + words.get(1)) : null)
                .or(() -> Optional.ofNullable(COMMANDS.get(typed)))
                .or(() ->
                        nearest(words.getFirst(), parent.subcommands().keySet()).map(name -> path(parent) + name))
                .map(command -> "balsa " + command);
    }

    private static Optional<String> forOption(CommandSpec command, String option) {
        Collection<String> known = command.optionsMap().keySet();
        return Optional.ofNullable(FORMS.get(path(command) + option))
                .map(form -> "balsa " + form)
                .or(() -> Optional.ofNullable(OPTIONS.get(option))
                        .filter(better -> known.contains(better.split(" ", 2)[0])))
                // Any short option is one typo away from any other.
                .or(() -> option.length() > 3 ? nearest(option, known) : Optional.empty());
    }

    /** Returns the words of a command after {@code balsa}, each followed by a space. */
    private static String path(CommandSpec command) {
        return (command.qualifiedName() + " ").substring("balsa ".length());
    }

    private static Optional<String> nearest(String typed, Collection<String> names) {
        int typosMax = typed.length() < LONG_WORD ? 1 : 2;
        return names.stream()
                .filter(name -> !name.equals(typed) && Typos.between(typed, name) <= typosMax)
                .min(Comparator.comparingInt(name -> Typos.between(typed, name)));
    }
}
