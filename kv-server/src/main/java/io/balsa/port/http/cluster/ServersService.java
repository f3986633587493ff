package io.balsa.port.http.cluster;

import io.balsa.node.NodeStatus;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.Responses;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.raft.NodeId;
import java.util.Map;
import java.util.TreeMap;

/** {@code /v1/cluster/servers}: collects the status of all servers. */
public final class ServersService implements Service {
    /** The maximum number of concurrent requests per event loop. Each request queries all other servers. */
    private static final int IN_FLIGHT_MAX = 8;

    private final Responses responses;
    private final RemoteServers remoteServers;
    private final ServerJson serverJson;
    private int inFlight;

    public ServersService(Responses responses, RemoteServers remoteServers, ServerJson serverJson) {
        this.responses = responses;
        this.remoteServers = remoteServers;
        this.serverJson = serverJson;
    }

    @Override
    public void register(Routes routes) {
        routes.get("/v1/cluster/servers", this::list).requires(RoutePermission.VIEW);
    }

    private void list(Exchange exchange) {
        if (inFlight >= IN_FLIGHT_MAX) {
            throw new Refused(Problem.busy("too many server status requests are in flight", IN_FLIGHT_MAX, inFlight));
        }
        NodeStatus status = responses.node.status();
        byte[] own = serverJson.report();
        inFlight++;
        exchange.delegate();
        PeerRound.query(PeerRound.otherMembers(status), remoteServers::requestReport, exchange.then(results -> {
            inFlight--;
            respond(exchange, status, own, results);
        }));
    }

    private void respond(Exchange exchange, NodeStatus status, byte[] own, Map<NodeId, RemoteServers.Result> results) {
        Map<NodeId, byte[]> reports = new TreeMap<>(Map.of(status.id(), own));
        Map<NodeId, String> unreachable = new TreeMap<>();
        results.forEach((server, result) -> {
            if (result instanceof RemoteServers.Result.Reported report) {
                reports.put(server, report.json());
            } else if (result instanceof RemoteServers.Result.Unreachable failure) {
                unreachable.put(server, failure.reason());
            }
        });
        responses.raftHeaders(exchange, status.leader(), status.term());
        exchange.response().sendObject(200, json -> {
            json.beginArray("servers");
            reports.values().forEach(json::element);
            json.endArray();
            PeerRound.writeUnreachable(json, unreachable);
        });
    }
}
