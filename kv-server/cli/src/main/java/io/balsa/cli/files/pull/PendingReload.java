package io.balsa.cli.files.pull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A file that exists from before a switch until a reload has succeeded, so that a restart repeats the reload. It holds a
 * random token, by which the host recognizes its trials in the {@link RolloutLock}.
 */
record PendingReload(Path directory) {
    private static final String NAME = "reload-pending";

    boolean exists() {
        return Files.exists(directory.resolve(NAME));
    }

    @Nullable
    String token() throws IOException {
        return exists() ? Files.readString(directory.resolve(NAME)) : null;
    }

    /** Creates the file unless it exists, and returns its token. */
    String begin() throws IOException {
        String token = token();
        if (token == null) {
            token = HexFormat.of().toHexDigits(new SecureRandom().nextLong());
            PrivateFiles.writeAtomically(directory, NAME, token);
        }
        return token;
    }

    void end() throws IOException {
        Files.deleteIfExists(directory.resolve(NAME));
    }
}
