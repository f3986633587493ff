package io.balsa.cli.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * A {@code balsa} command that a message advises the user to run. Its text can be pasted into a POSIX shell.
 *
 * @param options the values by the option's long name; a flag has none
 */
public record CommandText(String name, List<String> parameters, Map<String, List<String>> options) {
    /** The options that another command needs to reach the same cluster, and to keep values out of the same log. */
    private static final Set<String> INHERITED =
            Set.of("--endpoints", "--cacert", "--cert", "--key", "--token-file", "--timeout", "--keys-only");

    /** Returns the running command, with the arguments that the user gave it. */
    public static CommandText of(CommandLine line) {
        ParseResult parsed = line.getParseResult();
        Map<String, List<String>> options = new LinkedHashMap<>();
        for (OptionSpec option : parsed.matchedOptions()) {
            if (option.arity().max() > 0) {
                options.put(option.longestName(), option.originalStringValues());
            } else if (option.<Boolean>getValue()) {
                options.put(option.longestName(), List.of());
            }
        }
        List<String> parameters = parsed.matchedPositionals().stream()
                .flatMap(parameter -> parameter.originalStringValues().stream())
                .toList();
        return new CommandText(line.getCommandName(), parameters, options);
    }

    /** Adds the connection options that were set by environment variables, for a shell that lacks those variables. */
    public CommandText withVariables(Map<String, String> environment) {
        CommandText command = this;
        for (String setting : List.of("endpoints", "cacert", "cert", "key", "token-file")) {
            String variable = "BALSA_" + setting.toUpperCase(Locale.ROOT).replace('-', '_');
            String value = environment.getOrDefault(variable, "");
            if (!value.isEmpty() && !options.containsKey("--" + setting)) {
                command = command.with("--" + setting, value);
            }
        }
        return command;
    }

    /** Returns another command for the same cluster. */
    public CommandText other(String otherName, String... otherParameters) {
        Map<String, List<String>> inherited = new LinkedHashMap<>(options);
        inherited.keySet().retainAll(INHERITED);
        return new CommandText(otherName, List.of(otherParameters), inherited);
    }

    /** Adds a flag, or values of an option. */
    public CommandText with(String option, String... values) {
        List<String> all = new ArrayList<>(options.getOrDefault(option, List.of()));
        all.addAll(List.of(values));
        Map<String, List<String>> changed = new LinkedHashMap<>(options);
        changed.put(option, all);
        return new CommandText(name, parameters, changed);
    }

    public CommandText without(String... omitted) {
        Map<String, List<String>> changed = new LinkedHashMap<>(options);
        changed.keySet().removeAll(Set.of(omitted));
        return new CommandText(name, parameters, changed);
    }

    @Override
    public String toString() {
        List<String> words = new ArrayList<>();
        options.forEach((option, values) -> {
            if (values.isEmpty()) {
                words.add(option);
            }
            values.forEach(value -> words.add(option + (value.startsWith("-") ? "=" : " ") + quoted(value)));
        });
        List<String> quotedParameters =
                parameters.stream().map(CommandText::quoted).toList();
        if (parameters.stream().anyMatch(parameter -> parameter.startsWith("-"))) {
            words.add("--");
            words.addAll(quotedParameters);
        } else {
            words.addAll(0, quotedParameters);
        }
        words.addFirst("balsa " + name);
        return String.join(" ", words);
    }

    /** Quotes a word for a shell. Control characters and line separators are escaped, because a message is one line. */
    private static String quoted(String word) {
        if (word.matches("[\\w./:,@%+-]+")) {
            return word;
        }
        return word.codePoints().mapToObj(CommandText::inQuotes).collect(Collectors.joining("", "'", "'"));
    }

    private static String inQuotes(int c) {
        if (Character.isISOControl(c) || c == 0x2028 || c == 0x2029) {
            StringBuilder escaped = new StringBuilder("'$'");
            for (byte each : Character.toString(c).getBytes(UTF_8)) {
                escaped.append('\\').append(Integer.toOctalString(Byte.toUnsignedInt(each)));
            }
            return escaped + "''";
        }
        return c == '\'' ? "'\\''" : Character.toString(c);
    }
}
