package io.balsa.client;

import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.RequestTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Selects the keys and the starting point of a watch. By default, a watch reports the changes made after
 * {@link BalsaClient#watch} returns. Instances are immutable, and each modifier returns a copy.
 */
public final class Watched {
    /** A query parameter that selects a key, prefix or lock. */
    private record Selector(String name, @Nullable Key key) {}

    private final List<Selector> selectors;
    private final boolean initial;
    private final long from;
    private final boolean previous;

    private Watched(List<Selector> selectors, boolean initial, long from, boolean previous) {
        this.selectors = selectors;
        this.initial = initial;
        this.from = from;
        this.previous = previous;
    }

    /**
     * Selects the keys with a prefix. An empty string selects all keys.
     *
     * @param prefix the key prefix
     * @return the selection
     */
    public static Watched prefix(String prefix) {
        return of("prefix", Objects.requireNonNull(prefix, "prefix is null").isEmpty() ? null : Key.of(prefix));
    }

    /**
     * Selects the keys with a prefix.
     *
     * @param prefix the key prefix
     * @return the selection
     * @see #prefix(String)
     */
    public static Watched prefix(Key prefix) {
        return of("prefix", Objects.requireNonNull(prefix, "prefix is null"));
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
        return of("key", Objects.requireNonNull(key, "key is null"));
    }

    /** Selects the holder of a lock. The events only signal that the holder has changed. */
    static Watched lock(String name) {
        return of("lock", Key.of(name));
    }

    private static Watched of(String selector, @Nullable Key key) {
        return new Watched(List.of(new Selector(selector, key)), false, -1, false);
    }

    /**
     * Combines two selections. A watch can have up to 16 keys and prefixes.
     *
     * @param other the keys to add; its starting point and other modifiers are ignored
     * @return the combined selection
     */
    public Watched and(Watched other) {
        List<Selector> both = new ArrayList<>(selectors);
        both.addAll(other.selectors);
        return new Watched(List.copyOf(both), initial, from, previous);
    }

    /**
     * Delivers the existing keys first, and again after each call of the listener's own {@link WatchListener#reset}
     * method. This lets a listener maintain a complete copy of the keys.
     *
     * @return the modified copy
     */
    public Watched initial() {
        return new Watched(selectors, true, from, previous);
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
        return new Watched(selectors, initial, revision, previous);
    }

    /**
     * Adds the {@linkplain Change#previous previous entry} to each change. This requires {@link History} to be on.
     * Otherwise, the watch stops with {@link WatchListener#refused} and the code {@code history_off}.
     *
     * @return the modified copy
     */
    public Watched withPrevious() {
        return new Watched(selectors, initial, from, true);
    }

    Watched fromNow() {
        return new Watched(selectors, initial, -1, previous);
    }

    boolean hasPrevious() {
        return previous;
    }

    boolean isInitial() {
        return initial;
    }

    /** Returns the starting revision, or -1 if none was set. */
    long first() {
        return from;
    }

    /** Builds the watch request, starting at revision {@code next}, or without a starting revision if that is -1. */
    HttpTransport.Request request(long next) {
        RequestTarget target = RequestTarget.path("/v1/watch");
        for (Selector selector : selectors) {
            // The empty prefix is stored as null, because a Key cannot be empty.
            target.with(selector.name, selector.key == null ? new byte[0] : selector.key.bytes());
        }
        target.with("from", (Object) (next < 0 ? null : next))
                .flag("initial", initial)
                .flag("previous", previous);
        return Operation.getRequest(target).with(Map.of("Accept", "application/x-ndjson", "Watch-Heartbeat", "true"));
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (Selector selector : selectors) {
            text.append(text.isEmpty() ? "" : ", ")
                    .append(selector.name)
                    .append(' ')
                    .append(selector.key == null ? "''" : selector.key);
        }
        return text.toString();
    }
}
