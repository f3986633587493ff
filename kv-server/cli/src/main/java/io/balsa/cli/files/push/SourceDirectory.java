package io.balsa.cli.files.push;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.balsa.cli.files.FileNames;
import io.balsa.cli.files.FilePrefix;
import io.balsa.cli.files.SizeLimit;
import io.balsa.cli.plan.Markers;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.port.http.keys.KeyService;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the files to push. It follows the links that stay inside the directory. */
final class SourceDirectory extends SimpleFileVisitor<Path> {
    private static final int KEY_BYTES_MAX = io.balsa.kv.Key.BYTES_MAX;
    private static final String EXCLUDE = "; --exclude can leave it out";

    private final Path root;
    private final FilePrefix prefix;
    private final Exclusions exclusions;
    /** The tracked files and the directories that lead to them, or null to read all files. */
    private final @Nullable Set<String> tracked;

    private final SizeLimit limit;
    private final SortedMap<Key, KeyValue> files = new TreeMap<>();
    /** The real name of each file that was found, which differs from its own behind a link. */
    private final Map<String, String> realNames = new HashMap<>();
    /** The real name of the directory that each link leads to, by the link's name. */
    private final Map<String, String> links = new HashMap<>();
    /** The directories in which Git applies its own rules: the root, submodules and nested repositories. */
    private final List<Path> repositories = new ArrayList<>();

    private SourceDirectory(Path root, FilePrefix prefix, Exclusions exclusions, @Nullable Set<String> tracked) {
        this.root = root;
        this.prefix = prefix;
        this.exclusions = exclusions;
        this.tracked = tracked;
        this.limit = new SizeLimit(root.toString());
    }

    /** Reads a directory. Throws if it has no files, or if one cannot be stored. */
    static SourceDirectory read(Path directory, FilePrefix prefix, Exclusions exclusions, boolean onlyTracked)
            throws IOException {
        Path root = directory.toRealPath();
        if (!Files.isDirectory(root)) {
            throw new NotDirectoryException(directory.toString());
        }
        SourceDirectory source = new SourceDirectory(root, prefix, exclusions, onlyTracked ? trackedIn(root) : null);
        Path version = volumeVersion(root);
        Files.walkFileTree(root, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, source);
        if (!Objects.equals(version, volumeVersion(root))) {
            throw new IOException(directory + " switched to another version while it was read; try again");
        }
        if (source.files.isEmpty()) {
            throw new IOException(directory + " contains no files" + (onlyTracked ? " that Git tracks" : ""));
        }
        return source;
    }

    private static Set<String> trackedIn(Path root) throws IOException {
        Set<String> names = new HashSet<>();
        for (String name : Git.tracked(root)) {
            names.add(name);
            names.addAll(FileNames.parents(name));
        }
        return names;
    }

    /** Returns the current version of a ConfigMap volume or a pulled directory, or null for another directory. */
    private static @Nullable Path volumeVersion(Path directory) throws IOException {
        Path link = directory.resolve(FileNames.DATA);
        return Files.isSymbolicLink(link) ? Files.readSymbolicLink(link) : null;
    }

    /** Returns the files in key order, as entries without revisions. */
    Collection<KeyValue> files() {
        return files.values();
    }

    /**
     * Returns the tracked paths that are neither excluded nor in the working tree, as in a sparse checkout or a submodule that is not
     * checked out. A missing directory stands for its files. A path is also listed under each link that leads to it.
     */
    SortedSet<String> absentPaths() {
        Set<String> names = new HashSet<>(tracked == null ? Set.of() : tracked);
        List.copyOf(names).forEach(name -> FileNames.parents(name).forEach(names::remove));
        SortedSet<String> absent = new TreeSet<>();
        for (String name : names) {
            Path path = root.resolve(FileNames.toPath(name));
            boolean isDirectory = Files.isDirectory(path, NOFOLLOW_LINKS);
            if (isDirectory || !Files.exists(path, NOFOLLOW_LINKS)) {
                Stream<String> linked = links.entrySet().stream()
                        .filter(link -> (name + "/").startsWith(link.getValue() + "/"))
                        .map(link ->
                                link.getKey() + name.substring(link.getValue().length()));
                Stream.concat(Stream.of(name), linked)
                        .filter(each -> !exclusions.match(each + (isDirectory ? "/" : "")))
                        .forEach(each -> absent.add(outermostMissing(each)));
            }
        }
        return absent;
    }

    private String outermostMissing(String name) {
        return FileNames.parents(name).stream()
                .filter(parent -> !Files.exists(root.resolve(FileNames.toPath(parent))))
                .findFirst()
                .orElse(name);
    }

