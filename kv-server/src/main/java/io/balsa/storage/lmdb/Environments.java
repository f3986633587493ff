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
    /** With less than this free, a failed write is put down to the full disk: it may show as an I/O error first. */
    private static final long FULL_BELOW_BYTES = 16 << 20;

    private static final int READERS_MAX = 126;
    private static final int MODE = 0600;

    private Environments() {}

    /**
     * Opens {@code directory} with the largest map that the system grants, from {@code mapBytes} down to
     * {@code mapBytesMin} by halves, and makes durable that its files are there. Sync mode is LMDB's default: others lose acknowledged
     * writes.
     */
    public static Env<ByteBuffer> open(Path directory, long mapBytes, long mapBytesMin, EnvFlags... flags) {
        long size = mapBytes;
        while (true) {
            try {
                Env<ByteBuffer> env = Env.create(DirectBuffers.PROXY)
                        .setMapSize(size)
                        .setMaxDbs(1)
                        .setMaxReaders(READERS_MAX)
                        .open(directory.toFile(), MODE, flags);
                return withNamesFlushed(directory, env);
            } catch (LmdbException failure) {
                if (size / 2 < mapBytesMin) {
                    throw failed(directory, "opening the file with a map of " + size + " bytes", failure);
                }
                size /= 2;
            }
        }
    }

    /** At each opening: a process that was killed may have made the files and not come to this. */
    private static Env<ByteBuffer> withNamesFlushed(Path directory, Env<ByteBuffer> env) {
        try {
            Directories.flush(directory);
            return env;
        } catch (IOException failure) {
            env.close();
            throw new StorageException(directory + " cannot be flushed: " + failure, failure);
        }
    }

    /** What the pages take in the file, free ones included. */
    public static long usedBytes(Env<ByteBuffer> env) {
        return (env.info().lastPageNumber + 1) * env.stat().pageSize;
    }

    /** What the pages of a tree take, without the values that have pages of their own. */
    public static long treeBytes(Dbi<ByteBuffer> dbi, Txn<ByteBuffer> txn) {
        Stat stat = dbi.stat(txn);
        return (stat.branchPages + stat.leafPages) * stat.pageSize;
    }

    /** What LMDB puts before a value that has pages of its own. */
    public static final int PAGE_HEADER_BYTES = 16;

    /** The exception for a failure of LMDB: damage is told from a failing disk, and a full one is called so. */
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

    /** Whether a transaction failed for want of room. LMDB calls a write that was cut short an I/O error. */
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
            return -1; // The failure itself is what matters.
        }
    }
}
