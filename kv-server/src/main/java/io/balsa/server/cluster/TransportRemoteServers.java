package io.balsa.server.cluster;

import io.balsa.base.json.JsonObject;
import io.balsa.node.LeaderTransfer;
import io.balsa.node.Node;
import io.balsa.peer.transport.TcpTransport;
import io.balsa.port.http.Api;
import io.balsa.port.http.cluster.DuplicatesJson;
import io.balsa.port.http.cluster.RemoteServers;
import io.balsa.raft.NodeId;
import io.balsa.report.elections.ElectionJournal;
import io.balsa.report.health.Observations;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Queries other servers over the Raft transport; see {@link PeerRequestType}. */
public record TransportRemoteServers(
        TcpTransport transport,
        Function<NodeId, JsonObject> recentReports,
        Node forwardingNode,
        LeaderTransfer forwardingTransfer)
        implements RemoteServers {

    private static final int REPORT_MILLIS_MAX = 1_000;

    @Override
    public void requestReport(NodeId server, Consumer<Result> reply) {
        report(transport, server, REPORT_MILLIS_MAX)
                .<Result>map(Result.Reported::new)
                .otherwise(failure -> new Result.Unreachable(String.valueOf(failure.getMessage())))
                .onSuccess(reply::accept);
    }

    public static Future<byte[]> report(TcpTransport transport, NodeId server, long timeoutMillis) {
        return transport.sendRequest(server, PeerRequestType.REPORT.request(), timeoutMillis);
    }

    @Override
    public JsonObject recentReport(NodeId server) {
        return recentReports.apply(server);
    }

    @Override
    public long stalledMillisOf(NodeId server) {
        return transport.stallNotices().stalledMillisOf(server);
    }

    @Override
    public List<Observations.Duplicate> duplicates() {
        return duplicates(transport);
    }

    private static List<Observations.Duplicate> duplicates(TcpTransport transport) {
        return transport.duplicates().stream()
                .map(found -> new Observations.Duplicate(
                        found.id().toString(), found.rejected(), found.accepted(), found.isCopy()))
                .toList();
    }

    @Override
    public void requestDuplicates(NodeId server, Consumer<List<Observations.Duplicate>> reply) {
        transport
                .sendRequest(server, PeerRequestType.DUPLICATES.request(), REPORT_MILLIS_MAX)
                .map(DuplicatesJson::read)
                .otherwise(List.of())
                .onSuccess(reply::accept);
    }

    /** Returns the URL of {@code server}'s etcd port, or an empty string if it has none. */
    public static Future<String> etcdUrl(TcpTransport transport, NodeId server) {
        return transport
                .sendRequest(server, PeerRequestType.ETCD_URL.request(), REPORT_MILLIS_MAX)
                .map(response -> new String(response, StandardCharsets.UTF_8));
    }

    /** Returns whether {@code server}'s event loops lag. Release 0.10.0 responds with its report, which means no. */
    public static Future<Boolean> lags(TcpTransport transport, NodeId server, long timeoutMillis) {
        return transport
                .sendRequest(server, PeerRequestType.LAG.request(), timeoutMillis)
                .map(response -> response.length == 1 && response[0] == 1);
    }

    /** Returns the response to a peer request. May block. */
    public static byte[] handle(
            Api api, TcpTransport transport, ElectionJournal journal, String etcdUrl, boolean lags, byte[] request) {
        return switch (PeerRequestType.of(request)) {
            case REPORT -> api.report();
            case ETCD_URL -> etcdUrl.getBytes(StandardCharsets.UTF_8);
            case DUPLICATES -> DuplicatesJson.write(duplicates(transport));
            case LAG -> new byte[] {(byte) (lags ? 1 : 0)};
            case JOURNAL -> TransportJournals.handleRequest(journal, request);
        };
    }
}
