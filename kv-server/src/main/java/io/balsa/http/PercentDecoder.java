package io.balsa.http;

import io.balsa.client.internal.support.Utf8;
import java.util.Arrays;

/** Percent-decodes paths, queries and headers. {@code %2F} becomes a slash, and {@code +} stays a plus sign. */
public final class PercentDecoder {
    private PercentDecoder() {}

    public static byte[] decode(String raw, String what) {
        return decode(raw, 0, raw.length(), what);
    }

    /**
     * Decodes {@code raw} from {@code from} to {@code to}.
     *
     * @param what describes the input in error messages
     * @throws Refused if an escape is incomplete, a character is illegal, or the input has unescaped non-ASCII bytes
     *     and is not UTF-8, which suggests a terminal with another encoding
     */
    static byte[] decode(String raw, int from, int to, String what) {
        byte[] bytes = new byte[to - from];
        int length = 0;
        boolean escaped = true;
        for (int at = from; at < to; at++) {
            char c = raw.charAt(at);
            int value = c;
            if (c == '%') {
                value = at + 2 < to ? hex(raw.charAt(at + 1)) << 4 | hex(raw.charAt(at + 2)) : -1;
                if (value < 0) {
                    throw new Refused(
                            Problem.badRequest(
                                    what
                                            + " contains a percent sign that is not followed by two hexadecimal digits; use %25 for a literal percent sign"));
                }
                at += 2;
            } else if (c <= ' ' || c == 0x7f || c > 0xff) {
                throw new Refused(Problem.badRequest(what + " contains a character that must be percent-encoded"));
            }
            bytes[length++] = (byte) value;
            escaped &= c < 0x80;
        }
        byte[] decoded = length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
        if (!escaped && !Utf8.isValid(decoded)) {
            throw new Refused(Problem.badRequest(what + " is not valid UTF-8; percent-encode binary data"));
        }
        return decoded;
    }

    /**
     * Returns the value of a hex digit, or -1 for any other character. Combining two digits gives a negative result if
     * either is invalid.
     */
    private static int hex(char c) {
        if (c >= '0' && c <= '9') {
            return c - '0';
        }
        if (c >= 'a' && c <= 'f') {
            return c - 'a' + 10;
        }
        if (c >= 'A' && c <= 'F') {
            return c - 'A' + 10;
        }
        return -1;
    }
}
