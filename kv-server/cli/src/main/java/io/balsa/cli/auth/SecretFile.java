package io.balsa.cli.auth;

import io.balsa.base.arguments.Arguments;
import io.balsa.base.platform.FileModes;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A new file that only its owner can read. It is deleted on close if nothing was written. */
final class SecretFile implements AutoCloseable {
    private final String name;
    private final Path path;
    private final FileChannel channel;
    private boolean isWritten;

    /** Creates the file, or throws {@link IllegalArgumentException} if it exists or cannot be created. */
    SecretFile(String name) {
        this.name = name;
        this.path = Arguments.file(name);
        try {
            channel = FileModes.createNew(path, "rw-------");
        } catch (FileAlreadyExistsException taken) {
            throw new IllegalArgumentException(name + " already exists; choose another file name", taken);
        } catch (IOException impossible) {
            throw new IllegalArgumentException("cannot create " + name + ": " + impossible, impossible);
        }
    }

    /** Writes the secret as one line and flushes it to disk. */
    void write(String secret) throws IOException {
        Channels.newOutputStream(channel).write((secret + "\n").getBytes(StandardCharsets.US_ASCII));
        channel.force(true);
        isWritten = true;
    }

    @Override
    public void close() throws IOException {
        channel.close();
        if (!isWritten) {
            Files.deleteIfExists(path);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
