package io.balsa.storage.lmdb;

import io.balsa.node.StorageException;
import io.balsa.storage.datadir.Directories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.LmdbException;
import org.lmdbjava.LmdbNativeException;
import org.lmdbjava.Stat;
import org.lmdbjava.Txn;

/** Opens LMDB environments and translates their errors. */
public final class Environments {
    /** Below this much free space, a failed write is attributed to a full disk, even if reported as an I/O error. */
    private static final long FULL_BELOW_BYTES = 16 << 20;

    private static final long NEW_FILES_BYTES = 128 << 10;
    private static final int READERS_MAX = 126;
    private static final int MODE = 0600;

    private Environments() {}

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
        long size = mapBytes;
        while (true) {
            try {
                Env<ByteBuffer> env = Env.create(DirectBuffers.PROXY)
                        .setMapSize(size)
                        .setMaxDbs(1)
                        .setMaxReaders(READERS_MAX)
                        .open(directory.toFile(), MODE, flags);
                return withDirectoryFlushed(directory, env);
            } catch (LmdbException failure) {
                if (size / 2 < mapBytesMin) {
                    throw failed(directory, "opening the file with a map of " + size + " bytes", failure);
                }
                size /= 2;
            }
        }
    }

    /** Flushes the directory on every open, as an earlier process may have died right after creating the files. */
    private static Env<ByteBuffer> withDirectoryFlushed(Path directory, Env<ByteBuffer> env) {
        try {
            Directories.flush(directory);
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

    /** Translates an LMDB error into an exception that distinguishes corruption, a full map or disk, and I/O errors. */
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
        String advice = isFull(file, failure)
                ? "the disk is full or its quota is exceeded (" + freeBytes(file)
                        + " bytes free). Free some space, and restart the server if it has exited."
                : failure.getMessage() + ". The disk may be failing: check it, then restart the server.";
        return new StorageException(file + ": " + what + " failed: " + advice, failure);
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
