package io.balsa.storage;

import io.balsa.base.platform.Platform;
import io.balsa.kv.State;
import io.balsa.kv.machine.StateRecords;
import io.balsa.node.CorruptStoreException;
import io.balsa.node.Snapshots;
import io.balsa.node.Storage;
import io.balsa.node.StorageException;
import io.balsa.node.VoterRecorder;
import io.balsa.raft.EntryId;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Membership;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import io.balsa.storage.datadir.DamageRules;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.datadir.IdentityVoterRecorder;
import io.balsa.storage.datadir.IncompleteMarker;
import io.balsa.storage.datadir.OpenFile;
import io.balsa.storage.datadir.QuarantinedStore;
import io.balsa.storage.datadir.UnreadableFileException;
import io.balsa.storage.lmdb.FileBlocks;
import io.balsa.storage.log.LmdbLog;
import io.balsa.storage.log.TailFile;
import io.balsa.storage.snapshot.SnapshotDecoder;
import io.balsa.storage.state.BufferedState;
import io.balsa.storage.state.LmdbSnapshots;
import io.balsa.storage.state.SnapshotObserver;
import io.balsa.storage.state.SnapshotWriter;
import io.balsa.storage.state.StoredState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a server keeps on disk: its data directory with the log, the state and snapshots, and the disk space
 * check. These parts are opened, closed and abandoned together.
 */
public final class Store implements AutoCloseable {
    /**
     * The sizes of LMDB's memory maps in bytes, which limit the size of each file. They reserve only address space, unless the
     * system {@linkplain Platform#allocatesMaps allocates them}.
     */
    public record MapBytes(long log, long state) {
        public static final MapBytes DEFAULT = Platform.CURRENT.allocatesMaps()
                ? new MapBytes(256 << 20, 1 << 30)
                : new MapBytes(LmdbLog.MAP_BYTES_DEFAULT, BufferedState.MAP_BYTES_DEFAULT);

        /** The journal, the reserve, the write-ahead log and the small files. */
        private static final long OTHER_FILES_MIB = 24;

        /** The log must hold the overwrites of two checkpoints, each of up to eight memtables. */
        private static final int TABLES_PER_MAP = 32;

        /** Returns allocated maps with which a directory stays within {@code diskMib}, even while it receives a snapshot. */
        public static MapBytes within(long diskMib) {
            long bytes = ((diskMib - OTHER_FILES_MIB) / 3) << 20;
            return new MapBytes(bytes, bytes);
        }

        /** Returns the defaults, or the sizes that the directory's server used if its files show larger ones. */
        private static MapBytes of(DataDirectory directory) {
            return new MapBytes(
                    Math.max(
                            DEFAULT.log,
                            FileBlocks.allocatedBytes(directory.log().resolve(StoredState.FILE))),
                    Math.max(
                            DEFAULT.state,
                            FileBlocks.allocatedBytes(directory.state().resolve(StoredState.FILE))));
        }

        private long tableBytes() {
            return Math.min(BufferedState.TABLE_BYTES_DEFAULT, Math.min(log, state) / TABLES_PER_MAP);
        }
    }

    /**
     * The settings of a store.
     *
     * @param scrub whether to verify all stored data before opening it
     * @param space the quota and the minimum free space
     * @param snapshotBytesPerSecond the combined rate limit for sending snapshots to all followers
     * @param writeBufferBytes the off-heap memory for large values that await a checkpoint; reduced to suit the maps
     */
    public record Config(
            boolean scrub,
            MapBytes mapBytes,
            DiskSpace.Limits space,
            long snapshotBytesPerSecond,
            long writeBufferBytes) {
        /** Both files grow to several times the write buffer, and a full map halts the server. */
        private static final int BUFFERS_PER_MAP = 16;

        public Config {
            writeBufferBytes = Math.min(writeBufferBytes, Math.min(mapBytes.log(), mapBytes.state()) / BUFFERS_PER_MAP);
        }
    }

    /** The corrupt stores that were quarantined in {@code directory}, oldest first. */
    public record QuarantinedStores(Path directory, List<QuarantinedStore> stores) {
        public long bytes() {
            return stores.stream().mapToLong(QuarantinedStore::bytes).sum();
        }
    }

    private static final long READ_BYTES = 1 << 20;

    private final DataDirectory directory;
    private final LmdbLog log;
    private final BufferedState state;
    private final Config config;
    private final DiskSpace space;
    private final IdentityVoterRecorder voterRecorder;
    private @Nullable LmdbSnapshots snapshots;

