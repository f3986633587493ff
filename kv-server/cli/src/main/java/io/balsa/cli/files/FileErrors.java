package io.balsa.cli.files;

import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Map;

/** Describes failures. For the most common file errors, Java's message is only the path. */
public final class FileErrors {
    private static final Map<Class<?>, String> REASONS = Map.of(
            AccessDeniedException.class, "permission denied",
            NoSuchFileException.class, "no such file or directory",
            NotDirectoryException.class, "not a directory",
            FileAlreadyExistsException.class, "a file with this name exists",
            FileSystemLoopException.class, "the link leads to a directory that contains it");

    private FileErrors() {}

    public static String describe(Exception failure) {
        String reason = REASONS.get(failure.getClass());
        return failure.getMessage() + (reason == null ? "" : ": " + reason);
    }
}
