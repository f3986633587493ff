package io.balsa.spring.internal.config;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.core.io.ByteArrayResource;

/**
 * A key's value, in the encoding that Spring's loader for its format expects. That of {@code .properties} reads
 * ISO-8859-1, so it would garble UTF-8, and take a byte-order mark for a part of the first name.
 */
final class StoredFile extends ByteArrayResource {
    private static final String BYTE_ORDER_MARK = "\uFEFF";
    /** An escaped backslash, or a run of non-ASCII characters with a redundant backslash, if any, before it. */
    private static final Pattern NON_ASCII = Pattern.compile("\\\\\\\\|\\\\?(\\P{ASCII}+)");

    private final String key;

    StoredFile(String key, String format, byte[] content) {
        super(format.equals("properties") ? escape(decode(key, content)) : content);
        this.key = key;
    }

    private static String decode(String key, byte[] content) {
        String latin1 = new String(content, StandardCharsets.ISO_8859_1);
        boolean isUtf16 = latin1.startsWith("\376\377") || latin1.startsWith("\377\376");
        Charset charset = isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        String text;
        try {
            text = charset.newDecoder().decode(ByteBuffer.wrap(content)).toString();
        } catch (CharacterCodingException malformed) {
            if (isUtf16 || latin1.startsWith("\357\273\277")) {
                throw new UnusableConfigException(key, "has a byte-order mark, but is not valid " + charset);
            }
            text = latin1;
        }
        if (text.indexOf(0) >= 0) {
            throw new UnusableConfigException(key, "contains NUL characters; save it as UTF-8");
        }
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }

    private static byte[] escape(String text) {
        Matcher runs = NON_ASCII.matcher(text);
        String ascii = runs.replaceAll(match -> match.group(1) == null ? "$0" : unicodeEscapes(match.group(1)));
        return ascii.getBytes(StandardCharsets.US_ASCII);
    }

    private static String unicodeEscapes(String text) {
        return text.chars().mapToObj("\\\\u%04x"::formatted).collect(Collectors.joining());
    }

    @Override
    public String getFilename() {
        return key;
    }

    @Override
    public String getDescription() {
        return Slot.SCHEME + key;
    }
}
