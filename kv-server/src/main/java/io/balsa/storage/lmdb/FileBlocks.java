package io.balsa.storage.lmdb;

import io.balsa.base.platform.Platform;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.BitSet;
import jnr.ffi.LibraryLoader;
import org.jspecify.annotations.Nullable;

/** Reserves, releases and counts a file's disk blocks, which the JDK cannot do. Available only on Linux. Thread-safe. */
public final class FileBlocks {
    private static final int O_WRONLY = 1;
    private static final int PUNCH_HOLE_KEEP_SIZE = 3;
    private static final int AT_FDCWD = -100;
    private static final int STATX_BLOCKS = 0x400;
    private static final int STATX_BYTES = 256;
    private static final int STATX_BLOCKS_AT = 48;
    private static final int BLOCK_BYTES = 512;
    private static final @Nullable LibC LIBC = load();

    /** Public because the generated implementation is in another class loader. */
    public interface LibC {
        int open(String path, int flags);

        int fallocate(int descriptor, int mode, long offset, long length);

        int close(int descriptor);

        /** Unlike that of {@code stat}, this result has the same layout on all architectures. */
        int statx(int directory, String path, int flags, int mask, byte[] result);
    }

    private FileBlocks() {}

    private static @Nullable LibC load() {
        try {
            return Platform.CURRENT.managesFileBlocks()
                    ? LibraryLoader.create(LibC.class).failImmediately().load("c")
                    : null;
        } catch (LinkageError unavailable) {
            return null;
        }
    }

    /** Reserves a range and leaves its contents unchanged. Returns false if that is unsupported or the disk is full. */
    public static boolean reserve(Path file, long offset, long bytes) {
        if (LIBC == null) {
            return false;
        }
        int descriptor = LIBC.open(file.toString(), O_WRONLY);
        if (descriptor < 0) {
            return false;
        }
        boolean isReserved = LIBC.fallocate(descriptor, 0, offset, bytes) == 0;
        return LIBC.close(descriptor) == 0 && isReserved;
    }

    /**
     * Returns the given pages to the file system, if it supports that. They read as zeros afterwards, and the file keeps its length.
     */
    public static void punchHoles(Path file, BitSet pages, int pageBytes) {
        if (LIBC == null || blocks(file) < 0) {
            return; // Holes that cannot be measured would count as free space twice.
        }
        int descriptor = LIBC.open(file.toString(), O_WRONLY);
        if (descriptor < 0) {
            return;
        }
        int from = pages.nextSetBit(0);
        while (from >= 0) {
            int to = pages.nextClearBit(from);
            // Continue after a failure: on a full disk, only the holes that need more metadata fail.
            LIBC.fallocate(descriptor, PUNCH_HOLE_KEEP_SIZE, (long) from * pageBytes, (long) (to - from) * pageBytes);
            from = pages.nextSetBit(to);
        }
        LIBC.close(descriptor);
    }

    /** Returns a file's length without its holes, or 0 if it does not exist. */
    public static long allocatedBytes(Path file) {
        long blocks = blocks(file);
        long length = file.toFile().length();
        return blocks < 0 ? length : Math.min(length, blocks * BLOCK_BYTES);
    }

    /** Returns the free space on the file system of an existing file. */
    public static long freeBytes(Path file) {
        // A file system that does not report its size also reports no free space.
        return file.toFile().getTotalSpace() == 0
                ? Long.MAX_VALUE / 2
                : file.toFile().getUsableSpace();
    }

    /** Returns the number of allocated blocks, or -1 if it is unknown. */
    private static long blocks(Path file) {
        byte[] result = new byte[STATX_BYTES];
        try {
            if (LIBC == null || LIBC.statx(AT_FDCWD, file.toString(), 0, STATX_BLOCKS, result) != 0) {
                return -1;
            }
        } catch (LinkageError oldLibrary) {
            return -1;
        }
        ByteBuffer fields = ByteBuffer.wrap(result).order(ByteOrder.nativeOrder());
        return (fields.getInt(0) & STATX_BLOCKS) == 0 ? -1 : fields.getLong(STATX_BLOCKS_AT);
    }
}
