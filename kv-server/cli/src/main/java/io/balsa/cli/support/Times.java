package io.balsa.cli.support;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses and prints points in time on the command line. */
public final class Times {
    private static final DateTimeFormatter PRINTED =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT);
    private static final Pattern WITH_OFFSET = Pattern.compile("(.*:[0-9.]+) ?(Z|[-+][0-9:]+)");
    private static final Pattern POSIX_GMT = Pattern.compile("GMT([-+])(0?[0-9]|1[0-4])(?::([0-5][0-9]))?");

    private Times() {}

    /** Converts an argument to a point in time. */
    public static final class Converter implements ITypeConverter<Instant> {
        @Override
        public Instant convert(String text) {
            return Times.convert(text, "a time").toInstant();
        }
    }

    /** Parses an argument in the local time zone. {@code expected} describes the valid arguments, and ends with "a time". */
    static ZonedDateTime convert(String text, String expected) {
        ZonedDateTime time;
        try {
            time = parse(text, ZonedDateTime.now(localZone()));
        } catch (IllegalArgumentException ambiguous) {
            throw new TypeConversionException(ambiguous.getMessage());
        }
        if (time == null) {
            throw new TypeConversionException(
                    "expected " + expected + " such as 2026-12-26T14:00, 14:00 or 15m, not '" + text + "'");
        }
        return time;
    }

    static ZoneId localZone() {
        return localZone(System.getenv().getOrDefault("TZ", ""));
    }

    /** Returns the zone that {@code date} uses. In POSIX, {@code TZ=GMT-2} is ahead of UTC; Java reads it as behind. */
    static ZoneId localZone(String variable) {
        Matcher posix = POSIX_GMT.matcher(variable);
        if (!posix.matches()) {
            return ZoneId.systemDefault();
        }
        int sign = posix.group(1).equals("-") ? 1 : -1;
        int minutes = posix.group(3) == null ? 0 : Integer.parseInt(posix.group(3));
        return ZoneOffset.ofHoursMinutes(sign * Integer.parseInt(posix.group(2)), sign * minutes);
    }

    /**
     * Parses {@code 2026-12-26T14:00} or {@code 14:00} (today), with an optional offset, or {@code 15m} (ago).
     *
     * @return null if the text has none of these forms
     * @throws IllegalArgumentException if a change of daylight saving time skips or repeats the time
     */
    static @Nullable ZonedDateTime parse(String text, ZonedDateTime now) {
        long agoMillis = DurationConverter.parseMillis(text);
        try {
            if (agoMillis >= 0) {
                return now.minus(agoMillis, ChronoUnit.MILLIS).truncatedTo(ChronoUnit.MILLIS);
            }
            String iso = text.toUpperCase(Locale.ROOT).replace(',', '.');
            Matcher offset = WITH_OFFSET.matcher(iso);
            return offset.matches()
                    ? parseLocal(offset.group(1), now.withZoneSameInstant(ZoneOffset.of(offset.group(2))))
                    : parseLocal(iso, now);
        } catch (DateTimeException malformed) {
            return null;
        }
    }

    private static ZonedDateTime parseLocal(String text, ZonedDateTime now) {
        LocalDateTime time = text.matches("[0-9]{1,2}:.*")
                ? now.toLocalDate().atTime(LocalTime.parse(text.charAt(1) == ':' ? "0" + text : text))
                : LocalDateTime.parse(text.replace(' ', 'T'));
        return inZone(time, now.getZone());
    }

    private static ZonedDateTime inZone(LocalDateTime time, ZoneId zone) {
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
        if (offsets.isEmpty()) {
            throw new IllegalArgumentException(
                    time + " does not exist in " + zone + ", because the clocks went forward");
        }
        if (offsets.size() > 1) {
            throw new IllegalArgumentException(time + " occurs twice in " + zone + "; use " + time + offsets.getFirst()
                    + " for the first or " + time + offsets.get(1) + " for the second");
        }
        return time.atZone(zone);
    }

    /** Formats a time in the local time zone, to the millisecond: a truncated time would select an earlier revision. */
    public static String format(Instant time) {
        return format(time.atZone(localZone()));
    }

    static String format(ZonedDateTime time) {
        return PRINTED.format(time);
    }
}
