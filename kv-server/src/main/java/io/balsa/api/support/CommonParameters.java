package io.balsa.api.support;

import io.balsa.http.Parameter;
import io.balsa.http.Parameters;
import io.balsa.http.Problem;
import io.balsa.http.Refused;
import io.balsa.node.Consistency;
import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The query parameters that several endpoints share. */
public final class CommonParameters {
    public static final Parameter TIMEOUT = new Parameter("timeout");
    public static final Parameter CONSISTENCY = new Parameter("consistency");
    /** The maximum number of items in a page. */
    public static final Parameter LIMIT = new Parameter("limit");

    public static final long TIMEOUT_MILLIS_DEFAULT = 5_000;
    public static final long TIMEOUT_MILLIS_MAX = 60_000;

    private static final Pattern TIME = Pattern.compile("([0-9]{1,9})(ms|s|m|h|d)");

    private CommonParameters() {}

    public static long timeoutMillis(Parameters parameters) {
        return parameters.millis(TIMEOUT, TIMEOUT_MILLIS_DEFAULT, TIMEOUT_MILLIS_MAX);
    }

    /** Parses a duration such as {@code 30s} or {@code 24h}; returns -1 if it is malformed. */
    public static long durationMillis(String text) {
        Matcher time = TIME.matcher(text);
        return time.matches() ? Long.parseLong(time.group(1)) * unitMillis(time.group(2)) : -1;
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

    /** Returns a copy of the remaining bytes. */
    public static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(buffer.position(), bytes);
        return bytes;
    }

    public static Consistency consistency(Parameters parameters) {
        String word = parameters.word(CONSISTENCY);
        if (word == null) {
            return Consistency.LINEARIZABLE;
        }
        return switch (word) {
            case "linearizable" -> Consistency.LINEARIZABLE;
            case "lease" -> Consistency.LEASE;
            case "stale" -> Consistency.STALE;
            default ->
                throw new Refused(Problem.badRequest(
                        "the parameter 'consistency' must be linearizable, lease or stale, not '" + word + "'"));
        };
    }
}
