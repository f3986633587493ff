package io.balsa.client.internal.recipe;

import io.balsa.client.Changes;
import io.balsa.client.Consistency;
import io.balsa.client.ForbiddenException;
import io.balsa.client.Holder;
import io.balsa.client.UnauthenticatedException;
import io.balsa.client.Watch;
import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.lock.Locks;
import io.balsa.client.internal.watch.WatchRequest;
import io.balsa.client.internal.watch.WatchSession;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the holder of a lock whenever a watch reports a possible change. Listener calls never overlap. */
public final class HolderWatch implements WatchSession.ClusterListener {

    private final Locks locks;
    private final String lock;
    /** A stale read could return the previous holder. */
    private final CallOptions linearizable;

    private final Consumer<Optional<Holder>> listener;
    /** The fencing token that was last reported (0 for a free lock), or null before the first report. */
    private volatile @Nullable Long reportedFence;
    /** Completes with the watch that calls this listener, so that the listener can close it. */
    private final CompletableFuture<Watch> ownWatch = new CompletableFuture<>();

    private HolderWatch(ClientParts parts, String lock, Consumer<Optional<Holder>> listener) {
        this.locks = parts.locks();
        this.lock = lock;
        this.linearizable = parts.calls().defaults().withConsistency(Consistency.LINEARIZABLE);
        this.listener = Objects.requireNonNull(listener, "listener is null");
    }

    public static Watch open(ClientParts parts, String lock, Consumer<Optional<Holder>> listener) {
        HolderWatch holderWatch = new HolderWatch(parts, lock, listener);
        Watch watch = parts.watches().open(WatchRequest.lock(lock), holderWatch, () -> {});
        holderWatch.ownWatch.complete(watch);
        return watch;
    }

    private void readHolder() {
        Optional<Holder> holder;
        try {
            holder = locks.holder(lock, linearizable); // If this throws, the watch retries the listener call.
        } catch (UnauthenticatedException | ForbiddenException denied) {
            refused(denied);
            var _ = ownWatch.thenAccept(Watch::close);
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
