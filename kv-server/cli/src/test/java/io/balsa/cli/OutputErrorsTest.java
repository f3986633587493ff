package io.balsa.cli;

import static io.balsa.cli.Terminal.GREETING;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.support.StandardOutput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands whose standard output is a full disk or a closed pipe. */
final class OutputErrorsTest {
    private static final String ENTRY = GREETING + ",\"value\":\"v\",\"encoding\":\"utf8\"";
    private static final String PAGE = "\"items\":[{" + ENTRY + "}],\"more\":true,\"cursor\":\"c\"";

    private static final OutputStream FULL_DISK = new OutputStream() {
        @Override
        public void write(int value) throws IOException {
            throw new IOException("No space left on device");
        }
    };

    @RegisterExtension
    private final Terminal terminal = new Terminal();

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @ParameterizedTest
    @ValueSource(strings = {"get k", "get k --raw", "get k -o json", "list --limit 1", "put k v", "get --help"})
    void lostOutputExitsWithSixAndNamesTheCause(String command) {
        terminal.respond(200, "{" + ENTRY + "," + PAGE + ",\"revision\":57}");
        assertThat(run(FULL_DISK, command)).isEqualTo(6);
        assertThat(err.toString(UTF_8)).isEqualTo("balsa: cannot write to standard output: No space left on device\n");
    }

    @Test
    void failedCommandKeepsItsExitCode() {
        terminal.respond(200, "{\"deleted\":0,\"revision\":57}");
        assertThat(run(FULL_DISK, "del k -o json")).isEqualTo(1);
        assertThat(err.toString(UTF_8)).contains("cannot write to standard output");
    }

    @ParameterizedTest
    @ValueSource(strings = {"list --scan", "list --scan -o json", "del --prefix g --dry-run"})
    void closedPipeEndsAListingQuietly(String command) throws IOException {
        terminal.respondOnce("{" + PAGE.replace("[", "[" + ("{" + ENTRY + "},").repeat(999)) + "}");
        terminal.respond(200, "{\"items\":[],\"more\":false}");
        Pipe pipe = Pipe.open();
        pipe.source().close();
        try (OutputStream closed = Channels.newOutputStream(pipe.sink())) {
            assertThat(run(closed, command)).isZero();
        }
        assertThat(err.toString(UTF_8)).isEmpty();
        assertThat(terminal.requests()).hasSize(1);
    }

    private int run(OutputStream out, String command) {
        String[] arguments = (command + " --timeout 2m --endpoints " + terminal.url()).split(" ", -1);
        return Balsa.commandLine(
                        InputStream.nullInputStream(),
                        new StandardOutput(out),
                        new PrintStream(err, true, UTF_8),
                        arguments)
                .execute(arguments);
    }
}
