package io.balsa.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of results from {@link BalsaClient#listLeases}.
 *
 * @param items the leases, sorted by ID; may be empty even if more pages follow
 * @param cursor the cursor for the next page, or null on the last page
 */
public record LeasePage(List<Item> items, @Nullable String cursor) {
    /**
     * Creates an instance from its components.
     *
     * @param items the leases, sorted by ID; may be empty even if more pages follow
     * @param cursor the cursor for the next page, or null on the last page
     */
    public LeasePage {
        items = List.copyOf(items);
    }

    /**
     * A lease with its owner and lock.
     *
     * @param lease the state of the lease
     * @param owner the user who created the lease, or null if authentication was disabled
     * @param lock the name of the lock that the lease holds or waits for, or null
     * @param waiting whether the lease is still waiting for the lock
     */
    public record Item(
            LeaseInfo lease,
            @Nullable String owner,
            @Nullable String lock,
            boolean waiting) {}
}
