package io.balsa.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.Terminal;
import io.balsa.client.BalsaClient;
import io.balsa.client.Held;
import io.balsa.client.Key;
import io.balsa.client.ListQuery;
import io.balsa.testkit.LocalNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code balsa del --prefix} with more keys than one request can delete. */
final class NonAtomicDeleteTest {
    @RegisterExtension
    private final Terminal terminal = new Terminal();

    @Test
    void smallPrefixIsStillDeletedAtomically() {
        terminal.respond(200, "{\"deleted\":2}");
        assertThat(terminal.run("del", "--prefix", "a", "--non-atomic", "--yes"))
                .isZero();
        assertThat(terminal.requests()).containsExactly("DELETE /v1/kv?prefix=a ");
    }

    @Test
    void rejectionNamesTheOptionOnlyIfItWouldHelp() {
        terminal.problem(413, "too_large", "not_applied");
        assertThat(terminal.run("del", "--prefix", "a".repeat(4_097))).isEqualTo(4);
        assertThat(terminal.err()).doesNotContain("--non-atomic");
        assertThat(terminal.run("del", "--prefix", "a", "--yes")).isEqualTo(4);
        assertThat(terminal.err()).contains("--non-atomic");
    }

    @Test
    void failureReportsThePartialResultAndAppendedKeysAreLeft() {
        terminal.problem(412, "fence_lost", "not_applied");
        terminal.respondOnce(413, "{\"code\":\"too_large\",\"outcome\":\"not_applied\",\"retryable\":false}");
        terminal.respondOnce(200, page(229, 229));
        terminal.respondOnce(200, "{\"count\":130}");
        terminal.respondOnce(200, page(100, 230));
        terminal.respondOnce(
                200,
                "{\"succeeded\":true,\"revision\":9,\"results\":[" + "{\"deleted\":1},".repeat(127)
                        + "{\"deleted\":0}]}");
        assertThat(terminal.run("del", "--prefix", "a", "--non-atomic", "--fence", "job=7", "--yes"))
                .as(terminal.err())
                .isEqualTo(3);
        assertThat(terminal.err()).contains("deleting 130 keys", "incomplete", "deleted 127 keys");
        assertThat(terminal.requests().get(5)).contains("a228", "a229").doesNotContain("a230");
    }

    private static String page(int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(i -> "{" + Terminal.GREETING.replace("greeting", "a" + i) + "}")
                .collect(Collectors.joining(",", "{\"items\":[", "],\"more\":false}"));
    }

    @Test
    @Tag("slow")
    void deletesLongAndBinaryKeysAndNothingOutsideThePrefix(@TempDir Path directory) throws Exception {
        try (LocalNode node = new LocalNode(directory, "n1")) {
            node.start();
            try (BalsaClient client = node.client().inFlightMax(20_000).build()) {
                IntStream.range(0, 10_000)
                        .mapToObj(i -> client.putAsync("a/" + (i < 130 ? "\1".repeat(4_000) : "") + i, ""))
                        .toList()
                        .forEach(CompletableFuture::join);
                client.put(Key.of(new byte[] {'a', '/', -1}), "");
                client.put("a", "");
                client.put("a0", "");
                Held held = client.lock("job").ttl(Duration.ofHours(1)).acquire(Duration.ZERO);

                for (String rejected : List.of("--no-fence", "--dry-run")) {
                    assertThat(delete(node, rejected)).isEqualTo(4);
                    assertThat(terminal.err()).contains("--non-atomic");
                }
                assertThat(delete(node, "--non-atomic --dry-run")).isZero();
                assertThat(terminal.out()).endsWith("would delete 10001\n");
                assertThat(delete(node, "--non-atomic --fence job=1")).isEqualTo(3);

                assertThat(delete(node, "--non-atomic --exactly-once -o json --fence job=" + held.fence()))
                        .as(terminal.err())
                        .isZero();
                assertThat(terminal.out()).isEqualTo("{\"deleted\":10001}\n");
                assertThat(terminal.err()).contains("deleting 10,001 keys");
                assertThat(client.list(ListQuery.all()).map(entry -> entry.key().toString()))
                        .containsExactly("a", "a0");
            }
        }
    }

    private int delete(LocalNode node, String options) {
        terminal.clear();
        return terminal.execute(
                ("del --prefix a/ --timeout 1m --endpoints " + node.url + " " + options).split(" ", -1));
    }
}
