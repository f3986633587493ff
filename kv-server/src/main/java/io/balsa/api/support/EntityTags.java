package io.balsa.api.support;

import io.balsa.http.Problem;
import io.balsa.http.Refused;

/**
 * Parses and formats entity tags (RFC 9110, 8.8.3). A key has a tag for each representation: its modRevision in quotes,
 * {@code "57"}, and {@code "57-raw"} for the bytes of the value where an {@code Accept} header has asked for them at
 * the target of the JSON, so that no cache takes one for the other. A tag that is neither, say one that a proxy has
 * made, is a tag all the same, and fits nothing.
 */
public final class EntityTags {
    /** In place of a revision: the tag is not one that a key can have. */
    static final long NO_REVISION = -1;

    private static final String RAW_END = "-raw\"";
    private static final int DIGITS_MAX = 18;
    /** Of what is refused. */
    private static final int SHOWN_MAX = 64;

    private final String header;
    private final String text;

    /** Where the next tag is looked for. */
    private int at;
    /** The tag on which this stands, with its quotes and without its {@code W/}. */
    private int from;

    private int to;
    private boolean weak;

    /** @param header is named in a refusal */
    EntityTags(String header, String text) {
        this.header = header;
        this.text = text;
    }

    /** The tag of a key's JSON, and of what has a target of its own; also what a write answers with. */
    public static String ofJson(long modRevision) {
        return "\"" + modRevision + "\"";
    }

    /** The tag of the bytes of a key's value at the target of its JSON. */
    public static String ofBytes(long modRevision) {
        return "\"" + modRevision + RAW_END;
    }

    /** Goes to the next tag; false behind the last one. Throws {@link Refused} for what is no list of tags. */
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
            String shown = text.substring(at, Math.min(text.length(), at + SHOWN_MAX));
            throw new Refused(Problem.badRequest(
                    header + " must be * or a list of quoted entity tags such as \"57\", not '" + shown + "'"));
        }
        at = to;
        return true;
    }

    private static boolean isBlank(char c) {
        return c == ' ' || c == '\t';
    }

    /** Whether it is {@code tag}, strong or weak: enough to say that a client has the same (8.8.3.2). */
    boolean isWeakly(String tag) {
        return to - from == tag.length() && text.startsWith(tag, from);
    }

    /** The revision of either representation; {@link #NO_REVISION} for a weak tag, and for one that is not ours. */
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
