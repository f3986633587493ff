package io.balsa.cli.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.Balsa;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class CommandTextTest {
    private static CommandText typed(String arguments) {
        CommandLine balsa = Balsa.commandLine();
        return CommandText.of(balsa.parseArgs(arguments.split(" ", -1))
                .subcommand()
                .commandSpec()
                .commandLine());
    }

    @Test
    void hasOnlyTheTypedArguments() {
        CommandText push =
                typed("--endpoints a,b push dir --prefix=p --exclude *.md --exclude=-x --prune=false --yes -o json");
        assertThat(push)
                .hasToString(
                        "balsa push dir --endpoints a,b --prefix p --exclude '*.md' --exclude=-x --yes --output json");
        assertThat(push.other("lease", "revoke", "7")).hasToString("balsa lease revoke 7 --endpoints a,b");
        assertThat(typed("rollback --to 1 -- -key")).hasToString("balsa rollback --to 1 -- -key");
    }

    @Test
    void variablesBecomeOptionsExceptForTheToken() {
        Map<String, String> environment = Map.of(
                "BALSA_ENDPOINTS",
                "a,b",
                "BALSA_CACERT",
                "other",
                "BALSA_CERT",
                "",
                "BALSA_TOKEN_FILE",
                "file",
                "BALSA_TOKEN",
                "secret");
        assertThat(typed("pull dir --prefix p --cacert ca").withVariables(environment))
                .hasToString("balsa pull dir --prefix p --cacert ca --endpoints a,b --token-file file");
    }

    @Test
    void shellReadsEveryWordUnchanged() throws Exception {
        List<String> words =
                List.of("", "a b", "it's", "$HOME `id` \\ \"; ~ *", "two\n1ines\t", "имя", "#", "a\u0085\u2028b");
        String text = new CommandText("get", words, Map.of()).toString();
        assertThat(ExitCodes.oneLine(text)).isEqualTo(text);
        Process shell = new ProcessBuilder("bash").start();
        try (OutputStream script = shell.getOutputStream()) {
            script.write(("printf '%s|' " + text).getBytes(UTF_8));
        }
        assertThat(shell.getInputStream())
                .hasBinaryContent(("balsa|get|" + String.join("|", words) + "|").getBytes(UTF_8));
    }
}
