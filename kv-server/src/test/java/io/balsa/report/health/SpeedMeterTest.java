package io.balsa.report.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SpeedMeterTest {
    private static final long MILLI = 1_000_000;

    private final SpeedMeter meter = new SpeedMeter();
    private long nowNanos = -60_000 * MILLI;

    private Speed flush(int count, long... pattern) {
        for (int i = 0; i < count; i++) {
            long nanos = pattern[i % pattern.length] * MILLI;
            nowNanos += nanos + 20 * MILLI;
            meter.flushed(nowNanos, nanos);
        }
        return meter.speed(nowNanos);
    }

    @Test
    void oneLongFlushIsNoSustainedDelay() {
        flush(200, 1);
        assertThat(flush(1, 5_000).sustainedMillis()).isEqualTo(1);
        assertThat(flush(30, 1).sustainedMillis()).isEqualTo(1);
    }

    @Test
    void slowDiskIsRecognizedAfterAboutTwoSecondsAndClearedWithinOne() {
        flush(200, 1);
        assertThat(flush(15, 50).sustainedMillis()).isEqualTo(1);
        assertThat(flush(20, 50)).isEqualTo(new Speed(50, 0, 50));
        assertThat(flush(45, 1).sustainedMillis()).isEqualTo(1);
    }

    @Test
    void diskWithEveryOtherFlushSlowIsSlow() {
        assertThat(flush(60, 1, 120).isClearlySlowerThan(Speed.FAST)).isTrue();
    }

    @Test
    void figuresOfAnIdleServerExpire() {
        flush(50, 100);
        assertThat(meter.speed(nowNanos + 31_000 * MILLI)).isEqualTo(Speed.FAST);
    }

    @Test
    void pausesCountByTheirShareOfTheTime() {
        assertThat(pause(90, 10)).isEqualTo(new Speed(0, 81, 81));
        assertThat(pause(40, 360).isFast()).isTrue();
    }

    private Speed pause(long pausedMillis, long runningMillis) {
        for (int i = 0; i < 30; i++) {
            nowNanos += pausedMillis * MILLI;
            meter.paused(nowNanos, pausedMillis * MILLI, pausedMillis * MILLI);
            nowNanos += runningMillis * MILLI;
            meter.paused(nowNanos, 0, runningMillis * MILLI);
        }
        return meter.speed(nowNanos);
    }
}
