package io.balsa.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationsTest {
    @ParameterizedTest
    @CsvSource({"0s,0", "500ms,500", "2s,2000", "1m,60000", "3h,10800000", "999999999d,86399999913600000"})
    void everyUnitIsConvertedToMilliseconds(String text, long millis) {
        assertThat(Durations.parseMillis(text)).isEqualTo(millis);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "5",
                "s",
                "-1s",
                "+1s",
                "1.s",
                ".5s",
                "1 s",
                "1S",
                "1w",
                "1m30",
                "1m 30s",
                "1s1s1s1s1s1s",
                "1000000000ms"
            })
    void malformedDurationsAreRejected(String text) {
        assertThat(Durations.parseMillis(text)).isEqualTo(-1);
    }

    @ParameterizedTest
    @CsvSource({"1m0s,60000", "1h30m0s,5400000", "1.5s,1500", "1m0.25s,60250", "4.999000001s,5000", "1m5ms,60005"})
    void durationsAsGoPrintsThemAreAccepted(String text, long millis) {
        assertThat(Durations.parseMillis(text)).isEqualTo(millis);
    }
}
