package io.balsa.base.platform;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file that is created or replaced by renaming a complete draft, so that no reader sees a part of it.
 *
 * @param draftSuffix is appended to the file's name to name the draft, which a crash may leave behind
 * @param mode the permissions before the umask, such as {@code rw-------}
 */
public record AtomicFile(Path path, String draftSuffix, String mode, Flush flush) {
    /** The mode that leaves the permissions to the umask. */
    public static final String DEFAULT_MODE = "rw-rw-rw-";

    /** A channel copies each write to a direct buffer of the same size, which its thread then keeps. */
    private static final int WRITE_BYTES_MAX = 8 << 10;

    /** What is durable when a write returns. */
    public enum Flush {
        NOTHING,
        CONTENT_AND_NAME,
        /** For any directory of a user. Write-only ones, and those on some network file systems, cannot be flushed. */
        CONTENT_AND_NAME_IF_POSSIBLE
    }

    /** Produces the file's content. */
    public interface Content<T, E extends Exception> {
        /** Writes to the draft's unbuffered stream, which must stay open. */
        T write(OutputStream out) throws IOException, E;
    }

    public Path draft() {
        return path.resolveSibling(path.getFileName() + draftSuffix);
    }

    public void write(byte[] bytes) throws IOException {
        var _ = write(out -> {
            for (int at = 0; at < bytes.length; at += WRITE_BYTES_MAX) {
                out.write(bytes, at, Math.min(WRITE_BYTES_MAX, bytes.length - at));
            }
            return bytes;
        });
    }

    /** Writes the file, and returns the result of {@code content}. If that throws, the file is unchanged. */
    public <T, E extends Exception> T write(Content<T, E> content) throws IOException, E {
        Path draft = draft();
        Files.deleteIfExists(draft);
        T result;
        try {
            try (FileChannel channel = FileModes.createNew(draft, mode)) {
                result = content.write(Channels.newOutputStream(channel));
                if (flush != Flush.NOTHING) {
                    channel.force(true);
                }
            }
            Renames.atomically(draft, path);
        } finally {
            Files.deleteIfExists(draft);
        }
        flushName();
        return result;
    }

    private void flushName() throws IOException {
        try {
            if (flush != Flush.NOTHING) {
                DirectoryEntries.flush(path.toAbsolutePath().resolveSibling(""));
            }
        } catch (IOException failure) {
            if (flush != Flush.CONTENT_AND_NAME_IF_POSSIBLE) {
                throw failure;
            }
        }
    }
}
