package io.balsa.cli.keys;

import io.balsa.cli.support.RawArguments;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;

/** Bytes that a command takes from a file or from standard input. */
final class Input {
    /** Far above what a server takes, so that it is the server who says its limit; below what fills the memory. */
    private static final int BYTES_MAX = 16 << 20;

    static final String STANDARD = "standard input";

    private Input() {}

    /** Throws IllegalArgumentException when it cannot be read. */
    static byte[] file(String name) throws IOException {
        try (InputStream opened = Files.newInputStream(RawArguments.file(name))) {
            return all(opened, name);
        } catch (FileSystemException unreadable) {
            throw new IllegalArgumentException("cannot read " + name, unreadable);
        }
    }

    /** @param name of {@code from}, for messages */
    static byte[] all(InputStream from, String name) throws IOException {
        byte[] bytes = from.readNBytes(BYTES_MAX + 1);
        if (bytes.length > BYTES_MAX) {
            throw new IllegalArgumentException(name + " is larger than " + BYTES_MAX + " bytes");
        }
        return bytes;
    }
}
