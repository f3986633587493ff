package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.Main;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.ParseResult;

/** Options before the command. */
final class LeadingOptionsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --endpoints http://h:1 get k              | get k --endpoints http://h:1
            --endpoints=http://h:1 -ojson get k --raw | get k --endpoints http://h:1 -o json --raw
            --raw get list                            | get list --raw
            --prefix list list                        | list --prefix list
            --token-file token get k                  | get k --token-file token
            --token-file list member list             | member list --token-file list
            -o json member --timeout 1s remove n1     | member remove n1 -o json --timeout 1s
            role --timeout 1s delete app              | role delete app --timeout 1s
            --timeout 1s lock job -- get --raw        | lock job --timeout 1s -- get --raw
            """)
    void optionsMeanTheSameBeforeTheCommand(String leading, String trailing) {
        assertThat(parse(leading)).isEqualTo(parse(trailing));
    }

    @Test
    void serverOptionsMustFollowTheCommand() {
        assertThatThrownBy(() -> Main.commandLine().parseArgs("--id", "n1", "server"))
                .hasMessage("the options of 'server' must follow it");
    }

    @Test
    void onlyTheNamedCommandIsLoaded() {
        assertThat(Balsa.commandLine(Map.of(), "-o", "json", "get", "k").getSubcommands())
                .containsOnlyKeys("get");
    }

    /** Returns the name of the command and the values of its arguments. */
    private static List<String> parse(String line) {
        String[] arguments = line.split(" ");
        ParseResult result = Balsa.commandLine(Map.of(), arguments).parseArgs(arguments);
        while (result.hasSubcommand()) {
            result = result.subcommand();
        }
        String command = result.commandSpec().qualifiedName();
        return result.matchedArgs().stream()
                .map(argument -> command + " " + argument + " " + argument.originalStringValues())
                .sorted()
                .toList();
    }
}
