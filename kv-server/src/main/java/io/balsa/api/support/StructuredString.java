package io.balsa.api.support;

/** A string as structured fields write it (RFC 9651, 3.3.3): in quotes, with a backslash before a quote or a backslash. */
final class StructuredString {
    private StructuredString() {}

    /** What {@code value} means; a value that is no such string means itself. */
    static String read(String value) {
        int last = value.length() - 1;
        if (last < 1 || value.charAt(0) != '"' || value.charAt(last) != '"') {
            return value;
        }
        StringBuilder text = new StringBuilder(last);
        for (int i = 1; i < last; i++) {
            char c = value.charAt(i);
            if (c == '\\') {
                i++;
                c = value.charAt(i);
                if (i == last || (c != '"' && c != '\\')) {
                    return value;
                }
            } else if (c == '"') {
                return value;
            }
            text.append(c);
        }
        return text.toString();
    }
}
