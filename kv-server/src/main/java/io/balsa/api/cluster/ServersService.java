package io.balsa.api.cluster;

import io.balsa.api.support.Responses;
import io.balsa.api.support.RoutePermission;
import io.balsa.http.Exchange;
import io.balsa.http.Problem;
import io.balsa.http.Refused;
import io.balsa.http.Routes;
import io.balsa.http.Service;
import io.balsa.node.NodeStatus;
import io.balsa.raft.NodeId;
import java.util.List;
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
        List<NodeId> queried = status.members().stream()
                .map(NodeStatus.Member::id)
                .filter(id -> !id.equals(status.id()))
                .toList();
        Round round = new Round(1 + queried.size());
        inFlight++;
        exchange.delegate();
        Runnable ended = () -> exchange.resume(() -> {
            inFlight--;
            respond(exchange, status, round);
        });
        for (NodeId server : queried) {
            remoteServers.requestReport(server, result -> round.record(server, result, ended));
        }
        round.record(status.id(), new RemoteServers.Result.Reported(serverJson.report()), ended);
    }

    private void respond(Exchange exchange, NodeStatus status, Round round) {
        responses.raftHeaders(exchange, status.leader(), status.term());
        exchange.response().sendObject(200, json -> {
            json.beginArray("servers");
            round.reports.values().forEach(json::element);
            json.endArray();
            json.beginArray("unreachable");
            round.unreachable.forEach((server, reason) -> {
                json.beginObject();
                json.field("node", server.toString());
                json.field("reason", reason);
                json.endObject();
            });
            json.endArray();
        });
    }

    /** Collects the servers' reports. They arrive on any thread; read them only after the last one. */
    private static final class Round {
        final Map<NodeId, byte[]> reports = new TreeMap<>();
        final Map<NodeId, String> unreachable = new TreeMap<>();
        private final int queried;

        Round(int queried) {
            this.queried = queried;
        }

        /** Records one server's result, and calls {@code ended} if it is the last. */
        void record(NodeId server, RemoteServers.Result result, Runnable ended) {
            if (isLast(server, result)) {
                ended.run();
            }
        }

        private synchronized boolean isLast(NodeId server, RemoteServers.Result result) {
            if (result instanceof RemoteServers.Result.Reported report) {
                reports.put(server, report.json());
            } else if (result instanceof RemoteServers.Result.Unreachable failure) {
                unreachable.put(server, failure.reason());
            }
            return reports.size() + unreachable.size() == queried;
        }
    }
}
