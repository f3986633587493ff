package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.Balsa;
import io.balsa.client.BalsaClient;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.LocalNode;
import io.balsa.tls.TestAuthority;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster goes from plain text to TLS and back, one server after the other, while clients write. Its servers are in this process. */
@Tag("slow")
final class EncryptionTest {
    private static final int SERVERS = 3;
    private static final int WRITERS = 3;

    /** Leaves the processor to the server that is restarting. */
    private static final long REFUSED_PAUSE_NANOS = 50_000_000;

    private final LocalNode[] servers = new LocalNode[SERVERS];

    private KvHttp kv = new KvHttp();
    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
    private final AtomicInteger next = new AtomicInteger();
    private final List<Thread> writers = new ArrayList<>();
    private volatile String scheme = "http";
    private volatile boolean stopped;

    @TempDir
    Path directory;

    @BeforeEach
    void startInPlainText() throws Exception {
        for (int i = 0; i < SERVERS; i++) {
            servers[i] = new LocalNode(directory, "n" + (i + 1));
        }
        String certificates = directory.resolve("certs").toString();
        assertThat(Balsa.commandLine()
                        .execute("cert", "--dir", certificates, "n1=127.0.0.1", "n2=127.0.0.1", "n3=127.0.0.1"))
                .isZero();
        kv = new KvHttp(TestAuthority.clientTrusting(file("ca")));
        for (int i = 0; i < SERVERS; i++) {
            start(i);
        }
        for (int i = 0; i < SERVERS; i++) {
            awaitReady(i);
        }
        for (int i = 0; i < WRITERS; i++) {
            Thread writer = new Thread(this::write, "writer-" + i);
            writers.add(writer);
            writer.start();
        }
    }

    @AfterEach
    void stop() throws InterruptedException {
        stopWriters();
        for (LocalNode server : servers) {
            if (server != null) {
                server.close();
            }
        }
    }

    private void stopWriters() throws InterruptedException {
        stopped = true;
        for (Thread writer : writers) {
            writer.join();
        }
    }

    private void start(int i, String... tls) throws IOException, InterruptedException {
        List<String> options = new ArrayList<>(List.of(tls));
        options.add(LocalNode.peers(servers));
        servers[i].start(options.toArray(String[]::new));
    }

    /** As {@code balsa cert} names it. */
    private Path file(String name) {
        return directory.resolve("certs").resolve(name + ".pem");
    }

    /** The three options with which both ports are encrypted, and {@code more}. */
    private String[] tls(int i, String... more) {
        String id = "n" + (i + 1);
        List<String> options = new ArrayList<>(List.of("--tls-cert", file(id).toString()));
        options.addAll(List.of("--tls-key", file(id + "-key").toString()));
        options.addAll(List.of("--tls-ca", file("ca").toString()));
        options.addAll(Arrays.asList(more));
        return options.toArray(String[]::new);
    }

    private URI url(int i) {
        return URI.create(scheme + "://" + servers[i].http);
    }

    private void awaitReady(int i) {
        await("n" + (i + 1) + " ready by " + scheme)
                .atMost(Duration.ofMinutes(2))
                .until(() -> kv.isReady(url(i)));
    }

    private void write() {
        while (!stopped) {
            int number = next.getAndIncrement();
            String value = "value-" + number;
            if (kv.create(url(number % SERVERS), "load/" + number, value) == KvHttp.Outcome.APPLIED) {
                acknowledged.put("load/" + number, value);
            } else {
                LockSupport.parkNanos(REFUSED_PAUSE_NANOS);
            }
        }
    }

    private void awaitWrites() {
        int before = acknowledged.size();
        await("writes").atMost(Duration.ofMinutes(1)).until(() -> acknowledged.size() > before + 50);
    }

    /** How many connections of that kind other servers have opened to that one since its start. */
    private double raftConnections(int i, String kind) throws IOException, InterruptedException {
        String name = "balsa_tls_connections_total{kind=\"" + kind + "\",port=\"raft\"} ";
        return kv.read(url(i), "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .sum();
    }

    @Test
    @Timeout(600)
    void clusterSwitchesToTlsAndBackWhileClientsWrite() throws Exception {
        awaitWrites();
        restartEach("http", "--tls-optional");
        assertThat(raftConnections(0, "encrypted")).isPositive();
        restartEach("https");
        for (int i = 0; i < SERVERS; i++) {
            assertThat(raftConnections(i, "encrypted")).as("n%d", i + 1).isPositive();
            assertThat(raftConnections(i, "plain")).as("n%d", i + 1).isZero();
        }
        assertThat(kv.read(URI.create("http://" + servers[0].http), "/readyz").status())
                .isEqualTo(400);
        assertThat(kv.read(url(0), "/v1/cluster").body()).contains("https://" + servers[1].http);
        try (BalsaClient client = BalsaClient.builder()
                .endpoints(url(0).toString(), url(1).toString(), url(2).toString())
                .trust(file("ca"))
                .certificate(file("client"), file("client-key"))
                .build()) {
            assertThat(client.put("client", "java").modRevision()).isPositive();
        }
        restartEach("https", "--tls-optional");
        scheme = "http";
        for (int i = 0; i < SERVERS; i++) {
            servers[i].close();
            start(i);
            awaitReady(i);
            awaitWrites();
        }
        stopWriters();
        for (int i = 0; i < SERVERS; i++) {
            verify(i);
        }
    }

    /** @param byClients how they write meanwhile */
    private void restartEach(String byClients, String... more) throws Exception {
        scheme = byClients;
        for (int i = 0; i < SERVERS; i++) {
            servers[i].close();
            start(i, tls(i, more));
            awaitReady(i);
            awaitWrites();
        }
    }

    private void verify(int i) throws IOException, InterruptedException {
        Map<String, String> lost = new TreeMap<>(acknowledged);
        kv.listAll(url(i), "load/", "linearizable").forEach((key, item) -> lost.remove(key, item.value()));
        assertThat(lost).as("acknowledged, and not at n%d", i + 1).isEmpty();
    }
}
