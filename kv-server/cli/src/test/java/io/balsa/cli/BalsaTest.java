package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Main;
import io.balsa.cli.support.ClientOptions;
import io.balsa.process.Ports;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** What all commands have in common: exit codes, messages and help. */
final class BalsaTest {
    @RegisterExtension
    private final Terminal terminal = new Terminal();

    @Test
    void badRequestResponseExitsWithTwo() {
        terminal.problem(400, "bad_request", "not_applied");
        assertThat(terminal.run("put", "k", "v")).isEqualTo(2);
    }

    @Test
    void timeoutOptionRequiresAUnitAndAValidRange() {
        ClientOptions.TimeConverter times = new ClientOptions.TimeConverter();
        assertThat(times.convert("500ms")).isEqualTo(Duration.ofMillis(500));
        assertThat(times.convert("5s")).isEqualTo(Duration.ofSeconds(5));
        assertThat(times.convert("60m")).isEqualTo(Duration.ofMinutes(60));
        assertThat(times.convert("1h")).isEqualTo(Duration.ofHours(1));
        for (String wrong : List.of("0s", "61m", "5", "-1s", "2h", "1d", "")) {
            assertThat(terminal.run("get", "k", "--timeout", wrong)).as(wrong).isEqualTo(2);
        }
    }

    @Test
    void failedConditionExitsWithThree() {
        terminal.problem(412, "precondition_failed", "not_applied");
        assertThat(terminal.run("put", "k", "v", "--if-revision", "3")).isEqualTo(3);
        assertThat(terminal.err())
                .hasLineCount(1)
                .containsOnlyOnce("precondition_failed")
                .endsWith("; tried " + terminal.url() + "\n");
    }

    @Test
    void etcdPortIsRecognizedWithoutRetrying() {
        terminal.respond(404, "{\"error\":\"Not Found\",\"code\":5,\"message\":\"Not Found\"}");
        assertThat(terminal.run("get", "k", "--timeout", "20s")).isEqualTo(4);
        assertThat(terminal.run("put", "k", "v")).isEqualTo(4);
        assertThat(terminal.err().lines()).hasSize(2).allMatch(line -> line.contains("this is an etcd port"));
        assertThat(terminal.requests()).hasSize(2);
        terminal.clear();
        terminal.scriptStatus();
        assertThat(terminal.run("status")).isNotZero();
        assertThat(terminal.out() + terminal.err()).contains("this is an etcd port");
    }

    @Test
    void rejectedWriteExitsWithFourAndWriteWithUnknownOutcomeExitsWithFive() {
        terminal.problem(413, "too_large", "not_applied");
        assertThat(terminal.run("put", "k", "v")).isEqualTo(4);
        terminal.problem(504, "commit_timeout", "unknown");
        assertThat(terminal.run("put", "k", "v")).isEqualTo(5);
        assertThat(terminal.run("del", "k")).isEqualTo(5);
        assertThat(terminal.err()).hasLineCount(3).doesNotContain("\tat ");
    }

    @Test
    void unreachableClusterExitsWithFourAndNamesTheEndpoints() throws IOException {
        String dead = "http://127.0.0.1:" + Ports.free();
        int code = terminal.execute("get", "k", "--endpoints", dead, "--timeout", "300ms");
        assertThat(code).isEqualTo(4);
        assertThat(terminal.err()).hasLineCount(1).contains(dead);
    }

    @Test
    void invalidArgumentsExitWithTwoAndPrintAOneLineError() {
        for (String[] wrong : new String[][] {
            {"get"},
            {"nonsense"},
            {"put", "k", "v", "--create-only", "--update-only"},
            {"put", "k", "v", "--file", "f"},
            {"put", "k", "--file", "/nowhere/at/all"},
            {"put", "k", "v", "--if-revision", "0"},
            {"get", "k", "--timeout", "5"},
            {"get", "k", "--consistency", "maybe"},
            {"get", ""},
            {"del"},
            {"del", "k", "--prefix", "a"},
            {"del", "--prefix", ""},
            {"del", "--prefix", "a", "--if-revision", "5"},
            {"del", "k", "--non-atomic"},
            {"locks", "job", "--prefix", "a"},
            {"list", "--limit", "0"},
            {"elections", "--limit", "1001"},
            {"elections", "x"},
            {"role", "set", "app"},
            {"role", "set", "app", "--grant", "app/"},
            {"role", "set", "app", "--grant", "read,dream:app/"},
            {"role", "set", "a/b", "--cluster", "view"},
            {"role", "set", "app", "--cluster", "all"},
            {"user", "set", "app"},
            {"token", "new"},
            {"token", "delete", "balsa_0123456789012345678901234567890123456789012"},
            {"get", "k", "--token-file", "/nowhere/at/all"},
        }) {
            terminal.clear();
            assertThat(terminal.run(wrong)).as(String.join(" ", wrong)).isEqualTo(2);
            assertThat(terminal.err())
                    .as(String.join(" ", wrong))
                    .startsWith("balsa: ")
                    .hasLineCount(1);
        }
        assertThat(terminal.requests()).isEmpty();
    }