    /**
     * Returns the keys of the files that Git ignores, whether or not they were read.
     *
     * @throws IOException if Git is missing or rejects a repository
     */
    Set<Key> ignoredByGit() throws IOException {
        Set<String> ignored = new HashSet<>();
        for (Path repository : repositories) {
            String start = repository.equals(root) ? "" : FileNames.of(root, repository) + "/";
            Git.ignored(repository).forEach(name -> ignored.add(start + name));
        }
        Set<Key> keys = new HashSet<>();
        ignored.forEach(name -> keys.add(prefix.key(name)));
        realNames.forEach((name, real) -> {
            if (ignored.contains(real)
                    || FileNames.parents(real).stream().anyMatch(parent -> ignored.contains(parent + "/"))) {
                keys.add(prefix.key(name));
            }
        });
        return keys;
    }

    /** Returns whether Git would ignore any new file here, as in a build's output. */
    boolean isIgnoredAsAWhole() throws IOException {
        return repositories.contains(root) && Git.ignoresEverything(root);
    }

    @Override
    public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) throws IOException {
        if (isSkipped(directory, true)) {
            return FileVisitResult.SKIP_SUBTREE;
        }
        boolean isReal = realPath(directory).equals(directory);
        if (Files.isSymbolicLink(directory)) {
            links.put(FileNames.lenient(root, directory), FileNames.lenient(root, realPath(directory)));
        }
        if (directory.equals(root)
                ? Git.isInRepository(root)
                : isReal && Files.exists(directory.resolve(Git.DIRECTORY))) {
            repositories.add(directory);
        }
        return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
        boolean isEmacsLock = attributes.isSymbolicLink()
                && String.valueOf(file.getFileName()).startsWith(".#");
        if (attributes.isRegularFile() && file.toRealPath().startsWith(root)) {
            realNames.put(FileNames.lenient(root, file), FileNames.lenient(root, file.toRealPath()));
        }
        if (isEmacsLock || isSkipped(file, false)) {
            return FileVisitResult.CONTINUE;
        }
        if (!attributes.isRegularFile()) {
            throw new IOException(
                    file + (attributes.isSymbolicLink() ? " is a broken link" : " is not a regular file") + EXCLUDE);
        }
        String name = FileNames.of(root, file);
        String realName = FileNames.of(root, realPath(file));
        if (tracked != null && !tracked.contains(realName)) {
            throw new IOException("the link " + file + " leads to a file that Git does not track");
        }
        Key key = prefix.key(name);
        if (key.bytes().length + Markers.SUFFIX.length() > KEY_BYTES_MAX) {
            throw new IOException("the key for " + file + " is too long: the limit is "
                    + (KEY_BYTES_MAX - Markers.SUFFIX.length()) + " bytes");
        }
        byte[] content;
        try (InputStream in = Files.newInputStream(file)) {
            content = in.readNBytes(KeyService.VALUE_BYTES_MAX + 1);
        }
        if (content.length > KeyService.VALUE_BYTES_MAX) {
            throw new IOException(
                    file + " is too large: the limit is " + (KeyService.VALUE_BYTES_MAX >> 20) + " MiB" + EXCLUDE);
        }
        limit.add(content.length);
        files.put(key, new KeyValue(key, ByteBuffer.wrap(content), 0, 0, 0, 0));
        return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
        return isSkipped(file, Files.isDirectory(file))
                ? FileVisitResult.CONTINUE
                : super.visitFileFailed(file, failure);
    }

    private boolean isSkipped(Path path, boolean isDirectory) throws IOException {
        if (path.equals(root)) {
            return false;
        }
        String last = String.valueOf(path.getFileName());
        Path parent = Objects.requireNonNull(path.getParent());
        if (last.equals(Git.DIRECTORY) || FileNames.isReserved(last)) {
            return true;
        }
        // The kubelet's versions, such as ..2026_12_26_14_00_09.123. Their files are read through the links beside
        // them.
        if (last.startsWith("..") && Files.isDirectory(path, NOFOLLOW_LINKS) && volumeVersion(parent) != null) {
            return true;
        }
        // Git tracks a link to a directory, but not the names behind it.
        return exclusions.match(FileNames.lenient(root, path) + (isDirectory ? "/" : ""))
                || (tracked != null
                        && !tracked.contains(
                                FileNames.lenient(root, parent.toRealPath().resolve(path.getFileName()))));
    }

    /** Rejects a link that leads outside, or into {@code .git}, where CI systems store their credentials. */
    private Path realPath(Path path) throws IOException {
        Path target = path.toRealPath();
        if (!target.startsWith(root)) {
            throw new IOException("the link " + path + " leads outside the directory" + EXCLUDE);
        }
        for (Path segment : root.relativize(target)) {
            if (segment.toString().equalsIgnoreCase(Git.DIRECTORY)) {
                throw new IOException("the link " + path + " leads into " + Git.DIRECTORY);
            }
        }
        return target;
    }
}
