package io.balsa.client;

import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.RequestTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Which keys a watch is about, and where it begins: at the call of {@link BalsaClient#watch}, unless {@link #initial} or {@link #from} says
 * otherwise. Immutable: each method returns a changed copy.
 */
public final class Watched {
    /** Names and values of parameters in the request. */
    private record Selector(String name, @Nullable Key key) {}

    private final List<Selector> selectors;
    private final boolean initial;
    private final long from;

    private Watched(List<Selector> selectors, boolean initial, long from) {
        this.selectors = selectors;
        this.initial = initial;
        this.from = from;
    }

    /** The keys that begin with {@code prefix}; every key when it is empty. */
    public static Watched prefix(String prefix) {
        return Objects.requireNonNull(prefix, "prefix is null").isEmpty()
                ? new Watched(List.of(new Selector("prefix", null)), false, -1)
                : prefix(Key.of(prefix));
    }

    /** The keys that begin with {@code prefix}. */
    public static Watched prefix(Key prefix) {
        return new Watched(
                List.of(new Selector("prefix", Objects.requireNonNull(prefix, "prefix is null"))), false, -1);
    }

    public static Watched key(String key) {
        return key(Key.of(key));
    }

    public static Watched key(Key key) {
        return new Watched(List.of(new Selector("key", Objects.requireNonNull(key, "key is null"))), false, -1);
    }

    /** Who holds a lock. Its changes say only that there is one. */
    static Watched lock(String name) {
        return new Watched(List.of(new Selector("lock", Key.of(name))), false, -1);
    }

    /** The keys of this one and those of {@code other}, of which nothing else counts. The servers take 16 keys and prefixes in all. */
    public Watched and(Watched other) {
        List<Selector> both = new ArrayList<>(selectors);
        both.addAll(other.selectors);
        return new Watched(List.copyOf(both), initial, from);
    }

    /**
     * First tells the keys that are there, and tells them all again where changes were lost. So whoever puts what he is told into a map
     * has a copy.
     */
    public Watched initial() {
        return new Watched(selectors, true, from);
    }

    /**
     * Begins with the changes of this revision. If the servers no longer know them all, the watch begins with {@link
     * WatchListener#reset}. Together with {@link #initial} the present keys are told only then.
     */
    public Watched from(long revision) {
        if (revision < 1) {
            throw new IllegalArgumentException("a revision is at least 1; got " + revision);
        }
        return new Watched(selectors, initial, revision);
    }

    boolean isInitial() {
        return initial;
    }

    /** -1: none was given. */
    long first() {
        return from;
    }

    /** @param next the first revision that is wanted; -1: none in particular */
    HttpTransport.Request request(long next) {
        RequestTarget target = RequestTarget.path("/v1/watch");
        for (Selector selector : selectors) {
            // An empty prefix, of all keys, has no Key.
            target.with(selector.name, selector.key == null ? new byte[0] : selector.key.bytes());
        }
        target.with("from", (Object) (next < 0 ? null : next)).flag("initial", initial);
        return new HttpTransport.Request(
                "GET", target.toString(), Map.of("Accept", "application/x-ndjson"), HttpTransport.Request.NO_BODY);
    }

    /** For people, not for programs. */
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
