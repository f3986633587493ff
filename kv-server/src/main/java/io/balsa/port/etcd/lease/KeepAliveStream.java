package io.balsa.port.etcd.lease;

import io.balsa.etcd.proto.LeaseKeepAliveRequest;
import io.balsa.etcd.proto.LeaseKeepAliveResponse;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.LeaseKind;
import io.balsa.kv.Outcome;
import io.balsa.port.admission.RemainingTtl;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.RequestStream;
import io.balsa.port.etcd.support.EtcdNode;

/** Renews the leases that a client names on one stream. An unknown lease gets a TTL of 0, and no error. */
final class KeepAliveStream implements RequestStream<LeaseKeepAliveRequest> {
    private static final int IN_FLIGHT_MAX = 256;

    /**
     * The limit on in-flight renewals across all streams of an event loop. Once it is reached, each stream may have
     * only one renewal in flight.
     */
    private static final int SHARED_IN_FLIGHT_MAX = 1_024;

    /** Counts the renewals in flight on all streams of one event loop. */
    static final class Shared {
        private int inFlight;
    }

    private final EtcdNode node;
    private final Shared shared;
    private final Call<LeaseKeepAliveResponse> call;
    private int inFlight;
    private boolean halfClosed;

    KeepAliveStream(EtcdNode node, Shared shared, Call<LeaseKeepAliveResponse> call) {
        this.node = node;
        this.shared = shared;
        this.call = call;
        call.onClose(() -> count(-inFlight));
    }

    private void count(int renewals) {
        inFlight += renewals;
        shared.inFlight += renewals;
    }

    private boolean isFull() {
        return inFlight >= IN_FLIGHT_MAX || (inFlight > 0 && shared.inFlight >= SHARED_IN_FLIGHT_MAX);
    }

    @Override
    public void onRequest(LeaseKeepAliveRequest request) {
        long id = request.getID();
        call.auditTarget(() -> "lease " + id);
        count(1);
        if (isFull()) {
            call.pause();
        }
        renew(id, true);
    }

    private void renew(long id, boolean mayRepeat) {
        long requestNanos = System.nanoTime();
        node.whenReady(
                call,
                () -> node.write(
                        call,
                        new LeaseCommand.KeepAlive(id, 0, LeaseKind.ETCD),
                        applied -> renewed(id, applied.outcome(), requestNanos, mayRepeat)));
    }

    private void renewed(long id, Outcome outcome, long requestNanos, boolean mayRepeat) {
        if (!call.isOpen()) {
            return;
        }
        long seconds = outcome instanceof Outcome.Granted granted
                ? RemainingTtl.seconds(granted.ttlMillis(), requestNanos)
                : 0;
        if (seconds == 0 && outcome instanceof Outcome.Granted) {
            // The lease may still exist, but a TTL of 0 would say that it does not.
            if (mayRepeat) {
                renew(id, false);
            } else {
                call.fail(Errors.TIMEOUT);
            }
            return;
        }
        count(-1);
        call.extendSession();
        call.send(LeaseKeepAliveResponse.newBuilder()
                .setHeader(node.header(outcome.revision()))
                .setID(id)
                .setTTL(seconds)
                .build());
        if (!isFull()) {
            call.resume();
        }
        finishIfDone();
    }

    @Override
    public void onHalfClose() {
        halfClosed = true;
        finishIfDone();
    }

    private void finishIfDone() {
        if (halfClosed && inFlight == 0) {
            call.finish();
        }
    }
}
