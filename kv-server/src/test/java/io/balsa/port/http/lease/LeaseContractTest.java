package io.balsa.port.http.lease;

import static io.balsa.port.http.TestServer.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.port.http.TestServer;
import io.balsa.port.http.TestServer.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What {@code /v1/leases} and keys that end promise; each answer is also held against the OpenAPI document. */
class LeaseContractTest {
    @RegisterExtension
    private static final TestServer server = new TestServer();

    private static Response grant(String ttl) {
        return server.send("POST", "/v1/leases", utf8("{\"ttl\":\"" + ttl + "\"}"));
    }

    @Test
    void keysAreDeletedWithTheirLease() {
        Response granted = grant("30s");
        assertThat(granted.status()).isEqualTo(201);
        assertThat(granted.json().path("ttlMillis").asLong()).isEqualTo(30_000);
        long lease = granted.json().path("lease").asLong();
        String uri = "/v1/leases/" + lease;
        assertThat(server.put("/v1/kv/l/a?lease=" + lease, "x")
                        .json()
                        .path("lease")
                        .asLong())
                .isEqualTo(lease);
        assertThat(server.get("/v1/kv/l/a").json().path("lease").asLong()).isEqualTo(lease);
        server.send(
                "POST",
                "/v1/txn",
                utf8("{\"then\":[{\"put\":{\"key\":\"l/b\",\"value\":\"\",\"lease\":" + lease + "}}]}"));
        assertThat(server.get(uri).json().path("keys").asInt()).isEqualTo(2);
        assertThat(server.get(uri).json().path("remainingMillis").asLong()).isBetween(1L, 30_000L);
        assertThat(server.send("POST", uri + "/keepalive", null).text()).isEqualTo(granted.text());
        assertThat(server.delete(uri).json().path("deleted").asInt()).isEqualTo(2);
        assertThat(server.get("/v1/kv/l/a").status()).isEqualTo(404);
        assertThat(server.send("POST", uri + "/keepalive", null).code()).isEqualTo("lease_not_found");
        assertThat(server.put("/v1/kv/l/a?lease=" + lease, "x").code()).isEqualTo("lease_not_found");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepLeaseChangesOnlyTheValue(boolean hasOwnTtl) {
        String key = "/v1/kv/keep/" + hasOwnTtl;
        String expiry = hasOwnTtl ? "?ttl=1h" : "?lease=" + grant("1h").json().path("lease");
        JsonNode first = server.put(key + expiry, "a").json();

        Response kept = server.put(key + "?keepLease&prev", "b");

        assertThat(kept.status()).isEqualTo(200);
        assertThat(kept.json().at("/prev/value").asString()).isEqualTo("a");
        JsonNode stored = server.get(key).json();
        assertThat(stored.path("value").asString()).isEqualTo("b");
        assertThat(stored.path("lease")).isEqualTo(first.path("lease"));
        for (String field : List.of("version", "createRevision", "modRevision", "lease")) {
            assertThat(kept.json().path(field)).as(field).isEqualTo(stored.path(field));
        }
        server.delete("/v1/leases/" + first.path("lease"));
        assertThat(server.put(key + "?keepLease", "c").code()).isEqualTo("precondition_failed");
        assertThat(server.get(key).status()).isEqualTo(404);
    }

    private static Response keepLease(String key, String header, String value) {
        return server.send("PUT", "/v1/kv/" + key + "?keepLease", utf8("new"), header, value);
    }

    @Test
    void keepLeaseObeysConditionsAndIdempotencyKeys() {
        assertThat(keepLease("keep/if", "If-Match", "\"1\"")
                        .json()
                        .path("modRevision")
                        .asLong(-1))
                .isZero();
        JsonNode revision = server.put("/v1/kv/keep/if?ttl=1h", "old").json().path("modRevision");

        Response stale = keepLease("keep/if", "If-Match", "\"999999\"");
        assertThat(stale.status()).isEqualTo(412);
        assertThat(stale.json().path("modRevision")).isEqualTo(revision);
        assertThat(keepLease("keep/if", "If-Fence", "free=1").code()).isEqualTo("fence_lost");
        assertThat(keepLease("keep/if", "If-Match", "\"999999\", \"" + revision + "\"")
                        .status())
                .isEqualTo(200);
        String once = keepLease("keep/if", "Idempotency-Key", "keep").text();
        assertThat(keepLease("keep/if", "Idempotency-Key", "keep").text()).isEqualTo(once);

        JsonNode stored = server.get("/v1/kv/keep/if").json();
        assertThat(stored.path("version").asInt()).isEqualTo(3);
        assertThat(stored.path("lease")).isEqualTo(revision);
    }

    @Test
    void keepLeaseIsRejectedWithAnotherLeaseOrForANewKey() {
        String txn = "{\"then\":[{\"put\":{\"key\":\"k\",\"value\":\"\",\"keepLease\":true,\"lease\":1}}]}";
        assertThat(List.of(
                        server.put("/v1/kv/k?keepLease&ttl=1h", ""),
                        server.put("/v1/kv/k?keepLease&lease=1", ""),
                        keepLease("k", "If-None-Match", "*"),
                        server.send("POST", "/v1/txn", utf8(txn))))
                .allSatisfy(response -> {
                    assertThat(response.status()).isEqualTo(400);
                    assertThat(response.text()).contains("'keepLease'", "cannot be combined");
                });
    }

    @Test
    void transactionThatKeepsTheLeaseOfAMissingKeyChangesNothing() {
        byte[] txn = utf8("{\"then\":[{\"incr\":{\"key\":\"keep/count\"}},"
                + "{\"put\":{\"key\":\"keep/missing\",\"value\":\"\",\"keepLease\":true}}]}");

        assertThat(server.send("POST", "/v1/txn", txn).status()).isEqualTo(412);
        assertThat(server.get("/v1/kv/keep/count").status()).isEqualTo(404);
    }

    private static Response delayed(Supplier<Response> request) {
        server.node.hold();
        long before = server.node.writes();
        CompletableFuture<Response> response = CompletableFuture.supplyAsync(request);
        await().during(Duration.ofMillis(500)).atMost(Duration.ofMinutes(1)).until(() -> server.node.writes() > before);
        server.node.release();
        return response.join();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void delayedRenewalPromisesOnlyTheRemainingTime(boolean inBatch) {
        Function<String, JsonNode> renewal = ttl -> {
            long lease = grant(ttl).json().path("lease").asLong();
            byte[] batch = utf8("{\"operations\":[{\"op\":\"keepalive\",\"lease\":" + lease + "}]}");
            return inBatch
                    ? delayed(() -> server.send("POST", "/v1/batch", batch))
                            .json()
                            .at("/results/0")
                    : delayed(() -> server.send("POST", "/v1/leases/" + lease + "/keepalive", null))
                            .json();
        };

        JsonNode late = renewal.apply("5m0s");
        assertThat(late.path("grantedTtlMillis").asLong()).isEqualTo(300_000);
        assertThat(late.path("ttlMillis").asLong()).isBetween(1_000L, 299_500L);
        assertThat(renewal.apply("1s").path("code").asString()).isEqualTo("commit_timeout");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/leases", "/v1/locks/late"})
    void delayedGrantIsRenewedBeforeItReportsTheFullTtl(String path) {
        long before = server.node.writes();

        Response granted = delayed(() -> server.send("POST", path, utf8("{\"ttl\":\"30s\"}")));

        assertThat(granted.json().path("ttlMillis").asLong()).isEqualTo(30_000);
        assertThat(server.node.writes() - before).isEqualTo(2);
    }

    @Test
    void putWithATtlReturnsItsLeaseId() {
        for (Response written : new Response[] {
            server.put("/v1/kv/l/t?ttl=24h", "x"), server.send("POST", "/v1/kv/l/q/?ttl=1500ms", utf8("x"))
        }) {
            long lease = written.json().path("lease").asLong();
            assertThat(lease).isEqualTo(written.json().path("modRevision").asLong());
            assertThat(server.get("/v1/leases/" + lease).json().path("keys").asInt())
                    .isEqualTo(1);
        }
        server.put("/v1/kv/l/t", "stays");
        assertThat(server.get("/v1/kv/l/t").json().has("lease")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "30", "0.5s", "999ms", "0s", "366d", "999999999d", "-1s", "30 s", "forever"})
    void invalidTtlIsRejected(String ttl) {
        assertThat(grant(ttl).text()).contains("the ttl must be a duration");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ttl=1s&lease=7", "lease=0", "lease=x", "lease=", "ttl="})
    void putWithInvalidLeaseOrTtlParametersIsRejected(String query) {
        Response refused = server.put("/v1/kv/l/no?" + query, "x");
        assertThat(refused.status()).isEqualTo(400);
        assertThat(server.get("/v1/kv/l/no").status()).isEqualTo(404);
    }

    @Test
    void timeoutAndWaitParametersAcceptMinutesLikeTheTtlParameter() {
        assertThat(server.put("/v1/kv/l/minute?ttl=1m&timeout=1m", "x").status())
                .isEqualTo(201);
        assertThat(server.send("POST", "/v1/locks/minute?wait=1m", utf8("{\"ttl\":\"1m\"}"))
                        .status())
                .isBetween(200, 201);
        assertThat(server.get("/v1/kv/l/minute?timeout=2m").text()).contains("up to 60s");
    }
}
