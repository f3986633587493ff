package io.balsa.metrics;

/**
 * What the data directory takes on disk, in bytes.
 *
 * @param setAsideStores how many damaged stores lie in it
 * @param setAsideBytes what they take
 * @param roomBytes what can still be written
 * @param quotaUsedBytes what counts against the quota
 */
public record StoreSizes(
        long logBytes, long stateBytes, int setAsideStores, long setAsideBytes, long roomBytes, long quotaUsedBytes) {}
