package io.balsa.cli.files.pull;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.balsa.base.platform.Renames;
import io.balsa.cli.files.FileNames;
import io.balsa.client.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One version on disk: the directory {@code files}, and a {@code manifest} of their names. The manifest is written just
 * before the version becomes visible, and distinguishes its files from those that other programs add afterwards.
 */
final class StoredVersion {
    private static final String MANIFEST = "manifest";

    private final Path home;
    private final Path files;
    private final Set<String> names;
    /** The relative paths of the files and their directories. */
    private final Set<Path> paths = new HashSet<>();
    /** Sorted, so that each directory precedes its subdirectories. */
    private final Set<String> directories = new TreeSet<>();

    StoredVersion(Path home, Collection<String> names) {
        this.home = home;
        this.files = home.resolve("files");
        this.names = new HashSet<>(names);
        for (String name : names) {
            paths.add(FileNames.toPath(name));
            directories.addAll(FileNames.parents(name));
        }
        directories.forEach(name -> paths.add(FileNames.toPath(name)));
    }

    /** Reads a version. Without a manifest, it counts as empty. */
    static StoredVersion read(Path home) throws IOException {
        String manifest = isSealed(home) ? Files.readString(home.resolve(MANIFEST)) : "";
        return new StoredVersion(home, manifest.isEmpty() ? List.of() : List.of(manifest.split("\0", -1)));
    }

    static boolean isSealed(Path home) {
        return !Files.notExists(home.resolve(MANIFEST));
    }

    Path home() {
        return home;
    }

    Path files() {
        return files;
    }

    Set<Path> topLevel() {
        return paths.stream().filter(path -> path.getNameCount() == 1).collect(Collectors.toSet());
    }

    /**
     * Writes and flushes the files. They get their names only after the slow part, so that a program that walks the directory
     * meanwhile, or after a crash, does not take them for its configuration. Those that are unchanged in {@code base} keep their
     * modification time. They are not hard links, which cron rejects, and whose watchers would miss the switch.
     */
    void write(FileSet wanted, @Nullable StoredVersion base) throws IOException {
        PrivateFiles.createDirectory(home);
        List<Path> parts = new ArrayList<>();
        for (Map.Entry<String, KeyValue> file : wanted.files().entrySet()) {
            Path part = home.resolve(Integer.toString(parts.size()));
            parts.add(part);
            PrivateFiles.create(part, file.getValue().value());
            FileTime unchangedSince = base == null
                    ? null
                    : base.timeOf(file.getKey(), file.getValue().value());
            if (unchangedSince != null) {
                Files.setLastModifiedTime(part, unchangedSince);
            }
        }
        PrivateFiles.flushAll(parts);
        List<Path> created = new ArrayList<>(List.of(files));
        directories.forEach(name -> created.add(resolve(name)));
        for (Path directory : created) {
            PrivateFiles.createDirectory(directory);
        }
        Iterator<Path> nextPart = parts.iterator();
        for (String name : wanted.files().keySet()) {
            Renames.atomically(nextPart.next(), resolve(name));
        }
        PrivateFiles.flushAll(created);
    }

    /** Reads the files that still exist. */
    Map<String, ByteBuffer> contents() {
        Map<String, ByteBuffer> contents = new HashMap<>();
        for (String name : names) {
            try {
                contents.put(name, ByteBuffer.wrap(Files.readAllBytes(resolve(name))));
            } catch (IOException unreadable) {
                // The service cannot read it either.
            }
        }
        return contents;
    }

    void seal() throws IOException {
        PrivateFiles.writeAtomically(home, MANIFEST, String.join("\0", names));
    }

    /** Compares the files on disk, so that a manual edit counts as a difference. */
    boolean has(FileSet wanted) {
        return names.size() == wanted.files().size()
                && wanted.files().entrySet().stream()
                        .allMatch(file -> timeOf(file.getKey(), file.getValue().value()) != null);
    }

    /** Returns the modification time of a file, or null unless it has this content. */
    private @Nullable FileTime timeOf(String name, ByteBuffer content) {
        if (!names.contains(name)) {
            return null;
        }
        Path file = resolve(name);
        try {
            BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS);
            boolean isSame = found.isRegularFile()
                    && found.size() == content.remaining()
                    && ByteBuffer.wrap(Files.readAllBytes(file)).equals(content);
            return isSame ? found.lastModifiedTime() : null;
        } catch (IOException unreadable) {
            return null;
        }
    }

    /** Returns the relative path of a file that another program has put into a subdirectory, or null if there is none. */
    @Nullable
    Path foreignFile() throws IOException {
        for (String name : directories) {
            Path directory = FileNames.toPath(name);
            try (DirectoryStream<Path> children = Files.newDirectoryStream(files.resolve(directory))) {
                for (Path child : children) {
                    Path path = directory.resolve(child.getFileName());
                    if (!paths.contains(path)) {
                        return path;
                    }
                }
            } catch (NoSuchFileException deleted) {
                // The next version restores it.
            }
        }
        return null;
    }

    /**
     * Deletes the files, except for foreign ones and the directories that contain them. Returns whether a program may have
     * seen them, which includes an earlier deletion that was interrupted.
     */
    boolean deleteFiles() throws IOException {
        boolean isSealed = isSealed(home);
        return PrivateFiles.deleteTree(
                        files,
                        path -> !isSealed
                                || path.equals(files)
                                || paths.contains(path.subpath(files.getNameCount(), path.getNameCount())))
                || (isSealed && Files.notExists(files));
    }

    /** Deletes the rest, unless foreign files remain. */
    void deleteHome() throws IOException {
        if (Files.notExists(files)) {
            var _ = PrivateFiles.deleteTree(home, path -> true);
        }
    }

    private Path resolve(String name) {
        return files.resolve(FileNames.toPath(name));
    }
}
