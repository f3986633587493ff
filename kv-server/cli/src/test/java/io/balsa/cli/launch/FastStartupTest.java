package io.balsa.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Main;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;

final class FastStartupTest {
    /** {@link FastStartup} turns off picocli's own converters for times, but tests that run commands in their JVM have them. */
    @Test
    void everyArgumentWithATimeNamesItsConverter() {
        List<ArgSpec> times = arguments(Main.commandLine())
                .filter(argument -> Arrays.stream(argument.auxiliaryTypes())
                        .anyMatch(type -> type.getPackageName().matches("java\\.(time|sql).*")))
                .toList();
        assertThat(times).isNotEmpty().noneMatch(argument -> argument.converters().length == 0);
    }

    private static Stream<ArgSpec> arguments(CommandLine command) {
        return Stream.concat(
                command.getCommandSpec().args().stream(),
                command.getSubcommands().values().stream().flatMap(FastStartupTest::arguments));
    }
}
