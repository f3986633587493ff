package io.balsa.server.cluster;

import io.balsa.peer.transport.PeerInfo;
import io.balsa.peer.transport.TcpTransport;
import io.balsa.port.http.cluster.MemberProbe;
import io.balsa.raft.NodeId;
import io.vertx.core.net.HostAndPort;
import java.util.function.Consumer;

/** Checks that a new member is reachable, belongs to this cluster and is empty. */
public final class TransportMemberProbe implements MemberProbe {
    private final TcpTransport transport;

    public TransportMemberProbe(TcpTransport transport) {
        this.transport = transport;
    }

    @Override
    public void probe(NodeId node, String address, long timeoutMillis, Consumer<Result> reply) {
        HostAndPort dialled = HostAndPort.parseAuthority(address, -1);
        if (dialled == null || dialled.port() <= 0) {
            reply.accept(new Result.Unusable(
                    "'" + address + "' is not a valid address; expected HOST:PORT, such as 10.0.0.4:9081"));
            return;
        }
        transport
                .probe(node, dialled, timeoutMillis)
                .onSuccess(found -> reply.accept(checkEmpty(node, address, found)))
                .onFailure(failure -> reply.accept(new Result.Unusable(String.valueOf(failure.getMessage()))));
    }

    private static Result checkEmpty(NodeId node, String address, PeerInfo found) {
        return found.lastLogIndex() == 0
                ? new Result.Found(found.directoryId())
                : new Result.Unusable(node + " at " + address + " holds a log of " + found.lastLogIndex()
                        + " entries; start it with an empty data directory and --join");
    }
}
