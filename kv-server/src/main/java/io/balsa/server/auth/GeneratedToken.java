package io.balsa.server.auth;

import io.balsa.admission.auth.Tokens;
import io.balsa.kv.Credential;
import io.balsa.platform.FileModes;
import io.balsa.platform.Renames;
import io.balsa.storage.datadir.Directories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** An operator token that this server has generated. Its only copy is a file that only the server's user can read. */
record GeneratedToken(Path file, Credential credential) {
    private static final String FILE_NAME = "operator.token";

    /** Generates a token, and replaces the file in {@code directory} with it. Blocks until it is on disk. */
    static GeneratedToken create(Path directory) throws IOException {
        String token = Tokens.generate();
        Path file = directory.resolve(FILE_NAME);
        Path partial = directory.resolve(FILE_NAME + ".new");
        Files.deleteIfExists(partial);
        try (FileChannel out = FileModes.createNew(partial, "rw-------")) {
            ByteBuffer line = StandardCharsets.US_ASCII.encode(token + "\n");
            while (line.hasRemaining()) {
                out.write(line);
            }
            out.force(true);
        }
        Renames.atomically(partial, file);
        Directories.flush(directory);
        return new GeneratedToken(file, Tokens.credential(token));
    }
}
