package io.balsa.client.internal.net;

import io.balsa.client.internal.support.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Reads a token from a file. Each error is an IOException that names the file but never reveals its contents. */
final class TokenFile {
    /** The maximum token length, given by the servers' limit on headers. */
    private static final int CHARS_MAX = 4_096;
    /** Valid tokens: visible ASCII characters without whitespace. */
    private static final Pattern TOKEN = Pattern.compile("[\\x21-\\x7e]{1," + CHARS_MAX + "}");

    private TokenFile() {}

    static boolean isToken(String text) {
        return TOKEN.matcher(text).matches();
    }

    /** Reads the token, tolerating surrounding whitespace and a byte-order mark. */
    static String read(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(4 * CHARS_MAX);
        } catch (NoSuchFileException none) {
            throw new IOException(file + " does not exist", none);
        } catch (IOException unreadable) {
            throw new IOException("cannot read " + file + ": " + unreadable, unreadable);
        }
        String text;
        try {
            text = TextFile.decode(bytes, file.toString()).strip();
        } catch (IllegalArgumentException notText) {
            throw new IOException(notText.getMessage(), notText);
        }
        if (text.isEmpty()) {
            throw new IOException(file + " is empty; it should contain a token");
        }
        if (!isToken(text)) {
            throw new IOException(file + " contains an invalid token: expected ASCII characters without whitespace");
        }
        return text;
    }
}