    private Store(DataDirectory directory, LmdbLog log, BufferedState state, Config config, StoreObserver observer) {
        this.directory = directory;
        this.log = log;
        this.state = state;
        this.config = config;
        this.space = new DiskSpace(directory, log, state, config.space());
        this.voterRecorder = new IdentityVoterRecorder(directory, observer::votersNotRecorded);
    }

    /**
     * Opens a server's store, and creates it at the first start.
     *
     * @throws io.balsa.node.CorruptStoreException if stored data is corrupt; see {@link #quarantine}
     * @throws io.balsa.node.StorageException if the store is in use or belongs to another server, or the disk fails
     */
    public static Store open(
            Path path, @Nullable String clusterId, NodeId node, Config config, StoreObserver observer) {
        IncompleteMarker.check(path);
        try {
            return open(DataDirectory.open(path, clusterId, node), config, observer);
        } catch (UnreadableFileException unreadable) {
            throw new StorageException(
                    unreadable.getMessage() + " Check the disk, then restart the server. If the error persists, the"
                            + " other files may be intact. " + DamageRules.advice(path),
                    unreadable);
        }
    }

    /** Opens the store of a locked directory for a tool. Closing the store closes the directory. */
    public static Store openOffline(DataDirectory directory) {
        Config config = new Config(false, MapBytes.of(directory), new DiskSpace.Limits(Long.MAX_VALUE, 0), 1, 0);
        return open(directory, config, StoreObserver.NONE);
    }

    public static Store openNew(Path path, String clusterId, NodeId node) {
        return openOffline(DataDirectory.open(path, clusterId, node));
    }

