package io.balsa.reference;

import io.balsa.Main;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates the command reference from the picocli model, which does not depend on the terminal. */
final class CommandsPage {
    private static final String OPTIONS_HEADER = Markdown.header("Argument or option", "Description");
    private static final String INTRODUCTION = """
            # Commands

            This page lists every `balsa` command with its arguments and options. Run `balsa COMMAND --help` to see the same
            text in a terminal. For an introduction, see the [command-line guide](../using/cli.md).

            """;

    private CommandsPage() {}

    static String render() {
        CommandSpec root = Main.commandLine().getCommandSpec();
        List<CommandSpec> commands = withDescendants(root).toList();
        List<String> common = commonRows(commands);
        return INTRODUCTION
                + "## Common options\n\nMost commands accept these options.\n\n" + OPTIONS_HEADER
                + String.join("", common) + "\n"
                + commands.stream().map(command -> section(command, common)).collect(Collectors.joining());
    }

    /** Sorted, because picocli finds command methods by reflection, in an unspecified order. */
    private static Stream<CommandSpec> children(CommandSpec command) {
        return command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .distinct()
                .filter(child -> !child.usageMessage().hidden())
                .sorted(Comparator.comparing(CommandSpec::name));
    }

    private static Stream<CommandSpec> withDescendants(CommandSpec command) {
        return Stream.concat(Stream.of(command), children(command).flatMap(CommandsPage::withDescendants));
    }

    /** Returns the options that are identical in more than half of the commands. */
    private static List<String> commonRows(List<CommandSpec> commands) {
        Map<String, Long> counts = commands.stream()
                .flatMap(CommandsPage::options)
                .collect(Collectors.groupingBy(CommandsPage::row, Collectors.counting()));
        return counts.keySet().stream()
                .filter(row -> counts.get(row) > commands.size() / 2)
                .sorted()
                .toList();
    }

    private static String section(CommandSpec command, List<String> common) {
        command.usageMessage().abbreviateSynopsis(true).autoWidth(false).width(200);
        String synopsis = new Help(command, Help.defaultColorScheme(Help.Ansi.OFF)).synopsis(0);
        return Stream.of(
                        "## " + command.qualifiedName(),
                        Markdown.text(Markdown.helpLines(command.usageMessage().description())),
                        block(synopsis),
                        subcommands(command),
                        command.qualifiedName().equals("balsa server")
                                ? "The options are listed in [Server settings](settings.md)."
                                : arguments(command, common),
                        block(Markdown.helpLines(command.usageMessage().footerHeading())
                                + Markdown.helpLines(command.usageMessage().footer())))
                .filter(part -> !part.isBlank())
                .map(part -> part.strip() + "\n\n")
                .collect(Collectors.joining());
    }

    private static String block(String text) {
        return text.isBlank() ? "" : "```text\n" + text.strip() + "\n```";
    }

    private static String subcommands(CommandSpec command) {
        String links = children(command)
                .map(child -> "[" + child.name() + "](#" + child.qualifiedName("-") + ")")
                .collect(Collectors.joining(", "));
        return links.isEmpty() ? "" : "Subcommands: " + links + ".";
    }

    private static String arguments(CommandSpec command, List<String> common) {
        String rows = Stream.<ArgSpec>concat(
                        command.positionalParameters().stream().filter(parameter -> !parameter.hidden()),
                        options(command))
                .map(CommandsPage::row)
                .filter(row -> !common.contains(row))
                .collect(Collectors.joining());
        String shared = options(command)
                .filter(option -> common.contains(row(option)))
                .map(option -> Markdown.code(option.longestName()))
                .collect(Collectors.joining(", "));
        return (rows.isEmpty() ? "" : OPTIONS_HEADER + rows)
                + (shared.isEmpty() ? "" : "\n[Common options](#common-options): " + shared + ".");
    }

    private static Stream<OptionSpec> options(CommandSpec command) {
        return command.options().stream()
                .filter(CommandsPage::isDocumented)
                .sorted(Comparator.comparing(OptionSpec::longestName));
    }

    static boolean isDocumented(OptionSpec option) {
        return !option.hidden() && !option.usageHelp() && !option.versionHelp();
    }

    private static String row(ArgSpec argument) {
        boolean required = argument.isOption() && argument.required() && argument.group() == null;
        return Markdown.row(
                syntax(argument) + (required ? " (required)" : ""),
                Markdown.text(Markdown.helpLines(argument.description())));
    }

    static String syntax(ArgSpec argument) {
        if (!(argument instanceof OptionSpec option)) {
            return Markdown.code(argument.paramLabel());
        }
        String value = option.arity().min() == 0 ? "[=" + option.paramLabel() + "]" : "=" + option.paramLabel();
        return Markdown.code(String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : value));
    }
}
