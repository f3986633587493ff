package io.balsa.client.internal.watch;

import io.balsa.client.Change;
import io.balsa.client.Changes;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Watch;
import io.balsa.client.WatchListener;
import io.balsa.client.internal.protocol.LockChange;
import io.balsa.client.internal.routing.Cluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** One watch of {@link SharedWatches}, whose lock guards it. Its topics never change. */
final class SharedStream implements WatchListener {
    /** A stream that has delivered this many changes for nobody is replaced. */
    private static final int UNWANTED_CHANGES_MAX = 100;

    /** Whether the stream delivers changes. It leaves the first phase, and enters the last, for good. */
    enum Phase {
        /** It has not listed its topics yet. */
        STARTING,
        LIVE,
        /** It is reconnecting. */
        DOWN,
        /** The servers have rejected it. */
        DENIED
    }

    final List<Subscription.Topic> topics;
    /** Its events are valid only until this cluster is replaced. */
    final Cluster cluster;

    volatile Phase phase = Phase.STARTING;
    /** See {@link Subscription#isFailing}. */
    volatile boolean isFailing;

    /** When the stream was opened or denied, or was last live or excused by an outage. */
    long sinceNanos;

    /** Why all servers have failed since the stream was last live, or null if it may only be slow. */
    @Nullable
    String failure;

    private final SharedWatches owner;
    private @Nullable Watch watch;
    /** The entries of the listing that is in progress, or null if there is none. */
    private @Nullable Map<WatchRequest.Selector, @Nullable KeyValue> listed = new HashMap<>();

    private int unwantedChanges;

    SharedStream(SharedWatches owner, List<Subscription.Topic> topics, Cluster cluster, boolean isFailing) {
        this.topics = List.copyOf(topics);
        this.owner = owner;
        this.cluster = cluster;
        this.sinceNanos = owner.nowNanos();
        this.isFailing = isFailing;
    }

    /** Opens the watch, unless that has been done. */
    void open(Watches watches) {
        if (watch == null) {
            var selectors = topics.stream().map(topic -> topic.selector).toList();
            watch = watches.open(new WatchRequest(selectors, true, -1, false, false), this, () -> {});
        }
    }

    void close() {
        if (watch != null) {
            watch.close();
        }
    }

    /** Returns the topics that this stream serves, and that have a subscription. */
    List<Subscription.Topic> usedTopics() {
        return topics.stream().filter(this::isUsed).toList();
    }

    boolean isUsed(Subscription.Topic topic) {
        return equals(topic.stream) && !topic.subscriptions.isEmpty();
    }

    /** Wakes every subscription, which also repairs a wake-up that an internal error has dropped. */
    void wakeAll() {
        usedTopics().forEach(topic -> topic.subscriptions.values().forEach(Subscription::wake));
    }

    /** Returns whether a new stream would serve its subscriptions better. */
    boolean isOutdated() {
        return cluster.isReplaced() || unwantedChanges > UNWANTED_CHANGES_MAX;
    }

    @Override
    public void changed(Changes changes) {
        synchronized (owner) {
            for (Change change : changes.changes()) {
                boolean isLock = LockChange.is(change);
                WatchRequest.Selector selector = new WatchRequest.Selector(isLock ? "lock" : "key", change.key());
                KeyValue entry = change.now().orElse(null);
                if (listed != null) {
                    listed.put(selector, entry);
                    continue;
                }
                boolean isWanted = false;
                for (Subscription.Topic topic : topics) {
                    if (topic.selector.covers(selector) && equals(topic.stream)) {
                        topic.entries.compute(change.key(), (_, _) -> entry);
                        topic.see(cluster, changes.revision(), entry);
                        topic.wake(entry == null ? 0 : entry.lease());
                        isWanted |= !topic.subscriptions.isEmpty();
                    }
                }
                unwantedChanges += isWanted ? 0 : 1;
            }
            if (listed == null && phase != Phase.LIVE) {
                becomeLive();
            }
        }
    }

    @Override
    public void reset(long revision) {
        synchronized (owner) {
            listed = new HashMap<>();
        }
    }

    @Override
    public void progress(long revision) {
        synchronized (owner) {
            for (Subscription.Topic topic : topics) {
                if (listed != null && equals(topic.stream)) {
                    topic.entries = covered(topic.selector, listed);
                    topic.see(cluster, revision, listed.get(topic.selector));
                }
            }
            listed = null;
            becomeLive();
        }
    }

    private static Map<Key, KeyValue> covered(
            WatchRequest.Selector selector, Map<WatchRequest.Selector, @Nullable KeyValue> listing) {
        Map<Key, KeyValue> entries = new ConcurrentHashMap<>();
        listing.forEach((name, entry) -> {
            if (entry != null && selector.covers(name)) {
                entries.put(entry.key(), entry);
            }
        });
        return entries;
    }

    private void becomeLive() {
        phase = Phase.LIVE;
        isFailing = false;
        failure = null;
        wakeAll();
        owner.streamWorks();
    }

    @Override
    public void disconnected(String reason) {
        synchronized (owner) {
            failure = reason;
            if (phase == Phase.STARTING) {
                owner.markFailing(this); // Its own retries cause a backoff, which would otherwise excuse it.
            } else if (phase == Phase.LIVE) {
                phase = Phase.DOWN;
                sinceNanos = owner.nowNanos();
            }
        }
    }

    @Override
    public void refused(NotAppliedException reason) {
        owner.denied(this, reason);
    }
}
