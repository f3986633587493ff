package io.balsa.etcd.lease;

import io.balsa.etcd.proto.LeaseKeepAliveRequest;
import io.balsa.etcd.proto.LeaseKeepAliveResponse;
import io.balsa.etcd.rpc.Call;
import io.balsa.etcd.rpc.RequestStream;
import io.balsa.etcd.support.EtcdNode;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import java.util.concurrent.TimeUnit;

/** Renews the leases that a client names on one stream. An unknown lease gets a TTL of 0, and no error. */
final class KeepAliveStream implements RequestStream<LeaseKeepAliveRequest> {
    private static final int IN_FLIGHT_MAX = 256;

    private final EtcdNode node;
    private final Call<LeaseKeepAliveResponse> call;
    private int inFlight;
    private boolean halfClosed;

    KeepAliveStream(EtcdNode node, Call<LeaseKeepAliveResponse> call) {
        this.node = node;
        this.call = call;
    }

    @Override
    public void onRequest(LeaseKeepAliveRequest request) {
        long id = request.getID();
        call.auditTarget(() -> "lease " + id);
        if (++inFlight == IN_FLIGHT_MAX) {
            call.pause();
        }
        node.whenReady(
                call,
                () -> node.write(
                        call, new LeaseCommand.KeepAlive(id, 0, true), applied -> renewed(id, applied.outcome())));
    }

    private void renewed(long id, Outcome outcome) {
        call.send(LeaseKeepAliveResponse.newBuilder()
                .setHeader(node.header(outcome.revision()))
                .setID(id)
                .setTTL(
                        outcome instanceof Outcome.Granted granted
                                ? TimeUnit.MILLISECONDS.toSeconds(granted.ttlMillis())
                                : 0)
                .build());
        if (inFlight-- == IN_FLIGHT_MAX) {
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
