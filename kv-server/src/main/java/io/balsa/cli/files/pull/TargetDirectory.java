package io.balsa.cli.files.pull;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.balsa.cli.files.FileNames;
import io.balsa.platform.FileModes;
import io.balsa.platform.Renames;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A directory whose files all change with the rename of one link, like a ConfigMap volume of the kubelet:
 *
 * <pre>
 * app.conf → ..data/app.conf    one link for each top-level file or directory
 * ..data → ..balsa/7/files
 * ..balsa/6, ..balsa/7          the previous and the current {@link StoredVersion}
 * </pre>
 *
 * <p>New links are created before the switch, and obsolete ones are deleted after it. Meanwhile they are broken, so each
 * file appears or disappears exactly at the switch.
 */
final class TargetDirectory implements AutoCloseable {
    private static final Path DATA = Path.of(FileNames.DATA);
    private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,17}");
    private static final Pattern DATA_TARGET =
            Pattern.compile(Pattern.quote(FileNames.STATE) + "/(" + NUMBER + ")/files");

    private final Path root;
    private final Path state;
    private final FileChannel lockFile;

    private @Nullable StoredVersion current;

    private TargetDirectory(Path root) throws IOException {
        this.root = root;
        this.state = root.resolve(FileNames.STATE);
        if (!Files.isDirectory(state, NOFOLLOW_LINKS)) {
            DurableFiles.createDirectory(state);
        }
        Path lock = state.resolve("lock");
        lockFile = FileChannel.open(
                lock,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                FileModes.initial(lock, "rw-------"));
    }

    /** Opens or creates the directory, excludes other pulls, and removes the remains of an interrupted switch. */
    static TargetDirectory open(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            Files.createDirectories(path, FileModes.initial(path, "rwxr-xr-x"));
        }
        TargetDirectory directory = new TargetDirectory(path.toRealPath());
        try {
            if (directory.lockFile.tryLock() == null) {
                throw new IOException("another 'balsa pull' is using " + path);
            }
            Path home = directory.linkedVersion();
            directory.current = home == null ? null : StoredVersion.read(home);
            directory.cleanUp();
            return directory;
        } catch (IOException failure) {
            directory.close();
            throw failure;
        }
    }

    private @Nullable Path linkedVersion() throws IOException {
        Path link = root.resolve(DATA);
        if (Files.notExists(link, NOFOLLOW_LINKS)) {
            return null;
        }
        Matcher target = DATA_TARGET.matcher(
                Files.isSymbolicLink(link) ? Files.readSymbolicLink(link).toString() : "");
        if (!target.matches()) {
            throw foreign(DATA);
        }
        return state.resolve(target.group(1));
    }

    Path root() {
        return root;
    }

    Path state() {
        return state;
    }

    boolean hasFiles() {
        return current != null && !current.topLevel().isEmpty();
    }

    boolean has(FileSet wanted) {
        return current != null
                && current.has(wanted)
                && Files.exists(root.resolve(DATA))
                && current.topLevel().stream().allMatch(this::isOwnLink);
    }

    /** Writes a version that is not yet visible. Unless it is switched to, {@link #cleanUp} deletes it. */
    StoredVersion stage(FileSet wanted) throws IOException {
        NavigableSet<Long> numbers = numbers();
        long number = Math.max(currentNumber(), numbers.isEmpty() ? 0 : numbers.last()) + 1;
        StoredVersion next = new StoredVersion(home(number), wanted.files().keySet());
        var unused = missingLinks(next); // Reports a conflict before this host delays others.
        next.write(wanted, current);
        return next;
    }

    void switchTo(StoredVersion next) throws IOException {
        List<Path> missing = missingLinks(next);
        next.seal();
        Path link = state.resolve("next");
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, root.relativize(next.files()));
        DurableFiles.flush(state);
        for (Path name : missing) {
            Files.createSymbolicLink(root.resolve(name), DATA.resolve(name));
        }
        if (!missing.isEmpty()) {
            DurableFiles.flush(root);
        }
        Renames.atomically(link, root.resolve(DATA));
        current = next;
        deleteObsoleteLinks();
        DurableFiles.flush(root);
    }

    /** Returns the links to create for a version. Throws if the switch would replace or hide a foreign file. */
    private List<Path> missingLinks(StoredVersion next) throws IOException {
        Path hidden = linkedVersion() == null || current == null ? null : current.foreignFile();
        if (hidden != null) {
            throw foreign(hidden);
        }
        List<Path> missing =
                next.topLevel().stream().filter(name -> !isOwnLink(name)).toList();
        for (Path name : missing) {
            if (Files.exists(root.resolve(name), NOFOLLOW_LINKS)) {
                throw foreign(name);
            }
        }
        return missing;
    }

    private IOException foreign(Path name) {
        return new IOException(
                "cannot switch, because 'balsa pull' did not create " + root.resolve(name) + "; move it away");
    }

    private boolean isOwnLink(Path name) {
        try {
            return Files.readSymbolicLink(root.resolve(name)).equals(DATA.resolve(name));
        } catch (IOException notALink) {
            return false;
        }
    }

    /** Deletes all versions except the current one and its predecessor, which a program may still be reading. */
    void cleanUp() throws IOException {
        deleteObsoleteLinks();
        boolean hasPredecessor = false;
        for (long number : numbers().descendingSet()) {
            if (!hasPredecessor && number < currentNumber() && StoredVersion.isSealed(home(number))) {
                hasPredecessor = true;
            } else if (number != currentNumber()) {
                StoredVersion.read(home(number)).delete();
            }
        }
    }

    private void deleteObsoleteLinks() throws IOException {
        Set<Path> needed = current == null ? Set.of() : current.topLevel();
        try (DirectoryStream<Path> children = Files.newDirectoryStream(root)) {
            for (Path child : children) {
                if (!needed.contains(child.getFileName()) && isOwnLink(child.getFileName())) {
                    Files.delete(child);
                }
            }
        }
    }

    private NavigableSet<Long> numbers() throws IOException {
        try (Stream<Path> children = Files.list(state)) {
            return children.map(child -> child.getFileName().toString())
                    .filter(NUMBER.asMatchPredicate())
                    .map(Long::valueOf)
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private long currentNumber() {
        return current == null ? 0 : Long.parseLong(current.home().getFileName().toString());
    }

    private Path home(long number) {
        return state.resolve(Long.toString(number));
    }

    @Override
    public void close() throws IOException {
        lockFile.close();
    }
}
