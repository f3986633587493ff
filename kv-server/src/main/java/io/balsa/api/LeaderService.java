package io.balsa.api;

import static io.balsa.api.Common.TIMEOUT;

import io.balsa.http.Exchange;
import io.balsa.http.JsonBody;
import io.balsa.http.JsonBuffer;
import io.balsa.http.Limits;
import io.balsa.http.Problem;
import io.balsa.http.Routes;
import io.balsa.http.Service;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** {@code /v1/cluster/leader}: moves leadership to another server. */
final class LeaderService implements Service {
    private final Answers answers;
    private final LeaderTransfer leaderTransfer;
    private final Gate gate;

    LeaderService(Answers answers, LeaderTransfer leaderTransfer, Gate gate) {
        this.gate = gate;
        this.answers = answers;
        this.leaderTransfer = leaderTransfer;
    }

    @Override
    public void register(Routes routes) {
        routes.post("/v1/cluster/leader", this::transfer)
                .parameters(TIMEOUT)
                .takesBody()
                .audited()
                .redirectsEarly(answers::redirects);
    }

    private void transfer(Exchange exchange) {
        exchange.readBody(Limits.REQUEST_BYTES_MAX, "a request", body -> {
            NodeId target = target(body);
            if (target != null) {
                exchange.concerns(target.toString());
            }
            long timeoutMillis = Common.timeoutMillis(exchange.parameters());
            exchange.delegate();
            LeaderTransfer transfer = Answers.forwards(exchange) ? answers.others.forwardingTransfer() : leaderTransfer;
            gate.operates(
                    exchange,
                    () -> transfer.transfer(
                            target, timeoutMillis, exchange.then(answer -> transferred(exchange, answer))));
        });
    }

    /** The body is empty, or names the server that shall lead. */
    private static @Nullable NodeId target(ByteBuffer body) {
        if (!body.hasRemaining()) {
            return null;
        }
        String target = JsonBody.read(body, "empty or like {\"target\":\"n2\"}", "target")
                .text("target");
        return target == null ? null : MemberService.nodeId(target);
    }

    private void transferred(Exchange exchange, LeaderTransfer.Answer answer) {
        if (answer instanceof LeaderTransfer.Answer.Done done) {
            answers.raftHeaders(exchange, done.leader(), done.term());
            JsonBuffer json = exchange.json();
            json.beginObject();
            json.field("leader", done.leader().toString());
            json.nullable("leaderUrl", answers.url(done.leader()));
            json.field("term", done.term());
            json.field("failureTolerance", answers.node.status().membership().failureTolerance());
            json.endObject();
            exchange.send(200, json);
        } else if (answer instanceof LeaderTransfer.Answer.Refused refused) {
            answers.refused(exchange, refused.reason(), refused.leader(), refused.term());
        } else if (answer instanceof LeaderTransfer.Answer.NoTarget none) {
            exchange.send(Problem.badRequest(none.reason()));
        } else if (answer instanceof LeaderTransfer.Answer.TimedOut late) {
            answers.raftHeaders(exchange, late.leader(), late.term());
            exchange.send(Problems.transferTimedOut(late.leader()));
        }
    }
}
