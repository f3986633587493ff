package io.balsa.client.internal.support;

/** Sanitizes external text for use in a one-line message. */
public final class OneLine {
    private static final int CHARS_MAX = 200;
    private static final int REASON_CHARS_MAX = 1_000;

    private OneLine() {}

    /** Truncates the text to {@value #CHARS_MAX} characters and replaces control characters. */
    public static String of(String text) {
        return truncated(text, CHARS_MAX);
    }

    /** Like {@link #of(String)}, for the reason of a failure, which often ends with advice. */
    public static String ofReason(String text) {
        return truncated(text, REASON_CHARS_MAX);
    }

    private static String truncated(String text, int charsMax) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < Math.min(text.length(), charsMax); i++) {
            char c = text.charAt(i);
            line.append(Character.isISOControl(c) || c == '\u2028' || c == '\u2029' ? '\uFFFD' : c);
        }
        return text.length() > charsMax ? line.append('…').toString() : line.toString();
    }
}
