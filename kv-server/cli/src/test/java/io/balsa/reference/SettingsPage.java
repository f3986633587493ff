package io.balsa.reference;

import io.balsa.Main;
import io.balsa.cli.settings.Settings;
import io.balsa.server.options.ServerOptions;
import java.util.Comparator;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Generates the settings reference from the options of {@code balsa server}. */
final class SettingsPage {
    private static final String INTRODUCTION = """
            # Server settings

            `balsa server` reads its settings from flags, environment variables and a configuration file.
            Flags override environment variables, and environment variables override the file.

            The file has one `key = value` pair per line, and `#` starts a comment. An unknown key is an error.
            In the file and in environment variables, Boolean settings accept `true`, `yes`, `on`, `false`, `no` and `off`.
            [Changing settings](../operating/configure.md) describes the effect of each setting on an existing data directory.

            The log level has no flag or file key. Set it with the `BALSA_LOG_LEVEL` environment variable (default: `INFO`).

            """;

    private SettingsPage() {}

    static String render() {
        return server().getCommandSpec().options().stream()
                .filter(CommandsPage::isDocumented)
                .sorted(Comparator.comparing(OptionSpec::longestName))
                .map(SettingsPage::row)
                .collect(Collectors.joining(
                        "",
                        INTRODUCTION
                                + Markdown.header("Flag", "File key", "Environment variable", "Default", "Description"),
                        ""));
    }

    private static CommandLine server() {
        return Main.commandLine().getSubcommands().get("server");
    }

    private static String row(OptionSpec option) {
        String[] help = Markdown.text(Markdown.helpLines(option.description())).split(" Default: ", 2);
        boolean isFile = option.longestName().equals(ServerOptions.FILE_OPTION);
        String key = Settings.name(option);
        return Markdown.row(
                CommandsPage.syntax(option),
                isFile ? "" : Markdown.code(key),
                Markdown.code(isFile ? Settings.FILE_VARIABLE : Settings.variable(key)),
                help.length == 2 ? help[1].replaceFirst("\\.$", "") : declaredDefault(option),
                help[0]);
    }

    private static String declaredDefault(OptionSpec option) {
        if (option.required()) {
            return "none (required)";
        }
        Object value = option.defaultValue() == null ? option.initialValue() : option.defaultValue();
        return value == null ? "not set" : value.toString();
    }
}
