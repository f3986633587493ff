package io.balsa.cli;

import java.util.Map;
import java.util.Stack;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Lets options precede their command. Before the arguments are parsed, it turns {@code balsa --endpoints URL member
 * list} into {@code balsa member --endpoints URL list}, and then into {@code balsa member list --endpoints URL}.
 */
final class LeadingOptions implements IParameterPreprocessor {
    private LeadingOptions() {}

    /** Enables leading options for this command and all its subcommands. */
    static void allow(CommandLine command) {
        if (!command.getSubcommands().isEmpty()) {
            command.getCommandSpec().preprocessor(new LeadingOptions());
            command.getSubcommands().values().forEach(LeadingOptions::allow);
        }
    }

    /** Moves the name of the subcommand to the top of the stack, which holds the first argument. */
    @Override
    @SuppressWarnings("JdkObsolete") // The interface prescribes Stack.
    public boolean preprocess(Stack<String> arguments, CommandSpec parent, ArgSpec unused, Map<String, Object> info) {
        String option = null; // The previous argument, if this one could be its value.
        for (int i = arguments.size() - 1; i >= 0; i--) {
            String argument = arguments.get(i);
            CommandLine command = parent.subcommands().get(argument);
            if (command != null && (option == null || !takesValue(command.getCommandSpec(), option))) {
                if (argument.equals("server") && i < arguments.size() - 1) {
                    // The launcher selects the JVM flags of a server by the first argument.
                    throw new ParameterException(command, "the options of 'server' must follow it");
                }
                arguments.push(arguments.remove(i));
                break;
            }
            boolean isOption = argument.startsWith("-") && !argument.equals("--");
            if (isOption ? isHelp(parent.optionsMap().get(argument)) : option == null) {
                break;
            }
            option = isOption && !argument.contains("=") ? argument : null;
        }
        return false;
    }

    private static boolean isHelp(@Nullable OptionSpec option) {
        return option != null && (option.usageHelp() || option.versionHelp());
    }

    private static boolean takesValue(CommandSpec command, String name) {
        OptionSpec option = command.optionsMap().get(name);
        return option != null
                ? option.arity().min() > 0
                : command.subcommands().values().stream().anyMatch(sub -> takesValue(sub.getCommandSpec(), name));
    }
}
