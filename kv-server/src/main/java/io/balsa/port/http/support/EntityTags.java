package io.balsa.port.http.support;

import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;

/**
 * Parses and formats entity tags (RFC 9110, 8.8.3). A key's tag is its quoted modRevision, such as {@code "57"}. When
 * {@code Accept} selects the raw value at the same URL, the tag is {@code "57-raw"}, so that caches do not confuse the
 * two. Any other tag, such as one made by a proxy, is valid but matches nothing.
 */
public final class EntityTags {
    /** The revision reported for an entity tag that cannot match any key. */
    static final long NO_REVISION = -1;

    private static final String RAW_END = "-raw\"";
    private static final int DIGITS_MAX = 18;
    /** The maximum length of input quoted in an error message. */
    private static final int QUOTED_CHARS_MAX = 64;

    private final String header;
    private final String text;

    /** The offset at which to look for the next tag. */
    private int at;
    /** The bounds of the current tag, including its quotes and excluding {@code W/}. */
    private int from;

    private int to;
    private boolean weak;

    /** Creates a parser for {@code text}. {@code header} names it in error messages. */
    EntityTags(String header, String text) {
        this.header = header;
        this.text = text;
    }

    /** Returns a key's default entity tag. It is used for JSON reads, {@code ?raw} reads and responses to writes. */
    public static String ofJson(long modRevision) {
        return "\"" + modRevision + "\"";
    }

    /** Returns the tag for a raw value that was selected by the {@code Accept} header. */
    public static String ofBytes(long modRevision) {
        return "\"" + modRevision + RAW_END;
    }

    /** Advances to the next tag, or returns false at the end. Throws {@link Refused} if the list is malformed. */
    boolean next() {
        boolean separated = at == 0;
        while (at < text.length() && (isBlank(text.charAt(at)) || text.charAt(at) == ',')) {
            separated |= text.charAt(at) == ',';
            at++;
        }
        if (at == text.length() && to > 0) {
            return false;
        }
        weak = text.startsWith("W/", at);
        from = weak ? at + 2 : at;
        to = text.startsWith("\"", from) ? text.indexOf('"', from + 1) + 1 : 0;
        if (!separated || to == 0) {
            String shown = text.substring(at, Math.min(text.length(), at + QUOTED_CHARS_MAX));
            throw new Refused(Problem.badRequest(
                    header + " must be * or a list of quoted entity tags such as \"57\", not '" + shown + "'"));
        }
        at = to;
        return true;
    }

    private static boolean isBlank(char c) {
        return c == ' ' || c == '\t';
    }

    /** Compares the current tag with {@code tag}, ignoring {@code W/} (weak comparison, RFC 9110, 8.8.3.2). */
    boolean matchesWeakly(String tag) {
        return to - from == tag.length() && text.startsWith(tag, from);
    }

    /** Returns the current tag's revision, or {@link #NO_REVISION} if the tag is weak or not in Balsa's format. */
    long revision() {
        int end = to - 1;
        if (text.startsWith(RAW_END, to - RAW_END.length())) {
            end = to - RAW_END.length();
        }
        int digits = end - from - 1;
        boolean isNumber =
                !weak && digits >= 1 && digits <= DIGITS_MAX && (digits == 1 || text.charAt(from + 1) != '0');
        for (int i = from + 1; isNumber && i < end; i++) {
            isNumber = text.charAt(i) >= '0' && text.charAt(i) <= '9';
        }
        return isNumber ? Long.parseLong(text, from + 1, end, 10) : NO_REVISION;
    }
}
