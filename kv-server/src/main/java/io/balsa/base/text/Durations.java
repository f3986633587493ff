package io.balsa.base.text;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the durations of the HTTP API and the command line: sums of numbers with the unit ms, s, m, h or d. */
public final class Durations {
    private static final Pattern PART = Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,9})?)(ms|s|m|h|d)");

    /** One part for each unit. The limit also keeps the sum from overflowing. */
    private static final int PARTS_MAX = 5;

    private Durations() {}

    /** Returns a duration such as {@code 30s} or {@code 1m0.5s} in milliseconds, rounded up, or -1 if it is malformed. */
    public static long parseMillis(String text) {
        Matcher part = PART.matcher(text);
        long sum = 0;
        for (int i = 0; i < PARTS_MAX && part.lookingAt(); i++) {
            BigDecimal millis = new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unitMillis(part.group(2))));
            sum += millis.setScale(0, RoundingMode.CEILING).longValue();
            if (part.end() == text.length()) {
                return sum;
            }
            part.region(part.end(), text.length());
        }
        return -1;
    }

    private static long unitMillis(String unit) {
        return switch (unit) {
            case "ms" -> 1;
            case "s" -> 1_000;
            case "m" -> 60_000;
            case "h" -> 3_600_000;
            default -> 86_400_000;
        };
    }
}
