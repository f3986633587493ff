package io.balsa.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Reserves disk space that is released when the disk fills up, so that deletes can still be logged and applied. Owned
 * by one thread.
 */
final class ReserveFile {
    static final long BYTES = 8 << 20;
    private static final int CHUNK_BYTES = 64 << 10;

    private final Path file;

    ReserveFile(Path file) {
        this.file = file;
    }

    /** Creates the reserve file if enough space is free, and deletes it if the disk is nearly full. */
    void update(long freeBytes, long minFreeBytes) {
        boolean present = Files.exists(file);
        try {
            if (present && freeBytes < BYTES) {
                Files.delete(file);
            } else if (!present && freeBytes > minFreeBytes + 2 * BYTES) {
                fill();
            }
        } catch (IOException diskFull) {
            // The reserve is optional, and the next check tries again.
            return;
        }
    }

    /** Writes actual zeros, because a file system need not allocate blocks for a file that is merely extended. */
    private void fill() throws IOException {
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            ByteBuffer zeros = ByteBuffer.allocate(CHUNK_BYTES);
            for (long written = 0; written < BYTES; written += CHUNK_BYTES) {
                zeros.clear();
                while (zeros.hasRemaining()) {
                    channel.write(zeros);
                }
            }
        }
    }
}
