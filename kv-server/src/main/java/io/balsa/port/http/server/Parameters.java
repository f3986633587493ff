package io.balsa.port.http.server;

import io.balsa.base.text.Durations;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringTokenizer;
import org.jspecify.annotations.Nullable;

/** The decoded query of one request. The accessors throw {@link Refused} for an invalid value. */
public final class Parameters {
    private static final Parameters NONE = new Parameters(Map.of());
    private static final int SHOWN_MAX = 64;
    /** The limit on the parameters of a query, which is more than any route accepts. */
    private static final int COUNT_MAX = 128;

    private final Map<String, List<byte[]>> values;

    private Parameters(Map<String, List<byte[]>> values) {
        this.values = values;
    }

    /**
     * Decodes a raw query. Vert.x's {@code params()} would silently change keys: it ends at a {@code #}, and takes
     * {@code +} for a space.
     */
    static Parameters of(@Nullable String query) {
        if (query == null) {
            return NONE;
        }
        StringTokenizer pairs = new StringTokenizer(query, "&");
        if (pairs.countTokens() > COUNT_MAX) {
            throw bad("a request can have at most " + COUNT_MAX + " parameters");
        }
        Map<String, List<byte[]>> values = new LinkedHashMap<>();
        while (pairs.hasMoreTokens()) {
            String[] pair = pairs.nextToken().split("=", 2);
            byte[] value = decode(pair.length == 1 ? "" : pair[1], "the parameter '" + shown(pair[0]) + "'");
            values.computeIfAbsent(pair[0], name -> new ArrayList<>(1)).add(value);
        }
        return new Parameters(values);
    }

    /**
     * Rejects an ambiguous {@code +}. HTML forms and some libraries use it for a space, while other clients mean a plus
     * sign, and guessing wrong would read, overwrite or delete the wrong key. It is accepted as a plus sign if the same
     * value encodes a space as {@code %20}.
     */
    private static byte[] decode(String raw, String what) {
        if (raw.contains("+") && !raw.contains("%20")) {
            throw bad(what + " contains an ambiguous '+': use %20 for a space or %2B for a plus sign");
        }
        return PercentDecoder.decode(raw, what);
    }

    private static String shown(String name) {
        return name.substring(0, Math.min(name.length(), SHOWN_MAX));
    }

    /** Returns the name of a parameter that is neither in {@code known} nor {@code also}, or null if there is none. */
    @Nullable
    String firstUnsupported(List<Parameter> known, @Nullable Parameter also) {
        for (String name : values.keySet()) {
            Parameter given = new Parameter(name);
            if (!known.contains(given) && !given.equals(also) && !given.equals(MethodOverride.PARAMETER)) {
                return shown(name);
            }
        }
        return null;
    }

    /** Returns the name of a duplicate parameter that is not in {@code repeatable}, or null if there is none. */
    @Nullable
    String firstDuplicate(List<Parameter> repeatable) {
        for (Map.Entry<String, List<byte[]>> given : values.entrySet()) {
            if (given.getValue().size() > 1 && !repeatable.contains(new Parameter(given.getKey()))) {
                return given.getKey();
            }
        }
        return null;
    }

    /** Returns all values of a repeatable parameter, in order. */
    public List<byte[]> all(Parameter parameter) {
        return values.getOrDefault(parameter.name(), List.of());
    }

    /** Returns the parameter as a revision number, or -1 if it is absent. */
    public long revision(Parameter parameter) {
        String text = word(parameter);
        if (text == null) {
            return -1;
        }
        if (text.length() > 18 || !isDigits(text)) {
            throw bad("the parameter '" + parameter.name() + "' must be a revision number, not '" + text + "'");
        }
        return Long.parseLong(text);
    }

    public boolean has(Parameter parameter) {
        return bytes(parameter) != null;
    }

    public byte @Nullable [] bytes(Parameter parameter) {
        List<byte[]> given = all(parameter);
        return given.isEmpty() ? null : given.getLast();
    }

    /** Returns the value as text, truncated to 64 bytes, or null if the parameter is absent. */
    public @Nullable String word(Parameter parameter) {
        byte[] value = bytes(parameter);
        return value == null ? null : new String(value, 0, Math.min(value.length, SHOWN_MAX), StandardCharsets.UTF_8);
    }

    /** Returns true for {@code ?name} and {@code ?name=true}, and false for {@code ?name=false} or if absent. */
    public boolean flag(Parameter parameter) {
        String text = word(parameter);
        if (text == null) {
            return false;
        }
        if (text.isEmpty() || text.equalsIgnoreCase("true")) {
            return true;
        }
        if (text.equalsIgnoreCase("false")) {
            return false;
        }
        throw bad("the parameter '" + parameter.name() + "' must be true or false, not '" + text + "'");
    }

    /** Returns the parameter as a number from 1 to {@code max}. */
    public int positive(Parameter parameter, int ifAbsent, int max) {
        String text = word(parameter);
        if (text == null) {
            return ifAbsent;
        }
        int number = text.length() <= 9 && isDigits(text) ? Integer.parseInt(text) : -1;
        if (number < 1 || number > max) {
            throw bad("the parameter '" + parameter.name() + "' must be a number from 1 to " + max + ", not '" + text
                    + "'");
        }
        return number;
    }

    /** Returns an RFC 3339 time in milliseconds since the epoch. */
    public long epochMillis(Parameter parameter, long ifAbsent) {
        String text = word(parameter);
        try {
            return text == null
                    ? ifAbsent
                    : OffsetDateTime.parse(text).toInstant().toEpochMilli();
        } catch (DateTimeException | ArithmeticException malformed) {
            throw bad("the parameter '" + parameter.name() + "' must be an RFC 3339 time such as"
                    + " 2026-12-26T14:00:00Z, with + encoded as %2B, not '" + text + "'");
        }
    }

    /** Returns a duration, such as {@code 500ms} or {@code 2s}, in milliseconds. */
    public long millis(Parameter parameter, long ifAbsent, long max) {
        String text = word(parameter);
        if (text == null) {
            return ifAbsent;
        }
        long millis = Durations.parseMillis(text);
        if (millis < 1 || millis > max) {
            throw bad("the parameter '" + parameter.name() + "' must be a duration such as 500ms or 2s, up to "
                    + max / 1000 + "s, not '" + text + "'");
        }
        return millis;
    }

    private static boolean isDigits(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return !text.isEmpty();
    }

    private static Refused bad(String detail) {
        return new Refused(Problem.badRequest(detail));
    }
}
