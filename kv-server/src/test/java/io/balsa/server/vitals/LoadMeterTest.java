package io.balsa.server.vitals;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoadMeterTest {
    @ParameterizedTest
    @CsvSource({"120, 1, false", "2000, 0, true", "6, 160, true"})
    void manyRequestsOrMuchAllocationMakeAServerBusyUntilTheyStop(long requests, long allocatedMib, boolean isBusy) {
        LoadMeter meter = new LoadMeter(0);
        meter.update(1_000, requests, allocatedMib << 20);
        assertThat(meter.isBusy()).isEqualTo(isBusy);
        meter.update(2_000, requests, allocatedMib << 20);
        assertThat(meter.isBusy()).isFalse();
    }

    @Test
    void aBurstCountsBeforeItsPeriodEnds() {
        LoadMeter meter = new LoadMeter(0);
        meter.update(100, 500, 0);
        assertThat(meter.isBusy()).isFalse();
        meter.update(200, 1_500, 0);
        assertThat(meter.isBusy()).isTrue();
    }
}
