package io.balsa.base.text;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.regex.Pattern;

/**
 * The destination of a file name after following symbolic links. Code that renames files uses it to leave links, pipes
 * and devices in place.
 */
public record FileTarget(Path path, Kind kind) {
    /** A link in these directories stands for an open file, which may have no name. */
    private static final Pattern DESCRIPTORS = Pattern.compile("/dev/fd|/proc/[0-9]+/fd");

    private static final int LINKS_MAX = 40;
    private static final int S_IFMT = 0xf000;
    private static final int S_IFIFO = 0x1000;

    public enum Kind {
        /** A regular file, or an unused name. Only this kind may be renamed or replaced. */
        FILE,
        DIRECTORY,
        PIPE,
        DEVICE,
        /** The standard output of this process, under a name such as {@code /dev/stdout}. */
        STANDARD_OUTPUT,
        /** Another file descriptor that is closed or refers to a regular file, possibly one of the JVM's own. */
        DESCRIPTOR
    }

    /** Finds the destination of a name, which need not exist. */
    public static FileTarget of(Path name) throws IOException {
        Kind kind = kindOf(name); // The system follows the links first, and rejects loops and protected links.
        Path path = name;
        for (int links = 0; links <= LINKS_MAX; links++) {
            Path directory = path.toAbsolutePath().getParent();
            if (directory != null && holdsDescriptors(directory)) {
                boolean isOutput = path.endsWith("1") && Files.isSameFile(directory, Path.of("/dev/fd"));
                return new FileTarget(
                        path, isOutput ? Kind.STANDARD_OUTPUT : kind == Kind.FILE ? Kind.DESCRIPTOR : kind);
            }
            if (!Files.isSymbolicLink(path)) {
                return new FileTarget(path, kind);
            }
            path = path.resolveSibling(Files.readSymbolicLink(path));
        }
        throw new IOException(name + ": too many levels of symbolic links");
    }

    private static boolean holdsDescriptors(Path directory) {
        try {
            return DESCRIPTORS.matcher(directory.toRealPath().toString()).matches();
        } catch (IOException inaccessible) {
            return false;
        }
    }

    private static Kind kindOf(Path name) throws IOException {
        BasicFileAttributes attributes;
        try {
            attributes = Files.readAttributes(name, BasicFileAttributes.class);
        } catch (NoSuchFileException _) {
            return Kind.FILE;
        } catch (AccessDeniedException denied) {
            throw new IOException("cannot create " + name + ": permission denied", denied);
        }
        if (!attributes.isOther()) {
            return attributes.isDirectory() ? Kind.DIRECTORY : Kind.FILE;
        }
        boolean hasMode = name.getFileSystem().supportedFileAttributeViews().contains("unix");
        return hasMode && ((int) Files.getAttribute(name, "unix:mode") & S_IFMT) == S_IFIFO ? Kind.PIPE : Kind.DEVICE;
    }
}
