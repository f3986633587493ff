package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.LeaseCommand;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Refusal;
import io.balsa.node.SpaceAlarm;
import io.balsa.node.SpaceGuard;
import io.balsa.port.http.TestServer.Response;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Without room only what grows is refused, and says so; all else is served. */
final class SpaceContractTest {
    @RegisterExtension
    static final TestServer server = new TestServer();

    @Test
    void exceededQuotaRejectsPutsWith507ButAllowsDeletes() {
        server.put("/v1/kv/space/a", "1");
        server.spaceAlarm = new SpaceAlarm(SpaceAlarm.Kind.QUOTA, 1_000, 1_024);
        Response refused = server.put("/v1/kv/space/a", "2");
        assertThat(refused.status()).isEqualTo(507);
        JsonNode problem = refused.json();
        assertThat(problem.path("code").asString()).isEqualTo("space_quota");
        assertThat(problem.path("outcome").asString()).isEqualTo("not_applied");
        assertThat(problem.path("retryable").asBoolean()).isFalse();
        assertThat(problem.path("limit").asLong()).isEqualTo(1_000);
        assertThat(problem.path("actual").asLong()).isEqualTo(1_024);
        assertThat(server.put("/v1/kv/space/a", "2", "Idempotency-Key", "space").status())
                .isEqualTo(507);
        assertThat(server.get("/v1/status").json().path("writable").asBoolean()).isFalse();
        assertThat(server.get("/v1/kv/space/a").json().path("value").asString()).isEqualTo("1");
        assertThat(server.delete("/v1/kv/space/a", "Idempotency-Key", "space-delete")
                        .status())
                .isEqualTo(200);
        server.spaceAlarm = new SpaceAlarm(SpaceAlarm.Kind.DISK, 64, 3);
        assertThat(server.put("/v1/kv/space/a", "3").json().path("detail").asString())
                .contains("has 3 bytes of free disk space");
        server.spaceAlarm = null;
        assertThat(server.put("/v1/kv/space/a", "4").status()).isEqualTo(201);
    }

    @Test
    void exceededQuotaRejectsOnlyThePutsOfABatch() {
        server.put("/v1/kv/space/b", "1");
        server.spaceAlarm = new SpaceAlarm(SpaceAlarm.Kind.QUOTA, 1_000, 1_024);
        String batch = """
                {"operations":[
                  {"op":"get","key":"space/b"},
                  {"op":"put","key":"space/c","value":"1"},
                  {"op":"delete","key":"space/b"}]}
                """;
        JsonNode results = server.send("POST", "/v1/batch", batch.getBytes(StandardCharsets.UTF_8))
                .json()
                .path("results");
        assertThat(results.at("/0/status").asInt()).isEqualTo(200);
        assertThat(results.at("/1/status").asInt()).isEqualTo(507);
        assertThat(results.at("/1/code").asString()).isEqualTo("space_quota");
        assertThat(results.at("/1/limit").asLong()).isEqualTo(1_000);
        assertThat(results.at("/2/status").asInt()).isEqualTo(200);
    }

    @Test
    void followerRedirectsWritesEvenWhenTheQuotaIsExceeded() {
        server.spaceAlarm = new SpaceAlarm(SpaceAlarm.Kind.QUOTA, 1_000, 1_024);
        server.node.refuse(Refusal.NOT_LEADER, InProcessNode.OTHER);
        assertThat(server.put("/v1/kv/space/d", "1").status()).isEqualTo(307);
    }

    /** It would wait for the next leader, and that may be this server. */
    @Test
    void leaderlessServerRejectsWritesWith507WhenTheQuotaIsExceeded() {
        server.spaceAlarm = new SpaceAlarm(SpaceAlarm.Kind.QUOTA, 1_000, 1_024);
        server.node.refuse(Refusal.NO_LEADER, null);
        assertThat(server.put("/v1/kv/more", "x").status()).isEqualTo(507);
        server.node.refuse(Refusal.NOT_LEADER, InProcessNode.OTHER);
        assertThat(server.put("/v1/kv/more", "x").status()).isEqualTo(307);
    }

    @Test
    void retriedIdempotentWriteGetsItsOriginalResultEvenAfterTheQuotaIsExceeded() {
        Response first = server.put("/v1/kv/space/retried", "1", "Idempotency-Key", "retried");
        server.spaceAlarm = new SpaceAlarm(SpaceAlarm.Kind.QUOTA, 1_000, 1_024);

        Response retry = server.put("/v1/kv/space/retried", "1", "Idempotency-Key", "retried");
        assertThat(retry.status()).isEqualTo(201);
        assertThat(retry.text()).isEqualTo(first.text());
        assertThat(server.put("/v1/kv/space/retried", "2", "Idempotency-Key", "retried")
                        .status())
                .isEqualTo(422);
    }

    @Test
    void permitIsGrantedAboveTheQuotaButNotOnAFullDisk() {
        server.put("/v1/kv/space/a", "1"); // A write without an alarm restores the reserve.
        String permit = """
                {"if":[{"lock":"pool","fence":0}],"then":[{"append":{"prefix":"pool/","value":"small","grant":"1h"}}]}""";
        server.spaceAlarm = new SpaceAlarm(SpaceAlarm.Kind.QUOTA, 1_000, 1_024);
        assertThat(commit(permit)).isEqualTo(200);
        assertThat(commit(permit.replace("grant", "ttl"))).isEqualTo(507);
        assertThat(commit(permit.replace("{\"lock\":\"pool\",\"fence\":0}", "")))
                .isEqualTo(507);
        assertThat(commit(permit.replace("small", "x".repeat(100_000)))).isEqualTo(507);
        server.spaceAlarm = new SpaceAlarm(SpaceAlarm.Kind.DISK, 64, 3);
        assertThat(commit(permit)).isEqualTo(507);
    }

    private int commit(String transaction) {
        return server.send("POST", "/v1/txn", TestServer.utf8(transaction)).status();
    }

    @Test
    void lockWithAValueIsGrantedOverTheStorageQuotaOnlyUpToALeaseCountLimit() {
        byte[] lock = TestServer.utf8("{\"ttl\":\"1h\",\"value\":\"10.0.0.7:80\"}");
        server.spaceAlarm = new SpaceAlarm(SpaceAlarm.Kind.QUOTA, 1_000, 1_024);
        assertThat(server.send("POST", "/v1/locks/first", lock, "Idempotency-Key", "elect")
                        .status())
                .isEqualTo(201);

        for (int i = 0; i < SpaceGuard.RESERVED_LOCKS; i++) {
            server.node.write(CommandCodec.encode(new LeaseCommand.Grant(3_600_000)), 60_000, result -> {});
        }
        server.get("/v1/locks/first"); // Waits for the writes before it.
        assertThat(server.send("POST", "/v1/locks/second", lock).status()).isEqualTo(507);
    }
}
