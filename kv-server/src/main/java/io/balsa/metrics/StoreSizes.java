package io.balsa.metrics;

/**
 * The disk usage of the data directory.
 *
 * @param setAsideStores the number of quarantined corrupt stores
 * @param setAsideBytes their total size
 * @param roomBytes the space available for writes
 * @param quotaUsedBytes the size that counts toward the quota
 */
public record StoreSizes(
        long logBytes, long stateBytes, int setAsideStores, long setAsideBytes, long roomBytes, long quotaUsedBytes) {}
