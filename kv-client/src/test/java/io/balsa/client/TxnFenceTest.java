package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.FakeServer.Response;
import io.balsa.client.internal.routing.RoutingInternals;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A rebuilt cluster reuses fencing tokens, so a transaction must not test a lock of the earlier cluster there. */
@Timeout(60)
final class TxnFenceTest {
    private final ScriptedCalls calls = ScriptedCalls.warm(false);
    private final BalsaClient client = ClientInternals.client(calls.parts);

    @AfterEach
    void close() {
        calls.calls.rejectNew();
        calls.close();
    }

    @Test
    void aLockOfAReplacedClusterKeepsTheTransactionFromBeingSent() {
        Held earlier = acquire("earlier");
        RoutingInternals.replaceCluster(calls.endpoints);
        Held later = acquire("later");

        CompletableFuture<TxnResult> result = client.commitAsync(Txn.when(Txn.held(later), Txn.held(earlier))
                .then(Txn.put("k", "v"))
                .otherwise(Txn.get("k")));

        assertThat(calls.rest()).isEmpty();
        assertThatThrownBy(result::get).cause().hasFieldOrPropertyWithValue("code", "lease_not_found");
    }

    @Test
    void aRetryDoesNotFollowTheReplacement() {
        Txn txn = Txn.when(Txn.held(acquire("job"))).then(Txn.put("k", "v"));
        CompletableFuture<TxnResult> result = client.commitAsync(txn);
        calls.next("/v1/txn").respond(Response.problem(429, "busy", "not_applied", true));

        RoutingInternals.replaceCluster(calls.endpoints);
        calls.advanceMillis(500);

        assertThat(calls.rest()).noneMatch(sent -> sent.target.startsWith("/v1/txn"));
        assertThatThrownBy(result::get).cause().hasFieldOrPropertyWithValue("code", "lease_not_found");
    }

    private Held acquire(String name) {
        CompletableFuture<Held> held = client.lock(name).acquireAsync(Duration.ofMinutes(1));
        calls.next("/v1/locks/" + name)
                .respond(Response.json(201, "{\"name\":\"" + name + "\",\"fence\":5,\"ttlMillis\":15000}"));
        return held.join();
    }
}
