package io.balsa.report.metrics;

import io.balsa.node.DiskUsage;

/**
 * The disk usage of the data directory.
 *
 * @param quarantinedStores the number of quarantined corrupt stores
 * @param quarantinedBytes their total size
 * @param freeBytes the space available for writes
 * @param quotaUsedBytes the size that counts toward the quota
 */
public record StoreSizes(
        long logBytes,
        long stateBytes,
        int quarantinedStores,
        long quarantinedBytes,
        long freeBytes,
        long quotaUsedBytes,
        DiskUsage usage) {}
