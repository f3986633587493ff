package io.balsa.cli.settings;

import static io.balsa.server.options.ServerOptions.FILE_OPTION;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Supplies the options that are missing on the command line from the environment or the configuration file. */
public final class Settings implements IDefaultValueProvider {
    /** The environment variable that names the configuration file. */
    public static final String FILE_VARIABLE = "BALSA_CONFIG";

    private static final String VARIABLE_PREFIX = "BALSA_SERVER_";
    private static final Set<String> YES = Set.of("true", "yes", "on");
    private static final Set<String> NO = Set.of("false", "no", "off");

    private final @Nullable SettingsFile file;
    private final Map<String, String> environment;
    private final Set<String> known;
    private final List<String> arguments;

    private Settings(
            @Nullable SettingsFile file, Map<String, String> environment, Set<String> known, List<String> arguments) {
        this.known = known;
        this.arguments = arguments;
        this.file = file;
        this.environment = environment;
    }

    /**
     * Installs the settings as the default values of {@code command}.
     *
     * @param typed the arguments that the command will be executed with
     * @throws IllegalArgumentException if the configuration file is unreadable or invalid
     */
    public static void apply(CommandLine command, List<String> typed, Map<String, String> environment) {
        List<String> arguments = expand(typed);
        Set<String> known = new TreeSet<>();
        for (OptionSpec option : command.getCommandSpec().options()) {
            if (!option.usageHelp()
                    && !option.versionHelp()
                    && !option.longestName().equals(FILE_OPTION)) {
                known.add(name(option));
            }
        }
        String path = file(arguments, environment);
        SettingsFile file = path == null || path.isEmpty() ? null : SettingsFile.read(Path.of(path), known);
        Settings settings = new Settings(file, environment, known, arguments);
        command.setDefaultValueProvider(settings);
        IParameterExceptionHandler usual = command.getParameterExceptionHandler();
        command.setParameterExceptionHandler((error, args) -> {
            int exitCode = usual.handleParseException(error, args);
            String origin = error.getArgSpec() instanceof OptionSpec option ? settings.origin(option) : null;
            if (origin != null && !arguments.toString().contains(option(error.getArgSpec()))) {
                command.getErr().println("balsa: the invalid value comes from " + origin);
            }
            if (file != null && error instanceof MissingParameterException missing) {
                missing.getMissing().stream()
                        .filter(argument ->
                                argument.isOption() && argument.required() && !arguments.contains(option(argument)))
                        .forEach(argument -> command.getErr()
                                .println("balsa: the configuration file " + file.name + " does not set "
                                        + name((OptionSpec) argument)));
            }
            return exitCode;
        });
    }

    /** Replaces each {@code @FILE} with the arguments in that file. */
    private static List<String> expand(List<String> arguments) {
        if (arguments.stream().noneMatch(argument -> argument.startsWith("@"))) {
            return arguments;
        }
        try {
            return new CommandLine(CommandSpec.create())
                    .setUnmatchedArgumentsAllowed(true)
                    .parseArgs(arguments.toArray(String[]::new))
                    .expandedArgs();
        } catch (CommandLine.PicocliException unreadable) {
            throw new IllegalArgumentException(unreadable.getMessage(), unreadable);
        }
    }

    /**
     * Returns the environment variables that look like settings but match none, each mapped to the most similar valid
     * name.
     */
    public Map<String, String> unknownVariables() {
        Map<String, String> unknown = new TreeMap<>();
        for (String variable : environment.keySet()) {
            if (variable.startsWith(VARIABLE_PREFIX)
                    && known.stream().noneMatch(name -> variable(name).equals(variable))) {
                String name = variable.substring(VARIABLE_PREFIX.length());
                unknown.put(
                        variable, name.equals("CONFIG") ? FILE_VARIABLE : variable(SettingsFile.closest(name, known)));
            }
        }
        return unknown;
    }

    private static String option(ArgSpec argument) {
        return ((OptionSpec) argument).longestName();
    }

    private static @Nullable String file(List<String> arguments, Map<String, String> environment) {
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            if (argument.startsWith(FILE_OPTION + "=")) {
                return argument.substring(FILE_OPTION.length() + 1);
            }
            if (argument.equals(FILE_OPTION) && i + 1 < arguments.size()) {
                return arguments.get(i + 1);
            }
        }
        return environment.get(FILE_VARIABLE);
    }

    /** Returns the option's key in the file. */
    public static String name(OptionSpec option) {
        return option.longestName().substring(2);
    }

    /** Returns the environment variable for a key. */
    public static String variable(String name) {
        return VARIABLE_PREFIX + name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** Describes the environment variable or file line that sets an option. Returns null if neither does. */
    private @Nullable String origin(OptionSpec option) {
        String variable = variable(name(option));
        if (!environment.getOrDefault(variable, "").isEmpty()) {
            return "the environment variable " + variable;
        }
        SettingsFile.Setting setting = file == null ? null : file.get(name(option));
        return setting == null || file == null ? null : file.name + ", line " + setting.line();
    }

    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
        if (!(argument instanceof OptionSpec option) || option.longestName().equals(FILE_OPTION)) {
            return null;
        }
        String value = environment.getOrDefault(variable(name(option)), "");
        SettingsFile.Setting setting = file == null ? null : file.get(name(option));
        if (value.isEmpty() && setting != null) {
            value = setting.value();
        }
        if (value.isEmpty()) {
            return null;
        }
        boolean isFlag = option.type() == boolean.class || option.type() == Boolean.class;
        if (isFlag && arguments.contains(option.longestName())) {
            // Supply no default for a flag that is on the command line. Picocli would set the flag to the opposite of
            // that default.
            return null;
        }
        return isFlag ? flag(option, value) : value;
    }

    private String flag(OptionSpec option, String value) {
        String word = value.toLowerCase(Locale.ROOT);
        if (!YES.contains(word) && !NO.contains(word)) {
            throw new IllegalArgumentException(
                    origin(option) + ": " + name(option) + " must be yes or no, not '" + value + "'");
        }
        return Boolean.toString(YES.contains(word));
    }
}
