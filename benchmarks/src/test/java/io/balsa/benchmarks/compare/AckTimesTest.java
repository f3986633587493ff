package io.balsa.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class AckTimesTest {
    private static final long MILLI = 1_000_000;

    private final AckTimes acks = new AckTimes(2);
    private final long fault = System.nanoTime() + 1_000 * MILLI;

    private void acknowledged(int client, long millisAfterFault) {
        acks.acknowledged(client, fault + millisAfterFault * MILLI);
    }

    private double gap(long fromMillis, long untilMillis) {
        return acks.longestGapMillis(fault + fromMillis * MILLI, fault + untilMillis * MILLI);
    }

    @Test
    void gapStartsAtLastAcknowledgementBeforeTheFault() {
        acknowledged(0, -300);
        acknowledged(0, 700);
        acknowledged(1, 710);
        assertThat(gap(0, 720)).isEqualTo(1_000);
    }

    @Test
    void gapsThatEndedBeforeTheFaultAreIgnored() {
        acknowledged(0, -800);
        acknowledged(0, -10);
        acknowledged(1, 50);
        assertThat(gap(0, 60)).isEqualTo(60);
    }

    @Test
    void gapIsCorrectForAcknowledgementsRecordedOutOfOrder() {
        acknowledged(1, 40);
        acknowledged(0, -5);
        acknowledged(0, 20);
        assertThat(gap(0, 50)).isEqualTo(25);
    }

    @Test
    void slowestClientGapIncludesClientsStillWaiting() {
        acknowledged(0, -10);
        acknowledged(1, -10);
        acknowledged(0, 100);
        acknowledged(0, 2_000);
        assertThat(acks.slowestClientGapMillis(fault, fault + 2_500 * MILLI)).isEqualTo(2_510);
    }
}
