package io.balsa.storage.log;

import java.nio.file.Path;
import jnr.ffi.LibraryLoader;
import org.jspecify.annotations.Nullable;

/** Reserves disk space for a file without writing it, which the JDK cannot do. Available only on Linux. Thread-safe. */
final class Fallocate {
    private static final int O_WRONLY = 1;
    private static final @Nullable LibC LIBC = load();

    /** Public because the generated implementation is in another class loader. */
    public interface LibC {
        int open(String path, int flags);

        int fallocate(int descriptor, int mode, long offset, long length);

        int close(int descriptor);
    }

    private Fallocate() {}

    private static @Nullable LibC load() {
        try {
            return System.getProperty("os.name", "").equals("Linux")
                    ? LibraryLoader.create(LibC.class).failImmediately().load("c")
                    : null;
        } catch (LinkageError unavailable) {
            return null;
        }
    }

    /** Reserves a range and leaves its contents unchanged. Returns false if that is unsupported or the disk is full. */
    static boolean reserve(Path file, long offset, long bytes) {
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
}
