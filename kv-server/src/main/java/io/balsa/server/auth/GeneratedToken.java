package io.balsa.server.auth;

import io.balsa.base.platform.AtomicFile;
import io.balsa.kv.Credential;
import io.balsa.port.admission.auth.Tokens;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** An operator token that this server has generated. Its only copy is a file that only the server's user can read. */
record GeneratedToken(Path file, Credential credential) {
    private static final String FILE_NAME = "operator.token";

    /** Generates a token, and replaces the file in {@code directory} with it. Blocks until it is on disk. */
    static GeneratedToken create(Path directory) throws IOException {
        String token = Tokens.generate();
        Path file = directory.resolve(FILE_NAME);
        new AtomicFile(file, ".new", "rw-------", AtomicFile.Flush.CONTENT_AND_NAME)
                .write((token + "\n").getBytes(StandardCharsets.US_ASCII));
        return new GeneratedToken(file, Tokens.credential(token));
    }
}
