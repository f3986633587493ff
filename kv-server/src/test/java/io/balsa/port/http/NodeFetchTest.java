package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.port.http.server.HttpConfig;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A watch as a program in JavaScript reads it: with Node's {@code fetch}, where Node is installed. */
final class NodeFetchTest {
    @Test
    @Timeout(60)
    void fetchInNodeJsReceivesEachWatchEventImmediately() throws IOException {
        assumeTrue(isInstalled("node"), "Node.js is not installed");
        TestServer server = new TestServer(HttpConfig.localhost(0), 1);
        Process node = new ProcessBuilder(
                        "node",
                        "src/test/resources/watch.mjs",
                        "http://127.0.0.1:" + server.port + "/v1/watch?prefix=js/")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader printed = node.inputReader(StandardCharsets.UTF_8)) {
            assertThat(printed.readLine()).isEqualTo("progress");
            server.put("/v1/kv/js/a", "é1");
            assertThat(printed.readLine()).isEqualTo("put js/a é1");
            server.delete("/v1/kv/js/a");
            assertThat(printed.readLine()).isEqualTo("delete js/a");
        } finally {
            node.destroy();
            server.close();
        }
    }

    private static boolean isInstalled(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }
}
