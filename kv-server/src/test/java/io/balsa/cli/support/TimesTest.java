package io.balsa.cli.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.ZonedDateTime;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TimesTest {
    /** The day on which 02:00 to 03:00 occurs twice. */
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-10-25T15:00+01:00[Europe/Berlin]");

    @ParameterizedTest
    @CsvSource({
        "14:00, 2026-10-25T14:00:00+01:00",
        "1:30:05, 2026-10-25T01:30:05+02:00",
        "15m, 2026-10-25T14:45:00+01:00",
        "1d, 2026-10-24T16:00:00+02:00",
        "2026-07-01 14:00, 2026-07-01T14:00:00+02:00",
        "2026-10-25T02:30-05:00, 2026-10-25T02:30:00-05:00",
        "2026-10-25T02:30:01.5Z, 2026-10-25T02:30:01Z"
    })
    void timeWithoutAnOffsetIsLocal(String text, String expected) {
        assertThat(Times.format(Objects.requireNonNull(Times.parse(text, NOW)))).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "soon", "24:30", "-5m", "2026-02-30T10:00", "2026-10-25"})
    void otherTextIsNotATime(String text) {
        assertThat(Times.parse(text, NOW)).isNull();
    }

    @Test
    void timeThatDaylightSavingSkipsOrRepeatsIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Times.parse("02:30", NOW))
                .withMessageContainingAll("2026-10-25T02:30+02:00", "2026-10-25T02:30+01:00");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Times.parse("2026-03-29T02:30", NOW))
                .withMessageContaining("does not exist in Europe/Berlin");
    }
}
