package io.balsa.cli.support;

import io.balsa.text.Durations;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses and prints points in time on the command line. */
public final class Times {
    private Times() {}

    /**
     * Parses {@code 2026-12-26T14:00} with an optional offset, {@code 14:00} for today, or {@code 15m} for that long ago.
     *
     * @return null if the text has none of these forms
     * @throws IllegalArgumentException if a change of daylight saving time skips or repeats the time
     */
    static @Nullable ZonedDateTime parse(String text, ZonedDateTime now) {
        long agoMillis = Durations.parseMillis(text);
        try {
            if (agoMillis >= 0) {
                return now.minus(agoMillis, ChronoUnit.MILLIS).truncatedTo(ChronoUnit.MILLIS);
            }
            if (text.matches("[0-9]{1,2}:.*")) {
                LocalTime time = LocalTime.parse(text.charAt(1) == ':' ? "0" + text : text);
                return inZone(now.toLocalDate().atTime(time), now.getZone());
            }
            String iso = text.replace(' ', 'T');
            return iso.matches(".*T.*[-+Zz].*")
                    ? OffsetDateTime.parse(iso).toZonedDateTime()
                    : inZone(LocalDateTime.parse(iso), now.getZone());
        } catch (DateTimeException malformed) {
            return null;
        }
    }

    private static ZonedDateTime inZone(LocalDateTime time, ZoneId zone) {
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
        if (offsets.isEmpty()) {
            throw new IllegalArgumentException(
                    time + " does not exist in " + zone + ", because the clocks went forward");
        }
        if (offsets.size() > 1) {
            throw new IllegalArgumentException(time + " occurs twice in " + zone + "; use " + time + offsets.get(0)
                    + " for the first or " + time + offsets.get(1) + " for the second");
        }
        return time.atZone(zone);
    }

    /** Formats a time in the local time zone, to the second, in a form that {@link #parse} accepts. */
    public static String format(Instant time) {
        return format(time.atZone(ZoneId.systemDefault()));
    }

    static String format(ZonedDateTime time) {
        return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time.truncatedTo(ChronoUnit.SECONDS));
    }
}
