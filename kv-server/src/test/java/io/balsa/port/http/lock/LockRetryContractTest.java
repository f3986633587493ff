package io.balsa.port.http.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.node.Refusal;
import io.balsa.port.http.InProcessNode;
import io.balsa.port.http.TestServer;
import io.balsa.port.http.TestServer.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A response never reports more time than a lease has, or a lock that the lease does not hold. */
class LockRetryContractTest {
    @RegisterExtension
    private static final TestServer server = new TestServer();

    private static Response post(String target, String key) {
        return server.send(
                "POST", target, "{\"ttl\":\"100s\"}".getBytes(StandardCharsets.UTF_8), "Idempotency-Key", key);
    }

    private static long hold(String name) {
        return leaseOf(
                server.send("POST", "/v1/locks/" + name, "{\"ttl\":\"3600s\"}".getBytes(StandardCharsets.UTF_8)));
    }

    private static long leaseOf(Response answer) {
        return answer.json()
                .required(answer.json().has("fence") ? "fence" : "lease")
                .asLong();
    }

    private static long remaining(long lease) {
        return server.get("/v1/leases/" + lease).json().path("remainingMillis").asLong();
    }

    private static void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i += 10) {
            server.node.advanceLeaseTime(10_000);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/v1/locks/a,201",
        "/v1/locks/b?queue,201",
        "/v1/locks/c?wait=1s,201",
        "/v1/locks/held?queue,202",
        "/v1/leases,201"
    })
    void retriedLockAcquireOrLeaseGrantRenewsTheLeaseUnlessItHasExpired(String target, int status) {
        if (status == 202) {
            assertThat(hold("held")).isPositive();
        }
        long lease = leaseOf(post(target, target));
        passSeconds(90);
        Response retry = post(target, target);
        assertThat(retry.status()).isEqualTo(status);
        assertThat(leaseOf(retry)).isEqualTo(lease);
        assertThat(remaining(lease)).isEqualTo(100_000);
        passSeconds(110);
        assertThat(post(target, target).code()).isEqualTo("lease_not_found");
    }

    @Test
    void keepAliveRenewsEvenWithAReusedIdempotencyKey() {
        long lease = leaseOf(post("/v1/leases", "kept"));
        for (int i = 0; i < 2; i++) {
            passSeconds(50);
            assertThat(server.send("POST", "/v1/leases/" + lease + "/keepalive", new byte[0], "Idempotency-Key", "k")
                            .status())
                    .isEqualTo(200);
            assertThat(remaining(lease)).isEqualTo(100_000);
        }
    }

    @Test
    void retriedAcquireGetsAFullTtlIfTheLockWasGrantedBeforeTheRetry() {
        long first = hold("between");
        long place = leaseOf(post("/v1/locks/between?wait=10ms", "between"));
        assertThat(server.delete("/v1/leases/" + first).status()).isEqualTo(200);
        passSeconds(90);
        assertThat(post("/v1/locks/between?wait=10ms", "between").status()).isEqualTo(201);
        assertThat(remaining(place)).isEqualTo(100_000);
    }

    @Test
    void waiterGetsAFullTtlWhenItAcquiresTheLock() throws Exception {
        long first = hold("during");
        CompletableFuture<Response> waiter =
                CompletableFuture.supplyAsync(() -> post("/v1/locks/during?wait=40s", "during"));
        await().until(() -> server.node.lockWaits() == 1);
        passSeconds(80);
        assertThat(server.delete("/v1/leases/" + first).status()).isEqualTo(200);
        assertThat(remaining(leaseOf(waiter.get()))).isEqualTo(100_000);
    }

    @Test
    void pollingALockWithAnotherLocksQueueEntryReturnsLeaseNotFound() {
        long holder = hold("own");
        long waiter = leaseOf(post("/v1/locks/own?queue", "own"));
        assertThat(server.get("/v1/locks/other?place=" + holder).code()).isEqualTo("lease_not_found");
        assertThat(server.get("/v1/locks/other?wait=60s&place=" + waiter).code())
                .isEqualTo("lease_not_found");
        assertThat(server.get("/v1/locks/own?place=" + holder).status()).isEqualTo(200);
    }

    @Test
    void retryOfAnExpiredQueueEntryGetsLeaseNotFound() {
        byte[] body = "{\"ttl\":\"100s\"}".getBytes(StandardCharsets.UTF_8);
        String[] headers = {"Idempotency-Key", "old", "Idempotency-Since", "0"};
        long lease = leaseOf(server.send("POST", "/v1/locks/old?queue", body, headers));
        passSeconds(110);

        Response retry = server.send("POST", "/v1/locks/old?queue", body, headers);

        assertThat(retry.code()).isEqualTo("lease_not_found");
        assertThat(server.get("/v1/locks/old?place=" + lease).code()).isEqualTo("lease_not_found");
    }

    @ParameterizedTest
    @EnumSource(
            value = Refusal.class,
            names = {"NOT_LEADER", "NO_LEADER", "STOPPING"})
    void abortedLockWaitHasUnknownOutcomeAndARetryKeepsTheQueuePosition(Refusal reason) throws Exception {
        String name = reason.name();
        String lock = "/v1/locks/" + name;
        long first = hold(name);
        CompletableFuture<Response> waiter = CompletableFuture.supplyAsync(() -> post(lock + "?wait=60s", name));
        await().atMost(Duration.ofMinutes(1)).until(() -> server.node.lockWaits() == 1);
        long entry =
                server.get(lock + "?queue").json().requiredAt("/queue/0/lease").asLong();
        long later = leaseOf(post(lock + "?queue", name + "-later"));

        server.node.refuse(reason, reason == Refusal.NOT_LEADER ? InProcessNode.OTHER : null);
        Response aborted = waiter.get();
        server.node.heal();
        assertThat(aborted.json().path("outcome").asString()).isEqualTo("unknown");
        assertThat(aborted.json().path("retryable").asBoolean()).isTrue();

        assertThat(server.delete("/v1/leases/" + first).status()).isEqualTo(200);
        Response retry = post(lock + "?wait=60s", name);
        assertThat(retry.status()).isEqualTo(201);
        assertThat(leaseOf(retry)).isEqualTo(entry);
        assertThat(server.get(lock + "?queue").json().findValuesAsString("lease"))
                .containsExactly(String.valueOf(later));
    }
}
