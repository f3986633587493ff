package io.balsa.client.internal.watch;

import io.balsa.client.Change;
import io.balsa.client.Changes;
import io.balsa.client.Key;
import io.balsa.client.NotAppliedException;
import io.balsa.client.WatchListener;
import io.balsa.client.internal.protocol.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Bridges the gaps of a watch whose listener has no {@code reset} method. It keeps track of the existing keys, and after
 * a gap reports how they differ from a new listing. If it cannot, it throws the {@link NotAppliedException} that ends the
 * watch.
 *
 * <p>The watch must connect with {@link #firstRequest}, and call {@link #nextRequest} after each read. Used by one thread at
 * a time.
 */
public final class NetChanges implements WatchListener {

    /** The most that a watch reads of a listing that its listener has not asked for. */
    static final long LOADED_BYTES_MAX = 32 << 20;

    /** Net changes beyond this size are delivered in parts. */
    static final long PART_BYTES = 8 << 20;

    private enum State {
        /** Learning the existing keys, which the listener does not get. */
        LOADING,
        /** Loaded, and waiting for the connection that starts at the revision that the application has chosen. */
        REWINDING,
        /** Passing on changes, and the listing that the listener has asked for. */
        FOLLOWING,
        /** Comparing the listing after a gap with the known keys. */
        RELOADING,
        /** Passing on changes without knowing the keys, so that a gap ends the watch. */
        UNTRACKED
    }

    private final WatchRequest what;
    private final WatchListener listener;
    private final LongSupplier nanoTime;
    private final long loadingNanosMax;
    /** The last time at which a new connection may still start the watch within its deadline. */
    private final long lastChanceNanos;

    private State state;
    private String whyUntracked = "the previous values are unknown";

    private KnownKeys known = new KnownKeys();
    /** The revision of the first listing, until the listener has reached it; otherwise -1. */
    private long loadedAhead = -1;

    private long loadedBytes;
    private boolean isWithinEvent;
    private long loadingSinceNanos;

    // While reloading.
    private KnownKeys listed = new KnownKeys();
    private final Map<Key, Change> differences = new TreeMap<>();
    private long differenceBytes;

    /** @param deadline the time within which the watch must start */
    NetChanges(WatchRequest what, WatchListener listener, LongSupplier nanoTime, Duration deadline) {
        this.what = what;
        this.listener = listener;
        this.nanoTime = nanoTime;
        this.loadingNanosMax = deadline.toNanos() / 2;
        this.lastChanceNanos = nanoTime.getAsLong() + deadline.toNanos() / 5 * 4;
        boolean listsFirst = what.isInitial() && what.first() < 0;
        state = what.hasPrevious() ? State.UNTRACKED : listsFirst ? State.FOLLOWING : State.LOADING;
    }

    /** A listener that passes its events on to an application's listener of another type. */
    public interface Adapter {
        /** Returns whether the application's listener handles gaps itself. */
        boolean hasOwnReset();
    }

    /** Returns whether the listener handles gaps itself. */
    static boolean hasOwnReset(WatchListener listener) {
        return listener instanceof Adapter adapter
                ? adapter.hasOwnReset()
                : overridesReset(listener, WatchListener.class);
    }

    public static boolean overridesReset(Object listener, Class<?> type) {
        try {
            return !listener.getClass()
                    .getMethod("reset", long.class)
                    .getDeclaringClass()
                    .equals(type);
        } catch (NoSuchMethodException impossible) {
            throw new LinkageError(type + " has no reset method", impossible);
        }
    }

    WatchRequest firstRequest() {
        return state == State.UNTRACKED ? what : what.fromNow().initial();
    }

    /** Returns whether the events are those of a listing that the listener does not get. */
    boolean isLoading() {
        return state == State.LOADING;
    }

    /** Notes whether the last read has ended within an event, such as a large value. */
    void setWithinEvent(boolean isWithin) {
        isWithinEvent = isWithin;
    }

    /** Returns the request with which the watch must start again, or null if its connection continues. */
    @Nullable
    WatchRequest nextRequest() {
        if (state == State.REWINDING) {
            state = State.FOLLOWING;
            return what.initial();
        }
        if (state == State.LOADING && ((loadedBytes > 0 && isLoadingTooLong()) || wouldMissTheStart())) {
            stopTracking("its keys took too long to load, or exceeded " + (LOADED_BYTES_MAX >> 20) + " MiB");
            return what;
        }
        return null;
    }

    private boolean isLoadingTooLong() {
        return known.isTooLarge()
                || loadedBytes > LOADED_BYTES_MAX
                || nanoTime.getAsLong() - loadingSinceNanos > loadingNanosMax;
    }

    /** One value alone can take longer than the deadline. Nobody waits for a watch that starts at a given revision. */
    private boolean wouldMissTheStart() {
        return isWithinEvent && what.first() < 0 && nanoTime.getAsLong() - lastChanceNanos > 0;
    }

    private void stopTracking(String reason) {
        state = State.UNTRACKED;
        whyUntracked = reason;
        known = new KnownKeys();
        listed = new KnownKeys();
    }

    /** Notes that a revision that the application has chosen belongs to a replaced cluster. */
    void clusterReplaced() {
        if (what.first() >= 0 && state == State.LOADING) {
            stopTracking("the cluster was replaced");
        }
    }

    @Override
    public void changed(Changes changes) {
        switch (state) {
            case LOADING -> load(changes.changes());
            case REWINDING -> {}
            case FOLLOWING -> {
                if (changes.revision() > loadedAhead) {
                    changes.changes().forEach(known::apply);
                }
                reached(changes.revision());
                listener.changed(changes);
            }
            case RELOADING -> compare(changes.changes());
            case UNTRACKED -> listener.changed(changes);
        }
    }

    private void load(List<Change> part) {
        if (loadedBytes == 0) {
            loadingSinceNanos = nanoTime.getAsLong();
        }
        part.forEach(known::apply);
        loadedBytes += part.stream().mapToLong(NetChanges::bytes).sum();
    }

    private void reached(long revision) {
        loadedAhead = revision >= loadedAhead ? -1 : loadedAhead;
        if (known.isTooLarge()) {
            stopTracking("it has too many keys to remember");
        }
    }

    private void compare(List<Change> part) {
        for (Change change : part) {
            listed.apply(change);
            if (known.has(change)) {
                differences.remove(change.key());
            } else {
                differences.put(change.key(), change);
                differenceBytes += bytes(change);
            }
        }
        if (listed.isTooLarge()) {
            stopTracking("it has too many keys to remember");
            throw missed(whyUntracked);
        }
        if (differenceBytes > PART_BYTES) {
            deliverDifferences(0);
        }
    }

    private static long bytes(Change change) {
        return (long) change.key().bytes().length
                + change.now().map(now -> now.value().remaining()).orElse(0);
    }

    private void deliverDifferences(long revision) {
        List<Change> changes = List.copyOf(differences.values());
        changes.forEach(known::apply);
        differences.clear();
        differenceBytes = 0;
        if (!changes.isEmpty()) {
            listener.changed(Changes.of(revision, changes));
        }
    }

    @Override
    public void progress(long revision) {
        if (state == State.LOADING && what.first() >= 0) {
            state = State.REWINDING;
            // A start beyond the next revision is from another cluster, so the listener can never reach this one.
            loadedAhead = what.first() <= revision ? revision : what.first() == revision + 1 ? -1 : Long.MAX_VALUE;
        } else if (state == State.RELOADING) {
            for (Key key : known.keys()) {
                if (!listed.keys().contains(key)) {
                    differences.putIfAbsent(key, Change.delete(key, revision));
                }
            }
            listed = new KnownKeys();
            state = State.FOLLOWING;
            deliverDifferences(revision);
        } else if (state == State.LOADING) {
            state = State.FOLLOWING;
        }
        if (state != State.REWINDING) {
            reached(revision);
            listener.progress(revision);
        }
    }

    @Override
    public void reset(long revision) {
        switch (state) {
            case LOADING -> known = new KnownKeys();
            case REWINDING -> {}
            case FOLLOWING, RELOADING -> {
                if (loadedAhead == Long.MAX_VALUE) {
                    throw missed("this cluster has not reached revision " + what.first()
                            + ", which must therefore be from another one");
                }
                if (loadedAhead >= 0) {
                    throw missed("the keys at its starting revision are unknown");
                }
                state = State.RELOADING;
                listed = new KnownKeys();
                differences.clear();
                differenceBytes = 0;
            }
            case UNTRACKED -> throw missed(whyUntracked);
        }
    }

    private NotAppliedException missed(String reason) {
        return new NotAppliedException(
                Problem.CHANGES_MISSED,
                "the watch of " + what + " has missed changes that the servers no longer have, and cannot derive them: "
                        + reason
                        + "; read the keys again and start a new watch, or override the listener's reset method");
    }
}
