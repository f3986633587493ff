package io.balsa.port.watch;

import com.google.errorprone.annotations.FormatMethod;
import io.balsa.kv.Change;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A watcher that checks its events against the store's history. At each resume point, it must have received every
 * change to its keys exactly once, in order and in complete revisions.
 */
public final class CheckedWatcher implements Watcher {
    /** Thrown when the delivered events contradict the store's history. */
    public static final class Violation extends AssertionError {
        private static final long serialVersionUID = 1;

        Violation(String message) {
            super(message);
        }
    }

    private final Selection selection;
    private final boolean initial;
    private final LongFunction<Map<Key, KeyValue>> keysAt;

    /** The last completely delivered revision, or negative until the start revision is known. */
    private long position;
    /** Whether the initial listing is in progress. */
    private boolean listing;
    /** Whether {@link #keys} started from a complete listing. */
    private boolean hasAllKeys;

    private final Map<Key, KeyValue> keys = new TreeMap<>();
    /** The changes of a partly delivered revision. A null value is a deletion. */
    private final Map<Key, @Nullable KeyValue> pendingChanges = new TreeMap<>();

    private long pendingRevision;
    private int credit;
    private int events;
    private int compactions;
    private boolean leaderless;
    private boolean denied;
    private boolean wasEverLeaderless;

    /**
     * @param from the first revision to deliver, or negative to start at the current one
     * @param keysAt returns the store's contents at a revision
     */
    public CheckedWatcher(Selection selection, long from, boolean initial, LongFunction<Map<Key, KeyValue>> keysAt) {
        this.selection = selection;
        this.initial = initial;
        this.keysAt = keysAt;
        this.position = from < 0 ? -1 : Math.max(0, from - 1);
        this.listing = initial && from < 0;
    }

    /**
     * Sets the keys as of the revision before the watch starts, so that the result of applying its events can be
     * checked.
     */
    public void startFrom(List<KeyValue> listed) {
        listed.forEach(item -> keys.put(item.key(), item));
        hasAllKeys = true;
    }

    /** Sets the number of events to accept before applying backpressure. */
    public void credit(int more) {
        credit = more;
    }

    /** Returns the revision after which another watch can resume, or a negative value if there is none yet. */
    public long position() {
        return listing ? -1 : position;
    }

    public int events() {
        return events;
    }

    public int compactions() {
        return compactions;
    }

    public boolean isDenied() {
        return denied;
    }

    @Override
    public void denied() {
        denied = true;
    }

    public boolean isLeaderless() {
        return leaderless;
    }

    public boolean wasEverLeaderless() {
        return wasEverLeaderless;
    }

    @Override
    public boolean isReady() {
        return credit > 0;
    }

    @Override
    public void changed(WatchEvent event, boolean more) {
        Change change = event.change();
        require(credit > 0 || listing, "%s was delivered despite backpressure", change);
        events++;
        credit--;
        require(isSelected(change.key()), "%s is not a watched key", change.key());
        KeyValue expected = keysAt.apply(change.revision()).get(change.key());
        require(Objects.equals(expected, change.current()), "%s was delivered, but the value was %s", change, expected);
        if (change.previousKnown()) {
            KeyValue before = keysAt.apply(change.revision() - 1).get(change.key());
            require(
                    Objects.equals(before, change.previous()),
                    "%s was delivered, but the previous value was %s",
                    change,
                    before);
        }
        if (listing) {
            require(more, "%s was marked as a resume point during the initial listing", change);
            apply(change.key(), change.current());
            return;
        }
        require(position >= 0, "%s was delivered before the start revision was reported", change);
        require(change.revision() > position, "%s was delivered after revision %d", change, position);
        require(
                pendingChanges.isEmpty() || pendingRevision == change.revision(),
                "%s was delivered in the middle of revision %d",
                change,
                pendingRevision);
        require(!pendingChanges.containsKey(change.key()), "%s was delivered twice", change);
        pendingRevision = change.revision();
        pendingChanges.put(change.key(), change.current());
        if (!more) {
            advanceTo(change.revision());
        }
    }

    private boolean isSelected(Key key) {
        return selection.matches(false, key.toBytes(), 0, key.length(), selection.selectors.size());
    }

    private void apply(Key key, @Nullable KeyValue now) {
        if (now == null) {
            keys.remove(key);
        } else {
            keys.put(key, now);
        }
    }

    /** Checks that all changes up to {@code revision} have been delivered, and applies them. */
    private void advanceTo(long revision) {
        for (long next = position + 1; next <= revision; next++) {
            Map<Key, @Nullable KeyValue> expected = changes(next);
            Map<Key, @Nullable KeyValue> got = next == pendingRevision ? pendingChanges : Map.of();
            require(expected.equals(got), "%s was delivered for revision %d, expected %s", got, next, expected);
        }
        pendingChanges.forEach(this::apply);
        pendingChanges.clear();
        position = revision;
    }

    private Map<Key, @Nullable KeyValue> changes(long revision) {
        Map<Key, KeyValue> before = keysAt.apply(revision - 1);
        Map<Key, KeyValue> after = keysAt.apply(revision);
        TreeSet<Key> all = new TreeSet<>(before.keySet());
        all.addAll(after.keySet());
        Map<Key, @Nullable KeyValue> changes = new TreeMap<>();
        for (Key key : all) {
            if (isSelected(key) && !Objects.equals(before.get(key), after.get(key))) {
                changes.put(key, after.get(key));
            }
        }
        return changes;
    }

    @Override
    public void progress(long revision) {
        leaderless = false;
        require(
                pendingChanges.isEmpty(),
                "progress was reported after %s, before the end of revision %d",
                pendingChanges,
                pendingRevision);
        require(revision >= position, "progress went back to revision %d from %d", revision, position);
        if (listing) {
            listing = false;
            hasAllKeys = true;
        } else if (position >= 0) {
            advanceTo(revision);
        }
        position = revision;
        if (hasAllKeys) {
            Map<Key, KeyValue> expected = new TreeMap<>(keysAt.apply(revision));
            expected.keySet().removeIf(key -> !isSelected(key));
            require(
                    keys.equals(expected),
                    "at revision %d the watcher has %s, but the store had %s",
                    revision,
                    keys,
                    expected);
        }
    }

    @Override
    public void compacted(long oldest) {
        compactions++;
        pendingChanges.clear();
        position = -1;
        listing = initial;
        hasAllKeys = false;
        keys.clear();
    }

    @Override
    public void leaderless() {
        leaderless = true;
        wasEverLeaderless = true;
    }

    @FormatMethod
    private static void require(boolean holds, String message, @Nullable Object... arguments) {
        if (!holds) {
            throw new Violation(message.formatted(arguments));
        }
    }
}
