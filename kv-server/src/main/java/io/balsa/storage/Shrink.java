package io.balsa.storage;

import io.balsa.base.platform.DirectoryEntries;
import io.balsa.base.platform.Platform;
import io.balsa.base.platform.Renames;
import io.balsa.node.StorageException;
import io.balsa.storage.datadir.DamageRules;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.datadir.IncompleteMarker;
import io.balsa.storage.lmdb.FileBlocks;
import io.balsa.storage.log.CommitObserver;
import io.balsa.storage.log.LmdbLog;
import io.balsa.storage.state.BufferedState;
import io.balsa.storage.state.CheckpointObserver;
import io.balsa.storage.state.SnapshotWriter;
import io.balsa.storage.state.StoredState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;

/**
 * Shrinks the files of a stopped server.
 *
 * <ol>
 *   <li>The log is replaced by a copy without the entries that the state already contains.
 *   <li>The state collects its garbage in place, and returns its free pages to the file system.
 *   <li>If the disk now has space for it, the state is replaced by its own snapshot, which has no holes.
 * </ol>
 *
 * <p>Each change is an LMDB transaction, or the rename of a complete file from {@code state.new/}, which every start
 * clears. The store is therefore valid after a crash at any point.
 */
public final class Shrink {
    private static final long COPY_MARGIN_BYTES = 16 << 20;

    /** The disk space of the log's and the state's files before and after shrinking, and the size of the live data. */
    public record Result(long bytesBefore, long bytesAfter, long liveBytes) {}

    private final DataDirectory directory;
    private final Path draft;
    private final Runnable afterStep;

    private Shrink(DataDirectory directory, Runnable afterStep) {
        this.directory = directory;
        this.draft = directory.incomingState().resolve(StoredState.FILE);
        this.afterStep = afterStep;
    }

    /**
     * Verifies and shrinks the store in a data directory.
     *
     * @throws StorageException if the store is in use or corrupt, or the disk fails
     */
    public static Result run(Path path) throws IOException {
        return run(path, () -> {});
    }

    /** @param afterStep called after each step, so that tests can simulate a crash there */
    static Result run(Path path, Runnable afterStep) throws IOException {
        if (Platform.CURRENT.allocatesMaps()) {
            throw new StorageException("shrink does not work on Windows, where each file has the size of its map;"
                    + " lower or remove --log-map-gb and --state-map-gb instead");
        }
        IncompleteMarker.check(path);
        try (DataDirectory directory = DataDirectory.openExisting(path)) {
            try {
                return new Shrink(directory, afterStep).shrink();
            } finally {
                DataDirectory.clear(directory.incomingState());
            }
        }
    }

    private Result shrink() throws IOException {
        DamageRules.checkFiles(directory);
        Scrub.run(directory);
        long bytesBefore = fileBytes();
        long liveBytes;
        try (BufferedState state = BufferedState.open(directory, CheckpointObserver.NONE)) {
            state.releaseFreePages();
            shrinkLog(state);
            state.collectGarbage();
            state.releaseFreePages();
            afterStep.run();
            liveBytes = state.liveBytes();
            long copyBytes = state.usedBytes() - state.freePageBytes();
            if (state.durableIndex() > 0 && FileBlocks.freeBytes(directory.path()) > copyBytes + COPY_MARGIN_BYTES) {
                SnapshotWriter.copy(state, directory.incomingState(), BufferedState.MAP_BYTES_DEFAULT);
            }
        }
        if (Files.exists(draft)) {
            moveDraftTo(directory.state());
        }
        return new Result(bytesBefore, fileBytes(), liveBytes);
    }

    private void shrinkLog(BufferedState state) throws IOException {
        try (LmdbLog log = LmdbLog.open(directory, CommitObserver.NONE)) {
            log.finishInstall(state.installed());
            log.copyTo(draft, state.durableIndex());
        }
        Scrub.log(directory.incomingState());
        moveDraftTo(directory.log());
    }

    private void moveDraftTo(Path environment) throws IOException {
        Path file = environment.resolve(StoredState.FILE);
        UserPrincipal owner = Files.getOwner(file);
        if (!owner.equals(Files.getOwner(draft))) {
            Files.setOwner(draft, owner); // The server could not open a file that root has created.
        }
        afterStep.run();
        Renames.atomically(draft, file);
        DirectoryEntries.flush(environment);
        afterStep.run();
    }

    private long fileBytes() {
        return FileBlocks.allocatedBytes(directory.log().resolve(StoredState.FILE))
                + FileBlocks.allocatedBytes(directory.state().resolve(StoredState.FILE));
    }
}
