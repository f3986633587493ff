package io.balsa.client.internal.call;

import io.balsa.client.internal.routing.Cluster;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Keeps related reads, such as the pages of a listing, in the cluster that served the first. Their cursors and
 * revisions mean nothing in another cluster. Thread-safe.
 */
public final class ReadSeries {
    private final Calls calls;
    private final AtomicReference<Call.@Nullable Pin> pin = new AtomicReference<>();

    public ReadSeries(Calls calls) {
        this.calls = calls;
    }

    public <T> T await(Call<T> read) {
        return calls.await(inSeries(read));
    }

    public <T> CompletableFuture<T> start(Call<T> read) {
        return calls.start(inSeries(read));
    }

    private <T> Call<T> inSeries(Call<T> read) {
        Call.Pin first = pin.get();
        return first == null ? read.reportingCluster(this::servedBy) : read.pinned(first);
    }

    private void servedBy(Cluster cluster) {
        pin.compareAndSet(
                null, new Call.Pin(cluster, Cluster.REPLACED, "the cluster that served the first read was replaced"));
    }
}
