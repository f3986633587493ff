package io.balsa.storage;

import io.balsa.kv.State;
import io.balsa.node.SnapshotDecoder;
import io.balsa.node.Snapshots;
import io.balsa.node.Storage;
import io.balsa.node.VoterRecorder;
import io.balsa.raft.EntryId;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.datadir.IdentityVoterRecorder;
import io.balsa.storage.datadir.IncompleteMarker;
import io.balsa.storage.datadir.QuarantinedStore;
import io.balsa.storage.log.LmdbLog;
import io.balsa.storage.state.LmdbSnapshots;
import io.balsa.storage.state.LmdbState;
import io.balsa.storage.state.SnapshotObserver;
import io.balsa.storage.state.SnapshotWriter;
import io.balsa.storage.state.StoredState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All that a server keeps on its disk: its data directory with the log, the state, the snapshots that are made of it and the room
 * that is left. They are opened, closed and abandoned together.
 */
public final class Store implements AutoCloseable {
    /**
     * Address space, in bytes, which is the most that each can grow to.
     *
     * @param log of the log's environment
     * @param state of the state's
     */
    public record MapBytes(long log, long state) {
        public static final MapBytes DEFAULT = new MapBytes(LmdbLog.MAP_BYTES_DEFAULT, LmdbState.MAP_BYTES_DEFAULT);
    }

    /**
     * How a server's store is set up.
     *
     * @param scrub read and check all of it before it is opened
     * @param space what the state may take, and what must stay free
     * @param snapshotBytesPerSecond at which snapshots are sent, to all followers together
     */
    public record Config(boolean scrub, MapBytes mapBytes, DiskSpace.Limits space, long snapshotBytesPerSecond) {}

    /** The damaged stores that were set aside in {@code directory}, oldest first. */
    public record SetAsides(Path directory, List<QuarantinedStore> stores) {
        /** What they take. */
        public long bytes() {
            return stores.stream().mapToLong(QuarantinedStore::bytes).sum();
        }
    }

    private static final Config AS_IT_IS =
            new Config(false, MapBytes.DEFAULT, new DiskSpace.Limits(Long.MAX_VALUE, 0), 1);

    private final DataDirectory directory;
    private final LmdbLog log;
    private final LmdbState state;
    private final Config config;
    private final DiskSpace space;
    private final IdentityVoterRecorder voterNotes;
    private @Nullable LmdbSnapshots snapshots;

    private Store(DataDirectory directory, LmdbLog log, LmdbState state, Config config, StoreObserver observer) {
        this.directory = directory;
        this.log = log;
        this.state = state;
        this.config = config;
        this.space = new DiskSpace(directory, log, state, config.space());
        this.voterNotes = new IdentityVoterRecorder(directory, observer::votersNotNoted);
    }

    /**
     * Opens a server's store, and creates it at the first start.
     *
     * @throws io.balsa.node.CorruptStoreException when what is stored is not what was written; {@link #setAside} is for that
     * @throws io.balsa.node.StorageException when it is in use, or belongs to another server, or the disk fails
     */
    public static Store open(
            Path path, @Nullable String clusterId, NodeId node, Config config, StoreObserver observer) {
        IncompleteMarker.check(path);
        return open(DataDirectory.open(path, clusterId, node), config, observer);
    }

    /** Opens one that a server has used, whatever its cluster and node are; else as {@link #open}. */
    public static Store openExisting(Path path) {
        IncompleteMarker.RESTORE.checkAbsent(path);
        return open(DataDirectory.openExisting(path), AS_IT_IS, StoreObserver.NONE);
    }

    /** Makes one that no server has used. */
    public static Store openNew(Path path, String clusterId, NodeId node) {
        return open(DataDirectory.open(path, clusterId, node), AS_IT_IS, StoreObserver.NONE);
    }

    private static Store open(DataDirectory directory, Config config, StoreObserver observer) {
        LmdbLog log = null;
        LmdbState state = null;
        try {
            if (config.scrub()) {
                observer.scrubbed(Scrub.run(directory));
            }
            log = LmdbLog.open(directory, config.mapBytes().log(), observer);
            state = LmdbState.open(directory, config.mapBytes().state(), LmdbState.TABLE_BYTES_DEFAULT, observer);
            return new Store(directory, log, state, config, observer);
        } catch (RuntimeException | Error failure) {
            closeAfter(failure, state, log, directory);
            throw failure;
        }
    }

