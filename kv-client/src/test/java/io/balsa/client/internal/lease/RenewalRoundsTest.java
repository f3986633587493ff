package io.balsa.client.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Response;
import io.balsa.client.ScriptedCalls;
import io.balsa.client.internal.request.LeaseCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Leases that begin at different times end up in the same requests, and none is renewed late. */
final class RenewalRoundsTest {
    private static final Duration TTL = Duration.ofSeconds(16);
    private static final String RENEWED = "{\"status\":200,\"lease\":1,\"ttlMillis\":16000}";

    @Test
    void leasesThatBeginOneAfterAnotherShareOneRequestPerQuarterOfTheTtl() {
        try (ScriptedCalls client = new ScriptedCalls(false, ScriptedCalls.FIRST)) {
            List<RenewingLease> leases = new ArrayList<>();
            List<ScriptedCalls.Sent> settled = new ArrayList<>();
            for (int step = 0; step < 320; step++) {
                if (step < 40) {
                    LeaseCalls.Granted granted = new LeaseCalls.Granted(step + 1, TTL);
                    leases.add(client.parts
                            .leases()
                            .startRenewing(granted, client.calls.cluster(), client.clock.nanoTime()));
                }
                client.advanceMillis(100);
                for (ScriptedCalls.Sent sent : client.rest()) {
                    respond(sent);
                    settled.addAll(step >= 160 ? List.of(sent) : List.of());
                }
                Duration leastLeft =
                        TTL.multipliedBy(2).dividedBy(3).minus(TTL.dividedBy(4)).minusMillis(1);
                assertThat(leases)
                        .allSatisfy(lease -> assertThat(lease.remaining()).isGreaterThan(leastLeft));
            }
            assertThat(settled).map(RenewalRoundsTest::renewals).containsExactly(40, 40, 40, 40);
        }
    }

    private static int renewals(ScriptedCalls.Sent sent) {
        return sent.body.split("keepalive", -1).length - 1;
    }

    private static void respond(ScriptedCalls.Sent sent) {
        String results = "{\"results\":[" + String.join(",", Collections.nCopies(renewals(sent), RENEWED)) + "]}";
        sent.respond(Response.json(200, sent.target.startsWith("/v1/batch") ? results : RENEWED));
    }
}
