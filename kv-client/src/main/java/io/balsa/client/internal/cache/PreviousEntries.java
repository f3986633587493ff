package io.balsa.client.internal.cache;

import io.balsa.client.Change;
import io.balsa.client.KeyValue;
import org.jspecify.annotations.Nullable;

/** Sets the previous entry of a change to the one that a cache or its listener has seen. */
public final class PreviousEntries {
    private PreviousEntries() {}

    /** Returns the change with {@code previous} as its previous entry, or without one if that is null. */
    public static Change set(Change change, @Nullable KeyValue previous) {
        if (previous != null) {
            return change.withPrevious(previous);
        }
        if (change.previous().isEmpty()) {
            return change;
        }
        return change.now()
                .map(Change::put)
                .orElseGet(() -> change.expired()
                        ? Change.expiry(change.key(), change.revision())
                        : Change.delete(change.key(), change.revision()));
    }
}
