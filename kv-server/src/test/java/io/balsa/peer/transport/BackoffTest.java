package io.balsa.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class BackoffTest {
    @Test
    void backoffGrowsToItsCapAndResets() {
        Backoff backoff = new Backoff(new SplittableRandom(1));
        int ceiling = Backoff.FIRST_MILLIS;
        for (int i = 0; i < 20; i++) {
            assertThat(backoff.nextMillis()).isBetween(ceiling / 2, ceiling);
            ceiling = Math.min(2 * ceiling, Backoff.CAP_MILLIS);
        }
        backoff.reset();
        assertThat(backoff.nextMillis()).isLessThanOrEqualTo(Backoff.FIRST_MILLIS);
    }
}
