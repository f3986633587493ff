package io.balsa.cli.keys;

import io.balsa.base.arguments.Arguments;
import io.balsa.cli.support.StandardStreams;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Files;

/** Bytes that a command takes from a file or from standard input. */
final class Input {
    /**
     * Bounds memory use. It is far above the server's size limit, so that oversized input is normally rejected by the
     * server, with its own message.
     */
    private static final int BYTES_MAX = 16 << 20;

    static final String STANDARD = "standard input";

    private Input() {}

    /** Reads a file, or throws {@link IllegalArgumentException} if it cannot be opened or is too large. */
    static byte[] file(String name) throws IOException {
        try (InputStream opened = Files.newInputStream(Arguments.file(name))) {
            return all(opened, name);
        } catch (FileSystemException unreadable) {
            throw new IllegalArgumentException("cannot read " + name, unreadable);
        }
    }

    /** Reads a stream to its end. Error messages call it {@code name}. */
    private static byte[] all(InputStream from, String name) throws IOException {
        byte[] bytes = from.readNBytes(BYTES_MAX + 1);
        if (bytes.length > BYTES_MAX) {
            throw new IllegalArgumentException(name + " is larger than " + BYTES_MAX + " bytes");
        }
        return bytes;
    }

    /** Reads standard input. On a terminal, first explains that the command waits for {@code what}. */
    static byte[] standard(StandardStreams streams, PrintWriter err, String what) throws IOException {
        if (streams.isTerminal()) {
            err.println("reading the " + what + " from standard input; press Ctrl-D to finish");
        }
        return all(streams.in(), STANDARD);
    }
}
