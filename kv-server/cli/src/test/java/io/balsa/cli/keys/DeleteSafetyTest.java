package io.balsa.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cli.Terminal;
import io.balsa.cli.files.FilesServer;
import io.balsa.cli.load.ScratchKeyspace;
import io.balsa.client.BalsaClient;
import io.balsa.client.Key;
import io.balsa.client.ListQuery;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Txn;
import io.balsa.client.TxnOperation;
import io.balsa.testkit.KvHttp;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A delete takes neither neighboring keys nor the history of other keys without being asked to. */
final class DeleteSafetyTest {
    private static final int MIB = 1 << 20;

    private static FilesServer server;
    private static BalsaClient client;

    @RegisterExtension
    private final Terminal terminal = new Terminal();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = new FilesServer(directory);
        client = server.client;
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void clear() {
        client.history().disable();
        keys().forEach(client::delete);
    }

    @ParameterizedTest
    @CsvSource({
        "c/web,  c/web/a c/webhooks/a, 4",
        "c/web,  c/web/a c/web-old/a,  4",
        "c/web,  c/webhooks/a,         4",
        "c/web-, c/web-/a c/web-1,     4",
        "c/web,  c/web c/web/a,        0",
        "c/web-, c/web-1 c/web-2/a,    0",
        "c/,     c/web/a c/webhooks/a, 0"
    })
    void scriptNeedsYesForAnAmbiguousPrefix(String prefix, String stored, int exit) {
        List.of(stored.split(" ")).forEach(key -> client.put(key, ""));

        assertThat(del(prefix)).as(terminal.err()).isEqualTo(exit);
        if (exit != 0) {
            assertThat(terminal.err()).contains("ambiguous", "--yes", "--prefix " + prefix + "/");
            assertThat(keys()).containsExactlyInAnyOrder(stored.split(" "));
            assertThat(del(prefix + " --yes")).isZero();
        }
        assertThat(keys()).isEmpty();
    }

    @Test
    void userWhoCannotListNeedsYesForAName() {
        terminal.respond(200, "{\"deleted\":1}");
        String forbidden = "{\"code\":\"forbidden\",\"outcome\":\"not_applied\",\"retryable\":false}";
        terminal.respondOnce(403, forbidden);
        assertThat(terminal.run("del", "--prefix", "c/web")).isEqualTo(4);
        assertThat(terminal.err()).contains("--yes");
        terminal.respondOnce(403, forbidden);
        assertThat(terminal.run("del", "--prefix", "session-")).isZero();
    }

    @Test
    void terminalShowsTheCountAndAsks() {
        server.put("c/web/a", "", "c/webhooks/a", "");
        terminal.interactive(true);
        terminal.type("n\n");
        assertThat(del("c/web")).isEqualTo(4);
        assertThat(terminal.err()).contains("Delete 2 keys", "'c/webhooks/a'", "[y/N]");
        assertThat(keys()).hasSize(2);

        terminal.type("y\n");
        assertThat(del("c/web/")).isZero();
        assertThat(terminal.err()).contains("Delete 1 key ");
        assertThat(keys()).containsExactly("c/webhooks/a");
    }

    @Test
    void writeThatWouldDiscardTheHistoryIsRejected() {
        long before = fill("big/", 16);
        List<Runnable> writes = List.of(
                () -> client.deletePrefix("big/"),
                () -> commit(1, i -> Txn.deletePrefix("big/")),
                () -> commit(16, i -> Txn.delete("big/" + i)),
                () -> commit(16, i -> Txn.put("big/" + i, "")),
                () -> client.commit(Txn.when(Txn.value("none", "")).otherwise(Txn.deletePrefix("big/"))));
        for (Runnable write : writes) {
            assertThatThrownBy(write::run)
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContainingAll("too_large", "balsa history off");
        }
        for (String options : List.of("big/", "big/ --dry-run")) {
            assertThat(del(options)).isEqualTo(4);
            assertThat(terminal.err()).contains("--non-atomic");
        }

        assertThat(del("big/ --non-atomic")).as(terminal.err()).isZero();
        assertThat(terminal.out()).isEqualTo("deleted 16\n");
        assertThat(client.at(before).get("big/0")).isPresent();
    }

    @Test
    void transactionInABatchThatWouldDiscardTheHistoryFailsAlone() throws Exception {
        long before = fill("big/", 16);
        String batch = """
                {"operations":[{"op":"txn","txn":{"then":[{"delete":{"prefix":"big/"}}]}},
                               {"op":"txn","txn":{"then":[{"delete":{"prefix":"big/1"}}]}}]}""";
        assertThat(new KvHttp()
                        .post(URI.create(server.node.url), "/v1/batch", batch)
                        .body())
                .containsSubsequence("\"status\":413", "\"status\":200");
        assertThat(keys()).hasSize(9);
        assertThat(client.at(before).get("big/1")).isPresent();
    }

    @Test
    void limitIsExactlyThatOfTheHistoryAndAppliesOnlyWhileItIsOn() {
        long before = fill("big/", 15);
        int keyBytes = 10 * "big/0".length() + 6 * "big/10".length();
        int fitting = MIB - 16 * (19 + 24) - keyBytes;
        client.put(Key.of("big/15"), new byte[fitting + 1]);
        assertThat(del("big/ --dry-run")).isEqualTo(4);
        assertThat(del("big/")).isEqualTo(4);
        client.put(Key.of("big/15"), new byte[fitting]);
        assertThat(del("big/ --dry-run")).isZero();
        assertThat(del("big/")).isZero();
        assertThat(client.at(before).get("big/0")).isPresent();

        fill("big/", 16);
        client.history().disable();
        assertThat(client.deletePrefix("big/")).isEqualTo(16);
    }

    @Test
    void loadToolsRemoveTheirKeysAndKeepTheHistory() throws InterruptedException {
        ScratchKeyspace keyspace = ScratchKeyspace.acquire(client, "bench", true);
        long before = fill("bench/", 16);
        assertThat(keyspace.remove(false)).isEmpty();
        assertThat(keys()).isEmpty();
        assertThat(client.at(before).get("bench/0")).isPresent();
    }

    /** Turns history on, writes values of 1 MiB, and returns the last revision. */
    private static long fill(String prefix, int count) {
        client.history().enable();
        IntStream.range(0, count).forEach(i -> client.put(Key.of(prefix + i), new byte[MIB]));
        return client.history().status().revision();
    }

    private static void commit(int count, IntFunction<TxnOperation> operation) {
        client.commit(
                Txn.when().then(IntStream.range(0, count).mapToObj(operation).toArray(TxnOperation[]::new)));
    }

    private static List<String> keys() {
        return client.list(ListQuery.all().withoutValues())
                .map(entry -> entry.key().toString())
                .toList();
    }

    private int del(String arguments) {
        terminal.clear();
        return terminal.execute(
                ("del --timeout 1m --endpoints " + server.node.url + " --prefix " + arguments).split(" ", -1));
    }
}