    @Test
    void malformedEndpointExitsWithTwo() {
        assertThat(terminal.execute("get", "k", "--endpoints", "localhost:8081"))
                .isEqualTo(2);
        assertThat(terminal.err()).contains("an endpoint looks like http://127.0.0.1:8081");
    }

    /** A terminal may be that narrow; longer texts are wrapped, which would tear an example, and a text that has been wrapped before. */
    @Test
    void helpParagraphsEndWithPunctuationAndExamplesFitInEightyColumns() {
        Deque<CommandSpec> specs = new ArrayDeque<>(List.of(Main.commandLine().getCommandSpec()));
        while (!specs.isEmpty()) {
            CommandSpec spec = specs.remove();
            spec.subcommands().values().forEach(sub -> specs.add(sub.getCommandSpec()));
            UsageMessageSpec help = spec.usageMessage();
            for (String paragraph : help.description()) {
                assertThat(paragraph.replace("%n", "")).as(spec.qualifiedName()).endsWith(".");
            }
            for (String line : help.footer()) {
                if (line.startsWith("  ")) {
                    assertThat(line).as(spec.qualifiedName()).hasSizeLessThan(80);
                } else {
                    assertThat(line).as(spec.qualifiedName()).matches("|.*[.:]");
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"get", "put", "del", "list", "txn", "status", "elections", "cert", "role", "user", "token"})
    void helpOfEachCommandShowsAnExample(String command) {
        assertThat(terminal.execute(command, "--help")).isZero();
        assertThat(terminal.out()).contains("Example:").contains("  balsa " + command);
    }

    @Test
    void helpIsAvailableAsASubcommand() {
        assertThat(terminal.execute("help", "txn")).isZero();
        assertThat(terminal.out()).startsWith("Usage: balsa txn ");
    }

    @Test
    void helpOfTheTopCommandDocumentsTheExitCodes() {
        assertThat(terminal.execute("--help")).isZero();
        assertThat(terminal.out()).contains("Exit codes: 0 ").contains("Example:");
    }

    @Test
    void subcommandHelpIsTheSameWhenOtherSubcommandsAreNotLoaded() {
        CommandLine all = Balsa.commandLine();
        assertThat(all.getSubcommands()).hasSizeGreaterThan(15);
        all.getSubcommands().forEach((name, command) -> {
            if (!name.equals("help")) {
                CommandLine alone = Balsa.commandLine(Map.of(), name, "--help");
                assertThat(alone.getSubcommands()).containsOnlyKeys(name);
                assertThat(alone.getSubcommands().values())
                        .extracting(CommandLine::getUsageMessage)
                        .containsExactly(command.getUsageMessage());
            }
        });
        assertThat(Balsa.commandLine(Map.of(), "--version").getSubcommands()).isEmpty();
        for (String first : new String[] {"help", "--help", "gett", "-x"}) {
            assertThat(Balsa.commandLine(Map.of(), first).getUsageMessage())
                    .as(first)
                    .isEqualTo(all.getUsageMessage());
        }
    }

    @Test
    void helpListsEachCommandOnceUnderItsPurpose() {
        CommandLine balsa = Main.commandLine();
        String help = balsa.getUsageMessage(CommandLine.Help.Ansi.OFF);
        balsa.getSubcommands().keySet().forEach(name -> assertThat(help).containsOnlyOnce("\n  " + name + " "));
        assertThat(help)
                .containsSubsequence(
                        "\nKeys:",
                        "\n  get ",
                        "\nLocks,",
                        "\n  locks ",
                        "\nCluster:",
                        "\n  elections ",
                        "a server:",
                        "\n  doctor ");
    }
}
