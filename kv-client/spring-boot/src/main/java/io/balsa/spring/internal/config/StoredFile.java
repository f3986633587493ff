package io.balsa.spring.internal.config;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.core.io.ByteArrayResource;

/**
 * A key's value, which must be UTF-8. Spring's loader of {@code .properties} reads ISO-8859-1, so it gets escapes for
 * the other characters, and no byte-order mark, which it would take for a part of the first name.
 */
final class StoredFile extends ByteArrayResource {
    private static final String BYTE_ORDER_MARK = "\uFEFF";
    /** An escaped backslash, or a run of non-ASCII characters with a redundant backslash, if any, before it. */
    private static final Pattern NON_ASCII = Pattern.compile("\\\\\\\\|\\\\?(\\P{ASCII}+)");

    private final String key;

    StoredFile(String key, String format, byte[] content) {
        super(encode(decode(key, content), format));
        this.key = key;
    }

    private static String decode(String key, byte[] content) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(content))
                    .toString();
            if (text.indexOf(0) >= 0) {
                throw new UnusableConfigException(key, "contains NUL characters; save it as UTF-8");
            }
            return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
        } catch (CharacterCodingException malformed) {
            throw new UnusableConfigException(key, "is not UTF-8 text; save it as UTF-8");
        }
    }

    private static byte[] encode(String text, String format) {
        return (format.equals("properties") ? escape(text) : text).getBytes(StandardCharsets.UTF_8);
    }

    private static String escape(String text) {
        Matcher runs = NON_ASCII.matcher(text);
        return runs.replaceAll(match -> match.group(1) == null ? "$0" : unicodeEscapes(match.group(1)));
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
