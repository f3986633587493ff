package io.balsa.port.http.support;

/** Parses a structured field string (RFC 9651, 3.3.3): quoted, with backslash escapes for quote and backslash. */
final class StructuredString {
    private StructuredString() {}

    /** Returns the unquoted string, or {@code value} unchanged if it is not a structured string. */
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
