package io.balsa.cli.files.pull;

import io.balsa.cli.files.FileNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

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
                root,
                contents,
                Stream.of(System.getenv("TMPDIR"), System.getProperty("java.io.tmpdir"), "/dev/shm")
                        .filter(path -> path != null && !path.isEmpty())
                        .toList());
    }

    /** Uses the first of these places that works, or the directory's state as a last resort. */
    static CheckCopy create(Path root, Map<String, ByteBuffer> contents, List<String> places) throws IOException {
        Path state = root.resolve(FileNames.STATE);
        for (String place : places) {
            try {
                Path parent = Path.of(place).toRealPath();
                if (!parent.startsWith(root)) {
                    return createIn(parent, state, contents);
                }
            } catch (IOException unusable) {
                // It is missing, read-only or full.
            }
        }
        return createIn(state, state, contents);
    }

    private static CheckCopy createIn(Path parent, Path state, Map<String, ByteBuffer> contents) throws IOException {
        CheckCopy copy = new CheckCopy(state, Files.createTempDirectory(parent, PREFIX));
        try {
            Files.writeString(state.resolve(NOTE), copy.files.toString());
            copy.shareWithGroup();
            for (Map.Entry<String, ByteBuffer> file : contents.entrySet()) {
                Path path = copy.files.resolve(FileNames.toPath(file.getKey()));
                PrivateFiles.createDirectories(Objects.requireNonNull(path.getParent()));
                PrivateFiles.create(path, file.getValue().duplicate());
            }
            return copy;
        } catch (IOException failure) {
            copy.close();
            throw failure;
        }
    }

    /** Gives the copy the group of the pulled files, if it can read them, because a check may run as the service's user. */
    private void shareWithGroup() {
        try {
            Object group = Files.getAttribute(state, "unix:gid");
            if (canEnterState(group)) {
                Files.setAttribute(files, "unix:gid", group);
                Files.setAttribute(files, "unix:mode", GROUP_MODE);
            }
        } catch (IOException notAMember) {
            // The copy stays private.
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
            var unused = PrivateFiles.deleteTree(files, path -> true);
        } catch (IOException foreign) {
            // The check has left files of another user. That must not block a change.
        }
        Files.deleteIfExists(state.resolve(NOTE));
    }
}
