package io.balsa.benchmarks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.store.StoreClient;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class LockTrialTest {
    @Test
    void aFailedRenewalLastsUntilItsRetrySucceeds() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        Callable<?> renewal = () -> {
            if (attempts.incrementAndGet() == 2) {
                throw new IOException("no leader");
            }
            return "renewed";
        };

        assertThat(LockTrial.longestMillis(renewal, Duration.ZERO, () -> attempts.get() >= 4))
                .isGreaterThanOrEqualTo((double) StoreClient.RETRY_PAUSE_MILLIS);
    }
}
