package io.balsa.storage.datadir;

import io.balsa.node.StorageException;

/** Rejects Windows, where Java cannot flush a directory and LMDB extends each file to its map size. */
public final class Platform {
    private Platform() {}

    /** Throws {@link StorageException} if this operating system cannot hold a data directory. */
    public static void requireSupported() {
        if (System.getProperty("os.name", "").startsWith("Windows")) {
            throw new StorageException(
                    "Balsa's server does not run on Windows; use WSL 2 (Windows Subsystem for Linux)");
        }
    }
}
