package io.balsa.client.internal.watch;

import io.balsa.client.Change;
import io.balsa.client.Changes;
import io.balsa.client.KeyValue;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Watch;
import io.balsa.client.WatchListener;
import io.balsa.client.internal.protocol.LockChange;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.support.TimeLimit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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

    final Map<WatchRequest.Selector, Subscription.Topic> topics = new LinkedHashMap<>();
    /** Its events are valid only until this cluster is replaced. */
    final Cluster cluster;

    volatile Phase phase = Phase.STARTING;
    /** See {@link Subscription#isFailing}. */
    volatile boolean isFailing;

    /** When the stream was opened, disconnected or denied. */
    long sinceNanos;

    /** The time that is left for the stream to become live, since the servers were seen to respond promptly; or null. */
    @Nullable
    TimeLimit grace;

    /** Why all servers have failed since the stream was last live, or null if it may only be slow. */
    @Nullable
    String failure;

    private final SharedWatches owner;
    private @Nullable Watch watch;
    /** The entries of the listing that is in progress, or null if there is none. */
    private @Nullable Map<WatchRequest.Selector, @Nullable KeyValue> listed = new HashMap<>();

    private int unwantedChanges;

    SharedStream(SharedWatches owner, Cluster cluster, long nowNanos, boolean isFailing) {
        this.owner = owner;
        this.cluster = cluster;
        this.sinceNanos = nowNanos;
        this.isFailing = isFailing;
    }

    /** Opens the watch, unless that has been done. */
    void open(Watches watches) {
        if (watch == null) {
            watch = watches.open(new WatchRequest(List.copyOf(topics.keySet()), true, -1, false), this, () -> {});
        }
    }

    void close() {
        if (watch != null) {
            watch.close();
        }
    }

    /** Returns the topics that this stream serves, and that have a subscription. */
    List<Subscription.Topic> usedTopics() {
        return topics.values().stream().filter(this::isUsed).toList();
    }

    boolean isUsed(Subscription.Topic topic) {
        return equals(topic.stream) && !topic.subscriptions.isEmpty();
    }

    List<Subscription> subscriptions() {
        return usedTopics().stream()
                .flatMap(topic -> topic.subscriptions.values().stream())
                .toList();
    }

    /** Returns whether a new stream would serve its subscriptions better. */
    boolean isOutdated() {
        return cluster.isReplaced() || unwantedChanges > UNWANTED_CHANGES_MAX;
    }

    @Override
    public void changed(Changes changes) {
        List<Subscription> affected = new ArrayList<>();
        synchronized (owner) {
            for (Change change : changes.changes()) {
                boolean isLock = LockChange.is(change);
                WatchRequest.Selector selector = new WatchRequest.Selector(isLock ? "lock" : "key", change.key());
                KeyValue entry = change.now().orElse(null);
                if (listed != null) {
                    listed.put(selector, entry);
                    continue;
                }
                boolean isWanted = show(topics.get(selector), changes.revision(), entry, affected);
                for (Subscription.Topic topic : isLock ? List.<Subscription.Topic>of() : topics.values()) {
                    if (topic.selector.isPrefixOf(change.key())) {
                        isWanted |= show(topic, changes.revision(), entry, affected);
                    }
                }
                unwantedChanges += isWanted ? 0 : 1;
            }
            if (listed == null && phase != Phase.LIVE) {
                affected.addAll(subscriptions());
                becomeLive();
            }
        }
        SharedWatches.wake(affected);
    }

    /** Records a change of a topic, and adds the subscriptions that it concerns. Returns whether the topic is in use. */
    private boolean show(
            Subscription.@Nullable Topic topic, long revision, @Nullable KeyValue entry, List<Subscription> affected) {
        if (topic == null || !equals(topic.stream)) {
            return false;
        }
        topic.see(cluster, revision, entry);
        affected.addAll(topic.subscriptions.headMap(0L).values());
        if (entry != null) {
            Optional.ofNullable(topic.subscriptions.get(entry.lease())).ifPresent(affected::add);
        }
        return !topic.subscriptions.isEmpty();
    }

    @Override
    public void reset(long revision) {
        synchronized (owner) {
            listed = new HashMap<>();
        }
    }

    /** Wakes every subscription, which also repairs a wake-up that an internal error has dropped. */
    @Override
    public void progress(long revision) {
        List<Subscription> affected;
        synchronized (owner) {
            Map<WatchRequest.Selector, @Nullable KeyValue> entries = listed;
            for (Subscription.Topic topic : entries == null ? List.<Subscription.Topic>of() : topics.values()) {
                if (equals(topic.stream)) {
                    topic.see(cluster, revision, Objects.requireNonNull(entries).get(topic.selector));
                }
            }
            listed = null;
            affected = subscriptions();
            becomeLive();
        }
        SharedWatches.wake(affected);
    }

    private void becomeLive() {
        phase = Phase.LIVE;
        isFailing = false;
        failure = null;
        grace = null;
        owner.streamWorks();
    }

    @Override
    public void disconnected(String reason) {
        synchronized (owner) {
            failure = reason;
            if (phase == Phase.LIVE) {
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
