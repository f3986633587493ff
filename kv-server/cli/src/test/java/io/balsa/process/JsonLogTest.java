package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.testkit.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** {@code balsa server --log-format json}. */
@Timeout(300)
@Tag("extended")
final class JsonLogTest {
    @Test
    void standardOutputHasOnlyJsonLogLinesAndNoOutputHasTheOperatorToken(@TempDir Path directory) throws Exception {
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        List<String> command = new ArrayList<>(ServerProcess.java());
        command.addAll(
                List.of("server", "--id=n1", "--data-dir=" + directory.resolve("data"), "--auth", "--log-format=json"));
        command.addAll(List.of("--http=127.0.0.1:0", "--raft=127.0.0.1:" + Ports.free()));
        Process server = new ProcessBuilder(command)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> Files.readString(out).contains("operator.token"));
        } finally {
            server.destroy();
            server.waitFor();
        }
        String token =
                Files.readString(directory.resolve("data/operator.token")).strip();
        assertThat(Files.readString(err)).doesNotContain(token);
        assertThat(Files.readAllLines(out)).isNotEmpty().allSatisfy(line -> {
            JsonNode record = new ObjectMapper().readTree(line);
            assertThat(record.propertyNames()).contains("time", "level", "thread", "logger", "message");
            assertThat(Instant.parse(record.get("time").asString())).isAfter(Instant.EPOCH);
            assertThat(line).doesNotContain(token);
        });
    }
}
