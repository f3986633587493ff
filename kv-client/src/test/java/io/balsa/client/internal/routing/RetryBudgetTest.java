package io.balsa.client.internal.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class RetryBudgetTest {
    private final ManualClock clock = new ManualClock();
    private final RetryBudget budget = new RetryBudget(clock::nanoTime);

    /** Asks five times a second, each after this many responses, and returns how often that was allowed. */
    private int allowedIn(int seconds, int responses, Duration responseTime) {
        int allowed = 0;
        for (int i = 0; i < 5 * seconds; i++) {
            for (int response = 0; response < responses; response++) {
                budget.responded(responseTime.toNanos(), clock.nanoTime());
            }
            allowed += budget.take() ? 1 : 0;
            clock.advance(Duration.ofMillis(200));
        }
        return allowed;
    }

    @Test
    void lateResponsesPayForNothing() {
        assertThat(allowedIn(60, 10, Duration.ofSeconds(1))).isEqualTo(6 + 19);
    }

    @Test
    void twoPromptResponsesPayForOneRequest() {
        assertThat(allowedIn(60, 2, Duration.ofMillis(200))).isEqualTo(300);
    }

    @Test
    void aQuietHourSavesNoMoreThanSix() {
        clock.advance(Duration.ofHours(1));
        assertThat(allowedIn(2, 0, Duration.ZERO)).isEqualTo(6);
    }

    @Test
    void aFrequentCallerLeavesTwoRequests() {
        while (budget.takeSpare()) {
            clock.advance(Duration.ofMillis(110));
        }
        assertThat(allowedIn(1, 0, Duration.ZERO)).isEqualTo(2);
    }

    @Test
    void callsThatAreLateTogetherCountOnce() {
        for (int i = 0; i < 1_000; i++) {
            assertThat(budget.take()).isTrue();
        }
        assertThat(allowedIn(2, 0, Duration.ZERO)).isEqualTo(6);
    }
}
