package io.balsa.storage.datadir;

import io.balsa.base.platform.DirectoryEntries;
import io.balsa.base.platform.Renames;
import io.balsa.node.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Moves a corrupt store into a subdirectory, so that the server can restart with an empty one. Nothing is deleted: the
 * subdirectory is a complete data directory, with the old identity and the reason for the quarantine.
 *
 * <pre>
 * 1  set-aside.draft/             created with a copy of the identity, and reason.txt
 * 2  identity                     replaced: new directory ID, no membership, "moving":"set-aside-20261129T150107Z"
 * 3  set-aside-20261129T150107Z/  renamed from the draft
 * 4     log/ state/ state.new/    moved there, one by one; also reason.txt, if it records divergence
 * 5  identity                     replaced: without "moving"
 * </pre>
 *
 * <p>Step 2 is the commit point. A crash before it leaves the store unchanged. After it, the directory has a new ID, so
 * its server cannot vote, and the next start completes the remaining steps before it opens anything. If the log were
 * moved first, a crash could leave an empty log under the old ID, and the server could vote twice in one term.
 */
final class Quarantine {
    static final String PREFIX = "set-aside-";
    static final String REASON = "reason.txt";

    /**
     * The maximum number of quarantined stores. Repeated corruption suggests a failing disk, and the copies fill it.
     */
    static final int STORES_MAX = 3;

    private static final String DRAFT = "set-aside.draft";
    private static final List<String> PARTS = List.of("log", "state", "state.new");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private final Path directory;
    private final Runnable afterStep;

    /** @param afterStep called after each step, so that tests can simulate a crash there */
    Quarantine(Path directory, Runnable afterStep) {
        this.directory = directory;
        this.afterStep = afterStep;
    }

    /** Quarantines the store (steps 1 to 5 of the class comment), and returns the directory's new identity. */
    Identity run(Identity identity, String reason, Instant now) throws IOException {
        checkMovable(directory, reason);
        Path draft = directory.resolve(DRAFT);
        DataDirectory.clear(draft);
        makeLinksAbsolute(draft);
        identity.writeTo(draft.resolve("identity"));
        afterStep.run();
        Directories.writeFile(
                draft.resolve(REASON),
                now + " " + identity.node() + " of cluster " + identity.clusterId() + ", data directory "
                        + identity.directoryId() + "\n" + reason + "\n");
        DirectoryEntries.flush(draft);
        DirectoryEntries.flush(directory);
        afterStep.run();
        Identity replacement = identity.withQuarantineStarted(freeName(now));
        replacement.writeTo(directory.resolve("identity"));
        afterStep.run();
        return finish(replacement);
    }

    /** Throws {@link StorageException} if step 4 would fail because a part of the store is a mount point. */
    static void checkMovable(Path directory, String reason) throws IOException {
        for (String name : PARTS) {
            Path part = directory.resolve(name);
            if (Files.isDirectory(part, LinkOption.NOFOLLOW_LINKS) && isMountPoint(part)) {
                throw new StorageException(reason + " The store cannot be quarantined because " + part
                        + " is a mount point. Nothing was changed. Mount that file system elsewhere, replace " + part
                        + " with a symbolic link to it, and try again.");
            }
        }
    }

    /**
     * Renames a file that does not exist. Linux first checks whether that crosses mounts, so this also finds a bind
     * mount, which has the device number of its parent.
     */
    private static boolean isMountPoint(Path part) throws IOException {
        String absent = UUID.randomUUID().toString();
        try {
            Renames.atomically(part.resolve(absent), part.resolveSibling(absent));
            return false;
        } catch (NoSuchFileException sameMount) {
            return false;
        } catch (AtomicMoveNotSupportedException otherMount) {
            return true;
        }
    }

    /** Replaces relative symbolic links, which would point elsewhere after step 4. */
    private void makeLinksAbsolute(Path draft) throws IOException {
        for (String name : PARTS) {
            Path part = directory.resolve(name);
            if (Files.isSymbolicLink(part) && !Files.readSymbolicLink(part).isAbsolute()) {
                Path link = Files.createSymbolicLink(draft.resolve(name), part.toRealPath());
                Renames.atomically(link, part);
            }
        }
    }

    /** Completes a quarantine that is in progress (steps 3 to 5), and returns the resulting identity. */
    Identity finish(Identity identity) throws IOException {
        String name = identity.moving();
        if (name == null) {
            return identity;
        }
        Path target = directory.resolve(name);
        if (!Files.exists(target)) {
            Renames.atomically(directory.resolve(DRAFT), target);
            DirectoryEntries.flush(directory);
            afterStep.run();
        }
        for (String part : PARTS) {
            Path source = directory.resolve(part);
            if (Files.exists(source)) {
                if (Files.exists(target.resolve(part))) {
                    throw new StorageException("cannot complete the quarantine because both " + source + " and "
                            + target.resolve(part) + " exist. Move one of them elsewhere.");
                }
                Renames.atomically(source, target.resolve(part));
                DirectoryEntries.flush(target);
                DirectoryEntries.flush(directory);
                afterStep.run();
            }
        }
        if (DamageRules.hasDiverged(directory)) {
            Renames.atomically(directory.resolve(REASON), target.resolve(REASON));
            DirectoryEntries.flush(target);
            DirectoryEntries.flush(directory);
            afterStep.run();
        }
        Identity moved = identity.withQuarantineFinished();
        moved.writeTo(directory.resolve("identity"));
        afterStep.run();
        return moved;
    }

    String freeName(Instant now) {
        String name = PREFIX + TIME.format(now);
        int suffix = 1;
        String free = name;
        while (Files.exists(directory.resolve(free))) {
            suffix++;
            free = name + "-" + suffix;
        }
        return free;
    }

    /** Returns the quarantined stores in the directory, oldest first. */
    static List<QuarantinedStore> stores(Path directory) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> stores = Files.newDirectoryStream(directory, PREFIX + "*")) {
            stores.forEach(found::add);
        }
        found.sort(null);
        List<QuarantinedStore> stores = new ArrayList<>();
        for (Path store : found) {
            stores.add(new QuarantinedStore(store.getFileName().toString(), bytes(store)));
        }
        return stores;
    }

    /** Returns the size of a file or tree, without its unreadable parts, which must not prevent a start or recovery. */
    private static long bytes(Path path) {
        if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            return path.toFile().length();
        }
        try (Stream<Path> children = Files.list(path)) {
            return children.mapToLong(Quarantine::bytes).sum();
        } catch (IOException | UncheckedIOException unreadable) {
            return 0;
        }
    }
}
