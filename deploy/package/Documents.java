import io.balsa.Main;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Generates the man page and shell completion from the command definitions, and the changelog that Debian requires.
 * {@code pom.xml} runs {@code java -cp kv-server.jar Documents.java DIRECTORY VERSION MAINTAINER TIME}.
 */
public final class Documents {
    /** An option that this many commands share is documented once, under COMMON OPTIONS. */
    private static final int COMMON = 6;

    private final StringBuilder page = new StringBuilder();
    /** The shared options, keyed by their names and description. */
    private final Map<String, OptionSpec> common = new LinkedHashMap<>();

    private Documents(CommandLine balsa) {
        Map<String, Integer> uses = new HashMap<>();
        balsa.getSubcommands().values().forEach(command -> count(command, uses));
    }

    private void count(CommandLine command, Map<String, Integer> uses) {
        for (OptionSpec option : command.getCommandSpec().options()) {
            if (!option.usageHelp() && !option.versionHelp() && uses.merge(identity(option), 1, Integer::sum) == COMMON) {
                common.put(identity(option), option);
            }
        }
        command.getSubcommands().values().forEach(sub -> count(sub, uses));
    }

    private static String identity(OptionSpec option) {
        return List.of(option.names()) + String.join(" ", option.description());
    }

    public static void main(String[] args) throws IOException {
        Path directory = Files.createDirectories(Path.of(args[0]));
        Instant time = Instant.parse(args[3]);
        CommandLine balsa = Main.commandLine();
        String page = new Documents(balsa).page(balsa, args[1], time);
        Files.writeString(directory.resolve("balsa.1"), page);
        zip(directory.resolve("balsa.1.gz"), page);
        String completion = AutoComplete.bash("balsa", balsa);
        // Drops the shebang line, because the file is sourced rather than executed.
        Files.writeString(directory.resolve("completion"), completion.substring(completion.indexOf('\n') + 1));
        zip(directory.resolve("changelog.gz"), changelog(args[1], args[2], time));
    }

    private static void zip(Path file, String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new BestZip(bytes)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        byte[] zipped = bytes.toByteArray();
        zipped[8] = 2; // Sets the gzip header's maximum compression flag, which Debian requires.
        Files.write(file, zipped);
    }

    private static final class BestZip extends GZIPOutputStream {
        BestZip(OutputStream out) throws IOException {
            super(out);
            def.setLevel(Deflater.BEST_COMPRESSION);
        }
    }

    private static String changelog(String version, String maintainer, Instant time) {
        // As in the control file: a tilde sorts a snapshot before its release.
        return "balsa (1:" + version.replace("-SNAPSHOT", "~snapshot") + ") unstable; urgency=medium\n\n"
                + "  * See CHANGELOG.md in the Balsa source repository.\n\n -- " + maintainer + "  "
                + DateTimeFormatter.RFC_1123_DATE_TIME.format(time.atOffset(ZoneOffset.UTC)).replace("GMT", "+0000") + "\n";
    }

    private String page(CommandLine balsa, String version, Instant time) {
        request("TH", "BALSA", "1", DateTimeFormatter.ISO_LOCAL_DATE.format(time.atOffset(ZoneOffset.UTC)), "Balsa " + version);
        page.append(".ad l\n");
        request("SH", "NAME");
        text("balsa - server and command-line client of the Balsa replicated key-value store");
        request("SH", "SYNOPSIS");
        text("balsa COMMAND [OPTION...] [ARGUMENT...]");
        request("SH", "COMMON OPTIONS");
        text("These options apply to all commands that connect to a cluster:");
        common.values().forEach(this::describe);
        request("SH", "COMMANDS");
        for (CommandLine command : balsa.getSubcommands().values()) {
            describe(command);
        }
        request("SH", "EXAMPLES AND EXIT STATUS");
        example(balsa.getCommandSpec().usageMessage().footer());
        request("SH", "FILES");
        item("/etc/balsa/balsa.conf", "Configuration file of the systemd service.");
        item("/var/lib/balsa", "Data directory of the systemd service.");
        return page.toString();
    }

    private void describe(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        request("SS", spec.qualifiedName());
        lines(spec.usageMessage().description());
        for (PositionalParamSpec parameter : spec.positionalParameters()) {
            describe(parameter, parameter.paramLabel());
        }
        for (OptionSpec option : spec.options()) {
            if (!option.usageHelp() && !option.versionHelp() && !common.containsKey(identity(option))) {
                describe(option);
            }
        }
        example(spec.usageMessage().footer());
        command.getSubcommands().values().forEach(this::describe);
    }

    private void describe(OptionSpec option) {
        String label = option.arity().max() > 0 ? " " + option.paramLabel() : "";
        describe(option, String.join(", ", option.names()) + label);
    }

    private void describe(ArgSpec argument, String title) {
        if (!argument.hidden()) {
            // Uses the help text, with the default value filled in.
            String[] texts = argument.description();
            String value = argument.defaultValue() == null ? "" : argument.defaultValue();
            item(title, String.join(" ", List.of(texts)).replace("${DEFAULT-VALUE}", value));
        }
    }

    /** Writes a help footer. Indented lines are commands and stay verbatim; other lines are filled as text. */
    private void example(String... lines) {
        request("PP");
        for (String line : lines) {
            boolean isTyped = line.startsWith("  ");
            request(isTyped ? "nf" : "fi");
            if (line.isEmpty()) {
                request("PP");
            } else {
                text(line);
            }
        }
        request("fi");
    }

    private void item(String title, String description) {
        request("TP");
        page.append("\\fB").append(escaped(title)).append("\\fR\n");
        text(description);
    }

    private void lines(String... texts) {
        for (String text : texts) {
            text(text);
        }
    }

    private void text(String text) {
        String escaped = escaped(text.replace("%n", "\n").replace("%%", "%"));
        // A line that starts with a period or an apostrophe would be a roff request.
        page.append(escaped.startsWith(".") || escaped.startsWith("'") ? "\\&" : "").append(escaped).append('\n');
    }

    private void request(String name, String... arguments) {
        page.append('.').append(name);
        for (String argument : arguments) {
            page.append(" \"").append(escaped(argument).replace("\"", "\\(dq")).append('"');
        }
        page.append('\n');
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\e").replace("-", "\\-").replace("~", "\\(ti").replace("^", "\\(ha").replace("`", "\\(ga").replace(",", ",\\:");
    }
}
