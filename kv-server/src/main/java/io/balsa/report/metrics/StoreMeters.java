package io.balsa.report.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Metrics of disk commits, store sizes and free space. */
public final class StoreMeters {
    private static final double[] ENTRY_BUCKETS = {1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000};

    private final Meters meters;
    private final Timer logCommit;
    private final Timer checkpoint;
    private final DistributionSummary entries;
    private final Counter logBytes;
    private final Counter slowCommits;
    private final Counter backgroundCommits;

    StoreMeters(Meters meters) {
        this.meters = meters;
        logCommit = meters.timer(
                "balsa.log.commit", "Time to write a batch of log entries and flush it to disk", Meters.DISK_BUCKETS);
        checkpoint = meters.timer(
                "balsa.state.commit", "Time to write a checkpoint of the state machine to disk", Meters.DISK_BUCKETS);
        entries = DistributionSummary.builder("balsa.log.commit.entries")
                .description("Number of log entries per disk write")
                .serviceLevelObjectives(ENTRY_BUCKETS)
                .register(meters.registry);
        logBytes = meters.counter("balsa.log.written", "Bytes of log entries committed to disk", "bytes");
        slowCommits =
                meters.counter("balsa.log.commit.slow", "Log writes that took longer than --slow-commit-ms", null);
        backgroundCommits = meters.counter(
                "balsa.log.commit.background",
                "Log writes that were flushed in the background instead of by the Raft thread",
                null);
    }

    /** Records one write of log entries to disk. */
    public void logCommit(long nanos, int entryCount, long bytes) {
        logCommit.record(nanos, TimeUnit.NANOSECONDS);
        entries.record(entryCount);
        logBytes.increment((double) bytes);
    }

    public void backgroundCommit() {
        backgroundCommits.increment();
    }

    /** Counts a log write that exceeded the slow commit threshold. */
    public void slowCommit() {
        slowCommits.increment();
    }

    /** Records the duration of a checkpoint, which makes the applied state durable. */
    public void stateCommit(long nanos) {
        checkpoint.record(nanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Registers the size gauges. Call it once.
     *
     * @param quarantined the number of corrupt stores that this process has quarantined
     */
    public void sizes(Supplier<StoreSizes> sizes, int quarantined) {
        meters.total(
                "balsa.store.set.aside",
                "Corrupt stores that this process quarantined before resyncing from its peers",
                null,
                sizes,
                s -> quarantined);
        meters.gauge(
                "balsa.store.set.aside.stores",
                "Quarantined corrupt stores kept in the data directory for inspection",
                null,
                sizes,
                StoreSizes::quarantinedStores);
        size("set-aside", sizes, StoreSizes::quarantinedBytes);
        size("log", sizes, StoreSizes::logBytes);
        size("state", sizes, StoreSizes::stateBytes);
    }

    private void size(String store, Supplier<StoreSizes> sizes, ToDoubleFunction<StoreSizes> value) {
        meters.gauge(
                "balsa.store.size",
                "Disk space used by the Raft log (log), the key-value data (state) or quarantined stores (set-aside)",
                "bytes",
                sizes,
                value,
                "store",
                store);
    }

    /**
     * Registers the free space and quota gauges. Call it once.
     *
     * @param isLowOnSpace whether any server, including this one, is known to be low on space
     */
    public void space(
            LongSupplier freeBytes, LongSupplier quotaUsedBytes, long quotaBytes, BooleanSupplier isLowOnSpace) {
        meters.gauge(
                "balsa.store.quota.used",
                "Size of the data that counts toward the storage quota",
                "bytes",
                quotaUsedBytes::getAsLong,
                Long::doubleValue);
        meters.gauge(
                "balsa.store.room",
                "Disk space available to this server, including reusable database pages",
                "bytes",
                freeBytes::getAsLong,
                Long::doubleValue);
        meters.gauge(
                "balsa.store.quota",
                "Storage quota, as set by --quota-mb",
                "bytes",
                () -> quotaBytes,
                Long::doubleValue);
        meters.gauge(
                "balsa.store.short",
                "1 if writes that add data are rejected because the quota is exceeded or disk space is low, otherwise 0",
                null,
                isLowOnSpace::getAsBoolean,
                s -> s ? 1 : 0);
    }
}
