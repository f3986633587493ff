package io.balsa.port.http.server;

import io.balsa.client.internal.support.Utf8;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;

/** Percent-decodes paths, queries and headers. {@code %2F} becomes a slash, and {@code +} stays a plus sign. */
public final class PercentDecoder {
    private PercentDecoder() {}

    /**
     * Decodes {@code raw}, which has one character for each byte that was received.
     *
     * @param what describes the input in error messages
     * @throws Refused if an escape is incomplete, a character is illegal, or the input has unescaped non-ASCII bytes
     *     and is not UTF-8, which suggests a terminal with another encoding
     */
    public static byte[] decode(String raw, String what) {
        boolean isAscii = true;
        for (int at = 0; at < raw.length(); at++) {
            char c = raw.charAt(at);
            if (c <= ' ' || c == 0x7f || c > 0xff) {
                throw bad(what + " contains a character that must be percent-encoded");
            }
            isAscii &= c < 0x80;
        }
        byte[] decoded;
        try {
            decoded = QueryStringDecoder.decodeComponent(raw.replace("+", "%2B"), StandardCharsets.ISO_8859_1)
                    .getBytes(StandardCharsets.ISO_8859_1);
        } catch (IllegalArgumentException incomplete) {
            throw bad(what + " contains a percent sign that is not followed by two hexadecimal digits;"
                    + " use %25 for a literal percent sign");
        }
        if (!isAscii && !Utf8.isValid(decoded)) {
            throw bad(what + " is not valid UTF-8; percent-encode binary data");
        }
        return decoded;
    }

    private static Refused bad(String detail) {
        return new Refused(Problem.badRequest(detail));
    }
}
