package io.balsa.port.http.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.port.admission.ClientLimits;
import io.balsa.port.admission.PortLimits;
import io.balsa.port.http.TestServer;
import io.balsa.port.http.server.HttpConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A server that admits 8 requests, and renewals up to 12. */
final class RenewalBudgetTest {
    @RegisterExtension
    private static final TestServer server = new TestServer(
            new HttpConfig(
                    "127.0.0.1",
                    0,
                    new PortLimits(50, 8, 2 << 20, 128 << 20, 10_000, 10_000, 60_000, ClientLimits.DEFAULT)),
            1);

    private static final String GRANT = "{\"ttl\":\"60s\"}";
    private static final String PUT = "{\"op\":\"put\",\"key\":\"k\",\"value\":\"v\"}";

    private final List<CompletableFuture<Integer>> admitted = new ArrayList<>();

    private static TestServer.Response post(String target, String body) {
        return server.send("POST", target, TestServer.utf8(body), "Content-Type", "application/json");
    }

    private static String batch(int count, String operation) {
        return "{\"operations\":[" + String.join(",", Collections.nCopies(count, operation)) + "]}";
    }

    /** Sends a request, and waits until its writes have reached the node. */
    private void admit(int writes, String target, String body) {
        long expected = server.node.writes() + writes;
        CompletableFuture<Integer> status =
                CompletableFuture.supplyAsync(() -> post(target, body).status(), Thread::startVirtualThread);
        await().until(() -> status.isDone() || server.node.writes() == expected);
        assertThat(status).isNotDone();
        admitted.add(status);
    }

    @Test
    void otherRequestsAreRejectedBeforeRenewals() {
        long lease = post("/v1/leases", GRANT).json().path("lease").asLong();
        String renew = "/v1/leases/" + lease + "/keepalive";
        server.node.hold();
        admit(8, "/v1/batch", batch(8, PUT));
        assertThat(post("/v1/leases", GRANT).status()).isEqualTo(429);
        assertThat(post("/v1/batch", batch(1, PUT)).status()).isEqualTo(429);

        admit(1, renew, "");
        admit(3, "/v1/batch", batch(3, "{\"op\":\"keepalive\",\"lease\":" + lease + "}"));
        assertThat(post(renew, "").status()).isEqualTo(429);

        server.node.release();
        assertThat(admitted).extracting(CompletableFuture::join).containsOnly(200);
        assertThat(post("/v1/batch", batch(8, PUT)).status()).isEqualTo(200);
    }
}
