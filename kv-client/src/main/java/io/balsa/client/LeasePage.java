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
     */
    public record Item(
            LeaseInfo lease,
            @Nullable String owner,
            @Nullable String lock) {}
}