    private static Store open(DataDirectory directory, Config config, StoreObserver observer) {
        LmdbLog log = null;
        BufferedState state = null;
        try {
            DamageRules.checkFiles(directory);
            DamageRules.checkNotDiverged(directory.path());
            if (config.scrub()) {
                observer.scrubbed(Scrub.run(directory));
            }
            log = LmdbLog.open(directory, config.mapBytes().log(), observer);
            state = BufferedState.open(
                    directory,
                    config.mapBytes().state(),
                    config.mapBytes().tableBytes(),
                    config.writeBufferBytes(),
                    observer);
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
            } catch (Exception another) { // Continue closing the remaining parts.
                failure.addSuppressed(another);
            }
        }
    }

    /**
     * Quarantines the corrupt store in {@code path} and leaves an empty one; see {@link DataDirectory#quarantine}. The
     * store must not be open.
     */
    public static QuarantinedStores quarantine(
            Path path, @Nullable String clusterId, NodeId node, String reason, Instant now) {
        if (Files.notExists(path)) { // Opening it would create an empty one.
            throw new StorageException(reason + " The data directory " + path + " was moved or deleted.");
        }
        try (DataDirectory directory = DataDirectory.open(path, clusterId, node)) {
            directory.quarantine(reason, now);
            return new QuarantinedStores(directory.path(), directory.quarantinedStores());
        }
    }

    /** Returns the data directory, which identifies the cluster and server that own this store. */
    public DataDirectory directory() {
        return directory;
    }

    /**
     * Returns the files that must stay in place. Call it right after opening the store.
     *
     * @param configured the path by which the next start finds the directory, possibly through symbolic links
     */
    public List<OpenFile> openFiles(Path configured) {
        return List.of(
                directory.identityFile(),
                new OpenFile(configured.resolve("log/data.mdb")),
                new OpenFile(configured.resolve("log/tail")),
                state.openFile());
    }

    /** Returns the actual sizes of the maps. Call it right after opening the store. */
    public MapBytes mapBytes() {
        return new MapBytes(log.mapBytes(), state.mapBytes());
    }

    public Storage log() {
        return log;
    }

    public State state() {
        return state;
    }

    /** Returns the size of the log on disk. Thread-safe. */
    public long logBytes() {
        return log.usedBytes();
    }

    /** Returns the size of the state on disk. Thread-safe. */
    public long stateBytes() {
        return state.usedBytes();
    }

    public DiskSpace space() {
        return space;
    }

    public VoterRecorder voterRecorder() {
        return voterRecorder;
    }

    public QuarantinedStores quarantinedStores() {
        return new QuarantinedStores(directory.path(), directory.quarantinedStores());
    }

    /**
     * Completes any snapshot installation that a crash interrupted, and starts the snapshot threads. Call only once.
     *
     * @param outcomes supplies the receiver of task results; not called until there is a result
     * @param onFailure called if a task fails fatally, in which case the server must halt
     */
    public Snapshots openSnapshots(
            Supplier<Snapshots.Outcomes> outcomes, Consumer<Throwable> onFailure, SnapshotObserver observer) {
        checkSameCluster(); // First, because another cluster's snapshot must not reset this server's log.
        checkLogContinuesState();
        log.recordCluster(directory::committedClusterUuid);
        LmdbSnapshots opened = new LmdbSnapshots(
                state,
                space.snapshotSpace(),
                config.mapBytes().state(),
                config.snapshotBytesPerSecond(),
                outcomes,
                onFailure,
                observer);
        snapshots = opened;
        return opened;
    }

    /** Throws {@link StorageException} if the log or the state belongs to another cluster. */
    private void checkSameCluster() {
        int logTag = log.clusterTag();
        long index = log.lastCompacted().index();
        while (logTag == 0 && index < log.last().index()) {
            for (LogEntry entry : log.read(index + 1, log.last().index(), READ_BYTES)) {
                logTag = ClusterCheck.logTag(logTag, entry);
                index = entry.index();
            }
        }
        Membership membership = ClusterCheck.membership(state.get(StateRecords.membershipKey()));
        ClusterCheck check =
                new ClusterCheck(directory.path(), directory.committedClusterUuid(), membership.clusterUuid(), logTag);
        String problem = check.stateProblem() != null ? check.stateProblem() : check.logProblem();
        if (problem != null) {
            throw new StorageException(problem + " " + DamageRules.advice(directory.path()));
        }
    }

    /** Makes the next write remove the old cluster's mark from the log, for a recovery. */
    public void leaveCluster() {
        log.recordCluster(() -> "");
    }

    /** Opens a backup stream; see {@link LmdbSnapshots#openBackup}. Requires {@link #openSnapshots}. Thread-safe. */
    public LmdbSnapshots.@Nullable Backup openBackup() {
        return Objects.requireNonNull(snapshots).openBackup();
    }

    /**
     * Restores a backup from {@link #openBackup} into this new store, which must not be used concurrently.
     *
     * @param last the ID that the backup's last included entry has in the new cluster
     * @param chunks the backup's chunks, in their original order
     * @throws SnapshotDecoder.RefusedException if a chunk is corrupt, which leaves the store unusable
     */
    public void restore(EntryId last, Chunks chunks) throws IOException, SnapshotDecoder.RefusedException {
        Path incoming = directory.incomingState();
        long offset = 0;
        SnapshotWriter writer = null;
        try {
            while (writer == null || !chunks.isDone()) {
                ByteBuffer chunk = chunks.next();
                Message.InstallSnapshot message =
                        new Message.InstallSnapshot(last.term(), 1, last, offset, chunk, chunks.isDone());
                if (writer == null) {
                    writer = new SnapshotWriter(
                            message, incoming, config.mapBytes().state(), System.nanoTime());
                }
                writer.add(message);
                offset += chunk.remaining();
            }
            state.replaceBy(incoming.resolve(StoredState.FILE), last, writer.contents());
        } finally {
            if (writer != null) {
                writer.close();
            }
        }
        finishInstall();
    }

    /** Resets the log if a crash occurred after a snapshot replaced the state but before the log was reset. */
    public void finishInstall() {
        log.finishInstall(state.installed());
    }

    /**
     * Completes a snapshot installation that a crash interrupted, and compares the files with each other.
     *
     * @throws CorruptStoreException if the log or the state has lost something that was durable
     */
    void checkLogContinuesState() {
        finishInstall();
        String gap = DamageRules.gap(new DamageRules.LogRange(log.lastCompacted(), log.last()), state.lastApplied());
        if (gap != null) {
            throw new CorruptStoreException(gap);
        }
        DamageRules.checkTail(
                new TailFile(directory.log()).lastAppended(), log.hardState().currentTerm(), log.last());
    }

    /** See {@link BufferedState#requestCheckpoint}. Thread-safe. */
    public long requestCheckpoint() {
        return state.requestCheckpoint();
    }

    /** Blocks until everything applied is durable. For offline tools. */
    public void checkpoint() {
        state.checkpoint();
    }

    /** Iterates over the chunks of a snapshot. */
    public interface Chunks {
        /** Returns the next chunk. Must not be called after the last one. */
        ByteBuffer next() throws IOException;

        /** Returns whether the last chunk has been returned. */
        boolean isDone();
    }

    /** Makes {@link #close} skip its final writes, because the stored data is corrupt. Thread-safe. */
    public void abandon() {
        state.abandon();
        log.abandon();
    }

    /** Closes all parts, even if one of them fails. A second call does nothing. */
    @Override
    public void close() {
        LmdbSnapshots opened = snapshots;
        try (directory;
                log;
                state;
                opened) {
            voterRecorder.awaitRecorded(); // Finish writing the identity file before the lock is released.
        }
    }
}
