package io.balsa.client;

import io.balsa.client.internal.watch.WatchRequest;
import java.util.Objects;

/**
 * Selects the keys and the starting point of a watch. By default, a watch reports the changes made after
 * {@link BalsaClient#watch} returns. Instances are immutable, and each modifier returns a copy.
 */
public final class Watched {
    final WatchRequest request;

    private Watched(WatchRequest request) {
        this.request = request;
    }

    /**
     * Selects the keys with a prefix. An empty string selects all keys.
     *
     * @param prefix the key prefix
     * @return the selection
     */
    public static Watched prefix(String prefix) {
        return new Watched(WatchRequest.prefix(Objects.requireNonNull(prefix, "prefix is null")));
    }

    /**
     * Selects the keys with a prefix.
     *
     * @param prefix the key prefix
     * @return the selection
     * @see #prefix(String)
     */
    public static Watched prefix(Key prefix) {
        return new Watched(WatchRequest.prefix(Objects.requireNonNull(prefix, "prefix is null")));
    }

    /**
     * Selects a single key.
     *
     * @param key the key
     * @return the selection
     */
    public static Watched key(String key) {
        return key(Key.of(key));
    }

    /**
     * Selects a single key.
     *
     * @param key the key
     * @return the selection
     */
    public static Watched key(Key key) {
        return new Watched(WatchRequest.key(Objects.requireNonNull(key, "key is null")));
    }

    /**
     * Combines two selections. A watch can have up to 64 keys and prefixes.
     *
     * @param other the keys to add; its starting point and other modifiers are ignored
     * @return the combined selection
     */
    public Watched and(Watched other) {
        return new Watched(request.and(other.request));
    }

    /**
     * Delivers the existing keys first, and again after each call of the listener's own {@link WatchListener#reset}
     * method. This lets a listener maintain a complete copy of the keys.
     *
     * @return the modified copy
     */
    public Watched initial() {
        return new Watched(request.initial());
    }

    /**
     * Starts the watch at a revision. If that revision has been compacted, the watch begins with the listener's own
     * {@link WatchListener#reset} method, or {@linkplain Watch#failed fails} if it has none. In combination with {@link #initial}, the existing keys are delivered only after a
     * reset.
     *
     * @param revision the first revision to deliver
     * @return the modified copy
     * @throws IllegalArgumentException if the revision is less than 1
     */
    public Watched from(long revision) {
        if (revision < 1) {
            throw new IllegalArgumentException("a revision must be at least 1; got " + revision);
        }
        return new Watched(request.from(revision));
    }

    /**
     * Adds the {@linkplain Change#previous previous entry} to each change. This requires {@link History} to be on.
     * Otherwise, the watch stops with {@link WatchListener#refused} and the code {@code history_off}.
     *
     * @return the modified copy
     */
    public Watched withPrevious() {
        return new Watched(request.withPrevious());
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return request.toString();
    }
}
