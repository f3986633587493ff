package io.balsa.storage.datadir;

import io.balsa.base.platform.DirectoryEntries;
import io.balsa.node.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A marker file that prevents servers from opening a data directory during a restore or recovery, or after one was
 * interrupted.
 */
public enum IncompleteMarker {
    RESTORE("restore"),
    RECOVER("recover");

    private final String command;

    IncompleteMarker(String command) {
        this.command = command;
    }

    /** Throws {@link StorageException} if the directory has any marker. */
    public static void check(Path directory) {
        for (IncompleteMarker marker : values()) {
            marker.checkAbsent(directory);
        }
    }

    public void checkAbsent(Path directory) {
        if (isSet(directory)) {
            throw new StorageException("'balsa " + command + "' has not finished in " + directory
                    + ". If it was interrupted, run it again.");
        }
    }

    public boolean isSet(Path directory) {
        return Files.exists(in(directory));
    }

    Path in(Path directory) {
        return directory.resolve(command + ".incomplete");
    }

    public void set(Path directory) throws IOException {
        Files.write(in(directory), new byte[0]);
        DirectoryEntries.flush(directory);
    }

    /** Removes the marker durably. */
    public void clear(Path directory) throws IOException {
        Files.delete(in(directory));
        DirectoryEntries.flush(directory);
    }
}
