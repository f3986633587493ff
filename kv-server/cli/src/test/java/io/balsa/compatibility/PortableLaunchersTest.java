package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Searches the launchers for common constructs that macOS lacks: it has bash 3.2, BSD tools and no {@code /proc}. */
final class PortableLaunchersTest {
    private static final Pattern NOT_PORTABLE = Pattern.compile(String.join(
            "|",
            // Bash 4 and later.
            "\\b(mapfile|readarray|coproc|globstar|lastpipe|inherit_errexit|BASHPID|EPOCH\\w+|wait -n)\\b",
            "\\b(declare|local) -\\w*[Aglnu]",
            "\\$\\{\\w+(\\^|,|@\\w|\\[-)",
            "&>>|\\|&|;&|\\[\\[ -v ",
            // GNU and Linux tools.
            "\\b(realpath|nproc|tac|setsid|flock|sha256sum|timeout \\d+)\\b",
            "\\b(readlink -[fem]|sed -[irz]|grep -\\w*P|stat -c|date -d|head -n -|find .* -printf)",
            "\\bpaste (?![^|)]* -([ )]|$))"));

    /** A test for {@code /proc} and the branch that it guards; an {@code else} must follow. */
    private static final Pattern GUARDED_PROC =
            Pattern.compile("(?m)^( *)if \\[\\[ -r /proc/.*\\n(\\1 .*\\n)+\\1else$");

    private static final Pattern EMPTY_ARRAY = Pattern.compile("(\\w+)=\\(\\)");

    static List<Path> launchers() throws IOException {
        try (Stream<Path> local = Files.list(Path.of("../deploy/local"))) {
            return Stream.concat(
                            local.filter(Files::isRegularFile)
                                    .filter(file ->
                                            !file.getFileName().toString().startsWith(".")),
                            Stream.of(Path.of("../deploy/package/balsa"), Path.of("../deploy/package/prepare")))
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("launchers")
    void aLauncherUsesNothingThatMacOsLacks(Path launcher) throws IOException {
        assertThat(findings(Files.readString(launcher))).as("%s", launcher).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mapfile -t a",
                "local -A a",
                "echo ${a,,}",
                "a &>>log",
                "realpath a",
                "readlink -f a",
                "a | paste -sd' '",
                "cat /proc/1/stat",
                "a=(); echo \"${a[@]}\""
            })
    void portabilityCheckDetectsShellConstructsUnsupportedOnMacOs(String script) {
        assertThat(findings(script)).hasSize(1);
    }

    private static List<String> findings(String script) {
        String code = script.replaceAll("(?m)^ *#.*\\n", "");
        List<String> found =
                new ArrayList<>(code.lines().filter(NOT_PORTABLE.asPredicate()).toList());
        if (GUARDED_PROC.matcher(code).replaceAll("").contains("/proc/")) {
            found.add("/proc is used without a fallback");
        }
        EMPTY_ARRAY.matcher(code).results().map(match -> match.group(1)).forEach(array -> {
            String safe = "${%1$s[@]+\"${%1$s[@]}\"}".formatted(array);
            if (Pattern.compile("\\$\\{" + array + "\\[[@*]]}")
                    .matcher(code.replace(safe, ""))
                    .find()) {
                found.add("bash 3.2 rejects an empty array under set -u; write " + safe);
            }
        });
        return found;
    }
}
