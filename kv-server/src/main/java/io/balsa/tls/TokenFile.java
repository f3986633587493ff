package io.balsa.tls;

import io.balsa.client.internal.support.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the file of {@code --operator-token}. */
public final class TokenFile {
    private static final int FILE_BYTES_MAX = 4_096;
    /** The minimum length of a token, so that it cannot be guessed. */
    private static final int CHARS_MIN = 32;

    private TokenFile() {}

    /** Returns the token. Throws an IOException that names the file and the cause if it is unusable. */
    public static String read(Path file) throws IOException {
        if (!Files.isReadable(file)) {
            throw new IOException(file + " does not exist or is not readable");
        }
        PrivateFile.check(file, "token");
        byte[] bytes;
        try (var in = Files.newInputStream(file)) {
            bytes = in.readNBytes(FILE_BYTES_MAX + 1);
        }
        String token;
        try {
            token = TextFile.decode(bytes, file.toString()).strip();
        } catch (IllegalArgumentException noText) {
            throw new IOException(noText.getMessage(), noText);
        }
        if (!token.matches("[\\x21-\\x7e]{" + CHARS_MIN + "," + FILE_BYTES_MAX + "}")) {
            throw new IOException(file + " does not contain a valid token: expected at least " + CHARS_MIN
                    + " ASCII characters without spaces");
        }
        return token;
    }
}
