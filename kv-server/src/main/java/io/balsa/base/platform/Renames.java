package io.balsa.base.platform;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Renames files atomically. On Windows, that is denied while another program, such as a virus scanner, has the file open. */
public final class Renames {
    private static final int WINDOWS_ATTEMPTS = 40;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private Renames() {}

    interface Attempt {
        void run() throws IOException;
    }

    /** Renames {@code source}, replacing an existing file. On Windows, it retries a denial for about a second. */
    public static void atomically(Path source, Path target) throws IOException {
        retry(
                Platform.CURRENT == Platform.WINDOWS ? WINDOWS_ATTEMPTS : 1,
                () -> Files.move(source, target, StandardCopyOption.ATOMIC_MOVE));
    }

    static void retry(int attempts, Attempt rename) throws IOException {
        for (int i = 1; i < attempts; i++) {
            try {
                rename.run();
                return;
            } catch (FileSystemException failed) {
                // A sharing violation has no subclass of its own.
                if (!(failed instanceof AccessDeniedException) && failed.getClass() != FileSystemException.class) {
                    throw failed;
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
        rename.run();
    }
}
