package io.balsa.report.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.testkit.NamedPipe;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;

class AuditLogTest {
    @TempDir
    Path directory;

    private static AuditEntry entry(String on, int status) {
        return new AuditEntry(
                Instant.parse("2026-11-02T09:15:04.0120009Z"), null, "10.0.0.9", "DELETE /x", on, status, null);
    }

    @Test
    void entryIsOneJsonLineEvenWithControlCharacters() throws IOException {
        Path file = directory.resolve("audit.log");
        try (AuditLog log = new AuditLog(file, "n1", directory)) {
            assertThat(file).doesNotExist();
            log.record(entry("a\"\n{\u2028ü", 200));
        }
        assertThat(Files.readString(file))
                .isEqualTo(
                        "{\"time\":\"2026-11-02T09:15:04.012Z\",\"server\":\"n1\",\"who\":null,\"from\":\"10.0.0.9\","
                                + "\"what\":\"DELETE /x\",\"on\":\"a\\\"\\n{\u2028ü\",\"status\":200,\"problem\":null}\n");
    }

    @Test
    void fullFileIsRotatedAndTheOldestIsDeleted() throws Exception {
        Path file = directory.resolve("audit.log");
        Path oldest = directory.resolve("audit.log.9");
        AtomicInteger written = new AtomicInteger();
        try (AuditLog log = new AuditLog(file, "n1", directory, 1_000)) {
            await().atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(2))
                    .ignoreExceptions() // It may be renamed at this moment.
                    .until(() -> {
                        log.record(entry("n" + written.getAndIncrement(), 200));
                        return !Files.readString(oldest).contains("\"n0\"");
                    });
        }
        List<String> lines = new ArrayList<>();
        for (int i = 9; i >= 1; i--) {
            lines.addAll(Files.readAllLines(directory.resolve("audit.log." + i)));
        }
        lines.addAll(Files.readAllLines(file));
        assertThat(lines)
                .hasSizeLessThan(written.get())
                .extracting(line -> line.replaceAll(".*\"on\":\"n([0-9]+)\".*", "$1"))
                .containsExactlyElementsOf(IntStream.range(written.get() - lines.size(), written.get())
                        .mapToObj(Integer::toString)
                        .toList());
        assertThat(directory.resolve("audit.log.10")).doesNotExist();
        for (String name : List.of("audit.log", "audit.log.1")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(name))))
                    .as(name)
                    .isEqualTo("rw-r-----");
        }
    }

    @Test
    void floodOfDenialsIsFullyAccountedForByLogLinesAndDropCounts(@TempDir Path folder) {
        Path flooded = folder.resolve("flooded.log");
        try (AuditLog log = new AuditLog(flooded, "n1", directory)) {
            AuditEntry denial = new AuditEntry(Instant.EPOCH, null, "127.0.0.1", "POST /v1/batch", "get a", 401, null);
            for (int i = 0; i < 20_000; i++) {
                log.record(denial);
            }
            ObjectMapper mapper = new ObjectMapper();
            await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(() -> {
                long denials = 0;
                for (String line : Files.readAllLines(flooded)) {
                    denials += line.contains("drop denials")
                            ? mapper.readTree(line).path("on").asLong()
                            : 1;
                }
                return denials == 20_000;
            });
        }
    }

    @Test
    void rotationLeavesLinksAndPipesInPlace() throws Exception {
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("target"));
        NamedPipe pipe = NamedPipe.create(directory.resolve("pipe"));
        Future<byte[]> received = pipe.read();
        try (AuditLog linked = new AuditLog(link, "n1", directory, 100);
                AuditLog piped = new AuditLog(pipe.path(), "n1", directory, 100)) {
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                piped.record(entry("piped", 200));
                linked.record(entry("linked", 200));
                return Files.exists(directory.resolve("target.2"));
            });
        }
        assertThat(link).isSymbolicLink();
        pipe.assertIsStillAPipe();
        assertThat(received.get()).asString(StandardCharsets.UTF_8).contains("piped");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisabledOnOs(OS.WINDOWS)
    void movedFileIsReopened(boolean isRecreated) throws IOException {
        Path file = directory.resolve("audit.log");
        Path moved = directory.resolve("moved");
        try (AuditLog log = new AuditLog(file, "n1", directory)) {
            log.record(entry("before", 200));
            await().until(() -> Files.size(file) > 0);
            Files.move(file, moved);
            if (isRecreated) {
                Files.createFile(file);
            }
            log.record(entry("after", 200));
        }
        assertThat(moved).content().contains("before").doesNotContain("after");
        assertThat(file).content().contains("after");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisabledOnOs(OS.WINDOWS)
    void movedDataDirectoryIsNotRecreated(boolean isOpen) throws IOException {
        Path data = Files.createDirectory(directory.resolve("data"));
        Path file = data.resolve("logs/audit.log");
        try (AuditLog log = new AuditLog(file, "n1", data)) {
            if (isOpen) {
                log.record(entry("before", 200));
                await().until(() -> Files.size(file) > 0);
            }
            Files.move(data, directory.resolve("moved"));
            log.record(entry("after", 200));
        }
        assertThat(data).doesNotExist();
        if (isOpen) {
            assertThat(directory.resolve("moved/logs/audit.log")).content().contains("after");
        }
    }
}
