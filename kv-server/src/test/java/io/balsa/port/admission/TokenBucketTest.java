package io.balsa.port.admission;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TokenBucketTest {
    private static final long SECOND = 1_000_000_000;

    private long now = Long.MAX_VALUE - 5 * SECOND; // The clock may begin anywhere, and go over its end.

    private final TokenBucket ten = new TokenBucket(10, now);

    private int spendAll() {
        int spent = 0;
        while (!ten.isOverdrawn(now)) {
            ten.spend(1, now);
            spent++;
        }
        return spent;
    }

    @Test
    void bucketAccumulatesAtMostOneSecondOfTokens() {
        assertThat(spendAll()).isEqualTo(11); // The last one is paid for later.
        now += SECOND / 2;
        assertThat(spendAll()).isEqualTo(5);
        now += 100 * SECOND;
        assertThat(spendAll()).isEqualTo(11);
    }

    @Test
    void overdraftIsAllowedAndRepaidOverTime() {
        ten.spend(30, now);
        now += SECOND;
        assertThat(ten.isOverdrawn(now)).isTrue();
        now += SECOND;
        assertThat(ten.isOverdrawn(now)).isFalse();
    }

    @Test
    void largeOverdraftBlocksForThreeSeconds() {
        ten.spend(1_000_000, now);
        ten.spend(1_000_000, now);
        assertThat(ten.isOverdrawn(now + 3 * SECOND - 1)).isTrue();
        assertThat(ten.isOverdrawn(now + 3 * SECOND)).isFalse();
    }

    @Test
    void unlimitedBucketIsNeverExhausted() {
        TokenBucket endless = new TokenBucket(0, now);
        endless.spend(Long.MAX_VALUE, now);
        assertThat(endless.isOverdrawn(now)).isFalse();
    }
}
