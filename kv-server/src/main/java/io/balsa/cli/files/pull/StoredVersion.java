package io.balsa.cli.files.pull;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.balsa.cli.files.FileNames;
import io.balsa.client.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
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

    /** Writes the files. Those that are unchanged in {@code base} become hard links, which need no flush or space. */
    void write(FileSet wanted, @Nullable StoredVersion base) throws IOException {
        DurableFiles.createDirectory(home);
        DurableFiles.createDirectory(files);
        for (String directory : directories) {
            DurableFiles.createDirectory(resolve(directory));
        }
        for (Map.Entry<String, KeyValue> file : wanted.files().entrySet()) {
            String name = file.getKey();
            ByteBuffer content = file.getValue().value();
            if (base == null || !base.has(name, content) || !link(resolve(name), base.resolve(name))) {
                DurableFiles.create(resolve(name), content);
            }
        }
        for (String directory : directories) {
            DurableFiles.flush(resolve(directory));
        }
        DurableFiles.flush(files);
    }

    private static boolean link(Path link, Path existing) {
        try {
            Files.createLink(link, existing);
            return true;
        } catch (IOException unsupported) {
            return false;
        }
    }

    void seal() throws IOException {
        DurableFiles.writeAtomically(home, MANIFEST, String.join("\0", names));
    }

    /** Compares the files on disk, so that a manual edit counts as a difference. */
    boolean has(FileSet wanted) {
        return names.size() == wanted.files().size()
                && wanted.files().entrySet().stream()
                        .allMatch(file -> has(file.getKey(), file.getValue().value()));
    }

    private boolean has(String name, ByteBuffer content) {
        if (!names.contains(name)) {
            return false;
        }
        Path file = resolve(name);
        try {
            BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS);
            return found.isRegularFile()
                    && found.size() == content.remaining()
                    && ByteBuffer.wrap(Files.readAllBytes(file)).equals(content);
        } catch (IOException unreadable) {
            return false;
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

    /** Deletes this version, except for foreign files and the directories that contain them. */
    void delete() throws IOException {
        boolean isSealed = isSealed(home);
        if (isSealed) {
            deleteTree(
                    files,
                    path -> path.equals(files)
                            || paths.contains(path.subpath(files.getNameCount(), path.getNameCount())));
        }
        if (!isSealed || Files.notExists(files)) {
            deleteTree(home, path -> true);
        }
    }

    private static void deleteTree(Path path, Predicate<Path> isOwn) throws IOException {
        if (!isOwn.test(path)) {
            return;
        }
        if (Files.isDirectory(path, NOFOLLOW_LINKS)) {
            try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
                for (Path child : children) {
                    deleteTree(child, isOwn);
                }
            }
        }
        try {
            Files.deleteIfExists(path);
        } catch (DirectoryNotEmptyException hasForeignFiles) {
            // It stays until their owner has removed them.
        }
    }

    private Path resolve(String name) {
        return files.resolve(FileNames.toPath(name));
    }
}
