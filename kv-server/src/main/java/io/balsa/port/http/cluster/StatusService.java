package io.balsa.port.http.cluster;

import io.balsa.node.NodeStatus;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.ClusterView;
import io.balsa.port.http.support.Responses;
import io.balsa.port.http.support.RoutePermission;

/** {@code /v1/status} and {@code /version}: this server's status and software version. */
public final class StatusService implements Service {
    private final Responses responses;
    private final ServerJson serverJson;
    private final ClusterView cluster;
    private final String version;

    public StatusService(Responses responses, ServerJson serverJson, ClusterView cluster, String version) {
        this.responses = responses;
        this.serverJson = serverJson;
        this.cluster = cluster;
        this.version = version;
    }

    @Override
    public void register(Routes routes) {
        routes.get("/v1/status", this::status).requires(RoutePermission.USER);
        routes.get("/version", this::version).requires(RoutePermission.NOTHING).probe();
    }

    private void status(Exchange exchange) {
        NodeStatus status = responses.node.status();
        responses.raftHeaders(exchange, status.leader(), status.term());
        responses.revisionHeader(exchange, status.state().revision());
        responses.writeSinceHeader(exchange, 0);
        exchange.response().sendObject(200, json -> serverJson.status(json, status));
    }

    private void version(Exchange exchange) {
        // A client moves to any member that responds here, and would leave the only server that serves it.
        exchange.requireAdmittedClient();
        exchange.response().sendObject(200, json -> {
            json.field("version", version);
            json.field("clusterId", cluster.id());
            json.nullable("clusterUuid", cluster.uuid());
            json.field("java", Runtime.version().toString());
        });
    }
}
