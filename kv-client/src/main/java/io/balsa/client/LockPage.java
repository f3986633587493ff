package io.balsa.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of results from {@link BalsaClient#listLocks}.
 *
 * @param items the held locks, sorted by name
 * @param cursor the cursor for the next page, or null on the last page
 */
public record LockPage(List<LockInfo> items, @Nullable String cursor) {
    /**
     * Creates an instance from its components.
     *
     * @param items the held locks, sorted by name
     * @param cursor the cursor for the next page, or null on the last page
     */
    public LockPage {
        items = List.copyOf(items);
    }
}
