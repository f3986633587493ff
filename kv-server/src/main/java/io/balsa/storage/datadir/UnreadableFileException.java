package io.balsa.storage.datadir;

import io.balsa.node.StorageException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;

/**
 * Thrown when reading a file of the store fails, as for a bad sector or a wrong ZFS or Btrfs checksum. The error may be
 * temporary, so the server halts and leaves the store in place. Recovery treats the file as lost.
 */
public final class UnreadableFileException extends StorageException {
    public static final String TOO_MANY_FILES =
            "too many files are open. Raise the limit (ulimit -n, or LimitNOFILE under systemd).";

    private static final long serialVersionUID = 1;

    private UnreadableFileException(Path file, IOException cause) {
        super(file + " cannot be read: " + cause.getMessage() + ".", cause);
    }

    /** Returns the exception for a failed read. A missing permission or file descriptor is not damage, so it gets a plain one. */
    public static StorageException of(Path file, IOException cause) {
        if (String.valueOf(cause.getMessage()).contains("Too many open files")) {
            return new StorageException(file + " cannot be read: " + TOO_MANY_FILES, cause);
        }
        return cause instanceof AccessDeniedException
                ? new StorageException(file + " cannot be read: permission denied", cause)
                : new UnreadableFileException(file, cause);
    }
}
