package io.balsa.admission.node;

import io.balsa.metrics.StoreSizes;
import io.balsa.node.SpaceStatus;
import java.util.function.Supplier;

/**
 * The API's view of the store's size and free space.
 *
 * @param room in the cluster, as far as this server knows
 * @param quotaBytes the most that the state may take; told as a limit
 * @param minFreeBytes what must stay free on each disk; told as a limit
 */
public record StoreView(Supplier<StoreSizes> sizes, SpaceStatus room, long quotaBytes, long minFreeBytes) {
    /** Without limits. */
    public StoreView(Supplier<StoreSizes> sizes, SpaceStatus room) {
        this(sizes, room, Long.MAX_VALUE, 0);
    }

    public StoreView withQuotaBytes(long bytes) {
        return new StoreView(sizes, room, bytes, minFreeBytes);
    }

    public StoreView withMinFreeBytes(long bytes) {
        return new StoreView(sizes, room, quotaBytes, bytes);
    }
}
