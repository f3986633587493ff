package io.balsa.cli.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.server.options.ServerOptions;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

class SettingsTest {
    private static final String GOOD =
            "# where it lives\n\ndata-dir = /var/lib/balsa\n\tcluster-id\t=\t\"kon # tiki \"  # its name\nquota-mb=12 # MiB\nauth = yes\n";

    /** A server's, in small. */
    @Command(name = "server")
    static final class Server {
        @Option(names = "--data-dir", required = true)
        private @Nullable Path dataDirectory;

        @Option(names = "--cluster-id", defaultValue = "balsa")
        private String clusterId = "";

        @Option(names = "--quota-mb", defaultValue = "4096")
        private long quota;

        @Option(names = "--auth")
        private boolean auth;

        @SuppressWarnings("UnusedVariable") // Settings looks for it.
        @Option(names = ServerOptions.FILE_OPTION)
        private @Nullable Path settings;

        @Override
        public String toString() {
            return dataDirectory + "|" + clusterId + "|" + quota + "|" + auth;
        }
    }

    @TempDir
    private Path directory;

    private String read(String text, Charset charset, Map<String, String> environment, String... more)
            throws Exception {
        Path file = Files.write(directory.resolve("balsa.conf"), text.getBytes(charset));
        Server server = new Server();
        CommandLine command = new CommandLine(server);
        String[] arguments = new String[more.length + 2];
        arguments[0] = "--config";
        arguments[1] = file.toString();
        System.arraycopy(more, 0, arguments, 2, more.length);
        Settings.apply(command, List.of(arguments), environment);
        command.parseArgs(arguments);
        return server.toString();
    }

    private String read(String text) throws Exception {
        return read(text, StandardCharsets.UTF_8, Map.of());
    }

