package io.balsa.cli.support;

import io.balsa.platform.FileModes;
import io.balsa.platform.Renames;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Writes a file that only its owner can read, and that gets its name only when it is complete and durable. */
final class AtomicFile {
    private AtomicFile() {}

    /**
     * Writes {@code FILE.part}, renames it to {@code FILE}, and returns the result of {@code content}.
     *
     * @param displayName the file's name in messages
     */
    static <T> T write(Path file, String displayName, OutputArgument.Content<T> content)
            throws IOException, InterruptedException {
        Path part = file.resolveSibling(file.getFileName() + ".part");
        Files.deleteIfExists(part);
        try {
            T result;
            try (FileChannel channel = create(part, displayName)) {
                result = content.write(Channels.newOutputStream(channel), part);
                channel.force(true);
            }
            Renames.atomically(part, file);
            flushDirectoryOf(file);
            return result;
        } finally {
            Files.deleteIfExists(part);
        }
    }

    /** Makes the rename durable, so that a crash cannot lose a new backup after older ones were deleted. */
    private static void flushDirectoryOf(Path file) {
        try (FileChannel directory = FileChannel.open(file.toAbsolutePath().getParent(), StandardOpenOption.READ)) {
            directory.force(true);
        } catch (IOException unsupported) {
            // Ignored, because the file itself is complete. Write-only directories, and directories on some network
            // file systems, cannot be flushed.
        }
    }

    private static FileChannel create(Path part, String displayName) throws IOException {
        try {
            return FileModes.createNew(part, "rw-------");
        } catch (NoSuchFileException missing) {
            throw new IOException("cannot create " + displayName + ": its directory does not exist", missing);
        } catch (AccessDeniedException denied) {
            throw new IOException("cannot create " + displayName + ": permission denied", denied);
        }
    }
}
