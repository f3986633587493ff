package io.balsa.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.client.BalsaClient;
import io.balsa.client.Txn;
import io.balsa.client.TxnOperation;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands in an environment that only a process can have. */
@Tag("slow")
final class CommandEnvironmentTest {
    @TempDir
    Path directory;

    private LocalNode node;
    private BalsaClient client;

    @BeforeEach
    void start() throws Exception {
        node = new LocalNode(directory, "n1");
        node.start(LocalNode.SOLE_VOTER);
        client = node.client().build();
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    private ServerProcess.Run shell(String script) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", script)
                .directory(directory.toFile())
                .redirectErrorStream(true);
        ServerProcess.addBalsaToPath(builder, directory);
        builder.environment().put("BALSA_ENDPOINTS", node.url);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new ServerProcess.Run(process.waitFor(), output);
    }

    @Test
    void timeWithoutAnOffsetIsThatOfDateInAPosixZone() throws Exception {
        client.history().enable();
        client.put("color", "blue");
        LocalDateTime now = LocalDateTime.ofInstant(Instant.now(), ZoneOffset.ofHours(-2));
        assertThat(shell("TZ=GMT+2 balsa get color --timeout 2m --revision " + now)
                        .output())
                .contains("blue", "time zone -02:00");
    }

    @Test
    void countOfMoreKeysThanAServerCountsNeedsNoTemporaryDirectory() throws Exception {
        for (int thousand = 0; thousand < 101; thousand++) {
            IntStream.range(10 * thousand, 10 * thousand + 10)
                    .mapToObj(part -> client.commitAsync(Txn.when()
                            .then(IntStream.range(100 * part, 100 * part + 100)
                                    .mapToObj(i -> Txn.put("s/" + i, ""))
                                    .toArray(TxnOperation[]::new))))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        assertThat(shell("TMPDIR=/dev/null _JAVA_OPTIONS=-Xmx64m balsa count s/ --timeout 2m")
                        .output())
                .endsWith("\n101000\n");
    }

    @Test
    void pushFromAnotherUsersRepositoryAdvisesSafeDirectoryFirst() throws Exception {
        assumeTrue(shell("git --version").exit() == 0, "git is missing");
        assertThat(shell("git init -q repo && echo .env >repo/.gitignore && mkdir repo/config && echo 1 >repo/config/a")
                        .exit())
                .isZero();
        // Git's own switch for a repository that belongs to another user.
        String push = "GIT_TEST_ASSUME_DIFFERENT_OWNER=1 GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1"
                + " balsa push repo/config --prefix p --yes --timeout 2m";
        Files.writeString(directory.resolve("repo/config/.env"), "secret");
        assertThat(shell(push).output()).containsSubsequence("safe.directory if you trust it", "--include-ignored");
        assertThat(client.get("p/.env")).isEmpty();
    }
}
