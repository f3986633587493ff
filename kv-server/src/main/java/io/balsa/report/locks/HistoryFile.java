package io.balsa.report.locks;

import io.balsa.base.platform.AtomicFile;
import io.balsa.base.platform.Daemons;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Keeps a {@link LockHistory} across restarts. A dedicated thread replaces the file periodically and at shutdown. The
 * file is only diagnostic, so it is not flushed, and a failure to read or write it is only a warning.
 */
public final class HistoryFile implements AutoCloseable {
    private static final long SAVE_SECONDS = 10;
    private static final long CLOSE_SECONDS_MAX = 2;

    private final Path file;
    private final String directoryId;
    private final LockHistory history;
    private final LongSupplier lastApplied;
    private final Consumer<String> warnings;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("balsa-lock-history"));

    // Confined to the thread.
    private long savedChanges;
    private boolean isFailing;

    /**
     * Loads the file into an empty history, and starts saving that.
     *
     * @param lastApplied is called here and in {@link #close}, while the state machine must not be running
     */
    public HistoryFile(
            Path file, String directoryId, LockHistory history, LongSupplier lastApplied, Consumer<String> warnings) {
        this.file = file;
        this.directoryId = directoryId;
        this.history = history;
        this.lastApplied = lastApplied;
        this.warnings = warnings;
        load();
        var _ = thread.scheduleWithFixedDelay(this::saveChanges, SAVE_SECONDS, SAVE_SECONDS, TimeUnit.SECONDS);
    }

    private void load() {
        if (!Files.exists(file)) {
            return;
        }
        try (InputStream in = Files.newInputStream(file)) {
            SavedHistory saved = SavedHistory.decode(in.readNBytes(2 * LockHistory.HEAP_BYTES_MAX));
            if (saved.directoryId().equals(directoryId)) {
                history.restore(saved.contents());
                if (saved.lastApplied() < lastApplied.getAsLong()) {
                    history.replaced();
                }
            }
        } catch (IOException | RuntimeException unreadable) {
            warnings.accept("the lock history starts empty, because " + file + " cannot be read: " + unreadable);
        }
    }

    void saveChanges() {
        if (history.changes() != savedChanges) {
            save(-1);
        }
    }

    private void save(long completeUpTo) {
        try {
            long changes = history.changes();
            LockHistory.Contents contents = history.contents();
            if (contents.locks().isEmpty()) {
                Files.deleteIfExists(file);
                return;
            }
            // The names and values of locks are user data, and the directory may be world-readable.
            new AtomicFile(file, ".tmp", "rw-------", AtomicFile.Flush.NOTHING)
                    .write(new SavedHistory(directoryId, completeUpTo, contents).encode());
            savedChanges = changes;
            isFailing = false;
        } catch (IOException failure) {
            if (!isFailing) {
                warnings.accept(
                        "the lock history cannot be saved, so a restart would lose its latest entries: " + failure);
            }
            isFailing = true;
        }
    }

    /** Saves the history, and waits briefly for that. */
    @Override
    public void close() {
        long completeUpTo = lastApplied.getAsLong();
        thread.execute(() -> save(completeUpTo));
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                thread.shutdownNow();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
