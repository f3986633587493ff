package io.balsa.base.platform;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** An operating system, and what it can do. */
public enum Platform {
    LINUX,
    MACOS,
    WINDOWS,
    OTHER;

    public static final Platform CURRENT = named(System.getProperty("os.name", ""));

    private static Platform named(String name) {
        if (name.startsWith("Windows")) {
            return WINDOWS;
        }
        if (name.startsWith("Mac")) {
            return MACOS;
        }
        return name.equals("Linux") ? LINUX : OTHER;
    }

    /** Returns why this JVM cannot open a data directory, or null if it can. */
    public @Nullable String storageProblem() {
        String architecture = System.getProperty("os.arch", "");
        return this == WINDOWS && !architecture.equals("amd64")
                ? "the store does not support Windows on " + architecture + "; use a JDK for x64, or WSL 2"
                : null;
    }

    /** Returns the warning for the start of a server, or null if there is none. */
    public @Nullable String productionWarning() {
        return this == WINDOWS
                ? "On Windows, Balsa is for development and tests, not for production: a power failure can lose data"
                : null;
    }

    /** Returns whether Java can open a directory in order to flush it. */
    public boolean flushesDirectories() {
        return this != WINDOWS;
    }

    /** Returns whether LMDB extends each file to the size of its map, which then takes disk space. */
    public boolean allocatesMaps() {
        return this == WINDOWS;
    }

    /** Returns whether the C library has {@code fallocate} and {@code statx}. */
    public boolean managesFileBlocks() {
        return this == LINUX;
    }

    /** Returns whether any user can create a symbolic link to a directory, and replace it atomically. */
    public boolean switchesLinks() {
        return this != WINDOWS;
    }

    public boolean hasProcessGroups() {
        return this == LINUX || this == MACOS;
    }

    /** Returns whether a process can become the parent of its orphaned descendants. */
    public boolean adoptsOrphans() {
        return this == LINUX;
    }

    /** Returns whether arguments and file names are UTF-16, instead of bytes in the locale's encoding. */
    public boolean hasWideNames() {
        return this == WINDOWS;
    }

    /** Throws {@link IllegalArgumentException} if this system cannot run the shell command of {@code option}. */
    public void requireShell(String option) {
        if (this == WINDOWS) {
            throw new IllegalArgumentException(
                    option + " does not work on Windows, because it needs /bin/sh; use WSL 2");
        }
    }

    /** Throws {@link IllegalArgumentException} if a child process would not receive these arguments unchanged. */
    public void requireIntactArguments(List<String> command) {
        if (this == WINDOWS && command.stream().anyMatch(argument -> argument.contains("\""))) {
            throw new IllegalArgumentException(
                    "on Windows, the command would lose the double quotes in its arguments; put it in a script");
        }
    }
}
