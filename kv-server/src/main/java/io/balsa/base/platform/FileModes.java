package io.balsa.base.platform;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Applies POSIX permissions where they exist. Elsewhere, as on Windows, a new file inherits its directory's access rules. */
public final class FileModes {
    private FileModes() {}

    /** Returns whether the file system of {@code path} has POSIX owners and permissions. */
    public static boolean areSupported(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Returns the attributes for creating {@code path} with a mode such as {@code rw-------}. */
    public static FileAttribute<?>[] initial(Path path, String mode) {
        return areSupported(path)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }

    /** Creates a file with this mode, and opens it for writing. Fails if it exists. */
    public static FileChannel createNew(Path file, String mode) throws IOException {
        return FileChannel.open(
                file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), initial(file, mode));
    }
}
