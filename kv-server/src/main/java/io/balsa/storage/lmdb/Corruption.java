package io.balsa.storage.lmdb;

import io.balsa.node.CorruptStoreException;
import io.balsa.node.StorageException;
import java.nio.file.Path;

/** Builds the errors that report corrupt data. */
public final class Corruption {
    private Corruption() {}

    /**
     * Returns the exception for corrupt data.
     *
     * @param what the corrupt item, such as "entry 17 (term 3)"
     * @param found the symptom, such as a checksum mismatch
     */
    public static CorruptStoreException found(Path file, String what, String found) {
        return new CorruptStoreException(file + ": " + what + " is corrupt: " + found + ".");
    }

    /** Returns the exception for corruption that LMDB detected. */
    static CorruptStoreException found(Path file, String what, Throwable cause) {
        return new CorruptStoreException(
                file + ": " + what + " failed because the data is corrupt: " + cause.getMessage() + ".", cause);
    }

    /** Returns the exception for data that is intact but has an unsupported format version. */
    public static StorageException version(Path file, int found, int known) {
        return new StorageException(file + " was written in format " + found + ", but this build supports format "
                + known + ". Run the version of Balsa that wrote it, or "
                + (found < known
                        ? "start with an empty data directory and --join to resync from the other servers."
                        : "a newer one."));
    }

    public static String checksums(int stored, int computed) {
        return String.format("CRC32C mismatch: stored %08x, computed %08x", stored, computed);
    }
}
