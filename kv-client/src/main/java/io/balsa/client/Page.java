package io.balsa.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of a key listing.
 *
 * @param items the entries in the requested key order
 * @param cursor the cursor to pass to {@link ListQuery#from}, or null on the last page
 */
public record Page(List<KeyValue> items, @Nullable String cursor) {
    /**
     * Creates an instance from its components.
     *
     * @param items the entries in the requested key order
     * @param cursor the cursor to pass to {@link ListQuery#from}, or null on the last page
     */
    public Page {
        items = List.copyOf(items);
    }

    /** {@return whether another page follows} */
    public boolean more() {
        return cursor != null;
    }
}
