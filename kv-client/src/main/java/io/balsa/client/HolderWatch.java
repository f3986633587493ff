package io.balsa.client;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the holder of a lock whenever a watch reports a possible change. Its calls come one after the other. */
final class HolderWatch implements WatchListener {
    /** A stale read could return the holder from before the change. */
    private static final CallOption LINEARIZABLE = CallOption.consistency(Consistency.LINEARIZABLE);

    private final DistributedLock lock;
    private final Consumer<Optional<Holder>> listener;
    /** The fence that was told last; null: nothing was. */
    private @Nullable Long told;
    /** This one, once it is open. */
    private final CompletableFuture<Watch> own = new CompletableFuture<>();

    private HolderWatch(DistributedLock lock, Consumer<Optional<Holder>> listener) {
        this.lock = lock;
        this.listener = Objects.requireNonNull(listener, "listener is null");
    }

    static Watch open(DistributedLock lock, Watches home, Consumer<Optional<Holder>> listener) {
        HolderWatch asking = new HolderWatch(lock, listener);
        Watch watch = home.open(Watched.lock(lock.name()), asking, () -> {});
        asking.own.complete(watch);
        return watch;
    }

    private void ask() {
        Optional<Holder> holder;
        try {
            holder = lock.holder(LINEARIZABLE); // If no server answers, the watch calls again.
        } catch (UnauthenticatedException | ForbiddenException denied) {
            refused(denied);
            var unused = own.thenAccept(Watch::close);
            return;
        }
        long fence = holder.map(Holder::fence).orElse(0L);
        if (told == null || told != fence) {
            listener.accept(holder);
            told = fence;
        }
    }

    @Override
    public void changed(Changes changes) {
        ask();
    }

    @Override
    public void reset(long revision) {
        ask();
    }

    /** Also the first word of all. */
    @Override
    public void progress(long revision) {
        ask();
    }
}
