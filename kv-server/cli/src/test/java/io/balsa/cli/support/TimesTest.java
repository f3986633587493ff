package io.balsa.cli.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.ZoneOffset;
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
        "14:00, 2026-10-25T14:00:00.000+01:00",
        "1:30:05, 2026-10-25T01:30:05.000+02:00",
        "15m, 2026-10-25T14:45:00.000+01:00",
        "1d, 2026-10-24T16:00:00.000+02:00",
        "2026-07-01 14:00, 2026-07-01T14:00:00.000+02:00",
        "2026-10-25T02:30-05:00, 2026-10-25T02:30:00.000-05:00",
        "2026-10-25T02:30:01.5Z, 2026-10-25T02:30:01.500Z",
        "2026-10-25T14:23:42.115+05:45, 2026-10-25T14:23:42.115+05:45",
        "2026-10-25T02:30:00+0000, 2026-10-25T02:30:00.000Z",
        "2026-10-25 02:30:00 -0330, 2026-10-25T02:30:00.000-03:30",
        "'2026-10-25T02:30:00,250000000+02', 2026-10-25T02:30:00.250+02:00",
        "01:00+12:00, 2026-10-26T01:00:00.000+12:00",
        "1h 30m, 2026-10-25T13:30:00.000+01:00",
        "1s500ms, 2026-10-25T14:59:58.500+01:00"
    })
    void timeWithoutAnOffsetIsLocal(String text, String expected) {
        assertThat(Times.format(Objects.requireNonNull(Times.parse(text, NOW)))).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "soon", "24:30", "-5m", "1h30", "14:00+25", "2026-02-30T10:00", "2026-10-25"})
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

    @ParameterizedTest
    @CsvSource({"GMT-2, +02:00", "GMT+03:30, -03:30", "GMT+0, Z"})
    void zoneVariableHasThePosixSign(String variable, String offset) {
        assertThat(Times.localZone(variable)).isEqualTo(ZoneOffset.of(offset));
    }
}
