package io.balsa.storage.datadir;

import io.balsa.base.platform.DirectoryEntries;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The directory that a backup is restored into. All work happens inside it, because it may be a mount point or have a
 * read-only parent. Closing it before {@link #commit} removes the partial store.
 */
public final class RestoreTarget implements AutoCloseable {
    /** The files and directories that a restore creates. Cleanup deletes nothing else. */
    private static final Set<String> STORE_FILES =
            Set.of("lock", "identity", "identity.new", "log", "state", "state.new", "native", "reserve");

    private final Path path;
    private final boolean created;
    private final FileChannel marker;
    private boolean committed;

    private RestoreTarget(Path path, boolean created, FileChannel marker) {
        this.path = path;
        this.created = created;
        this.marker = marker;
    }

    /** Claims a directory that is missing, empty, or left over from an interrupted restore. */
    public static RestoreTarget claim(Path path) throws IOException {
        boolean created = !Files.exists(path);
        if (!created && !Files.isDirectory(path)) {
            throw new IOException(path + " is not a directory");
        }
        DataDirectory.requireSupported();
        Directories.create(path);
        Path markerFile = IncompleteMarker.RESTORE.in(path);
        if (!Files.exists(markerFile)) {
            checkEmpty(path);
            IncompleteMarker.RESTORE.set(path);
        }
        FileChannel marker = FileChannel.open(markerFile, StandardOpenOption.WRITE);
        try {
            if (marker.tryLock() == null || !Files.exists(markerFile)) {
                throw new IOException(path + " is in use by another restore");
            }
            deleteStore(path);
            return new RestoreTarget(path, created, marker);
        } catch (IOException | RuntimeException failure) {
            marker.close();
            throw failure;
        }
    }

    private static void checkEmpty(Path path) throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            if (entries.anyMatch(entry -> !entry.endsWith("lost+found"))) {
                throw new IOException(path + " is not empty; move its contents away first");
            }
        }
    }

    private static void deleteStore(Path path) throws IOException {
        for (String name : STORE_FILES) {
            if (Files.exists(path.resolve(name))) {
                List<Path> files;
                try (Stream<Path> walk = Files.walk(path.resolve(name))) {
                    files = walk.sorted(Comparator.reverseOrder()).toList();
                }
                for (Path file : files) {
                    Files.delete(file);
                }
            }
        }
        DirectoryEntries.flush(path);
    }

    /** Lets servers use the directory. Its store must be complete and durable. */
    public void commit() throws IOException {
        committed = true;
        IncompleteMarker.RESTORE.clear(path);
    }

    @Override
    public void close() throws IOException {
        try (marker) {
            if (!committed) {
                deleteStore(path);
                IncompleteMarker.RESTORE.clear(path);
                if (created) {
                    Files.delete(path);
                }
            }
        }
    }
}
