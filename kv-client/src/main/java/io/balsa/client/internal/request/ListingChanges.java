package io.balsa.client.internal.request;

import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** The latest state of the keys that have changed since the pages of a listing were read. Used by one thread. */
final class ListingChanges {
    private final Comparator<Key> order;
    /** Empty for a deleted key. */
    private final TreeMap<Key, Optional<KeyValue>> latest;

    ListingChanges(boolean reverse) {
        order = reverse ? Comparator.reverseOrder() : Comparator.naturalOrder();
        latest = new TreeMap<>(order);
    }

    /** Records a written key, and returns the entry that an earlier call has recorded for it, if any. */
    @Nullable
    KeyValue put(KeyValue entry) {
        return replace(entry.key(), Optional.of(entry));
    }

    /** Records a deleted key, and returns what {@link #put} returns. */
    @Nullable
    KeyValue delete(Key key) {
        return replace(key, Optional.empty());
    }

    private @Nullable KeyValue replace(Key key, Optional<KeyValue> state) {
        Optional<KeyValue> before = latest.put(key, state);
        return before == null ? null : before.orElse(null);
    }

    /** Merges the changes into entries that have the listing's order. The stream consumes both. */
    Stream<KeyValue> applyTo(Iterator<KeyValue> entries) {
        return StreamSupport.stream(new Merge(entries), false);
    }

    private final class Merge extends Spliterators.AbstractSpliterator<KeyValue> {
        private final Iterator<KeyValue> entries;
        private @Nullable KeyValue nextEntry;

        Merge(Iterator<KeyValue> entries) {
            super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL);
            this.entries = entries;
        }

        @Override
        public boolean tryAdvance(Consumer<? super KeyValue> action) {
            while (nextEntry != null || entries.hasNext() || !latest.isEmpty()) {
                Optional<KeyValue> next = takeNextKey();
                if (next.isPresent()) {
                    action.accept(next.get());
                    return true;
                }
            }
            return false;
        }

        /** Returns the state of the next key in either source, which is empty if the key was deleted. */
        private Optional<KeyValue> takeNextKey() {
            KeyValue entry = nextEntry == null && entries.hasNext() ? entries.next() : nextEntry;
            Map.Entry<Key, Optional<KeyValue>> change = latest.firstEntry();
            int comparison = entry == null ? 1 : change == null ? -1 : order.compare(entry.key(), change.getKey());
            nextEntry = comparison > 0 ? entry : null;
            return comparison < 0
                    ? Optional.ofNullable(entry)
                    : latest.pollFirstEntry().getValue();
        }
    }
}
