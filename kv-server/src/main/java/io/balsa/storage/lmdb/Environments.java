package io.balsa.storage.lmdb;

import io.balsa.base.platform.DirectoryEntries;
import io.balsa.base.platform.Platform;
import io.balsa.node.StorageException;
import io.balsa.storage.datadir.UnreadableFileException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.LmdbException;
import org.lmdbjava.LmdbNativeException;
import org.lmdbjava.Stat;
import org.lmdbjava.Txn;

/** Opens LMDB environments and translates their errors. */
public final class Environments {
    /** The size down to which the map of a log or state is reduced if address space is short. */
    private static final long MAP_BYTES_MIN = 1L << 30;

    /** Below this much free space, a failed write is attributed to a full disk, even if reported as an I/O error. */
    private static final long FULL_BELOW_BYTES = 16 << 20;

    private static final long NEW_FILES_BYTES = 128 << 10;
    private static final int READERS_MAX = 126;
    private static final int MODE = 0600;

    private Environments() {}

    /** Opens the environment of a log or state, with a smaller map if address space is short. */
    public static Env<ByteBuffer> open(Path directory, long mapBytes) {
        return open(directory, mapBytes, Math.min(mapBytes, MAP_BYTES_MIN), EnvFlags.MDB_NOTLS);
    }

    /**
     * Opens the environment in {@code directory} and flushes the directory, so that its files survive a crash. If
     * opening fails, the map size is halved, from {@code mapBytes} down to {@code mapBytesMin}. LMDB's default sync
     * mode is used, because the other modes can lose acknowledged writes.
     */
    public static Env<ByteBuffer> open(Path directory, long mapBytes, long mapBytesMin, EnvFlags... flags) {
        // LMDB writes its lock file through a memory map, which crashes the process if no block is free.
        if (Files.notExists(directory.resolve("lock.mdb")) && FileBlocks.freeBytes(directory) < NEW_FILES_BYTES) {
            throw new StorageException(directory + ": creating the files failed: the disk is full. Free some space.");
        }
        checkMapFits(directory, mapBytes);
        long size = mapBytes;
        while (true) {
            try {
                Env<ByteBuffer> env = Env.builder(DirectBuffers.PROXY)
                        .mapSize(size)
                        .maxDbs(1)
                        .maxReaders(READERS_MAX)
                        .filePermissions(MODE)
                        .flags(flags)
                        .open(directory);
                if (size < mapBytes) {
                    leaveAddressSpace(env, size, mapBytesMin);
                }
                return withDirectoryFlushed(directory, env);
            } catch (LmdbException failure) {
                if (size / 2 < mapBytesMin) {
                    throw failed(directory, "opening the file with a map of " + size + " bytes", failure);
                }
                size /= 2;
            }
        }
    }

    /** Opens the environment's only tree. */
    public static Dbi<ByteBuffer> tree(Env<ByteBuffer> env, DbiFlags... flags) {
        return env.dbiBuilder().unnamed().nativeComparator().flags(flags).open();
    }

    /**
     * Creates the object that takes over a newly opened environment. Closes the environment if that fails, which must
     * leave no transaction open.
     */
    public static <T> T handOver(Env<ByteBuffer> env, Path file, Supplier<T> owner) {
        try {
            return owner.get();
        } catch (RuntimeException failure) {
            env.close();
            throw failure instanceof LmdbException lmdb ? failed(file, "opening the file", lmdb) : failure;
        }
    }

    /** Halves the largest map that fits, because the JVM and the other maps also need address space. */
    private static void leaveAddressSpace(Env<ByteBuffer> env, long mapBytes, long mapBytesMin) {
        try {
            if (mapBytes / 2 >= Math.max(mapBytesMin, 2 * usedBytes(env))) {
                env.setMapSize(mapBytes / 2);
            }
        } catch (LmdbException failure) {
            env.close();
            throw failure;
        }
    }

    private static void checkMapFits(Path directory, long mapBytes) {
        if (Platform.CURRENT.allocatesMaps()
                && mapBytes - FileBlocks.allocatedBytes(directory.resolve("data.mdb"))
                        > FileBlocks.freeBytes(directory)) {
            throw new StorageException(
                    directory + ": the disk is too full for a map of " + (mapBytes >> 20)
                            + " MiB, which Windows allocates in advance. Free some space, or lower --log-map-gb and --state-map-gb.");
        }
    }

    /** Flushes the directory on every open, as an earlier process may have died right after creating the files. */
    private static Env<ByteBuffer> withDirectoryFlushed(Path directory, Env<ByteBuffer> env) {
        try {
            DirectoryEntries.flush(directory);
            return env;
        } catch (IOException failure) {
            env.close();
            throw new StorageException(directory + " cannot be flushed: " + failure, failure);
        }
    }

    /** Returns the size of all pages in the file, including free ones. */
    public static long usedBytes(Env<ByteBuffer> env) {
        return (env.info().lastPageNumber + 1) * env.stat().pageSize;
    }

    /** Returns the size of a tree's branch and leaf pages, excluding the overflow pages of large values. */
    public static long treeBytes(Dbi<ByteBuffer> dbi, Txn<ByteBuffer> txn) {
        Stat stat = dbi.stat(txn);
        return (stat.branchPages + stat.leafPages) * stat.pageSize;
    }

    /** The size of the header that precedes a value stored in overflow pages. */
    public static final int PAGE_HEADER_BYTES = 16;

    /** Translates an LMDB error into an exception that distinguishes corruption, exhausted resources and I/O errors. */
    public static StorageException failed(Path file, String what, LmdbException failure) {
        if (failure instanceof LmdbNativeException.PageCorruptedException
                || failure instanceof LmdbNativeException.PageNotFoundException
                || failure instanceof Env.FileInvalidException) {
            return Corruption.found(file, what, failure);
        }
        if (failure instanceof Env.MapFullException) {
            return new StorageException(
                    file + ": " + what
                            + " failed: LMDB's map is full. Restart the server with a larger --log-map-gb or --state-map-gb.",
                    failure);
        }
        return new StorageException(file + ": " + what + " failed: " + advice(file, failure), failure);
    }

    private static String advice(Path file, LmdbException failure) {
        String message = String.valueOf(failure.getMessage());
        if (message.contains("ENOMEM")) {
            return "the process has too little address space or memory. Raise its limit (ulimit -v, or LimitAS under"
                    + " systemd), or lower the server's --log-map-gb and --state-map-gb.";
        }
        if (message.contains("EMFILE") || message.contains("ENFILE")) {
            return UnreadableFileException.TOO_MANY_FILES;
        }
        return isFull(file, failure)
                ? "the disk is full or its quota is exceeded (" + freeBytes(file)
                        + " bytes free). Free some space, and restart the server if it has exited."
                : message + ". The disk may be failing: check it, then restart the server.";
    }

    /** Returns whether a transaction failed for lack of disk space. LMDB reports a short write as an I/O error. */
    public static boolean isFull(Path file, LmdbException failure) {
        String message = String.valueOf(failure.getMessage());
        if (message.contains("ENOSPC") || message.contains("EDQUOT")) {
            return true;
        }
        long free = freeBytes(file);
        return failure instanceof LmdbNativeException.ConstantDerivedException && free >= 0 && free < FULL_BELOW_BYTES;
    }

    private static long freeBytes(Path file) {
        try {
            return Files.getFileStore(file).getUsableSpace();
        } catch (IOException unknown) {
            return -1; // Do not let this error hide the original failure.
        }
    }
}
