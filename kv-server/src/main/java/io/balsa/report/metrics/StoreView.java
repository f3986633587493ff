package io.balsa.report.metrics;

import io.balsa.node.SpaceStatus;
import java.util.function.Supplier;

/**
 * The API's view of the store's size and free space.
 *
 * @param spaceStatus the cluster's disk space status, as far as this server knows
 * @param quotaBytes the storage quota, for reporting
 * @param minFreeBytes the space that must stay free on each disk, for reporting
 * @param historyBytesMax the highest size limit of history that the store can hold
 */
public record StoreView(
        Supplier<StoreSizes> sizes, SpaceStatus spaceStatus, long quotaBytes, long minFreeBytes, long historyBytesMax) {
    /** Creates a view without limits. */
    public StoreView(Supplier<StoreSizes> sizes, SpaceStatus spaceStatus) {
        this(sizes, spaceStatus, Long.MAX_VALUE, 0, Long.MAX_VALUE);
    }

    public StoreView withQuotaBytes(long bytes) {
        return new StoreView(sizes, spaceStatus, bytes, minFreeBytes, historyBytesMax);
    }

    public StoreView withMinFreeBytes(long bytes) {
        return new StoreView(sizes, spaceStatus, quotaBytes, bytes, historyBytesMax);
    }

    public StoreView withHistoryBytesMax(long bytes) {
        return new StoreView(sizes, spaceStatus, quotaBytes, minFreeBytes, bytes);
    }
}
