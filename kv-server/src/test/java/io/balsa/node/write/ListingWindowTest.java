package io.balsa.node.write;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ListingWindowTest {
    private static final long MIB = 1 << 20;

    private final ListingWindow window = new ListingWindow();

    @Test
    void smallReadsLimitNothing() {
        window.historyRead(100_000);
        assertThat(window.hasCapacity(4 * MIB)).isTrue();
    }

    @Test
    void writesContinueDuringASlowRoundTrip() {
        long unapplied = 0;
        for (int tick = 0; tick < 100; tick++) {
            window.historyRead(MIB);
            window.advance(1);
            while (unapplied < 8 * MIB && window.hasCapacity(unapplied)) {
                window.admitted(4_096);
                unapplied += 4_096;
            }
        }
        assertThat(unapplied).isBetween(3 * MIB, 4 * MIB);
    }
}
