package io.balsa.testkit.compatibility;

import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** Replays requests against a follower, first while the cluster has a leader and then without one. */
public final class ClusterExchanges {
    /** The recording of requests to a follower. */
    public static final String FOLLOWER = "follower.http";

    /** The recording of requests to the same server after the other two were killed. */
    public static final String LEADERLESS = "leaderless.http";

    private final List<Exchange> toFollower;
    private final List<Exchange> toLeaderless;

    public ClusterExchanges(List<Exchange> toFollower, List<Exchange> toLeaderless) {
        this.toFollower = toFollower;
        this.toLeaderless = toLeaderless;
    }

    public record Responses(List<Exchange> follower, List<Exchange> leaderless) {}

    /** Starts a new cluster of this build, and returns its responses. */
    public Responses replayOn(Build build, Path work) throws IOException, InterruptedException {
        try (ProcessCluster cluster = build.cluster(work).start()) {
            List<ServerProcess> servers = cluster.servers();
            ServerProcess leader = servers.get(0);
            ServerProcess follower = servers.get(1);
            Wait.until(leader.id() + " leads", () -> transferLeadership(leader, servers));
            Exchange.replay(List.of(Exchange.of("PUT /v1/kv/greeting", "hello")), leader);
            // This linearizable read ensures that the follower has the key before it loses its leader.
            Exchange.replay(List.of(Exchange.of("GET /v1/kv/greeting", "")), follower);
            List<Exchange> followerResponses = Exchange.replay(toFollower, follower);
            cluster.kill(cluster.othersThan(follower));
            Wait.until(
                    follower + " knows no leader",
                    () -> "null"
                            .equals(Objects.toString(cluster.status(follower).get("leader"))));
            return new Responses(followerResponses, Exchange.replay(toLeaderless, follower));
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
}
