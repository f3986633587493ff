package io.balsa.client.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Response;
import io.balsa.client.ScriptedCalls;
import io.balsa.client.internal.request.LeaseCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Leases that begin at the same time. Each renewal takes 50 ms. */
final class RenewalTurnsTest {
    private static final Duration TTL = Duration.ofSeconds(16);

    /** Returns how many renewals were in flight together, for each time that any was. */
    private static List<Integer> concurrentRenewals(int leases) {
        List<Integer> counts = new ArrayList<>();
        try (ScriptedCalls client = new ScriptedCalls(false, ScriptedCalls.FIRST)) {
            IntStream.rangeClosed(1, leases)
                    .forEach(id -> client.parts
                            .leases()
                            .startRenewing(new LeaseCalls.Granted(id, TTL), client.calls.cluster(), 0));
            while (client.clock.nanoTime() < TTL.toNanos() + TTL.toNanos() / 8) {
                client.advanceMillis(50);
                List<ScriptedCalls.Sent> sent = client.rest();
                sent.forEach(renewal -> renewal.respond(Response.json(200, "{\"lease\":1,\"ttlMillis\":16000}")));
                counts.add(sent.size());
            }
        }
        counts.removeIf(count -> count == 0);
        return counts;
    }

    @Test
    void twoLeasesAreRenewedAtOnceTheFirstTimeAndThenTakeTurns() {
        assertThat(concurrentRenewals(2)).containsExactly(2, 1, 1, 1, 1, 1, 1);
    }

    @Test
    void threeLeasesEndUpTakingTurns() {
        assertThat(concurrentRenewals(3)).startsWith(3).endsWith(1, 1, 1, 1, 1, 1);
    }
}
