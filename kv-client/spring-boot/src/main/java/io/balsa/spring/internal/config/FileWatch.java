package io.balsa.spring.internal.config;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.balsa.client.BalsaClient;
import io.balsa.client.Change;
import io.balsa.client.Changes;
import io.balsa.client.KeyValue;
import io.balsa.client.NotAppliedException;
import io.balsa.client.WatchListener;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Follows the files of all imports. It uses one watch instead of a cache per prefix, which would split a transaction
 * that spans imports, and could not distinguish deleted files from an empty cluster. While the marker of an
 * incomplete push exists, it publishes nothing. Thread-safe.
 */
final class FileWatch implements WatchListener {
    private static final long DENIED_RETRY_SECONDS = 5;
    private static final int MARKER_CHARACTERS_MAX = 200;

    /**
     * The files at one revision.
     *
     * @param deleted the keys whose deletion was observed, as opposed to those that a new listing lacks
     */
    record Snapshot(long revision, Map<String, KeyValue> files, Set<String> deleted) {}

    private final BalsaClient client;
    private final Selection selection;
    private final ScheduledExecutorService timer;
    private final CountDownLatch responded = new CountDownLatch(1);

    private volatile Runnable listener = () -> {};
    private final AtomicReference<@Nullable Snapshot> pending = new AtomicReference<>();
    private volatile boolean isClosed;

    /** Why no files can be read. Like the next field, only this class writes it. */
    volatile @Nullable String outage = "no server has responded";
    /** Describes the push whose marker holds back the files. */
    volatile @Nullable String incomplete;

    // Accessed only by the watch's calls, which never overlap.
    private final Map<String, KeyValue> files = new HashMap<>();
    private final Set<String> deleted = new HashSet<>();
    /** The prefix of each incomplete push, by the key of its marker. */
    private final SortedMap<String, String> markers = new TreeMap<>();

    private boolean isListing;

    /** Starts the watch, which ends with the client. */
    FileWatch(BalsaClient client, Selection selection, ScheduledExecutorService timer) {
        this.client = client;
        this.selection = selection;
        this.timer = timer;
        open();
    }

    /** Waits for complete files or a denial. */
    void await(Duration deadline) {
        try {
            var _ = responded.await(NANOSECONDS.convert(deadline), NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while importing the configuration", interrupted);
        }
    }

    private void open() {
        if (!isClosed) {
            reset(0);
            var _ = client.watchAsync(selection.watched().initial(), this);
        }
    }

    /** Ends the retries after a denial. */
    void close() {
        isClosed = true;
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

    @Override
    public void reset(long revision) {
        markers.clear();
        files.clear();
        deleted.clear();
        isListing = true;
    }

    @Override
    public void changed(Changes changes) {
        boolean isRelevant = false;
        for (Change change : changes.changes()) {
            String key = change.key().text();
            if (key != null && selection.markers.contains(key)) {
                isRelevant = true;
                change.now().ifPresentOrElse(marker -> markers.put(key, printable(marker)), () -> markers.remove(key));
            } else if (key != null && selection.files.contains(key)) {
                isRelevant = true;
                if (files.compute(key, (_, old) -> change.now().orElse(null)) == null) {
                    deleted.add(key);
                }
            }
        }
        if (isRelevant && !isListing) {
            publish(changes.revision());
        }
    }

    private static String printable(KeyValue marker) {
        String text = new String(marker.valueBytes(), StandardCharsets.UTF_8);
        return text.substring(0, Math.min(text.length(), MARKER_CHARACTERS_MAX)).replaceAll("\\p{C}", "?");
    }

    @Override
    public void progress(long revision) {
        if (isListing || outage != null) {
            publish(revision);
            isListing = false;
        }
    }

    private void publish(long revision) {
        outage = null;
        if (markers.isEmpty()) {
            pending.set(new Snapshot(revision, Map.copyOf(files), Set.copyOf(deleted)));
            incomplete = null;
            responded.countDown();
        } else {
            incomplete = "a push or rollback of '" + markers.get(markers.firstKey()) + "' is incomplete";
        }
        listener.run();
    }

    @Override
    public void disconnected(String reason) {
        outage = reason;
        listener.run();
    }

    @Override
    public void refused(NotAppliedException reason) {
        outage = String.valueOf(reason.getMessage());
        responded.countDown();
        disconnected(outage);
        var _ = timer.schedule(this::open, DENIED_RETRY_SECONDS, SECONDS);
    }
}
