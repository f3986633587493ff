package io.balsa.storage.datadir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which file a path leads to, because writes to an open file succeed even after it was replaced. Thread-safe.
 *
 * <p>Windows has no file keys, so only a missing or empty file is noticed there. It does not let LMDB's open files be replaced.
 */
public final class OpenFile {
    private final Path path;
    private @Nullable Object key;

    /** Puts another file at the path. */
    public interface Replacement {
        void run() throws IOException;
    }

    public OpenFile(Path path) {
        this.path = path;
        this.key = keyOf(path);
    }

    private static @Nullable Object keyOf(Path path) {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        } catch (IOException missing) {
            return null;
        }
    }

    public Path path() {
        return path;
    }

    /** Returns whether the path certainly leads to the same file. */
    public synchronized boolean isInPlace() {
        return key != null && key.equals(keyOf(path));
    }

    /** Returns whether the file was certainly deleted, moved, replaced or emptied. An I/O error proves none of these. */
    public synchronized boolean isLost() {
        try {
            BasicFileAttributes now = Files.readAttributes(path, BasicFileAttributes.class);
            return now.size() == 0 || !Objects.equals(key, now.fileKey());
        } catch (IOException unreadable) {
            return Files.notExists(path);
        }
    }

    /** Replaces the file on purpose, so that it does not count as lost. */
    public synchronized void replace(Replacement replacement) throws IOException {
        try {
            replacement.run();
        } finally {
            key = keyOf(path);
        }
    }
}
