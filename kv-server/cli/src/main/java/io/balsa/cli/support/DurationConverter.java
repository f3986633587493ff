package io.balsa.cli.support;

import io.balsa.base.text.Durations;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a duration such as {@code 30s}, {@code 15m} or {@code 1d 12h}. */
public final class DurationConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        long millis = parseMillis(text);
        if (millis < 0) {
            throw new TypeConversionException("expected a duration such as 500ms, 30s, 15m or 24h, not '" + text + "'");
        }
        return Duration.ofMillis(millis);
    }

    /** Returns the sum of a duration's parts in milliseconds, or -1 if it is malformed. */
    static long parseMillis(String text) {
        return Durations.parseMillis(text.replaceAll("(?<=[a-z]) (?=[0-9])", ""));
    }
}
