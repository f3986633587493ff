package io.balsa.storage.state;

import java.io.File;

/**
 * The room that is left for checkpoints, in bytes. It is an estimate, because LMDB reuses a page only two transactions after freeing it.
 *
 * @param inFile unused pages of the state's file
 * @param onDisk free space in the file system
 * @param tableBytes the size of a full table of changes
 */
record FileRoom(long inFile, long onDisk, long tableBytes) {
    /** The file never shrinks, so it should leave this much of the disk to the log and to other files. */
    private static final int DISK_MARGIN_TABLES = 4;

    private static final int COMFORTABLE_TABLES = 3;

    /** Copied records take room twice for three transactions, so each transaction may use only a part of it. */
    private static final int COPY_DIVISOR = 4;

    static FileRoom of(File file, long occupiedBytes, long tableBytes) {
        // A file system that does not report its size also reports no free space.
        long onDisk = file.getTotalSpace() == 0 ? Long.MAX_VALUE / 2 : file.getUsableSpace();
        return new FileRoom(Math.max(0, file.length() - occupiedBytes), onDisk, tableBytes);
    }

    boolean isDiskLow() {
        return onDisk < DISK_MARGIN_TABLES * tableBytes;
    }

    /** Returns whether garbage must be cleaned early, to keep the file from growing into the disk's margin. */
    boolean isTight() {
        return inFile + Math.max(0, onDisk - DISK_MARGIN_TABLES * tableBytes) < COMFORTABLE_TABLES * tableBytes;
    }

    /** Returns how much more data can be stored while leaving the room that deleting it requires. It may be negative. */
    long spareBytes(long garbageBytes) {
        return inFile + onDisk + garbageBytes - DISK_MARGIN_TABLES * tableBytes;
    }

    /** Returns whether these changes fit and leave enough room to clean afterwards. */
    boolean fits(long changeBytes) {
        return inFile + onDisk >= changeBytes + tableBytes / 2;
    }

    /** Returns how much a transaction with these changes may copy while cleaning. */
    long copyBytesMax(long changeBytes) {
        long bytes = Math.max(0, inFile + onDisk - changeBytes) / COPY_DIVISOR;
        return isTight() ? Math.min(bytes, changeBytes + tableBytes / 4) : bytes;
    }
}
