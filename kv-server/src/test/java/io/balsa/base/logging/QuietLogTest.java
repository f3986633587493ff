package io.balsa.base.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class QuietLogTest {
    @Test
    void repeatedMessagesAreSuppressedAndCounted() {
        QuietLog log = new QuietLog(LoggerFactory.getLogger(QuietLogTest.class));
        for (int i = 0; i < QuietLog.LINES_PER_WINDOW; i++) {
            assertThat(log.admit("n2", 0)).isZero();
        }
        assertThat(log.admit("n2", 1)).isEqualTo(-1);
        assertThat(log.admit("n2", 2)).isEqualTo(-1);
        assertThat(log.admit("n3", 2)).as("another topic").isZero();
        assertThat(log.admit("n2", TimeUnit.SECONDS.toNanos(QuietLog.WINDOW_SECONDS)))
                .as("two were left out")
                .isEqualTo(2);
    }

    @Test
    void logSuppressionTracksABoundedNumberOfDistinctMessages() {
        QuietLog log = new QuietLog(LoggerFactory.getLogger(QuietLogTest.class));
        for (int i = 0; i < QuietLog.LINES_PER_WINDOW; i++) {
            assertThat(log.admit("first", 0)).isZero();
        }
        for (int i = 0; i < 256; i++) {
            assertThat(log.admit("host " + i, 0)).isZero();
        }
        assertThat(log.admit("first", 0))
                .as("forgotten, so no longer suppressed")
                .isZero();
    }
}
