package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Response;
import io.balsa.client.internal.net.Endpoint;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Overlapping writes give up their second connection if a lease renewal may need it. */
final class RenewalAtConnectionLimitTest {
    private final ScriptedCalls client = ScriptedCalls.warm(true);

    enum Limit {
        CLOSES,
        REJECTS,
        QUEUES
    }

    @AfterEach
    void close() {
        client.close();
    }

    @ParameterizedTest
    @EnumSource
    void failedRenewalEndsOverlapsAndFreesTheirConnection(Limit limit) {
        assertThat(writesOverlap()).isTrue();
        ScriptedCalls.Sent renewal = renew();
        switch (limit) {
            case CLOSES -> renewal.respond(Response.drop());
            case REJECTS -> renewal.respond(Response.html(429));
            case QUEUES -> client.advanceMillis(ScriptedCalls.DEADLINE.toMillis() / 2);
        }
        assertThat(client.trimmed).containsOnly(Endpoint.parse(ScriptedCalls.FIRST));
        assertThat(writesOverlap()).isFalse();
    }

    @Test
    void successfulRenewalChangesNothing() {
        assertThat(writesOverlap()).isTrue();
        renew().respond(Response.json(200, "{\"lease\":1233,\"ttlMillis\":4000}"));
        assertThat(client.trimmed).isEmpty();
        assertThat(writesOverlap()).isTrue();
    }

    @Test
    void clientThatHasNotOverlappedKeepsItsConnections() {
        renew().respond(Response.drop());
        assertThat(client.trimmed).isEmpty();
    }

    private ScriptedCalls.Sent renew() {
        var unused = client.calls.startInternal(LeaseCalls.keepAlive(1233, client.calls.options()));
        return client.next("/v1/leases/1233/keepalive");
    }

    /** Completes two threads' writes, and returns whether the second was sent before the first had its response. */
    private boolean writesOverlap() {
        client.rest();
        var first = client.blockingPut("first");
        List<ScriptedCalls.Sent> sent = new ArrayList<>(client.rest());
        var second = client.put("second");
        boolean overlaps = sent.addAll(client.rest());
        sent.get(0).respond(Response.written(2));
        first.join();
        Await.until(() -> sent.addAll(client.rest()) || sent.size() == 2);
        sent.get(1).respond(Response.written(3));
        second.join();
        return overlaps;
    }
}
