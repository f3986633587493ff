package io.balsa.client;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the holder of a lock whenever a watch reports a possible change. Listener calls never overlap. */
final class HolderWatch implements WatchSession.ClusterListener {
    /** Used to read the holder, because a stale read could return the previous one. */
    private static final CallOption LINEARIZABLE = CallOption.consistency(Consistency.LINEARIZABLE);

    private final DistributedLock lock;
    private final Consumer<Optional<Holder>> listener;
    /** The fencing token that was last reported (0 for a free lock), or null before the first report. */
    private volatile @Nullable Long reportedFence;
    /** Completes with the watch that calls this listener, so that the listener can close it. */
    private final CompletableFuture<Watch> ownWatch = new CompletableFuture<>();

    private HolderWatch(DistributedLock lock, Consumer<Optional<Holder>> listener) {
        this.lock = lock;
        this.listener = Objects.requireNonNull(listener, "listener is null");
    }

    static Watch open(DistributedLock lock, Watches watches, Consumer<Optional<Holder>> listener) {
        HolderWatch holderWatch = new HolderWatch(lock, listener);
        Watch watch = watches.open(Watched.lock(lock.name()), holderWatch, () -> {});
        holderWatch.ownWatch.complete(watch);
        return watch;
    }

    private void readHolder() {
        Optional<Holder> holder;
        try {
            holder = lock.holder(LINEARIZABLE); // If this throws, the watch retries the listener call.
        } catch (UnauthenticatedException | ForbiddenException denied) {
            refused(denied);
            var unused = ownWatch.thenAccept(Watch::close);
            return;
        }
        long fence = holder.map(Holder::fence).orElse(0L);
        if (!Objects.equals(reportedFence, fence)) {
            listener.accept(holder);
            reportedFence = fence;
        }
    }

    @Override
    public void clusterReplaced() {
        reportedFence = null;
    }

    @Override
    public void changed(Changes changes) {
        readHolder();
    }

    @Override
    public void reset(long revision) {
        readHolder();
    }

    /** Reads the holder. A watch begins with a progress event, so this also reports the initial holder. */
    @Override
    public void progress(long revision) {
        readHolder();
    }
}
