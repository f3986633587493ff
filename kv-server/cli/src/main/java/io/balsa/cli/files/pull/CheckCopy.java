package io.balsa.cli.files.pull;

import io.balsa.cli.files.FileNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A temporary copy of a version, for the check. If possible, it lies outside the pulled directory, where the service cannot find it.
 * A note in the directory's state lets the next start delete it after a kill.
 */
final class CheckCopy implements AutoCloseable {
    private static final String NOTE = "checking";
    private static final String PREFIX = "balsa-check-";
    /** Lets the group read, and passes it on to new files. */
    private static final int GROUP_MODE = 02750;

    private static final int PASSES_GROUP_ON = 02000;
    private static final int GROUP_ENTERS = 010;
    private static final int OTHERS_ENTER = 01;

    private final Path state;
    private final Path files;

    private CheckCopy(Path state, Path files) {
        this.state = state;
        this.files = files;
    }

    /** Tries several places, because a container's root file system is often read-only. */
    static CheckCopy create(Path root, Map<String, ByteBuffer> contents) throws IOException {
        return create(
                root, contents, System.getenv("TMPDIR"), List.of(System.getProperty("java.io.tmpdir"), "/dev/shm"));
    }

    /**
     * Uses the first place that works, or the directory's state as a last resort.
     *
     * @param chosen the user's choice, which selects the state if it lies in the directory: the check may see nothing else
     */
    static CheckCopy create(Path root, Map<String, ByteBuffer> contents, @Nullable String chosen, List<String> defaults)
            throws IOException {
        Path state = root.resolve(FileNames.STATE);
        List<String> places = Stream.concat(Stream.ofNullable(chosen), defaults.stream())
                .filter(place -> !place.isEmpty())
                .toList();
        for (String place : places) {
            try {
                Path parent = Path.of(place).toRealPath();
                if (!parent.startsWith(root)) {
                    return new CheckCopy(state, Files.createTempDirectory(parent, PREFIX)).fill(contents);
                } else if (place.equals(chosen)) {
                    break;
                }
            } catch (IOException unusable) {
                // It is missing, read-only or full, or this user cannot give the copy the directory's group.
            }
        }
        Path files = state.resolve(PREFIX + UUID.randomUUID());
        PrivateFiles.createDirectory(files); // Inherits the group, as the pulled files do.
        return new CheckCopy(state, files).fill(contents);
    }

    private CheckCopy fill(Map<String, ByteBuffer> contents) throws IOException {
        try {
            Files.writeString(state.resolve(NOTE), files.toString());
            if (!files.startsWith(state)) {
                shareWithGroup();
            }
            for (Map.Entry<String, ByteBuffer> file : contents.entrySet()) {
                Path path = files.resolve(FileNames.toPath(file.getKey()));
                PrivateFiles.createDirectories(Objects.requireNonNull(path.getParent()));
                PrivateFiles.create(path, file.getValue().duplicate());
            }
            return this;
        } catch (IOException failure) {
            close();
            throw failure;
        }
    }

    /**
     * Gives the copy the group of the pulled files, if it can read them, because a check may run as the service's user.
     *
     * @throws IOException if this user is not a member of a group for which the directory was prepared
     */
    private void shareWithGroup() throws IOException {
        try {
            Object group = Files.getAttribute(state, "unix:gid");
            if (canEnterState(group)) {
                Files.setAttribute(files, "unix:gid", group);
                Files.setAttribute(files, "unix:mode", GROUP_MODE);
            }
        } catch (IOException notAMember) {
            if (((Integer) Files.getAttribute(state, "unix:mode") & PASSES_GROUP_ON) != 0) {
                throw notAMember;
            }
        }
    }

    /** A directory that passes on its group was prepared for it. Its members may own a parent, so that does not count. */
    private boolean canEnterState(Object group) throws IOException {
        for (Path path = state; path != null; path = path.getParent()) {
            int mode = (Integer) Files.getAttribute(path, "unix:mode");
            boolean hasGroup = group.equals(Files.getAttribute(path, "unix:gid"));
            if ((mode & (hasGroup ? GROUP_ENTERS : OTHERS_ENTER)) == 0) {
                return false;
            }
            if (hasGroup && (mode & PASSES_GROUP_ON) != 0 && path.equals(state.getParent())) {
                return true;
            }
        }
        return true;
    }

    /** Deletes the copy of a process that was killed during its check. */
    static void deleteAbandoned(Path state) throws IOException {
        Path note = state.resolve(NOTE);
        if (Files.exists(note)) {
            Path files = Path.of(Files.readString(note).replace("\0", ""));
            if (String.valueOf(files.getFileName()).startsWith(PREFIX)) {
                new CheckCopy(state, files).close();
            }
            Files.deleteIfExists(note);
        }
    }

    Path files() {
        return files;
    }

    @Override
    public void close() throws IOException {
        try {
            var _ = PrivateFiles.deleteTree(files, path -> true);
        } catch (IOException foreign) {
            // The check has left files of another user. That must not block a change.
        }
        Files.deleteIfExists(state.resolve(NOTE));
    }
}
