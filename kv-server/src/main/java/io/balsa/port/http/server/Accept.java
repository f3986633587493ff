package io.balsa.port.http.server;

import org.jspecify.annotations.Nullable;

/** Chooses between two media types by the weights in an {@code Accept} header (RFC 9110, 12.5.1). */
public final class Accept {
    private static final int WEIGHT_MAX = 1_000;

    private final String type;
    private final int slash;

    /** The weight of the most specific range that matches the type, in thousandths; 0 means not acceptable. */
    private int weight;

    private int specificity;
    /** The offset of that media range in the header. */
    private int at;

    private Accept(String type) {
        this.type = type;
        this.slash = type.indexOf('/');
    }

    public static boolean prefersBytes(@Nullable String accept) {
        return prefers(accept, "application/octet-stream", "application/json");
    }

    /**
     * Returns whether the client prefers {@code other} to {@code usual}. With equal weights, the type listed first
     * wins. A client that has no preference, or accepts neither, gets {@code usual}.
     */
    public static boolean prefers(@Nullable String accept, String other, String usual) {
        if (accept == null || accept.equals("*/*")) {
            return false;
        }
        Accept offered = new Accept(other);
        Accept fallback = new Accept(usual);
        int from = 0;
        while (from < accept.length()) {
            int to = end(accept, from, accept.length(), ',');
            int typeEnd = end(accept, from, to, ';');
            int weight = weight(accept, typeEnd, to);
            offered.considerRange(accept, from, typeEnd, weight);
            fallback.considerRange(accept, from, typeEnd, weight);
            from = to + 1;
        }
        return offered.weight > fallback.weight
                || (offered.weight > 0 && offered.weight == fallback.weight && offered.at < fallback.at);
    }

    /** Returns the index of the next unquoted {@code separator}, or {@code to} if there is none. */
    private static int end(String text, int from, int to, char separator) {
        boolean quoted = false;
        for (int i = from; i < to; i++) {
            char c = text.charAt(i);
            if (c == '"') {
                quoted = !quoted;
            } else if (c == '\\' && quoted) {
                i++;
            } else if (c == separator && !quoted) {
                return i;
            }
        }
        return to;
    }

    private void considerRange(String accept, int rawFrom, int rawTo, int weightOfRange) {
        int from = rawFrom;
        int to = rawTo;
        while (from < to && accept.charAt(from) <= ' ') {
            from++;
        }
        while (from < to && accept.charAt(to - 1) <= ' ') {
            to--;
        }
        int rangeSpecificity = specificity(accept, from, to);
        if (rangeSpecificity > specificity
                || (rangeSpecificity == specificity && rangeSpecificity > 0 && weightOfRange > weight)) {
            specificity = rangeSpecificity;
            weight = weightOfRange;
            at = from;
        }
    }

    /** Returns 3 for an exact match, 2 for a subtype wildcard, 1 for the full wildcard, and 0 for no match. */
    private int specificity(String accept, int from, int to) {
        int length = to - from;
        if (length == type.length() && accept.regionMatches(true, from, type, 0, length)) {
            return 3;
        }
        boolean sameType = length == slash + 2 && accept.regionMatches(true, from, type, 0, slash + 1);
        if (sameType && accept.charAt(to - 1) == '*') {
            return 2;
        }
        return length == 3 && accept.startsWith("*/*", from) ? 1 : 0;
    }

    /** Returns the {@code q} parameter between {@code from} and {@code to} in thousandths, or 1,000 if absent. */
    private static int weight(String accept, int from, int to) {
        int at = from;
        while (at < to) {
            int next = end(accept, at + 1, to, ';');
            int name = at + 1;
            while (name < next && accept.charAt(name) <= ' ') {
                name++;
            }
            if (accept.regionMatches(true, name, "q=", 0, 2)) {
                return thousandths(accept, name + 2, next);
            }
            at = next;
        }
        return WEIGHT_MAX;
    }

    /** Parses a weight: {@code 0.5} becomes 500. */
    private static int thousandths(String accept, int from, int to) {
        int value = 0;
        int unit = WEIGHT_MAX;
        for (int i = from; i < to && unit > 0; i++) {
            char c = accept.charAt(i);
            if (c >= '0' && c <= '9') {
                value += (c - '0') * unit;
                unit /= 10;
            } else if (c != '.') {
                break;
            } else if (i == from) {
                unit /= 10; // ".5", as some old clients write it.
            }
        }
        return Math.min(value, WEIGHT_MAX);
    }
}
