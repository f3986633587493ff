package io.balsa.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of {@link BalsaClient#listLeases}.
 *
 * @param items in the order of their ids; may be empty although more pages follow
 * @param cursor requests the next page; null on the last one
 */
public record LeasePage(List<Item> items, @Nullable String cursor) {
    public LeasePage {
        items = List.copyOf(items);
    }

    /**
     * One lease.
     *
     * @param owner the user who created it; null if authentication was off
     * @param lock the lock that it holds or waits for; null if none
     * @param waiting whether the lease is still waiting for the lock; always false from older servers, which do not report it
     */
    public record Item(
            LeaseInfo lease,
            @Nullable String owner,
            @Nullable String lock,
            boolean waiting) {
        /**
         * Creates an item that is not waiting for a lock.
         *
         * @param lease the lease
         * @param owner the user who created the lease, or null
         * @param lock the lock that the lease holds, or null
         */
        public Item(LeaseInfo lease, @Nullable String owner, @Nullable String lock) {
            this(lease, owner, lock, false);
        }
    }
}