    private static void closeAfter(Throwable failure, @Nullable AutoCloseable... opened) {
        for (AutoCloseable part : opened) {
            try {
                if (part != null) {
                    part.close();
                }
            } catch (Exception another) { // The others must be closed all the same.
                failure.addSuppressed(another);
            }
        }
    }

    /**
     * Moves the damaged store in {@code path} out of the way, for an empty one, as {@link DataDirectory#setAside} tells. Nobody
     * may have it open.
     */
    public static SetAsides setAside(Path path, @Nullable String clusterId, NodeId node, String reason, Instant now) {
        try (DataDirectory directory = DataDirectory.open(path, clusterId, node)) {
            directory.setAside(reason, now);
            return new SetAsides(directory.path(), directory.setAsides());
        }
    }

    /** Whose store it is. */
    public DataDirectory directory() {
        return directory;
    }

    public Storage log() {
        return log;
    }

    public State state() {
        return state;
    }

    /** What the log takes on the disk. Thread-safe. */
    public long logBytes() {
        return log.usedBytes();
    }

    /** What the state takes on the disk. Thread-safe. */
    public long stateBytes() {
        return state.usedBytes();
    }

    public DiskSpace space() {
        return space;
    }

    public VoterRecorder voterNotes() {
        return voterNotes;
    }

    public SetAsides setAsides() {
        return new SetAsides(directory.path(), directory.setAsides());
    }

    /**
     * Finishes the installation of a snapshot that a crash has interrupted, and makes ready to send and receive others. Once.
     *
     * @param outcomes told what comes of the tasks; asked for only then
     * @param onFailure told when the state's disk failed: the server must halt
     */
    public Snapshots openSnapshots(
            Supplier<Snapshots.Outcomes> outcomes, Consumer<Throwable> onFailure, SnapshotObserver observer) {
        finishInstall();
        LmdbSnapshots opened = new LmdbSnapshots(
                state,
                directory,
                config.mapBytes().state(),
                config.snapshotBytesPerSecond(),
                outcomes,
                onFailure,
                observer);
        snapshots = opened;
        return opened;
    }

    /** See {@link LmdbSnapshots#openBackup}; once {@link #openSnapshots} was called. Any thread. */
    public LmdbSnapshots.@Nullable Backup openBackup() {
        return Objects.requireNonNull(snapshots).openBackup();
    }

    /**
     * Fills a new store with the state that somebody has read by {@link #openBackup}. Nobody else may use it meanwhile.
     *
     * @param last the last entry in it, as the new cluster calls that
     * @param chunks one after the other, as they were read
     * @throws SnapshotDecoder.RefusedException when they are damaged; the store is of no use then
     */
    public void fill(EntryId last, Chunks chunks) throws IOException, SnapshotDecoder.RefusedException {
        Path arriving = directory.arrivingState();
        long offset = 0;
        SnapshotWriter writer = null;
        try {
            while (writer == null || !chunks.isOver()) {
                ByteBuffer chunk = chunks.next();
                Message.InstallSnapshot message =
                        new Message.InstallSnapshot(last.term(), 1, last, offset, chunk, chunks.isOver());
                if (writer == null) {
                    writer = new SnapshotWriter(
                            message, arriving, config.mapBytes().state(), System.nanoTime());
                }
                writer.add(message);
                offset += chunk.remaining();
            }
            state.replaceBy(arriving.resolve(StoredState.FILE), last, writer.contents());
        } finally {
            if (writer != null) {
                writer.close();
            }
        }
        finishInstall();
    }

    /** Aligns the log with a snapshot that has replaced the state, in case a crash came between the two. */
    public void finishInstall() {
        log.finishInstall(state.installed());
    }

    /** Blocks until everything applied is durable. For offline tools. */
    public void checkpoint() {
        state.checkpoint();
    }

    /** What a snapshot comes in. */
    public interface Chunks {
        /** There is one. */
        ByteBuffer next() throws IOException;

        /** The last one was returned. */
        boolean isOver();
    }

    /** Has {@link #close} leave the files as they are: what is on the disk is wrong. Thread-safe. */
    public void abandon() {
        state.abandon();
        log.abandon();
    }

    /** Closes all of it, also when a part fails. Nobody may use it any more. A second call does nothing. */
    @Override
    public void close() {
        LmdbSnapshots opened = snapshots;
        try (directory;
                log;
                state;
                opened) {
            voterNotes.awaitNoted(); // The directory's next owner must not be written to.
        }
    }
}
