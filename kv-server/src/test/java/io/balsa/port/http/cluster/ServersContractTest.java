package io.balsa.port.http.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.Refusal;
import io.balsa.port.http.InProcessNode;
import io.balsa.port.http.TestServer;
import io.balsa.port.http.TestServer.Response;
import io.balsa.raft.NodeId;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** What one server can say of the others, and do by them; each answer is also held against the OpenAPI document. */
class ServersContractTest {
    @RegisterExtension
    private static final TestServer server = new TestServer();

    private static JsonNode servers() {
        return server.get("/v1/cluster/servers").json();
    }

    @Test
    void serversEndpointReturnsEachServersStatusAndListsUnreachableOnes() {
        String own = servers().at("/servers/0").toString();
        server.peers.reports.put(new NodeId(3), own.replace("\"id\":\"n1\"", "\"id\":\"n3\""));
        JsonNode all = servers();
        assertThat(all.path("servers")).hasSize(2);
        assertThat(all.at("/servers/0/status/id").asString()).isEqualTo("n1");
        assertThat(all.at("/servers/0/roomBytes").asLong()).isEqualTo(1 << 30);
        assertThat(all.at("/servers/0/followers/0/lag").asInt()).isEqualTo(2);
        assertThat(all.at("/servers/1/status/id").asString()).isEqualTo("n3");
        assertThat(all.path("unreachable")).hasSize(1);
        assertThat(all.at("/unreachable/0/node").asString()).isEqualTo("n2");
        assertThat(all.at("/unreachable/0/reason").asString()).isEqualTo("it is not connected");
    }

    @Test
    void operationsAreCountedInLatencyBuckets() {
        JsonNode before = servers().at("/servers/0/operations");
        server.metrics.requests().proposalCommitted(TimeUnit.MICROSECONDS.toNanos(700));
        server.metrics.requests().proposalCommitted(TimeUnit.SECONDS.toNanos(60));
        server.metrics.requests().readServed("linearizable", 0);
        server.metrics.requests().readServed("stale", TimeUnit.MICROSECONDS.toNanos(250));
        JsonNode after = servers().at("/servers/0/operations");
        int bounds = after.path("upToMicros").size();
        assertThat(after.at("/upToMicros/2").asInt()).isEqualTo(1_000);
        assertThat(after.path("writes")).hasSize(bounds + 1);
        assertThat(more(before, after, "writes", 2)).isEqualTo(1);
        assertThat(more(before, after, "writes", bounds)).isEqualTo(1);
        assertThat(more(before, after, "writes", 3)).isZero();
        assertThat(more(before, after, "reads", 0)).isEqualTo(2);
    }

    private static long more(JsonNode before, JsonNode after, String kind, int at) {
        return after.path(kind).path(at).asLong() - before.path(kind).path(at).asLong();
    }

    @Test
    void followerForwardsAWriteToTheLeaderOnlyIfTheClientAsksForForwarding() {
        try (InProcessNode leader = new InProcessNode()) {
            server.peers.leader = leader;
            server.node.refuse(Refusal.NOT_LEADER, InProcessNode.OTHER);
            assertThat(server.put("/v1/kv/passed", "1").status()).isEqualTo(307);
            Response written = server.put("/v1/kv/passed?forward", "1");
            assertThat(written.status()).isEqualTo(201);
            assertThat(written.header("raft-leader")).isEqualTo("n2");
            assertThat(server.peers.forwardedTo).isEqualTo(InProcessNode.OTHER);
            assertThat(leader.writes()).isEqualTo(1);
            Response late = server.put("/v1/kv/passed?forward", "2", "If-Match", "\"1000\"");
            assertThat(late.code()).isEqualTo("precondition_failed");
            assertThat(late.json().path("modRevision").asLong())
                    .isEqualTo(written.json().path("modRevision").asLong());
            assertThat(server.delete("/v1/kv/passed?forward", "If-Match", written.header("etag"))
                            .json()
                            .path("deleted")
                            .asInt())
                    .isEqualTo(1);
        }
    }

    @Test
    void writeIsForwardedOnlyOnceAndHasUnknownOutcomeIfTheResponseIsLost() {
        server.node.refuse(Refusal.NOT_LEADER, InProcessNode.OTHER);
        Response lost = server.put("/v1/kv/passed?forward", "1");
        assertThat(lost.code()).isEqualTo("leader_changed");
        assertThat(lost.json().path("outcome").asString()).isEqualTo("unknown");
        try (InProcessNode follower = new InProcessNode()) {
            follower.refuse(Refusal.NOT_LEADER, InProcessNode.OTHER);
            server.peers.leader = follower;
            Response elsewhere = server.put("/v1/kv/passed?forward", "1");
            assertThat(elsewhere.status()).isEqualTo(503);
            assertThat(elsewhere.code()).isEqualTo("no_leader");
            assertThat(elsewhere.json().path("outcome").asString()).isEqualTo("not_applied");
            assertThat(elsewhere.headers()).doesNotContainKey("location");
        }
    }

    @Test
    void forwardParameterOrHeaderMakesAFollowerForwardEveryKindOfWrite() {
        try (InProcessNode leader = new InProcessNode()) {
            server.peers.leader = leader;
            server.node.refuse(Refusal.NOT_LEADER, InProcessNode.OTHER);
            for (Response response : List.of(
                    server.put("/v1/kv/a", "1", "Raft-Forward", "true"),
                    server.send("POST", "/v1/kv/queue/?forward", TestServer.utf8("1")),
                    server.delete("/v1/kv?prefix=queue/&forward"),
                    server.send("POST", "/v1/txn?forward", TestServer.utf8("{\"then\":[{\"incr\":{\"key\":\"n\"}}]}")),
                    server.send(
                            "POST",
                            "/v1/batch?forward",
                            TestServer.utf8("{\"operations\":[{\"op\":\"delete\",\"key\":\"n\"}]}")),
                    server.send("POST", "/v1/leases?forward", TestServer.utf8("{\"ttl\":\"60m\"}")),
                    server.send("POST", "/v1/locks/job?forward", TestServer.utf8("{\"ttl\":\"60m\"}")))) {
                assertThat(response.status()).isBetween(200, 201);
                assertThat(response.header("raft-leader-url")).isEqualTo(TestServer.OTHER_URL);
            }
            assertThat(server.put("/v1/kv/a?forward=false", "1", "Raft-Forward", "true")
                            .status())
                    .isEqualTo(307);
            assertThat(server.put("/v1/kv/a", "1", "Raft-Forward", "False").status())
                    .isEqualTo(307);
            assertThat(server.put("/v1/kv/a", "1", "Raft-Forward", "yes").status())
                    .isEqualTo(400);
        }
    }

    @Test
    void clusterChangesAndLockWaitsAreNotForwardedIfThePermissionCheckTimesOut() {
        server.node.refuse(Refusal.TIMEOUT, InProcessNode.OTHER);
        assertThat(server.delete("/v1/cluster/members/n3?forward").code()).isEqualTo("read_timeout");
        assertThat(server.send("POST", "/v1/cluster/leader?forward", TestServer.utf8(""))
                        .code())
                .isEqualTo("read_timeout");
        assertThat(server.get("/v1/locks/job?place=1&forward").code()).isEqualTo("read_timeout");
        assertThat(server.peers.forwardedTo).isNull();
    }

    @Test
    void leaderAppliesWritesWithoutForwarding() {
        assertThat(server.put("/v1/kv/own?forward", "1").status()).isEqualTo(201);
        assertThat(server.peers.forwardedTo).isNull();
    }
}
