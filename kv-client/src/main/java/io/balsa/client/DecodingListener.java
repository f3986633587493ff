package io.balsa.client;

import io.balsa.client.internal.watch.NetChanges;
import java.util.ArrayList;
import java.util.List;

/**
 * Adapts a {@link TypedListener} to a watch by decoding the values. Decoding errors are reported to the listener
 * instead of being thrown, because the watch would retry an exception forever.
 */
final class DecodingListener<T> implements WatchListener, NetChanges.Adapter {
    /**
     * A listener that ignores changes. It exists so that {@link TypedListener} can call the default implementations of
     * {@link WatchListener}, which log warnings.
     */
    static final WatchListener DEFAULTS = changes -> {};

    private final Codec<T> codec;
    private final TypedListener<T> listener;

    DecodingListener(Codec<T> codec, TypedListener<T> listener) {
        this.codec = codec;
        this.listener = listener;
    }

    @Override
    public boolean hasOwnReset() {
        return NetChanges.overridesReset(listener, TypedListener.class);
    }

    @Override
    public void changed(Changes changes) {
        List<TypedChange<T>> decoded = new ArrayList<>(changes.changes().size());
        for (Change change : changes.changes()) {
            KeyValue now = change.now().orElse(null);
            if (now == null) {
                TypedChange<T> deleted = change.expired()
                        ? TypedChange.expiry(change.key(), change.revision())
                        : TypedChange.delete(change.key(), change.revision());
                decoded.add(withPrevious(deleted, change));
                continue;
            }
            TypedValue<T> value = TypedValue.of(now, codec);
            UndecodableException failure = change.failure() == null ? value.failure() : change.failure();
            if (failure == null) {
                decoded.add(withPrevious(TypedChange.put(value), change));
            } else {
                listener.undecodable(failure);
            }
        }
        if (!decoded.isEmpty()) {
            listener.changed(changes.revision(), List.copyOf(decoded));
        }
    }

    private TypedChange<T> withPrevious(TypedChange<T> typed, Change change) {
        return change.previous()
                .map(entry -> TypedValue.of(entry, codec))
                .map(typed::withPrevious)
                .orElse(typed);
    }

    @Override
    public void reset(long revision) {
        listener.reset(revision);
    }

    @Override
    public void progress(long revision) {
        listener.progress(revision);
    }

    @Override
    public void disconnected(String reason) {
        listener.disconnected(reason);
    }

    @Override
    public void refused(NotAppliedException reason) {
        listener.refused(reason);
    }
}
