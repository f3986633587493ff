package io.balsa.port.http.cluster;

import io.balsa.node.LeaderTransfer;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.JsonBody;
import io.balsa.port.http.server.Limits;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.ClusterAuthorizer;
import io.balsa.port.http.support.CommonParameters;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.Problems;
import io.balsa.port.http.support.Responses;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** {@code /v1/cluster/leader}: moves leadership to another server. */
public final class LeaderService implements Service {
    private final NodeGateway gateway;
    private final Responses responses;
    private final RemoteServers remoteServers;
    private final LeaderTransfer leaderTransfer;
    private final ClusterAuthorizer authorizer;

    public LeaderService(
            NodeGateway gateway,
            RemoteServers remoteServers,
            LeaderTransfer leaderTransfer,
            ClusterAuthorizer authorizer) {
        this.authorizer = authorizer;
        this.gateway = gateway;
        this.responses = gateway.responses;
        this.remoteServers = remoteServers;
        this.leaderTransfer = leaderTransfer;
    }

    @Override
    public void register(Routes routes) {
        gateway.operatorChange(routes.post("/v1/cluster/leader", this::transfer))
                .takesBody();
    }

    private void transfer(Exchange exchange) {
        exchange.readBody(Limits.REQUEST_BYTES_MAX, "the request body", body -> {
            NodeId target = target(body);
            if (target != null) {
                exchange.setAuditTarget(target.toString());
            }
            long timeoutMillis = CommonParameters.timeoutMillis(exchange.parameters());
            exchange.delegate();
            LeaderTransfer transfer = exchange.wantsForwarding() ? remoteServers.forwardingTransfer() : leaderTransfer;
            authorizer.requireOperator(
                    exchange,
                    () -> transfer.transfer(
                            target, timeoutMillis, exchange.then(result -> transferred(exchange, result))));
        });
    }

    /** Returns the server that the body names as the new leader, or null if the body is empty or names none. */
    private static @Nullable NodeId target(ByteBuffer body) {
        if (!body.hasRemaining()) {
            return null;
        }
        String target = JsonBody.read(body, "empty or a JSON object such as {\"target\":\"n2\"}", "target")
                .text("target");
        return target == null ? null : MemberService.nodeId(target);
    }

    private void transferred(Exchange exchange, LeaderTransfer.Result result) {
        switch (result) {
            case LeaderTransfer.Result.Done done -> {
                responses.raftHeaders(exchange, done.leader(), done.term());
                exchange.response().sendObject(200, json -> {
                    json.field("leader", done.leader().toString());
                    json.nullable("leaderUrl", responses.url(done.leader()));
                    json.field("term", done.term());
                    json.field(
                            "failureTolerance",
                            responses.node.status().membership().failureTolerance());
                });
            }
            case LeaderTransfer.Result.Refused refused ->
                responses.refused(exchange, refused.reason(), refused.leader(), refused.term());
            case LeaderTransfer.Result.NoTarget none -> exchange.response().send(Problem.badRequest(none.reason()));
            case LeaderTransfer.Result.TimedOut late -> {
                responses.raftHeaders(exchange, late.leader(), late.term());
                exchange.response().send(Problems.transferTimedOut(late.leader()));
            }
        }
    }
}
