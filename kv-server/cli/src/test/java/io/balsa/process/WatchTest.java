package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Watches through kills, ends, partitions and restarts of real servers: each client gets every change once, in order. */
@Tag("slow")
final class WatchTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int KEYS = 10;

    /** Goes on at the next server, behind what it knows, whenever a stream ends or its server is cut off. */
    private static final class Client extends Thread {
        private final List<ServerProcess> servers;
        private final HttpClient http = HttpClient.newHttpClient();
        private final Map<String, Long> versions = new TreeMap<>();
        private int server;
        private volatile long place = -1;
        /** Streams that ended behind a word of how far they were. */
        private final AtomicInteger cleanEnds = new AtomicInteger();

        private final AtomicInteger cutOffs = new AtomicInteger();
        private volatile @Nullable String wrong;
        private volatile boolean stopped;

        Client(List<ServerProcess> servers, int first) {
            super("watch-" + first);
            this.servers = servers;
            this.server = first;
        }

        @Override
        public void run() {
            while (!stopped && wrong == null) {
                try {
                    watch(servers.get(server++ % servers.size()).http());
                } catch (IOException cut) {
                    Thread.onSpinWait(); // Or not there.
                } catch (InterruptedException stop) {
                    return;
                }
            }
        }

        private void watch(URI url) throws IOException, InterruptedException {
            String from = place < 0 ? "&initial" : "&from=" + (place + 1);
            HttpRequest request = HttpRequest.newBuilder(url.resolve("/v1/watch?prefix=w/" + from))
                    .header("Accept", "application/x-ndjson")
                    .build();
            HttpResponse<InputStream> response = http.send(request, HttpResponse.BodyHandlers.ofInputStream());
            if (response.statusCode() != 200) {
                return;
            }
            try (BufferedReader lines =
                    new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
                String last = "";
                String line = lines.readLine();
                while (line != null && !stopped) {
                    last = line;
                    if (!take(JSON.readTree(line))) {
                        return;
                    }
                    line = lines.readLine();
                }
                if (last.contains("progress")) {
                    cleanEnds.incrementAndGet();
                }
            }
        }

        /** Returns whether to go on here. */
        private boolean take(JsonNode event) {
            switch (event.path("type").asText()) {
                case "put" -> {
                    String key = event.path("key").asText();
                    long version = event.path("version").asLong();
                    Long before = versions.put(key, version);
                    if (place >= 0 && version != (before == null ? 0 : before) + 1) {
                        wrong = event + " follows version " + before;
                    }
                }
                case "no-leader" -> {
                    cutOffs.incrementAndGet();
                    return false;
                }
                case "progress" -> {}
                default -> wrong = event.toString();
            }
            if (!event.has("more")) {
                long revision = event.path("revision").asLong();
                wrong = revision < place ? event + " behind " + place : wrong;
                place = revision;
            }
            return wrong == null;
        }
    }

    @Test
    @Timeout(300)
    void everyChangeIsDeliveredOnceDespiteServerFailures() throws Exception {
        List<Client> clients = new ArrayList<>();
        AtomicBoolean done = new AtomicBoolean();
        try (ProcessCluster cluster = ProcessCluster.startWithProxies("watch")) {
            for (int i = 0; i < 6; i++) {
                clients.add(new Client(cluster.servers(), i));
            }
            clients.forEach(Thread::start);
            Thread writer = new Thread(() -> write(cluster, done));
            writer.start();
            awaitMore(clients);

            ServerProcess leader = cluster.awaitLeader();
            leader.kill();
            awaitMore(clients);
            leader.start();
            cluster.awaitReady(leader);

            ServerProcess ended = cluster.awaitLeader();
            ended.terminate();
            awaitMore(clients);
            ended.start();
            cluster.awaitReady(ended);
            assertThat(clients.stream()
                            .mapToInt(client -> client.cleanEnds.get())
                            .sum())
                    .isPositive();

            ServerProcess cutOff = cluster.awaitLeader();
            Client there = new Client(
                    cluster.servers(), cluster.servers().indexOf(cutOff)); // The others may all have left it.
            clients.add(there);
            there.start();
            awaitMore(clients);
            cluster.isolate(cutOff);
            await().atMost(Duration.ofMinutes(1)).until(() -> there.cutOffs.get() > 0);
            awaitMore(clients);
            cluster.heal();

            done.set(true);
            writer.join();
            long revision = cluster.awaitSameRevision();
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(clients).allSatisfy(client -> {
                        assertThat(client.wrong).isNull();
                        assertThat(client.place).as(client.getName()).isEqualTo(revision);
                    }));
            Map<String, KvHttp.Item> all =
                    cluster.kv().listAll(cluster.awaitLeader().http(), "w/", "linearizable");
            Map<String, Long> versions = new TreeMap<>();
            all.forEach((key, item) -> versions.put(key, item.version()));
            clients.forEach(client -> client.stopped = true);
            assertThat(clients).allSatisfy(client -> assertThat(client.versions).isEqualTo(versions));
        } finally {
            done.set(true);
            clients.forEach(client -> client.stopped = true);
            clients.forEach(Thread::interrupt);
        }
    }

    /** Leaves a server after a failed write, because each write at a cut-off server first waits for a leader. */
    private static void write(ProcessCluster cluster, AtomicBoolean done) {
        List<ServerProcess> servers = cluster.servers();
        int turn = 0;
        for (int i = 1; !done.get(); i++) {
            URI server = servers.get(turn % servers.size()).http();
            if (cluster.kv().put(server, "w/" + i % KEYS, "value " + i) != KvHttp.Outcome.APPLIED || i % 50 == 0) {
                turn++;
            }
        }
    }

    /** All clients are told of so many more changes. */
    private static void awaitMore(List<Client> clients) {
        long target = clients.stream().mapToLong(client -> client.place).max().orElse(0) + 100;
        await().atMost(Duration.ofMinutes(2))
                .until(() -> clients.stream().allMatch(client -> client.place >= target || client.wrong != null));
    }
}
