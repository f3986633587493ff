package io.balsa.storage.datadir;

import io.balsa.base.platform.Daemons;
import io.balsa.node.StorageException;
import io.balsa.node.VoterRecorder;
import io.balsa.raft.Membership;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records the voters in the data directory's identity file. This takes two flushes, which run on a separate thread
 * while the Raft thread sends messages and writes its log.
 */
public final class IdentityVoterRecorder implements VoterRecorder {
    private final DataDirectory directory;
    private final Consumer<StorageException> onFailure;

    /** The write in progress, or null. The Raft thread sets it, and the thread that closes the store also awaits it. */
    private volatile @Nullable CompletableFuture<Void> writing;

    /** @param onFailure called on the writing thread if the write fails, which is not fatal for the server */
    public IdentityVoterRecorder(DataDirectory directory, Consumer<StorageException> onFailure) {
        this.directory = directory;
        this.onFailure = onFailure;
    }

    @Override
    public void recordVoters(Membership membership) {
        awaitRecorded(); // Keep the writes in order, so that the latest membership wins.
        if (directory.needsRecording(membership)) {
            writing = CompletableFuture.runAsync(() -> write(membership), task -> Daemons.start("balsa-voters", task));
        }
    }

    private void write(Membership membership) {
        try {
            directory.recordVoters(membership);
        } catch (StorageException failure) {
            onFailure.accept(failure);
        }
    }

    @Override
    public void awaitRecorded() {
        CompletableFuture<Void> last = writing;
        if (last != null) {
            last.join();
            writing = null;
        }
    }
}
