package io.balsa.port.http.lease;

import static io.balsa.port.http.TestServer.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.balsa.port.http.TestServer;
import io.balsa.port.http.TestServer.Response;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
        assertThat(renewal.apply("1s").path("code").asText()).isEqualTo("commit_timeout");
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
