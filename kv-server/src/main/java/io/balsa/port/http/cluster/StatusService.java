package io.balsa.port.http.cluster;

import io.balsa.node.NodeStatus;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.ClusterView;
import io.balsa.port.http.support.Responses;
import io.balsa.port.http.support.RoutePermission;

/** {@code /v1/status} and {@code /version}: this server's status and software version. */
public final class StatusService implements Service {
    private static final long WAIT_MILLIS_MAX = 60_000;
    private static final Parameter AFTER_TERM = new Parameter("afterTerm");
    private static final Parameter WAIT = new Parameter("wait");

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
        LeaderWaits waits = new LeaderWaits(routes, responses.node, this::status);
        routes.get("/v1/status", exchange -> status(exchange, waits))
                .requires(RoutePermission.USER)
                .parameters(AFTER_TERM, WAIT);
        routes.get("/version", this::version).requires(RoutePermission.NOTHING).probe();
    }

    private void status(Exchange exchange, LeaderWaits waits) {
        if (exchange.parameters().has(WAIT)) {
            waits.add(
                    exchange,
                    exchange.parameters().revision(AFTER_TERM),
                    exchange.parameters().millis(WAIT, WAIT_MILLIS_MAX, WAIT_MILLIS_MAX));
        } else if (exchange.parameters().has(AFTER_TERM)) {
            throw new Refused(Problem.badRequest("the parameter 'afterTerm' needs 'wait', such as wait=10s"));
        } else {
            status(exchange);
        }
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
