package io.balsa.client.internal.watch;

import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.Listing;
import io.balsa.client.internal.routing.Cluster;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** One user's interest in a key, a prefix or a lock, which {@link SharedWatches} follows for it. Thread-safe. */
public final class Subscription implements AutoCloseable {
    /**
     * What a watch has last shown.
     *
     * @param revision a revision at which this was true
     * @param entry the key, or null if it is absent. For a lock, its lease is the holder's fencing token. For a
     *     prefix, it is of no use
     */
    public record Sighting(long revision, @Nullable KeyValue entry) {}

    /** The subscriptions of one selector. Changed under the lock of {@link SharedWatches}. */
    static final class Topic {
        final WatchRequest.Selector selector;
        /** By ID. Empty if the stream has outlasted the last one. */
        final NavigableMap<Long, Subscription> subscriptions = new TreeMap<>();
        /** Null until a stream has been opened for the topic. */
        volatile @Nullable SharedStream stream;

        /** The keys or locks that the selector covers, as of {@link #seen}. */
        volatile Map<Key, KeyValue> entries = new ConcurrentHashMap<>();

        private volatile @Nullable Seen seen;

        private record Seen(Cluster cluster, Sighting sighting) {}

        Topic(WatchRequest.Selector selector) {
            this.selector = selector;
        }

        void see(Cluster cluster, long revision, @Nullable KeyValue entry) {
            seen = new Seen(cluster, new Sighting(revision, entry));
        }

        /** Wakes the subscriptions to every change, and the one that waits for this fencing token. */
        void wake(long fence) {
            subscriptions.headMap(0L).values().forEach(Subscription::wake);
            Optional.ofNullable(subscriptions.get(fence)).ifPresent(Subscription::wake);
        }
    }

    final Topic topic;
    /** The fencing token that is waited for, or a negative number if every change is of interest. */
    final long id;

    /** The one lock that is of interest, if the topic is a prefix of locks. */
    private final @Nullable Key lock;

    private final Runnable listener;
    private final SharedWatches owner;

    Subscription(SharedWatches owner, Topic topic, long id, @Nullable Key lock, Runnable listener) {
        this.owner = owner;
        this.topic = topic;
        this.id = id;
        this.lock = lock;
        this.listener = listener;
    }

    /** Opens a stream for this subscription, unless it has one. */
    public Subscription start() {
        owner.start(topic);
        return this;
    }

    void wake() {
        listener.run();
    }

    /** Returns the latest state, or null if the current cluster has not shown one yet. */
    public @Nullable Sighting last() {
        Topic.Seen seen = topic.seen;
        if (seen == null || seen.cluster.isReplaced()) {
            return null;
        }
        return lock == null ? seen.sighting : new Sighting(seen.sighting.revision, topic.entries.get(lock));
    }

    /** Returns all keys of a prefix at one revision, in no order, or null if the current cluster has not shown them yet. */
    public @Nullable Listing listing() {
        synchronized (owner) {
            Sighting last = last();
            return last == null ? null : new Listing(last.revision, List.copyOf(topic.entries.values()).stream());
        }
    }

    /** Returns whether the watch fails although the servers respond, so that its user must ask them instead. */
    public boolean isFailing() {
        SharedStream stream = topic.stream;
        return stream != null && stream.isFailing;
    }

    @Override
    public void close() {
        owner.unsubscribe(this);
    }
}
