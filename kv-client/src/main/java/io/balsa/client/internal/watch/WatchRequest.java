package io.balsa.client.internal.watch;

import io.balsa.client.Key;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.RequestTarget;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The keys and the starting point of a watch.
 *
 * @param isInitial whether the existing keys are delivered first
 * @param first the starting revision, or -1 for none
 * @param hasPrevious whether each change includes the previous entry
 * @param hasPages whether the existing keys may arrive in pages, which is faster, but delays the first of them
 */
public record WatchRequest(
        List<Selector> selectors, boolean isInitial, long first, boolean hasPrevious, boolean hasPages) {
    /** A query parameter that selects a key, prefix or lock. */
    record Selector(String name, @Nullable Key key) {
        /** Returns whether this selects the key or lock of {@code other}. */
        boolean covers(Selector other) {
            if (!name.equals(other.name.equals("key") ? "prefix" : "lockPrefix") || other.key == null) {
                return equals(other);
            }
            byte[] prefix = key == null ? new byte[0] : key.bytes();
            int mismatch = Arrays.mismatch(prefix, other.key.bytes());
            return mismatch < 0 || mismatch == prefix.length;
        }
    }

    /** Selects the keys with a prefix, or all keys if it is empty. */
    public static WatchRequest prefix(String prefix) {
        return of("prefix", prefix.isEmpty() ? null : Key.of(prefix));
    }

    public static WatchRequest prefix(Key prefix) {
        return of("prefix", prefix);
    }

    public static WatchRequest key(Key key) {
        return of("key", key);
    }

    /** Selects the holder of a lock. Its events are {@code LockChange}s. */
    public static WatchRequest lock(String name) {
        return of("lock", Key.of(name));
    }

    /** Selects the holders of the locks with a prefix, or of all locks if it is empty. */
    public static WatchRequest lockPrefix(String prefix) {
        return of("lockPrefix", prefix.isEmpty() ? null : Key.of(prefix));
    }

    private static WatchRequest of(String selector, @Nullable Key key) {
        return new WatchRequest(List.of(new Selector(selector, key)), false, -1, false, false);
    }

    /** Adds the keys of {@code other}, and ignores its other settings. */
    public WatchRequest and(WatchRequest other) {
        List<Selector> both = new ArrayList<>(selectors);
        both.addAll(other.selectors);
        return new WatchRequest(List.copyOf(both), isInitial, first, hasPrevious, hasPages);
    }

    public WatchRequest initial() {
        return new WatchRequest(selectors, true, first, hasPrevious, hasPages);
    }

    public WatchRequest initialInPages() {
        return new WatchRequest(selectors, true, first, hasPrevious, true);
    }

    public WatchRequest from(long revision) {
        return new WatchRequest(selectors, isInitial, revision, hasPrevious, hasPages);
    }

    WatchRequest fromNow() {
        return from(-1);
    }

    public WatchRequest withPrevious() {
        return new WatchRequest(selectors, isInitial, first, true, hasPages);
    }

    /** Builds the watch request, starting at revision {@code next}, or without a starting revision if that is -1. */
    HttpTransport.Request request(long next) {
        RequestTarget target = RequestTarget.path("/v1/watch");
        for (Selector selector : selectors) {
            // The empty prefix is stored as null, because a Key cannot be empty.
            target.with(selector.name, selector.key == null ? new byte[0] : selector.key.bytes());
        }
        target.with("from", (Object) (next < 0 ? null : next))
                .flag("initial", isInitial)
                .flag("previous", hasPrevious);
        HttpTransport.Request request = Operation.getRequest(target)
                .with(Map.of("Accept", "application/x-ndjson", "Watch-Heartbeat", "true", "Raft-Topology", "true"));
        return hasPages ? request.with(Map.of("Watch-Pages", "true")) : request;
    }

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
