package io.balsa.client.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class BackgroundLogTest {
    private final BackgroundLog log = new BackgroundLog();

    /** The wait lets a line precede an exit. Only lower bounds are checked, which a slow machine cannot break. */
    @Test
    void callerWaitsForABlockedLogOnlyForAWhile() {
        CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
        try {
            long start = System.nanoTime();
            log.write(unblocked::join);
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(99));
            log.flush();
        } finally {
            unblocked.complete(true);
        }
    }
}
