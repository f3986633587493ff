package io.balsa.report.metrics;

import io.balsa.node.SpaceStatus;
import java.util.function.Supplier;

/**
 * The API's view of the store's size and free space.
 *
 * @param spaceStatus the cluster's disk space status, as far as this server knows
 * @param quotaBytes the storage quota, for reporting
 * @param minFreeBytes the space that must stay free on each disk, for reporting
 */
public record StoreView(Supplier<StoreSizes> sizes, SpaceStatus spaceStatus, long quotaBytes, long minFreeBytes) {
    /** Creates a view without limits. */
    public StoreView(Supplier<StoreSizes> sizes, SpaceStatus spaceStatus) {
        this(sizes, spaceStatus, Long.MAX_VALUE, 0);
    }

    public StoreView withQuotaBytes(long bytes) {
        return new StoreView(sizes, spaceStatus, bytes, minFreeBytes);
    }

    public StoreView withMinFreeBytes(long bytes) {
        return new StoreView(sizes, spaceStatus, quotaBytes, bytes);
    }
}
