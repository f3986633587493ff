package io.balsa.spring.internal.config;

import io.balsa.client.BalsaClient;
import io.balsa.client.Change;
import io.balsa.client.Changes;
import io.balsa.client.KeyValue;
import io.balsa.client.NotAppliedException;
import io.balsa.client.WatchListener;
import io.balsa.client.Watched;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Follows the files of all imports. It uses one watch instead of a cache per prefix, which would split a transaction
 * that spans imports, and could not distinguish deleted files from an empty cluster. Thread-safe.
 */
final class FileWatch implements WatchListener {
    private static final long DENIED_RETRY_SECONDS = 5;

    /**
     * The files at one revision.
     *
     * @param deleted the keys whose deletion was observed, as opposed to those that a new listing lacks
     */
    record Snapshot(long revision, Map<String, KeyValue> files, Set<String> deleted) {}

    private final BalsaClient client;
    private final Watched watched;
    private final Set<String> keys;
    private final ScheduledExecutorService timer;
    private final CountDownLatch responded = new CountDownLatch(1);
    private volatile Runnable listener = () -> {};
    private final AtomicReference<@Nullable Snapshot> pending = new AtomicReference<>();
    private volatile @Nullable String outage = "no server has responded";

    // Accessed only by the watch's calls, which never overlap.
    private final Map<String, KeyValue> files = new HashMap<>();
    private final Set<String> deleted = new HashSet<>();
    private boolean isListing;

    FileWatch(BalsaClient client, Watched watched, Set<String> keys, ScheduledExecutorService timer) {
        this.client = client;
        this.watched = watched;
        this.keys = keys;
        this.timer = timer;
    }

    /** Starts the watch, which ends with the client, and waits for the files, a denial or the deadline. */
    void start(Duration deadline) throws InterruptedException {
        open();
        boolean unused = responded.await(TimeUnit.NANOSECONDS.convert(deadline), TimeUnit.NANOSECONDS);
    }

    private void open() {
        reset(0);
        var unused = client.watchAsync(watched.initial(), this);
    }

    /** Calls a listener, which must not block, now and whenever the files or the outage may have changed. */
    void subscribe(Runnable onChange) {
        listener = onChange;
        onChange.run();
    }

    /** Returns the newest snapshot, unless an earlier call has returned it. */
    Optional<Snapshot> takeChanged() {
        return Optional.ofNullable(pending.getAndSet(null));
    }

    Optional<String> outage() {
        return Optional.ofNullable(outage);
    }

    @Override
    public void reset(long revision) {
        files.clear();
        deleted.clear();
        isListing = true;
    }

    @Override
    public void changed(Changes changes) {
        boolean isRelevant = false;
        for (Change change : changes.changes()) {
            String key = change.key().text();
            if (key != null && keys.contains(key)) {
                isRelevant = true;
                if (change.now().isPresent()) {
                    files.put(key, change.now().get());
                } else {
                    files.remove(key);
                    deleted.add(key);
                }
            }
        }
        if (isRelevant && !isListing) {
            publish(changes.revision());
        }
    }

    @Override
    public void progress(long revision) {
        if (isListing || outage != null) {
            publish(revision);
            isListing = false;
        }
    }

    private void publish(long revision) {
        pending.set(new Snapshot(revision, Map.copyOf(files), Set.copyOf(deleted)));
        outage = null;
        responded.countDown();
        listener.run();
    }

    @Override
    public void disconnected(String reason) {
        outage = reason;
        listener.run();
    }

    @Override
    public void refused(NotAppliedException reason) {
        disconnected(String.valueOf(reason.getMessage()));
        responded.countDown();
        var unused = timer.schedule(this::open, DENIED_RETRY_SECONDS, TimeUnit.SECONDS);
    }
}
