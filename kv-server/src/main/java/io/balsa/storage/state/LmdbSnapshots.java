package io.balsa.storage.state;

import io.balsa.base.platform.Daemons;
import io.balsa.node.Snapshots;
import io.balsa.node.StorageException;
import io.balsa.raft.Check;
import io.balsa.raft.EntryId;
import io.balsa.raft.Message;
import io.balsa.raft.SnapshotChunk;
import io.balsa.raft.SnapshotTask;
import io.balsa.raft.SnapshotTransferId;
import io.balsa.storage.snapshot.SnapshotDecoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.LmdbException;

/**
 * Sends snapshots of the last checkpoint to followers, with one read transaction per transfer, and receives snapshots
 * from the leader. One thread sends and another receives. Only {@link #install} waits for either, for at most one
 * chunk.
 *
 * <p>An open read transaction prevents LMDB from reusing freed pages. A transfer is therefore aborted if no chunk is
 * requested for a minute, or if a checkpoint needs the space ({@link PageReclaimer}). Its duration is not limited.
 */
public final class LmdbSnapshots implements Snapshots, AutoCloseable {
    private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    /** A transfer that Raft cancels after this long without progress is reported as stalled. */
    private static final long STALLED_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);

    private static final long CHECK_INTERVAL_SECONDS = 5;
    /**
     * The delay before reporting that a received snapshot could not be stored, so that disk space may be freed before
     * the leader retries.
     */
    private static final long RETRY_SECONDS = 5;

    private static final long STOP_SECONDS_MAX = 10;
    /** The transfer ID for backups, which no leader ever uses. */
    private static final SnapshotTransferId BACKUP_TRANSFER = new SnapshotTransferId(0, 0);

    private final BufferedState state;
    private final Path incoming;
    private final SnapshotSpace space;
    private final long mapBytes;
    private final long bytesPerSecond;
    private final Supplier<Outcomes> outcomes;
    private final Consumer<Throwable> onFailure;
    private final SnapshotObserver observer;
    private final ScheduledExecutorService sender = thread("balsa-snapshot-sender");
    private final ScheduledExecutorService receiver = thread("balsa-snapshot-receiver");

    /** The outgoing transfers that have been started and not cancelled. */
    private final Set<SnapshotTransferId> activeTransfers = new ConcurrentSkipListSet<>();

    /**
     * The snapshots that are open for reading. Reads from LMDB also synchronize on this map, because installing a
     * snapshot replaces the LMDB environment.
     */
    private final Map<SnapshotTransferId, SnapshotReader> readers = new TreeMap<>();

    /** The backup in progress, or null. Guarded by {@link #readers}. */
    private @Nullable Backup backup;

    /** The earliest time at which the rate limit allows reading the next chunk. Used only by the Raft thread. */
    private long nextReadNanos = System.nanoTime();

    /** The snapshot that is being received, or null. Used only by the receiver thread. */
    private @Nullable SnapshotWriter writer;

    /** The last transfer that could not be stored, whose remaining chunks are ignored. Used only by the receiver thread. */
    private @Nullable SnapshotTransferId failed;

    /** The last completely received snapshot, until it is installed. */
    private final AtomicReference<@Nullable SnapshotWriter> received = new AtomicReference<>();

    /**
     * @param mapBytes the size of the state's memory map
     * @param bytesPerSecond the combined rate limit for all transfers to followers
     * @param outcomes supplies the receiver of task results; not called until there is a result
     * @param onFailure called if a task fails fatally, in which case the server must halt
     */
    public LmdbSnapshots(
            BufferedState state,
            SnapshotSpace space,
            long mapBytes,
            long bytesPerSecond,
            Supplier<Outcomes> outcomes,
            Consumer<Throwable> onFailure,
            SnapshotObserver observer) {
        this.state = state;
        this.space = space;
        this.incoming = space.directory();
        this.mapBytes = mapBytes;
        this.bytesPerSecond = bytesPerSecond;
        this.outcomes = outcomes;
        this.onFailure = onFailure;
        this.observer = observer;
        var _ = sender.scheduleWithFixedDelay(
                guarded(() -> abortStalled(System.nanoTime())),
                CHECK_INTERVAL_SECONDS,
                CHECK_INTERVAL_SECONDS,
                TimeUnit.SECONDS);
        var unusedToo = receiver.scheduleWithFixedDelay(
                guarded(this::discardIfStalled), IDLE_NANOS_MAX, IDLE_NANOS_MAX, TimeUnit.NANOSECONDS);
    }

    private static ScheduledExecutorService thread(String name) {
        return Executors.newSingleThreadScheduledExecutor(Daemons.named(name));
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (Throwable failure) { // A violated invariant is an Error, and must also halt the server.
                onFailure.accept(failure);
            }
        };
    }

    @Override
    public void start(SnapshotTask task) {
        if (task instanceof SnapshotTask.Read read) {
            activeTransfers.add(read.transfer());
            long now = System.nanoTime();
            long at = Math.max(now, nextReadNanos);
            nextReadNanos = at + TimeUnit.SECONDS.toNanos(SnapshotReader.CHUNK_BYTES) / bytesPerSecond;
            var _ = sender.schedule(guarded(() -> read(read.transfer())), at - now, TimeUnit.NANOSECONDS);
        } else if (task instanceof SnapshotTask.EndRead end) {
            activeTransfers.remove(end.transfer());
            sender.execute(guarded(() -> end(end.transfer(), System.nanoTime())));
        } else if (task instanceof SnapshotTask.Store store) {
            receiver.execute(guarded(() -> store(store.chunk())));
        }
    }

    // The following methods send snapshots.

    private void read(SnapshotTransferId transfer) {
        SnapshotChunk chunk;
        synchronized (readers) {
            if (!activeTransfers.contains(transfer)) {
                return;
            }
            long now = System.nanoTime();
            SnapshotReader reader = readers.get(transfer);
            if (reader == null) {
                reader = state.openSnapshot(transfer, now);
                readers.put(transfer, reader);
            }
            chunk = reader.next(now);
            if (chunk == null) {
                fail(transfer, now);
                return;
            }
            if (chunk.done()) {
                readers.remove(transfer);
                reader.close();
                observer.allRead(transfer, reader.index(), reader.bytes(), now - reader.openedNanos());
            }
        }
        observer.chunkRead(transfer, chunk.index(), chunk.data().remaining());
        outcomes.get().read(chunk);
    }

    private void end(SnapshotTransferId transfer, long now) {
        synchronized (readers) {
            SnapshotReader reader = readers.remove(transfer);
            if (reader != null) {
                reader.close();
                observer.readEnded(transfer, reader.index(), reader.bytes(), whyEnded(reader, now));
            }
        }
    }

    private void fail(SnapshotTransferId transfer, long now) {
        activeTransfers.remove(transfer);
        end(transfer, now);
        outcomes.get().readFailed(transfer);
    }

    private static String whyEnded(SnapshotReader reader, long now) {
        long idleNanos = now - reader.lastReadNanos();
        return Objects.requireNonNullElse(
                reader.abortReason(),
                idleNanos < STALLED_NANOS_MIN
                        ? "the transfer was cancelled"
                        : "the transfer stalled: the receiver accepted no data for "
                                + TimeUnit.NANOSECONDS.toSeconds(idleNanos) + " s");
    }

    private static boolean isStalled(SnapshotReader reader, long now) {
        return reader.abortReason() != null || now - reader.lastReadNanos() > IDLE_NANOS_MAX;
    }

    void abortStalled(long now) {
        synchronized (readers) {
            if (backup != null && isStalled(backup.reader, now)) {
                backup.abort(whyEnded(backup.reader, now));
            }
            Map.copyOf(readers).forEach((transfer, reader) -> {
                if (isStalled(reader, now)) {
                    fail(transfer, now);
                }
            });
        }
    }

    /** Opens the last checkpoint for a backup. Returns null if another backup is in progress. Thread-safe. */
    public @Nullable Backup openBackup() {
        synchronized (readers) {
            if (backup != null) {
                return null;
            }
            Backup opened = new Backup(state.openBackup(BACKUP_TRANSFER, System.nanoTime()));
            backup = opened;
            return opened;
        }
    }

    /** A backup in progress, which is aborted for the same reasons as a transfer to a follower. Not thread-safe. */
    public final class Backup implements AutoCloseable {
        private final SnapshotReader reader;
        private boolean done;
        private @Nullable String ended;

        private Backup(SnapshotReader reader) {
            this.reader = reader;
        }

        /** Returns the index of the last log entry that the backup includes. */
        public long index() {
            return reader.index();
        }

        /** Returns the next chunk, or null after the last. Throws IllegalStateException if the backup was aborted. */
        public @Nullable ByteBuffer next() {
            reader.awaitIndexed();
            synchronized (readers) {
                if (done) {
                    return null;
                }
                SnapshotChunk chunk = reader.next(System.nanoTime());
                if (chunk == null) {
                    abort(whyEnded(reader, System.nanoTime()));
                    throw new IllegalStateException("the backup was aborted: " + ended);
                }
                done = chunk.done();
                return chunk.data();
            }
        }

        private void abort(String reason) {
            if (ended == null && !done) {
                observer.backupAborted(reader.index(), reader.bytes(), reason);
            }
            end(reason);
        }

        private void end(String reason) {
            if (ended == null) {
                ended = reason;
                reader.close();
                backup = null;
            }
        }

        @Override
        public void close() {
            synchronized (readers) {
                end("the stream was closed");
            }
        }
    }

    // The following methods receive snapshots.

    private void store(Message.InstallSnapshot chunk) {
        SnapshotTransferId transfer = chunk.transferId();
        if (chunk.offset() > 0 && transfer.equals(failed)) {
            return;
        }
        try {
            SnapshotWriter current = writerFor(chunk);
            current.add(chunk);
            observer.chunkStored(transfer, chunk.data().remaining());
            if (chunk.done()) {
                received.set(current);
                space.completed();
                writer = null;
                long nanos = System.nanoTime() - current.openedNanos();
                observer.allStored(transfer, current.lastIncluded().index(), current.records(), current.bytes(), nanos);
            }
            long offset = current.bytes();
            outcomes.get().stored(transfer, offset, chunk.done());
        } catch (SnapshotDecoder.RefusedException refused) {
            discard();
            observer.rejected(transfer, String.valueOf(refused.getMessage()));
            outcomes.get().rejected(transfer);
        } catch (StorageException | LmdbException | IOException failure) { // Not fatal: these files are not in use yet.
            failed = transfer;
            discard();
            observer.rejected(transfer, String.valueOf(failure.getMessage()));
            var _ = receiver.schedule(() -> outcomes.get().rejected(transfer), RETRY_SECONDS, TimeUnit.SECONDS);
        }
    }

    private SnapshotWriter writerFor(Message.InstallSnapshot chunk)
            throws IOException, SnapshotDecoder.RefusedException {
        if (chunk.offset() == 0) {
            discard();
            discardReceived();
            failed = null;
            space.clear();
            space.check(true);
            writer = new SnapshotWriter(chunk, incoming, mapBytes, System.nanoTime());
        }
        SnapshotWriter current = writer;
        if (current == null || !current.transfer().equals(chunk.transferId())) {
            throw new SnapshotDecoder.RefusedException("the first chunk is missing");
        }
        space.check(false);
        return current;
    }

    private void discardIfStalled() {
        if (space.idleNanos() > IDLE_NANOS_MAX) {
            discard();
        }
    }

    /** Deletes an incomplete snapshot. */
    private void discard() {
        if (writer != null) {
            writer.close();
            writer = null;
            try {
                space.clear();
            } catch (IOException failure) {
                // The next transfer or start clears the directory again, and reports a failure.
            }
        }
    }

    /** Frees the key index of a complete snapshot that was never installed. */
    private void discardReceived() {
        SnapshotWriter complete = received.getAndSet(null);
        if (complete != null) {
            complete.contents().index().free();
        }
    }

    @Override
    public void install(SnapshotTransferId transfer, EntryId lastIncluded) {
        SnapshotWriter complete = received.getAndSet(null);
        Check.that(
                complete != null
                        && complete.transfer().equals(transfer)
                        && complete.lastIncluded().equals(lastIncluded),
                "%s is incomplete",
                transfer);
        Segments.Contents contents = Objects.requireNonNull(complete).contents();
        synchronized (readers) {
            activeTransfers.clear();
            if (backup != null) {
                backup.abort("this server installed a snapshot from the leader");
            }
            readers.values().forEach(SnapshotReader::close);
            readers.clear();
            state.replaceBy(incoming.resolve(StoredState.FILE), lastIncluded, contents);
        }
    }

    /** Aborts all transfers. Must be called before the state is closed. */
    @Override
    public void close() {
        sender.shutdownNow();
        receiver.shutdownNow();
        if (ended(sender) && ended(receiver)) {
            discardReceived();
            discard();
            synchronized (readers) {
                if (backup != null) {
                    backup.end("this server is shutting down");
                }
                readers.values().forEach(SnapshotReader::close);
                readers.clear();
            }
        }
    }

    private static boolean ended(ScheduledExecutorService thread) {
        try {
            return thread.awaitTermination(STOP_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
