package io.balsa.cli.plan;

import io.balsa.client.KeyValue;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Merges two listings in key order and finds their differences. Holds only one entry of each listing. */
public final class Differences {
    private final Iterator<KeyValue> first;
    private final Iterator<KeyValue> second;
    private @Nullable KeyValue nextOfFirst;
    private @Nullable KeyValue nextOfSecond;

    public Differences(Iterator<KeyValue> first, Iterator<KeyValue> second) {
        this.first = first;
        this.second = second;
        nextOfFirst = take(first);
        nextOfSecond = take(second);
    }

    /**
     * Returns the next difference, or null after the last one. A key that was rewritten with the same value and lease
     * is not a difference.
     */
    public @Nullable Difference next() {
        while (true) {
            KeyValue before = nextOfFirst;
            KeyValue after = nextOfSecond;
            if (before != null && (after == null || before.key().compareTo(after.key()) < 0)) {
                nextOfFirst = take(first);
                return new Difference(before.key(), before, null);
            }
            if (after == null) {
                return null;
            }
            nextOfSecond = take(second);
            if (before == null || !before.key().equals(after.key())) {
                return new Difference(after.key(), null, after);
            }
            nextOfFirst = take(first);
            if (before.lease() != after.lease() || !before.value().equals(after.value())) {
                return new Difference(after.key(), before, after);
            }
        }
    }

    private static @Nullable KeyValue take(Iterator<KeyValue> listing) {
        return listing.hasNext() ? listing.next() : null;
    }
}
