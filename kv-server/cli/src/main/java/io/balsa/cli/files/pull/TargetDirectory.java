package io.balsa.cli.files.pull;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.balsa.base.platform.FileModes;
import io.balsa.base.platform.Renames;
import io.balsa.cli.files.FileNames;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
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
 * ..balsa/7                     the current {@link StoredVersion}
 * </pre>
 *
 * <p>The top-level links are created and deleted after the switch, so a watcher can read a new file as soon as its link appears.
 * If a kill comes between the two, the next start completes the links.
 *
 * <p>A program that walks the directory also finds every other version in it. A new one is therefore written only for an
 * immediate switch, and the old one is deleted after a short grace period for its readers (ADR 46).
 */
final class TargetDirectory implements AutoCloseable {
    private static final Path DATA = Path.of(FileNames.DATA);
    private static final String LOCK = "lock";
    private static final String NEXT = "next";
    private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,17}");
    private static final Pattern DATA_TARGET =
            Pattern.compile(Pattern.quote(FileNames.STATE) + "/(" + NUMBER + ")/files");

    private final Path givenPath;
    private final Path root;
    private final Path state;
    private final Duration grace;
    private final FileChannel lockFile;
    private final @Nullable Object lockFileKey;
    /** The {@link System#nanoTime} at which the grace period of each replaced version ends, by the version's home. */
    private final Map<Path, Long> retired = new HashMap<>();

    private @Nullable StoredVersion current;

    private TargetDirectory(Path path, Duration grace) throws IOException {
        this.givenPath = path.toAbsolutePath().normalize();
        this.root = path.toRealPath();
        this.grace = grace;
        this.state = root.resolve(FileNames.STATE);
        if (!Files.isDirectory(state, NOFOLLOW_LINKS)) {
            PrivateFiles.createDirectory(state);
        }
        Path lock = state.resolve(LOCK);
        lockFile = FileChannel.open(
                lock,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                FileModes.initial(lock, "rw-------"));
        lockFileKey = fileKey(lock);
    }

    /** Opens or creates the directory, excludes other pulls, and completes or removes an interrupted switch. */
    static TargetDirectory open(Path path, Duration grace) throws IOException {
        if (!Files.isDirectory(path)) {
            Files.createDirectories(path, FileModes.initial(path, "rwxr-xr-x"));
        }
        TargetDirectory directory = new TargetDirectory(path, grace);
        try {
            if (directory.lockFile.tryLock() == null) {
                throw new IOException("another 'balsa pull' is using " + path);
            }
            Path home = directory.linkedVersion();
            directory.current = home == null ? null : StoredVersion.read(home);
            directory.recover();
            return directory;
        } catch (IOException failure) {
            directory.close();
            throw failure;
        }
    }

    private void recover() throws IOException {
        CheckCopy.deleteAbandoned(state);
        for (long number : numbers()) {
            if (number < currentNumber() && StoredVersion.isSealed(home(number))) {
                Instant switched = Files.getLastModifiedTime(root.resolve(DATA), NOFOLLOW_LINKS)
                        .toInstant();
                Duration age = Duration.between(switched, Instant.now()).abs();
                retire(home(number), age.compareTo(grace) < 0 ? grace.minus(age) : Duration.ZERO);
            }
        }
        settle();
    }

    private static @Nullable Object fileKey(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    /** Returns whether the directory was deleted or replaced, so that its lock no longer excludes other pulls. */
    boolean isLost() {
        try {
            return !Objects.equals(lockFileKey, fileKey(state.resolve(LOCK)));
        } catch (IOException failure) {
            return failure instanceof NoSuchFileException;
        }
    }

    /** Throws rather than create the directory again, without the owner and mode that the service needs. */
    void requireNotLost() throws IOException {
        if (isLost()) {
            throw new IOException(
                    root + " was deleted or replaced; check its group and mode, and start this pull again");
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

    /** Returns the absolute path under which the user knows the directory, which may contain links. */
    Path givenPath() {
        return givenPath;
    }

    @Nullable
    StoredVersion current() {
        return current;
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

    /** Throws if the switch to these files would replace or hide a foreign file. */
    void requireNoConflict(FileSet wanted) throws IOException {
        Path hidden = linkedVersion() == null || current == null ? null : current.foreignFile();
        if (hidden != null) {
            throw foreign(hidden);
        }
        for (Path name : new StoredVersion(state, wanted.files().keySet()).topLevel()) {
            if (!isOwnLink(name) && Files.exists(root.resolve(name), NOFOLLOW_LINKS)) {
                throw foreign(name);
            }
        }
    }

    /** Writes the files and switches to them. Even after a failure, {@link #current} is the version in use. */
    void switchTo(FileSet wanted) throws IOException {
        requireNotLost();
        NavigableSet<Long> numbers = numbers();
        long number = Math.max(currentNumber(), numbers.isEmpty() ? 0 : numbers.last()) + 1;
        StoredVersion next = new StoredVersion(home(number), wanted.files().keySet());
        next.write(wanted, current);
        requireNoConflict(wanted);
        next.seal();
        Renames.atomically(prepareLink(next), root.resolve(DATA));
        if (current != null) {
            retire(current.home(), grace);
        }
        current = next;
        createMissingLinks();
        deleteObsoleteLinks();
        PrivateFiles.flush(root);
    }

    private Path prepareLink(StoredVersion version) throws IOException {
        Path link = state.resolve(NEXT);
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, root.relativize(version.files()));
        PrivateFiles.flush(state);
        return link;
    }

    private void retire(Path home, Duration time) {
        retired.put(home, System.nanoTime() + time.toNanos());
    }

    private IOException foreign(Path name) {
        return new IOException(
                "cannot switch, because 'balsa pull' did not create " + root.resolve(name) + "; move it away");
    }

    private boolean isOwnLink(Path name) {
        return isLink(root.resolve(name), DATA.resolve(name));
    }

    private static boolean isLink(Path link, Path target) {
        try {
            return Files.readSymbolicLink(link).equals(target);
        } catch (IOException notALink) {
            return false;
        }
    }

    /** Returns the nanoseconds until {@link #cleanUp} can delete a replaced version, or -1 if there is none. */
    long graceNanos() {
        long now = System.nanoTime();
        return retired.values().stream()
                .mapToLong(end -> Math.max(0, end - now))
                .min()
                .orElse(-1);
    }

    /** Waits for all grace periods, and leaves only the current version. */
    void settle() throws IOException {
        cleanUp();
        while (!retired.isEmpty() && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(graceNanos());
            cleanUp();
        }
    }

    /** Completes the links, and deletes the versions that are neither current nor in their grace period. */
    void cleanUp() throws IOException {
        long now = System.nanoTime();
        retired.values().removeIf(end -> end - now <= 0);
        if (isLost()) {
            return;
        }
        deleteObsoleteLinks();
        try {
            for (long number : numbers()) {
                if (number != currentNumber() && !retired.containsKey(home(number))) {
                    StoredVersion version = StoredVersion.read(home(number));
                    if (version.deleteFiles() && current != null) {
                        var _ = prepareLink(current); // After a kill, the next start finds it and announces.
                    }
                    version.deleteHome();
                }
            }
        } finally {
            announce();
        }
        createMissingLinks(); // On a full disk, this needs the space of the deleted versions.
    }

    /**
     * Replaces {@code ..data} with an equal link, if one is prepared, to notify the programs that watch only the top level. Those
     * that walk the whole directory have found both versions at the switch, and must read it again. A later deletion could fail that walk.
     */
    private void announce() throws IOException {
        Path link = state.resolve(NEXT);
        if (current != null
                && isLink(link, root.relativize(current.files()))
                && Files.isSymbolicLink(root.resolve(DATA))) {
            Renames.atomically(link, root.resolve(DATA));
        }
    }

    private void createMissingLinks() throws IOException {
        for (Path name : current == null ? Set.<Path>of() : current.topLevel()) {
            Path target = DATA.resolve(name);
            if (Files.notExists(root.resolve(name), NOFOLLOW_LINKS) && Files.exists(root.resolve(target))) {
                Files.createSymbolicLink(root.resolve(name), target);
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