    @Test
    void configFileInUtf16IsRejected() {
        for (Charset charset : List.of(StandardCharsets.UTF_16, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            assertThatThrownBy(() -> read(GOOD, charset, Map.of()))
                    .hasMessageEndingWith(": line 1 is not UTF-8 text; save the file as UTF-8");
        }
    }

    @Test
    void configFileIsReadWithAByteOrderMarkAndAnyLineEnding() throws Exception {
        String expected = "/var/lib/balsa|kon # tiki |12|true";
        assertThat(read(GOOD)).isEqualTo(expected);
        assertThat(read("\uFEFF" + GOOD.replace("\n", "\r\n"))).isEqualTo(expected);
        assertThat(read(GOOD.replace("\n", "\r"))).isEqualTo(expected);
        assertThat(read(GOOD.replace("=", "\u00a0=\u00a0"))).isEqualTo(expected);
        assertThat(read(GOOD.replace("data-dir", "--data-dir").stripTrailing())).isEqualTo(expected);
    }

    @Test
    void optionsOverrideEnvironmentWhichOverridesTheConfigFile() throws Exception {
        Map<String, String> environment = Map.of("BALSA_SERVER_QUOTA_MB", "13", "BALSA_SERVER_AUTH", "no");
        assertThat(read(GOOD, StandardCharsets.UTF_8, environment)).endsWith("|13|false");
        assertThat(read(GOOD, StandardCharsets.UTF_8, environment, "--quota-mb", "14"))
                .endsWith("|14|false");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "datadir = x            | line 2: unknown setting 'datadir'; did you mean data-dir?",
                "Quota_MB = 5           | line 2: unknown setting 'Quota_MB'; did you mean quota-mb?",
                "data-dir               | line 2: expected NAME = VALUE, such as data-dir = /var/lib/balsa",
                "data-dir = \"x         | line 2: the quote \" is not closed",
                "data-dir = 'x' y       | line 2: unexpected text after the closing quote: y",
                "quota-mb = 1           | line 2: 'quota-mb' is set twice",
                "config = other.conf    | line 2: unknown setting 'config'",
                "[server]               | line 2: expected NAME = VALUE"
            })
    void malformedConfigLineIsReportedWithItsLineNumber(String line, String complaint) {
        assertThatThrownBy(() -> read("quota-mb = 1\n" + line))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("balsa.conf: " + complaint);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            data-dir = /srv/x ; fast disk    | does not start a comment after a value; use '#'
            data-dir = /srv/x; fast disk     | does not start a comment
            data-dir = /srv/x;               | does not start a comment
            data-dir = "/srv/x" ; fast disk  | does not start a comment
            data-dir = ~/balsa               | is not expanded to a home directory
            data-dir = "~ann/balsa"          | is not expanded to a home directory
            data-dir = $HOME/balsa           | $HOME is not expanded
            data-dir = "/srv/${USER}"        | ${USER} is not expanded
            data-dir = %APPDATA%/balsa       | %APPDATA% is not expanded
            cluster-id = $(hostname -s)      | $(hostname -s) is not expanded
            data-dir = “/srv/x”              | “ is a typographic quote
            data-dir = ‚/srv/x‘              | ‚ is a typographic quote
            auth =                           | the value is empty
            auth = # yes                     | the value is empty
            """)
    void likelyMistakeIsRejectedWithItsLineAndCause(String line, String cause) {
        assertThatThrownBy(() -> read("quota-mb = 1\n" + line))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("balsa.conf: line 2: ", cause);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/srv/x ; fast disk", "~/balsa", "$HOME/balsa", "“x”"})
    void rejectedValueIsAcceptedInTheSuggestedSingleQuotes(String value) throws Exception {
        String line = "data-dir = x\ncluster-id = ";
        assertThatThrownBy(() -> read(line + value)).hasMessageEndingWith("write '" + value + "'");
        assertThat(read(line + "'" + value + "'")).isEqualTo("x|" + value + "|4096|false");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a;b", "a~/b", "a#b", "share$", "50%", "a%20b%20c", "Ann’s"})
    void punctuationInsideAValueNeedsNoQuotes(String value) throws Exception {
        assertThat(read("data-dir = x\ncluster-id = " + value + " # not ~/a; not $HOME"))
                .isEqualTo("x|" + value + "|4096|false");
    }

    @Test
    void emptyQuotesSelectTheDefault() throws Exception {
        assertThat(read("data-dir = x\nauth = ''\ncluster-id = \"\"")).isEqualTo("x|balsa|4096|false");
    }

    @ParameterizedTest
    @ValueSource(strings = {"quota-mb = many", "auth = maybe"})
    void invalidValueIsReportedWithItsFileAndLine(String line) throws Exception {
        Path file = Files.writeString(directory.resolve("balsa.conf"), "data-dir = x\n" + line);
        CommandLine command = new CommandLine(new Server());
        StringWriter err = new StringWriter();
        command.setErr(new PrintWriter(err));
        String[] arguments = {"--config", file.toString()};
        Settings.apply(command, List.of(arguments), Map.of());
        try {
            assertThat(command.execute(arguments)).isEqualTo(2);
        } catch (IllegalArgumentException wrong) {
            err.write(String.valueOf(wrong.getMessage()));
        }
        assertThat(err.toString()).contains("balsa.conf, line 2");
    }

    @Test
    void aFlagThatIsSetTwiceStaysOn() throws Exception {
        assertThat(read(GOOD, StandardCharsets.UTF_8, Map.of(), "--auth")).endsWith("|true");
        assertThat(read("data-dir = x", StandardCharsets.UTF_8, Map.of("BALSA_SERVER_AUTH", "yes"), "--auth"))
                .endsWith("|true");
        assertThat(read(GOOD, StandardCharsets.UTF_8, Map.of(), "--auth=false")).endsWith("|false");
    }

    @Test
    void anArgumentFileCanNameTheConfigFile() throws Exception {
        Path file = Files.writeString(directory.resolve("balsa.conf"), GOOD);
        String argument =
                "@" + Files.writeString(directory.resolve("arguments"), "--data-dir x --auth --config '" + file + "'");
        Server server = new Server();
        CommandLine command = new CommandLine(server);
        Settings.apply(command, List.of(argument), Map.of());
        command.parseArgs(argument);
        assertThat(server.toString()).endsWith("|12|true");
    }

    @Test
    void missingConfigFileIsReported() {
        CommandLine command = new CommandLine(new Server());
        assertThatThrownBy(() -> Settings.apply(command, List.of("--config=" + directory + "/none"), Map.of()))
                .hasMessageContaining("none does not exist");
        Settings.apply(command, List.of(), Map.of("BALSA_CONFIG", ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "# data-dir = /srv/x", "quota-mb = 1"})
    void configFileThatLacksARequiredSettingIsNamed(String text) throws Exception {
        Path file = Files.writeString(directory.resolve("balsa.conf"), text);
        StringWriter errors = new StringWriter();
        CommandLine command = new CommandLine(new Server()).setErr(new PrintWriter(errors));
        Settings.apply(command, List.of(), Map.of(Settings.FILE_VARIABLE, file.toString()));
        assertThat(command.execute()).isEqualTo(2);
        assertThat(errors.toString()).contains(file + " does not set data-dir");
    }
}
