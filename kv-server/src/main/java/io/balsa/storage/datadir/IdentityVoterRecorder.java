package io.balsa.storage.datadir;

import io.balsa.node.StorageException;
import io.balsa.node.VoterRecorder;
import io.balsa.raft.Membership;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records the voters in the data directory's identity file. That takes two flushes, on a thread of their own, while the
 * Raft thread sends and writes its log.
 */
public final class IdentityVoterRecorder implements VoterRecorder {
    private final DataDirectory directory;
    private final Consumer<StorageException> onFailure;

    /** Set by the Raft thread; awaited by whoever closes the store, too. */
    private volatile @Nullable CompletableFuture<Void> writing;

    /** @param onFailure told, on the writing thread, of a disk that takes no more: the server may do without the note */
    public IdentityVoterRecorder(DataDirectory directory, Consumer<StorageException> onFailure) {
        this.directory = directory;
        this.onFailure = onFailure;
    }

    @Override
    public void note(Membership membership) {
        awaitNoted(); // The last one must be the last on the disk.
        if (directory.mustNote(membership)) {
            writing = CompletableFuture.runAsync(() -> write(membership), IdentityVoterRecorder::start);
        }
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "balsa-voters");
        thread.setDaemon(true);
        thread.start();
    }

    private void write(Membership membership) {
        try {
            directory.noteVoters(membership);
        } catch (StorageException failure) {
            onFailure.accept(failure);
        }
    }

    @Override
    public void awaitNoted() {
        CompletableFuture<Void> last = writing;
        if (last != null) {
            last.join();
            writing = null;
        }
    }
}
