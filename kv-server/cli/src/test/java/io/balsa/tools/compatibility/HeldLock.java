package io.balsa.tools.compatibility;

import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Wait;
import io.balsa.testkit.compatibility.Exchange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A lock with a waiter, and a lease with a key, held during a rolling upgrade. Lease ids and fencing tokens are never reused, so
 * finding them after a step proves that they were held throughout it.
 */
final class HeldLock {
    private static final String LOCK = "/v1/locks/held";
    private static final String KEY = "/v1/kv/held/leased";
    private static final String TTL = "{\"ttl\":\"10m\"}";

    private final List<ServerProcess> servers;
    private final String lease;
    private final String fence;
    private final String waiter;

    /** Acquires the lease and the lock. Only the addresses of the servers are used, which an upgrade does not change. */
    HeldLock(List<ServerProcess> servers) throws IOException, InterruptedException {
        this.servers = servers;
        lease = send(servers, Exchange.of("POST /v1/leases", TTL, "Idempotency-Key: lease"))
                .field("lease");
        fence = send(servers, Exchange.of("POST " + LOCK, TTL, "Idempotency-Key: holder"))
                .field("fence");
        waiter = send(servers, Exchange.of("POST " + LOCK + "?queue", TTL, "Idempotency-Key: waiter"))
                .field("lease");
        expect(201, Exchange.of("PUT " + KEY + "?lease=" + lease, "x", "Idempotency-Key: leased"));
        expect(201, Exchange.of("PUT /v1/kv/held/fenced", "x", "Idempotency-Key: fenced"));
    }

    /** Renews the leases, writes with the fencing token, and checks that every server has the holder and the key. */
    void verify() throws IOException, InterruptedException {
        for (String id : List.of(lease, fence, waiter)) {
            expect(200, Exchange.of("POST /v1/leases/" + id + "/keepalive", ""));
        }
        expect(200, fencedWrite());
        expectEverywhere(LOCK, "fence", fence);
        expectEverywhere(KEY, "lease", lease);
    }

    /** Checks that the lock passes to the waiter and that the key is deleted with its lease. */
    void release() throws IOException, InterruptedException {
        expect(
                200,
                Exchange.of("DELETE " + LOCK + "?fence=" + fence, "", "Idempotency-Key: reason/1/resigned/upgraded"));
        expectEverywhere(LOCK, "fence", waiter);
        expect(409, fencedWrite());
        expect(200, Exchange.of("DELETE /v1/leases/" + lease, "", "Idempotency-Key: revoke"));
        expect(404, Exchange.of("GET " + KEY, ""));
    }

    private Exchange fencedWrite() {
        return Exchange.of("PUT /v1/kv/held/fenced", "x", "If-Fence: held=" + fence);
    }

    private void expect(int status, Exchange request) throws IOException, InterruptedException {
        Exchange response = send(servers, request);
        if (response.status() != status) {
            throw new AssertionError("expected status " + status + ": " + response);
        }
    }

    private void expectEverywhere(String path, String field, String value) throws IOException, InterruptedException {
        for (ServerProcess server : servers) {
            Exchange response = send(List.of(server), Exchange.of("GET " + path, ""));
            if (!response.field(field).equals(value)) {
                throw new AssertionError("expected " + field + " " + value + " at " + server + ": " + response);
            }
        }
    }

    /** Tries the servers in turn until one neither redirects nor is unavailable. */
    private static Exchange send(List<ServerProcess> servers, Exchange request)
            throws IOException, InterruptedException {
        List<Exchange> responses = new ArrayList<>();
        Wait.until("a server handles " + request.requestLine(), () -> {
            Exchange response = request.sendTo(servers.get(responses.size() % servers.size()));
            responses.add(response);
            return !List.of(307, 503, 504).contains(response.status());
        });
        return responses.get(responses.size() - 1);
    }
}
