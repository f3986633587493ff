package io.balsa.cli.support;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/** Decodes UTF-8 or UTF-16 text, with or without a byte-order mark. */
public final class TextFile {
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private TextFile() {}

    /**
     * The text without its mark.
     *
     * @param name for messages
     * @throws IllegalArgumentException where it is no text of that kind, with the line
     */
    public static String decode(byte[] bytes, String name) {
        Charset charset = charset(bytes);
        CharsetDecoder decoder = charset.newDecoder(); // Reports what is malformed.
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length + 1);
        CoderResult end = decoder.decode(in, out, true);
        if (end.isError()) {
            long line = 1 + out.flip().chars().filter(c -> c == '\n').count();
            throw new IllegalArgumentException(name + ": line " + line + ": the byte 0x"
                    + String.format("%02X", bytes[in.position()]) + " is not valid " + charset
                    + "; save the file as UTF-8");
        }
        String text = out.flip().toString();
        return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
    }

    /** By the mark; without one by the zeros that every second byte of UTF-16 is as long as the text is ASCII. */
    private static Charset charset(byte[] bytes) {
        if (bytes.length < 2) {
            return StandardCharsets.UTF_8;
        }
        int first = bytes[0] & 0xff;
        int second = bytes[1] & 0xff;
        if ((first == 0xfe && second == 0xff) || (first == 0 && second != 0)) {
            return StandardCharsets.UTF_16BE;
        }
        if ((first == 0xff && second == 0xfe) || (first != 0 && second == 0)) {
            return StandardCharsets.UTF_16LE;
        }
        return StandardCharsets.UTF_8;
    }
}
