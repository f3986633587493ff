package io.balsa.tools.compatibility.clients;

import io.balsa.client.BalsaClient;
import io.balsa.process.Ports;
import io.balsa.process.SlowDisk;
import io.balsa.testkit.HttpProxy;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.compatibility.Build;
import io.balsa.testkit.compatibility.Exchange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A single server and a cluster of two. They advertise the address of an unrelated service, as they may behind a forwarded
 * port, so no client can bypass its {@link Gateway}.
 */
final class ComparisonServers implements AutoCloseable {
    static final String SMALL_KEY = "small";
    static final String LARGE_KEY = "large";
    static final int LARGE_BYTES = 1_000_000;

    /** The number of sessions that a server keeps, and also of its eviction marks. */
    private static final int SESSIONS_MAX = 65_536;

    private static final int BATCH_OPERATIONS = 1_024;

    final ServerProcess single;

    private final List<ServerProcess> pair = new ArrayList<>();
    private final KvHttp http = new KvHttp();
    private final Set<String> leakedCredentials = ConcurrentHashMap.newKeySet();
    private final HttpProxy unrelated = new HttpProxy((request, client) -> {
        leakedCredentials.add(request.header("Authorization"));
        client.reject(404);
    });

    ComparisonServers(Build build, Path work) throws IOException, InterruptedException {
        String advertise = "--advertise-http=" + unrelated.url();
        int[] raftPorts = {Ports.free(), Ports.free()};
        String peers = "--peers=n1=127.0.0.1:" + raftPorts[0] + ",n2=127.0.0.1:" + raftPorts[1];
        for (int raftPort : raftPorts) {
            String id = "n" + (pair.size() + 1);
            ServerProcess member = build.server(
                    id,
                    work.resolve(id),
                    work.resolve(id + ".log"),
                    Ports.free(),
                    raftPort,
                    peers,
                    advertise,
                    "--preset=wan");
            member.start();
            pair.add(member);
        }
        single = build.server("n1", work.resolve("single"), work.resolve("single.log"), advertise, "--preset=wan");
        single.useDisk(new SlowDisk(work.resolve("disk")));
        single.start();
        for (ServerProcess server : List.of(single, pair.get(0), pair.get(1))) {
            Build.await(server + " is ready", () -> http.isReady(server.http()));
            try (BalsaClient client = observer(server)) {
                client.put(SMALL_KEY, "x");
                client.put(LARGE_KEY, "x".repeat(LARGE_BYTES));
            }
        }
    }

    /** Returns a client that is directly connected to the server. */
    static BalsaClient observer(ServerProcess server) {
        return BalsaClient.builder()
                .endpoints(server.http().toString())
                .discovery(false)
                .deadline(Duration.ofMinutes(1))
                .build();
    }

    ServerProcess follower() {
        return pair.get("leader".equals(http.status(pair.get(0).http()).get("role")) ? 1 : 0);
    }

    /** Returns the leader of the pair, which evicts no sessions. */
    ServerProcess leader() {
        return pair.get(1 - pair.indexOf(follower()));
    }

    boolean hasLeaked(String token) {
        return leakedCredentials.contains("Bearer " + token);
    }

    /** Creates enough sessions on the single server to move every eviction mark. */
    void evictSessions() throws IOException, InterruptedException {
        for (int first = 0; first < 2 * SESSIONS_MAX; first += BATCH_OPERATIONS) {
            long since = Long.parseLong(
                    Exchange.of("GET /v1/status", "").succeedAt(single).field("commitIndex"));
            StringJoiner batch = new StringJoiner(",", "{\"operations\":[", "]}");
            for (int i = first; i < first + BATCH_OPERATIONS; i++) {
                batch.add("{\"op\":\"put\",\"key\":\"filler\",\"value\":\"\",\"writeId\":\"%04x%028x%016x%016x\"}"
                        .formatted(i % SESSIONS_MAX, i, 1, since));
            }
            Exchange.of("POST /v1/batch", batch.toString()).succeedAt(single);
        }
    }

    @Override
    public void close() {
        single.kill();
        pair.forEach(ServerProcess::kill);
        unrelated.close();
    }
}
