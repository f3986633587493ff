package io.balsa.http;

import io.balsa.text.Durations;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The decoded query of one request. The accessors throw {@link Refused} for an invalid value. */
public final class Parameters {
    private static final Parameters NONE = new Parameters();
    private static final byte[] EMPTY = new byte[0];
    private static final int SHOWN_MAX = 64;
    /** The limit on the parameters of a query, which is more than any route accepts. */
    private static final int COUNT_MAX = 64;

    /** The last parameter of the query, which links to the earlier ones. */
    private @Nullable Entry last;
    /** The first parameter name that no route supports. */
    private @Nullable String unknown;

    private int count;

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Entry(
            Parameter name, byte[] value, @Nullable Entry before) {}

    private Parameters() {}

    /** Parses the query of {@code rawUri}. {@code queryStart} is the index of its {@code ?}, or negative if none. */
    static Parameters of(String rawUri, int queryStart, Routes routes) {
        if (queryStart < 0 || queryStart == rawUri.length() - 1) {
            return NONE;
        }
        Parameters parameters = new Parameters();
        int from = queryStart + 1;
        while (from <= rawUri.length()) {
            int to = rawUri.indexOf('&', from);
            to = to < 0 ? rawUri.length() : to;
            if (to > from) {
                parameters.add(rawUri, from, to, routes);
            }
            from = to + 1;
        }
        return parameters;
    }

    private void add(String raw, int from, int to, Routes routes) {
        int equals = raw.indexOf('=', from);
        int nameEnd = equals < 0 || equals > to ? to : equals;
        Parameter parameter = routes.parameter(raw, from, nameEnd);
        if (parameter == null) {
            if (unknown == null) {
                unknown = raw.substring(from, Math.min(nameEnd, from + SHOWN_MAX));
            }
            return;
        }
        if (++count > COUNT_MAX) {
            throw bad("a request can have at most " + COUNT_MAX + " parameters");
        }
        rejectAmbiguousPlus(raw, nameEnd, to, parameter);
        byte[] value = nameEnd == to
                ? EMPTY
                : PercentDecoder.decode(raw, nameEnd + 1, to, "the parameter '" + parameter.name() + "'");
        last = new Entry(parameter, value, last);
    }

    /**
     * Rejects an ambiguous {@code +}. HTML forms and some libraries use it for a space, while other clients mean a plus
     * sign, and guessing wrong would read, overwrite or delete the wrong key. It is accepted as a plus sign if the same
     * value encodes a space as {@code %20}.
     */
    private static void rejectAmbiguousPlus(String raw, int from, int to, Parameter parameter) {
        int plus = raw.indexOf('+', from);
        if (plus < 0 || plus >= to) {
            return;
        }
        int encodedSpace = raw.indexOf("%20", from);
        if (encodedSpace < 0 || encodedSpace >= to) {
            throw bad("the parameter '" + parameter.name()
                    + "' contains an ambiguous '+': use %20 for a space or %2B for a plus sign");
        }
    }

    boolean isEmpty() {
        return last == null && unknown == null;
    }

    /** Returns the name of a parameter that is neither in {@code known} nor {@code also}, or null if there is none. */
    @Nullable
    String firstUnsupported(List<Parameter> known, @Nullable Parameter also) {
        for (Entry given = last; given != null; given = given.before) {
            if (!known.contains(given.name)
                    && !given.name.equals(also)
                    && !given.name.equals(MethodOverride.PARAMETER)) {
                return given.name.name();
            }
        }
        return unknown;
    }

    /** Returns a duplicate parameter that is not in {@code repeatable}, or null if there is none. */
    @Nullable
    Parameter firstDuplicate(List<Parameter> repeatable) {
        for (Entry given = last; given != null; given = given.before) {
            for (Entry other = given.before; other != null; other = other.before) {
                if (given.name.equals(other.name) && !repeatable.contains(given.name)) {
                    return given.name;
                }
            }
        }
        return null;
    }

    /** Returns all values of a repeatable parameter, in order. */
    public List<byte[]> all(Parameter parameter) {
        List<byte[]> values = new ArrayList<>();
        for (Entry given = last; given != null; given = given.before) {
            if (given.name.equals(parameter)) {
                values.add(0, given.value);
            }
        }
        return values;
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
        for (Entry given = last; given != null; given = given.before) {
            if (given.name.equals(parameter)) {
                return given.value;
            }
        }
        return null;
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
