package io.balsa.process;

import static io.balsa.client.Txn.absent;
import static io.balsa.client.Txn.delete;
import static io.balsa.client.Txn.get;
import static io.balsa.client.Txn.increment;
import static io.balsa.client.Txn.modRevision;
import static io.balsa.client.Txn.put;
import static io.balsa.client.Txn.when;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.client.AppendResult;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Key;
import io.balsa.client.NotAppliedException;
import io.balsa.client.TxnResult;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Java client's transactions, appends and counters against a real server. */
final class ClientTxnTest {
    /** How many idempotency keys the servers keep. */
    private static final int REMEMBERED = 65_536;

    @Test
    @Timeout(300)
    void clientAndCliTransactionsWorkAgainstARealServer(@TempDir Path directory) throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start("client-txn", 1, "standard");
                BalsaClient client = client(cluster)) {
            long a = client.put("a", "old", CallOption.exactlyOnce()).modRevision();
            TxnResult done = client.commit(when(modRevision("a", a), absent("b"), modRevision("none", 0))
                    .then(
                            put("a", "x"),
                            put(Key.of("é\n\""), new byte[] {-1}),
                            increment("n", -5),
                            delete("c"),
                            get("a")));
            assertThat(done.succeeded()).isTrue();
            assertThat(done.put(0).version()).isEqualTo(2);
            assertThat(done.put(1).created()).isTrue();
            assertThat(done.number(2)).isEqualTo(-5);
            assertThat(done.deleted(3)).isFalse();
            assertThat(done.get(4).orElseThrow().valueText()).isEqualTo("x");
            assertThat(done.get(4).orElseThrow().modRevision()).isEqualTo(done.revision());
            assertThat(client.get("é\n\"").orElseThrow().valueBytes()).containsExactly(0xff);
            TxnResult not = client.commit(when(absent("a")).then(put("a", "y")).otherwise(get("none"), get("a")));
            assertThat(not.succeeded()).isFalse();
            assertThat(not.get(0)).isEmpty();
            assertThat(not.get(1).orElseThrow().valueText()).isEqualTo("x");
            assertThatThrownBy(() -> client.counter("a").add(1))
                    .isInstanceOfSatisfying(
                            NotAppliedException.class,
                            refused -> assertThat(refused.code()).isEqualTo("not_a_number"));
            AppendResult job = client.append("queue/", "job");
            assertThat(client.get(job.key()).orElseThrow().createRevision()).isEqualTo(job.revision());

            Path file = directory.resolve("txn.json");
            Files.write(
                    file, "\uFEFF{\"then\": [\r\n{\"incr\": {\"key\": \"n\"}}]}\r\n".getBytes(StandardCharsets.UTF_8));
            ServerProcess.Run run = ServerProcess.balsa(
                    "txn",
                    List.of("--endpoints", cluster.servers().get(0).http().toString(), file.toString()));
            assertThat(run.output()).endsWith("incr  n  -4\n");
            assertThat(run.exit()).isZero();
        }
    }

    /** The answer to an add is lost, and by the time that the client asks again the servers remember others in its place. */
    @Test
    @Timeout(300)
    @Tag("slow")
    void incrementRetriedAfterIdempotencyKeyEvictionHasUnknownOutcomeAndAppliesOnce() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start("client-forgotten", 1, "standard");
                TcpProxy proxy = new TcpProxy(
                        Ports.free(), cluster.servers().get(0).http().getPort());
                BalsaClient cutOff = BalsaClient.builder()
                        .endpoints("http://127.0.0.1:" + proxy.port())
                        .deadline(Duration.ofMinutes(2))
                        .discovery(false)
                        .writeSessions(false)
                        .build();
                BalsaClient busy = client(cluster)) {
            assertThat(cutOff.counter("n").add(1)).isEqualTo(1);
            proxy.cut(TcpProxy.Direction.BACK);
            CompletableFuture<Long> second = cutOff.counter("n").addAsync(1);
            await().until(() -> busy.counter("n").get() == 2);
            rememberOthers(busy);
            proxy.closeConnections();
            proxy.heal();
            assertThat(second)
                    .failsWithin(Duration.ofSeconds(60))
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOfSatisfying(
                            UnknownOutcomeException.class,
                            failure -> assertThat(failure.code()).isEqualTo("idempotency_key_forgotten"));
            assertThat(busy.counter("n").get()).isEqualTo(2);

            assertThat(cutOff.counter("n").add(1)).isEqualTo(3);
            rememberOthers(busy);
            assertThat(cutOff.counter("n").add(1))
                    .as("a new add of a client that has not heard of the others")
                    .isEqualTo(4);
        }
    }

    /** As many writes as it takes for the servers to forget all earlier ones. */
    private static void rememberOthers(BalsaClient client) {
        List<CompletableFuture<?>> window = new ArrayList<>();
        for (int i = 0; i <= REMEMBERED; i++) {
            window.add(client.putAsync(
                    "other", "x", CallOption.idempotencyKey(UUID.randomUUID().toString())));
            if (window.size() == 4_096) {
                window.forEach(CompletableFuture::join);
                window.clear();
            }
        }
        window.forEach(CompletableFuture::join);
    }

    private static BalsaClient client(ProcessCluster cluster) {
        return client(cluster.servers().stream()
                .map(server -> server.http().toString())
                .toList());
    }

    private static BalsaClient client(List<String> urls) {
        return BalsaClient.builder()
                .endpoints(urls)
                .deadline(Duration.ofSeconds(60))
                .build();
    }
}
