package io.balsa.storage.lmdb;

import io.balsa.base.platform.NativeCalls;
import io.balsa.base.platform.Platform;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.BitSet;

/** Reserves, releases and counts a file's disk blocks, which the JDK cannot do. Available only on Linux. Thread-safe. */
public final class FileBlocks {
    private static final int O_WRONLY = 1;
    private static final int PUNCH_HOLE_KEEP_SIZE = 3;
    private static final int AT_FDCWD = -100;
    private static final int STATX_BLOCKS = 0x400;
    private static final int STATX_BYTES = 256;
    private static final int STATX_BLOCKS_AT = 48;
    private static final int BLOCK_BYTES = 512;
    private static final Charset FILE_NAMES = Charset.forName(System.getProperty("sun.jnu.encoding"));

    private FileBlocks() {}

    /** Reserves a range and leaves its contents unchanged. Returns false if that is unsupported or the disk is full. */
    public static boolean reserve(Path file, long offset, long bytes) {
        int descriptor = Platform.CURRENT.managesFileBlocks() ? open(file) : -1;
        if (descriptor < 0) {
            return false;
        }
        boolean isReserved = call("fallocate", descriptor, 0, offset, bytes) == 0;
        return call("close", descriptor) == 0 && isReserved;
    }

    /**
     * Returns the given pages to the file system, if it supports that. They read as zeros afterwards, and the file keeps its length.
     */
    public static void punchHoles(Path file, BitSet pages, int pageBytes) {
        if (blocks(file) < 0) {
            return; // Holes that cannot be measured would count as free space twice.
        }
        int descriptor = open(file);
        if (descriptor < 0) {
            return;
        }
        int from = pages.nextSetBit(0);
        while (from >= 0) {
            int to = pages.nextClearBit(from);
            // Continue after a failure: on a full disk, only the holes that need more metadata fail.
            call(
                    "fallocate",
                    descriptor,
                    PUNCH_HOLE_KEEP_SIZE,
                    (long) from * pageBytes,
                    (long) (to - from) * pageBytes);
            from = pages.nextSetBit(to);
        }
        call("close", descriptor);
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
        if (!Platform.CURRENT.managesFileBlocks()) {
            return -1;
        }
        try (Arena arena = Arena.ofConfined()) {
            // Unlike that of stat, this result has the same layout on all architectures.
            MemorySegment result = arena.allocate(STATX_BYTES, Long.BYTES);
            if (call("statx", AT_FDCWD, name(file, arena), 0, STATX_BLOCKS, result.address()) != 0) {
                return -1;
            }
            ByteBuffer fields = result.asByteBuffer().order(ByteOrder.nativeOrder());
            return (fields.getInt(0) & STATX_BLOCKS) == 0 ? -1 : fields.getLong(STATX_BLOCKS_AT);
        }
    }

    private static int open(Path file) {
        try (Arena arena = Arena.ofConfined()) {
            return call("open", name(file, arena), O_WRONLY);
        }
    }

    /** Returns the address of the file's name as a C string. */
    private static long name(Path file, Arena arena) {
        byte[] bytes = file.toString().getBytes(FILE_NAMES);
        MemorySegment name = arena.allocate(bytes.length + 1L);
        name.asByteBuffer().put(bytes);
        return name.address();
    }

    /** Returns -1, as for an error, if the C library is too old to have the function. */
    private static int call(String function, long... arguments) {
        return NativeCalls.LIBC
                .find(function)
                .map(address -> (int) NativeCalls.call(address, arguments))
                .orElse(-1);
    }
}
