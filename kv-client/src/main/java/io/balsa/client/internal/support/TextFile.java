package io.balsa.client.internal.support;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;

/** Decodes the contents of a text file, which must be UTF-8. */
public final class TextFile {
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private TextFile() {}

    /**
     * Decodes a file's contents, without a leading byte-order mark.
     *
     * @param name the file's name in the error message
     * @throws IllegalArgumentException with the line number, if the bytes are not UTF-8 text
     */
    public static String decode(byte[] bytes, String name) {
        CharBuffer chars = CharBuffer.allocate(bytes.length);
        boolean isMalformed = StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes), chars, true)
                .isError();
        String text = chars.flip().toString();
        int nul = text.indexOf(0); // Valid in UTF-8, but no text has it, except in another encoding.
        if (isMalformed || nul >= 0) {
            int line = text.substring(0, nul >= 0 ? nul : text.length()).split("\r\n?|\n", -1).length;
            throw new IllegalArgumentException(name + ": line " + line + " is not UTF-8 text; save the file as UTF-8");
        }
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }
}
