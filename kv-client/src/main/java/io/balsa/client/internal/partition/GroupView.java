package io.balsa.client.internal.partition;

import io.balsa.client.Key;
import io.balsa.client.ListQuery;
import io.balsa.client.Listing;
import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.lease.Waiter;
import io.balsa.client.internal.request.ConsistentListing;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.support.TimeLimit;
import io.balsa.client.internal.watch.Subscription;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Follows a group's keys, and never returns to an older state. It also keeps the group's locks on the same stream, so that a
 * worker's waits need no other. Confined to the thread of its waiter.
 */
final class GroupView implements AutoCloseable {
    /** While the watch fails, the keys are listed this often. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    private final Calls calls;
    private final GroupKeys keys;
    private final Waiter waiter;
    private final Subscription locks;
    private final Subscription watch;
    private Cluster cluster;
    /** The oldest revision of {@link #cluster} to accept. A new stream may start at a server that lags. */
    private long revisionMin;

    private @Nullable Group latest;

    GroupView(ClientParts parts, GroupKeys keys, Waiter waiter, Runnable onChange) {
        this.calls = parts.calls();
        this.keys = keys;
        this.waiter = waiter;
        this.cluster = calls.cluster();
        this.locks = parts.sharedWatches().expectLocks(keys.lockPrefix());
        this.watch = parts.sharedWatches().ofPrefix(Key.of(keys.keyPrefix()), onChange);
    }

    /** Returns the group, or null if its current state is not known yet. */
    @Nullable
    Group read() {
        if (cluster.isReplaced()) {
            cluster = calls.cluster();
            revisionMin = 0;
            latest = null;
        }
        Listing listing = watch.start().isFailing() ? list() : watch.listing();
        if (listing != null && listing.revision() >= revisionMin) {
            revisionMin = listing.revision();
            latest = Group.of(keys, listing.entries().toList());
        }
        return cluster.isReplaced() ? null : latest;
    }

    private Listing list() {
        ListQuery all = ListQuery.prefix(keys.keyPrefix());
        return new ConsistentListing(calls, all, waiter.linearizable(), null, ConsistentListing.defaultBytesMax())
                .read();
    }

    /** Returns the cluster of the last group that was read. */
    Cluster cluster() {
        return cluster;
    }

    /** Ignores the last group that was read, and any other from before that revision. */
    void skipTo(long revision) {
        revisionMin = Math.max(revisionMin + 1, revision);
        latest = null;
    }

    /** Returns the time after which {@link #read} may show a change that the watch has not reported. */
    Duration idleTime() {
        return watch.isFailing() ? POLL_INTERVAL : TimeLimit.FOREVER;
    }

    @Override
    public void close() {
        watch.close();
        locks.close();
    }
}
