package io.balsa.storage.backup;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * A part of a backup file after its first line: a chunk with its length, or the zero that marks the end.
 *
 * @param buffers the bytes to write, in order
 */
public record BackupFrame(List<ByteBuffer> buffers, boolean isLast) {
    /** Reads the next frame. Blocks and throws like {@link Backups.Reading#next}. */
    public static BackupFrame next(Backups.Reading backup) {
        ByteBuffer chunk = backup.next();
        ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
        return chunk == null
                ? new BackupFrame(List.of(length), true)
                : new BackupFrame(List.of(length.putInt(0, chunk.remaining()), chunk), false);
    }
}
