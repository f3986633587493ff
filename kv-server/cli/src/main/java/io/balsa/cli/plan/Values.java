package io.balsa.cli.plan;

import io.balsa.client.KeyValue;
import io.balsa.client.internal.support.Utf8;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Converts stored data to text that is safe to print on a terminal. */
public final class Values {
    private Values() {}

    /** Returns the value as text, or null if it is not valid UTF-8. */
    public static @Nullable String text(KeyValue entry) {
        return Utf8.isValid(entry.valueBytes()) ? entry.valueText() : null;
    }

    /** Escapes control characters other than tabs, and invisible ones, which could hide a difference. */
    public static String escaped(String text) {
        StringBuilder escaped = new StringBuilder(text.length());
        text.codePoints().forEach(c -> {
            if (c == '\r' || c == '\n') {
                escaped.append(c == '\r' ? "\\r" : "\\n");
            } else if (c != '\t' && (Character.isISOControl(c) || Character.getType(c) == Character.FORMAT)) {
                escaped.append(String.format(Locale.ROOT, "\\u%04x", c));
            } else {
                escaped.appendCodePoint(c);
            }
        });
        return escaped.toString();
    }

    /** Formats a count with its noun, such as {@code 1 key} or {@code 2 keys}. */
    public static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
