package io.balsa.base.platform;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the jars and the Java runtime with which this process started. The JVM loads code on first use, which can
 * fail for good after they have changed. Thread-safe.
 */
public final class ProgramFiles {
    /** A file that was written more recently may be an unfinished copy of the same content. */
    private static final long SETTLED_MILLIS = 2_000;

    private final Map<Path, BasicFileAttributes> atStart = new LinkedHashMap<>();

    public ProgramFiles() {
        String names = System.getProperty("java.class.path", "") + File.pathSeparator + System.getProperty("java.home")
                + "/lib/modules";
        for (String name : names.split(File.pathSeparator, -1)) {
            BasicFileAttributes found = new File(name).isFile() ? attributes(Path.of(name)) : null;
            if (found != null) {
                atStart.put(Path.of(name), found);
            }
        }
    }

    /** Returns the replaced, modified or deleted file that explains a failure to load code, as a message, or null. */
    public @Nullable String explain(Throwable failure) {
        // The JDK reports a missing data file with one of the last two.
        if (!(failure instanceof LinkageError
                || failure instanceof InternalError
                || failure.getClass() == Error.class)) {
            return null;
        }
        for (Map.Entry<Path, BasicFileAttributes> file : atStart.entrySet()) {
            BasicFileAttributes now = attributes(file.getKey());
            if (now == null
                    || now.size() != file.getValue().size()
                    || !now.lastModifiedTime().equals(file.getValue().lastModifiedTime())) {
                return file.getKey() + " has changed since this process started, which caused " + failure;
            }
        }
        return null;
    }

    /** Returns a description of any open file that now has other content, or null. Loading from it is bound to fail. */
    public @Nullable String overwrite() {
        for (Map.Entry<Path, BasicFileAttributes> file : atStart.entrySet()) {
            BasicFileAttributes now = attributes(file.getKey());
            if (now != null
                    && Objects.equals(now.fileKey(), file.getValue().fileKey())
                    && now.size() != file.getValue().size()
                    && Math.abs(System.currentTimeMillis()
                                    - now.lastModifiedTime().toMillis())
                            > SETTLED_MILLIS) {
                return file.getKey() + " was overwritten since this process started";
            }
        }
        return null;
    }

    private static @Nullable BasicFileAttributes attributes(Path file) {
        try {
            return Files.readAttributes(file, BasicFileAttributes.class);
        } catch (IOException missing) {
            return null;
        }
    }
}
