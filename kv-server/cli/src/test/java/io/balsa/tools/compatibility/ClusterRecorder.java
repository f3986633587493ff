package io.balsa.tools.compatibility;

import io.balsa.testkit.Directories;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Wait;
import io.balsa.testkit.compatibility.Build;
import io.balsa.testkit.compatibility.ClusterExchanges;
import io.balsa.testkit.compatibility.Exchange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Records the directories of three servers that were killed one after the other. n3 lacks acknowledged writes, n2 has
 * them all, and the leader n1 also has a write that was never committed.
 */
final class ClusterRecorder {
    private static final int KEYS_PER_ROUND = 10;

    private ClusterRecorder() {}

    static void record(Build released, Path work, Path folder) throws IOException, InterruptedException {
        try (ProcessCluster cluster = released.cluster(work).start()) {
            record(cluster.servers(), work, folder);
        }
    }

    private static void record(List<ServerProcess> servers, Path work, Path folder)
            throws IOException, InterruptedException {
        ServerProcess leader = servers.get(0);
        Wait.until("n1 leads", () -> ClusterExchanges.transferLeadership(leader, servers));
        write(leader, "early");
        Exchange.of("GET /v1/kv?prefix=early/", "").succeedAt(servers.get(2));
        servers.get(2).kill();
        write(leader, "late");
        List<Exchange> reads = Exchange.replay(
                List.of(Exchange.of("GET /v1/kv?prefix=early/", ""), Exchange.of("GET /v1/kv?prefix=late/", "")),
                leader);
        servers.get(1).kill();
        Exchange uncommitted =
                Exchange.of("PUT /v1/kv/uncommitted?timeout=1s", "x").sendTo(leader);
        if (!uncommitted.field("outcome").equals("unknown")) {
            throw new AssertionError("the last write is not in the log: " + uncommitted);
        }
        leader.kill();
        for (ServerProcess server : servers) {
            Directories.pack(work.resolve(server.id()), folder.resolve("cluster-" + server.id() + ".zip"));
        }
        Exchange.write(reads, folder.resolve("cluster.http"));
    }

    /** The late round raises the command version, so the logs also differ in their membership. */
    private static void write(ServerProcess leader, String round) throws IOException, InterruptedException {
        for (int i = 0; i < KEYS_PER_ROUND; i++) {
            String ttl = round.equals("late") && i % 2 == 1 ? "?ttl=60m" : "";
            Exchange.of("PUT /v1/kv/" + round + "/" + i + ttl, "value " + i).succeedAt(leader);
        }
        Exchange.of("DELETE /v1/kv/" + round + "/0", "").succeedAt(leader);
    }
}
