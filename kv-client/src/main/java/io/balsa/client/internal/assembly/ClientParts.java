package io.balsa.client.internal.assembly;

import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.lease.Leases;
import io.balsa.client.internal.lock.Locks;
import io.balsa.client.internal.routing.ClusterSurvey;
import io.balsa.client.internal.routing.Endpoints;
import io.balsa.client.internal.support.DaemonThreads;
import io.balsa.client.internal.support.OutageWarnings;
import io.balsa.client.internal.support.Supervisor;
import io.balsa.client.internal.watch.SharedWatches;
import io.balsa.client.internal.watch.Watches;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Connects the parts of one client, and closes them in the right order. Thread-safe. */
public final class ClientParts implements AutoCloseable {
    /** A former leader that still works reports the new term on its streams within this time, and so keeps them. */
    private static final Duration TERM_REPORT_TIME = Duration.ofMillis(500);

    private final Calls calls;
    private final Supervisor supervisor;
    private final Watches watches;
    private final SharedWatches sharedWatches;
    private final OutageWarnings outageWarnings;
    private final Leases leases;
    private final Locks locks;
    private final ExecutorService spareThreads = new DaemonThreads("balsa-client-spare").newPool();
    /** Reports losses and the results of acquisitions, whose callbacks may block. */
    private final ExecutorService callbacks = new DaemonThreads("balsa-client-lease").newElasticPool(spareThreads);

    public ClientParts(Calls calls) {
        this.calls = calls;
        ExecutorService threads = Executors.newCachedThreadPool(new DaemonThreads("balsa-client-watch"));
        this.supervisor = new Supervisor(calls.clock(), callbacks);
        this.watches = new Watches(calls, threads, supervisor);
        this.sharedWatches = new SharedWatches(watches);
        this.leases = new Leases(calls, calls.clock(), callbacks, calls.observers(), supervisor);
        this.locks = new Locks(calls, leases, sharedWatches);
        this.outageWarnings = new OutageWarnings(leases::nowNanos);
        calls.onFenceRejected(leases::fenceRejected);
        Endpoints endpoints = calls.endpoints();
        endpoints.onLeftBehind(server -> calls.clock().arm(TERM_REPORT_TIME, () -> {
            if (endpoints.isBehind(server)) {
                endpoints.leaveHome(server);
                watches.leave(server);
            }
        }));
        endpoints.onOtherCluster(
                new ClusterSurvey(endpoints, calls.transport(), calls.clock(), this::clusterReplaced)::met);
        calls.superviseBy(supervisor);
    }

    private void clusterReplaced() {
        leases.clusterReplaced();
        watches.clusterReplaced();
    }

    public Calls calls() {
        return calls;
    }

    public Watches watches() {
        return watches;
    }

    public SharedWatches sharedWatches() {
        return sharedWatches;
    }

    public OutageWarnings outageWarnings() {
        return outageWarnings;
    }

    public Leases leases() {
        return leases;
    }

    public Locks locks() {
        return locks;
    }

    @Override
    public void close() {
        watches.beginClose();
        calls.rejectWaiting();
        leases.close(); // Waits for the revocations, which still need calls.
        calls.rejectNew();
        supervisor.close();
        watches.close();
        spareThreads.shutdown();
        callbacks.shutdown();
        calls.close();
    }
}
