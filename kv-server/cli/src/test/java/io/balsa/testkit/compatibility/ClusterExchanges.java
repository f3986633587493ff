package io.balsa.testkit.compatibility;

import io.balsa.process.Ports;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** Replays requests against a follower, first while the cluster has a leader and then without one. */
public final class ClusterExchanges {
    /** The recording of requests to a follower. */
    public static final String FOLLOWER = "follower.http";

    /** The recording of requests to the same server after the other two were killed. */
    public static final String LEADERLESS = "leaderless.http";

    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final List<Exchange> toFollower;
    private final List<Exchange> toLeaderless;

    public ClusterExchanges(List<Exchange> toFollower, List<Exchange> toLeaderless) {
        this.toFollower = toFollower;
        this.toLeaderless = toLeaderless;
    }

    public record Responses(List<Exchange> follower, List<Exchange> leaderless) {}

    /** Starts a new cluster of this build, and returns its responses. */
    public Responses replayOn(Build build, Path work) throws IOException, InterruptedException {
        List<ServerProcess> servers = cluster(build, work);
        try {
            for (ServerProcess server : servers) {
                server.start();
            }
            KvHttp http = new KvHttp();
            for (ServerProcess server : servers) {
                Build.await(server + " is ready", () -> http.isReady(server.http()));
            }
            ServerProcess leader = servers.get(0);
            ServerProcess follower = servers.get(1);
            Build.await(leader.id() + " leads", () -> transferLeadership(leader, servers));
            Exchange.replay(List.of(Exchange.of("PUT /v1/kv/greeting", "hello")), leader);
            // This linearizable read ensures that the follower has the key before it loses its leader.
            Exchange.replay(List.of(Exchange.of("GET /v1/kv/greeting", "")), follower);
            List<Exchange> followerResponses = Exchange.replay(toFollower, follower);
            for (ServerProcess server : servers) {
                if (server != follower) {
                    server.kill();
                }
            }
            Build.await(
                    follower + " knows no leader",
                    () -> "null"
                            .equals(Objects.toString(
                                    http.status(follower.http()).get("leader"))));
            return new Responses(followerResponses, Exchange.replay(toLeaderless, follower));
        } finally {
            for (ServerProcess server : servers) {
                if (server.isAlive()) {
                    server.kill();
                }
            }
        }
    }

    /**
     * Tries to make {@code wanted} the leader, so that the responses always name the same server. Returns whether it
     * succeeded.
     */
    public static boolean transferLeadership(ServerProcess wanted, List<ServerProcess> servers)
            throws IOException, InterruptedException {
        Exchange transfer = Exchange.of("POST /v1/cluster/leader", "{\"target\":\"" + wanted.id() + "\"}");
        for (ServerProcess server : servers) {
            if (Exchange.replay(List.of(transfer), server).get(0).status() == 200) {
                return true;
            }
        }
        return false;
    }

    /** Configures the servers n1 to n3 on free ports, with their data directories in {@code work}. */
    public static List<ServerProcess> cluster(Build build, Path work) throws IOException {
        List<Integer> raftPorts = new ArrayList<>();
        for (int i = 0; i < IDS.size(); i++) {
            raftPorts.add(Ports.free());
        }
        String peers = IDS.stream()
                .map(id -> id + "=127.0.0.1:" + raftPorts.get(IDS.indexOf(id)))
                .collect(Collectors.joining(","));
        List<ServerProcess> servers = new ArrayList<>();
        for (String id : IDS) {
            int raftPort = raftPorts.get(IDS.indexOf(id));
            servers.add(build.server(
                    id, work.resolve(id), work.resolve(id + ".log"), Ports.free(), raftPort, "--peers", peers));
        }
        return servers;
    }
}
