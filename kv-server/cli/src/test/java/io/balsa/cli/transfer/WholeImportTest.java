package io.balsa.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.plan.Markers;
import io.balsa.client.Held;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.Txn;
import io.balsa.testkit.HttpProxy;
import io.balsa.testkit.LocalNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An import shows no reader a part of a file, unless the user allows that. */
final class WholeImportTest {
    private static final int LARGE = 129;

    private static TransferServer server;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = new TransferServer(directory, LocalNode.SOLE_VOTER);
        server.client.history().enable();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void clear() {
        server.clear();
    }

    @Test
    void importThatFitsIsOneTransaction() {
        long start = now();
        assertThat(server.load(file(100, "1")).succeeded().out()).startsWith("100 created");
        assertThat(server.load(file(128, "2"), "--overwrite").succeeded().out())
                .startsWith("28 created, 100 overwritten");
        assertThat(now()).isEqualTo(start + 2);
    }

    @ParameterizedTest
    @CsvSource({"1, --overwrite", "2, --overwrite", "129, --files", "129, --non-atomic"})
    void importWritesOnlyWhileItsLockIsHeld(int keys, String option) {
        String fence;
        try (Held held = server.client.lock("job").ttl(Duration.ofHours(1)).acquire(Duration.ofMinutes(1))) {
            fence = "--fence=job=" + held.fence();
            server.load(file(keys, "1"), option, fence).succeeded();
            assertThat(entries("c/", now())).hasSize(keys);
            server.client.endLease(held.fence());
        }
        server.clear();
        server.load(file(keys, "2"), option, fence).failed(3, "fence_lost");
        assertThat(server.contents()).isEmpty();
    }

    @Test
    void importBeyondAProxysSizeLimitIsNotAppliedAndNamesWhatWorks() throws Exception {
        byte[] input = file(100, "v".repeat(100)).getBytes(StandardCharsets.UTF_8);
        try (HttpProxy proxy = new HttpProxy((request, link) -> {
            if (request.body().length() > 10_000) {
                link.reject(413);
            } else {
                link.forward(server.port, request);
            }
        })) {
            TransferServer.run(proxy.url(), input, List.of("import", "-"))
                    .failed(4, "1.5 MiB", "nothing was imported", "--non-atomic");
            TransferServer.run(proxy.url(), input, List.of("import", "-", "--files"))
                    .failed(4, "--non-atomic instead of --files");
            assertThat(server.contents()).isEmpty();

            TransferServer.run(proxy.url(), input, List.of("import", "-", "--non-atomic"))
                    .succeeded();
            assertThat(server.contents()).hasSize(100);
        }
    }

    @Test
    void fencedImportRejectsTheStepsThatCannotBeFenced() {
        long start = now();
        String dump = "{\"header\":{\"revision\":5},\"kvs\":[{\"key\":\"YQ==\",\"value\":\"YQ==\"}]}";
        server.load(dump, "--fence=job=1").failed(2, "--keep-revision", "--no-fence");
        server.load(dump, "--fence=job=1", "--keep-revision").failed(3, "fence_lost");
        server.balsa("import", server.url, "--target", server.url, "--fence=job=1")
                .failed(2, "cannot be fenced", "--no-fence");
        assertThat(now()).isEqualTo(start);
    }

    @Test
    void largerImportNeedsAChoice() {
        long start = now();
        server.load(file(LARGE, "1")).failed(4, "nothing was written", "--files", "--non-atomic");
        server.load(file(LARGE, "1"), "--dry-run").failed(4, "--non-atomic");
        String leased = file(2, "1").replace("}", ",\"lease\":7}");
        server.load(leased, "--leased=1h").failed(4, "TTL", "--non-atomic");
        server.load(leased, "--leased=1h", "--files").failed(4, "TTL", "--non-atomic instead of --files");
        assertThat(now()).isEqualTo(start);

        server.load(file(LARGE, "1"), "--non-atomic").succeeded();
        assertThat(entries("c/", now())).hasSize(LARGE);
    }

    @Test
    void readersOfFilesWaitForTheLastTransaction() {
        server.load(file(LARGE, "1"), "--files").succeeded();
        long start = now();
        server.load(file(LARGE, "2"), "--files", "--overwrite").succeeded();

        for (long revision = start + 1; revision < now(); revision++) {
            for (String prefix : List.of("c/", "c/0/", "c/1/")) {
                assertThat(entries(prefix, revision)).anyMatch(entry -> Markers.isMarker(entry.key()));
            }
        }
        assertThat(entries("c/", now())).hasSize(LARGE).allMatch(entry -> "2".equals(entry.valueText()));
    }

    @ParameterizedTest
    @CsvSource({
        "c/,   c/0/0,     --overwrite,     0",
        "c/,   c/0/0,     --skip-existing, 4",
        "c/,   c/0/other, --overwrite,     4",
        "c/0/, c/0/0,     --overwrite,     4",
        "'',   c/0/0,     --overwrite,     4"
    })
    void importCompletesOnlyAChangeThatItReplaces(String prefix, String written, String option, int exit) {
        server.client.commit(Txn.when().then(Txn.put("c/0" + Markers.SUFFIX, prefix), Txn.put(written, "half")));

        TransferServer.Result result = server.load(file(2, "1"), "--files", option);
        assertThat(result.exit()).as(result.err()).isEqualTo(exit);
        assertThat(server.client.get("c/0" + Markers.SUFFIX).isPresent()).isEqualTo(exit != 0);
    }

    @Test
    void exportOfAnIncompleteChangeIsNotPublished() {
        String marker = "{\"key\":\"c" + Markers.SUFFIX + "\",\"value\":\"c/\"}\n";
        server.load(marker + file(LARGE, "1"), "--files").failed(4, "exported during an incomplete change");
    }

    @Test
    void concurrentImportsOfTheSameDefaultsAllSucceed() {
        IntStream.range(0, 4)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> server.load(file(128, "1"), "--skip-existing"), task -> new Thread(task).start()))
                .toList()
                .forEach(result -> result.join().succeeded());
        assertThat(entries("c/", now())).hasSize(128);
    }

    private static String file(int keys, String value) {
        return IntStream.range(0, keys)
                .mapToObj(i -> "{\"key\":\"c/" + i % 2 + "/" + i + "\",\"value\":\"" + value + "\"}\n")
                .collect(Collectors.joining());
    }

    private static long now() {
        return server.client.history().status().revision();
    }

    private static List<KeyValue> entries(String prefix, long revision) {
        return server.client
                .at(revision)
                .list(ListQuery.prefix(prefix).withPageSize(1_000))
                .toList();
    }
}
