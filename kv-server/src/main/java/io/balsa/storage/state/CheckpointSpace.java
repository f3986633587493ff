package io.balsa.storage.state;

import io.balsa.storage.lmdb.FileBlocks;
import java.nio.file.Path;

/**
 * The disk space that is available for checkpoints, in bytes. It is an estimate, because LMDB reuses a page only two
 * transactions after freeing it.
 *
 * @param inFile the unused space inside the state's file, without its holes; see {@link PageReclaimer}
 * @param onDisk the free space on the file system
 * @param tableBytes the size of a full memtable
 */
record CheckpointSpace(long inFile, long onDisk, long tableBytes) {
    /**
     * The disk space to leave free for the log and other files, as a multiple of the memtable size.
     */
    private static final int DISK_MARGIN_TABLES = 4;

    private static final int COMFORTABLE_TABLES = 3;

    /**
     * Garbage collection copies the live records out of old segments. One transaction may fill only 1/4 of the
     * available space with such copies, because the old segments' pages become reusable only three commits later.
     */
    private static final int COPY_DIVISOR = 4;

    private static final int CHANGES_MIN = 1 << 10;

    static CheckpointSpace of(Path file, long occupiedBytes, long tableBytes) {
        return new CheckpointSpace(
                Math.max(0, FileBlocks.allocatedBytes(file) - occupiedBytes), FileBlocks.freeBytes(file), tableBytes);
    }

    /**
     * Returns how many rows of the sorted key list one checkpoint may change. Each change can rewrite a page, so a full
     * memtable of small, scattered keys needs many times its own size.
     */
    long changesMax(long keyListBytes, int pageBytes) {
        long bytes = (inFile + onDisk) / COPY_DIVISOR;
        return keyListBytes <= Math.max(bytes, tableBytes) ? Long.MAX_VALUE : Math.max(CHANGES_MIN, bytes / pageBytes);
    }

    boolean isDiskLow() {
        return onDisk < DISK_MARGIN_TABLES * tableBytes;
    }

    /**
     * Returns whether free space is so short that garbage must be collected early. Otherwise the state file would grow
     * into the disk space that is reserved for the log and other files.
     */
    boolean isTight() {
        return inFile + Math.max(0, onDisk - DISK_MARGIN_TABLES * tableBytes) < COMFORTABLE_TABLES * tableBytes;
    }

    /** Returns how much more data can be stored while leaving enough space to delete it again. May be negative. */
    long spareBytes(long garbageBytes) {
        return inFile + onDisk + garbageBytes - DISK_MARGIN_TABLES * tableBytes;
    }

    /** Returns whether changes of this size fit, and leave enough space to collect garbage afterwards. */
    boolean fits(long changeBytes) {
        return inFile + onDisk >= changeBytes + tableBytes / 2;
    }

    /** Returns how many bytes of live records a transaction with these changes may copy out of old segments. */
    long copyBytesMax(long changeBytes) {
        long bytes = Math.max(0, inFile + onDisk - changeBytes) / COPY_DIVISOR;
        return isTight() ? Math.min(bytes, changeBytes + tableBytes / 4) : bytes;
    }
}
