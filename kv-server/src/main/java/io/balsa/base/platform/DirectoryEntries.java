package io.balsa.base.platform;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Makes directory entries durable, which flushing the file alone does not do ({@code fsync(2)}). */
public final class DirectoryEntries {
    private DirectoryEntries() {}

    /** Flushes {@code directory}, which makes the creation, renaming and deletion of its files durable, if the system allows it. */
    public static void flush(Path directory) throws IOException {
        if (!Platform.CURRENT.flushesDirectories()) {
            return;
        }
        try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
            names.force(true);
        }
    }
}
