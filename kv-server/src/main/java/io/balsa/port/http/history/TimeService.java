package io.balsa.port.http.history;

import static io.balsa.port.http.support.CommonParameters.CONSISTENCY;
import static io.balsa.port.http.support.CommonParameters.TIMEOUT;
import static io.balsa.port.http.support.RevisionParameter.REVISION;

import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.HistoryProblems;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.RevisionParameter;
import io.balsa.port.http.support.RoutePermission;
import java.time.Instant;

/** {@code /v1/history/revision}: finds the revision that was current at a time, or the time of a revision. */
public final class TimeService implements Service {
    private static final Parameter TIME = new Parameter("time");

    /** How far a client's clock may be ahead before its present counts as the future. */
    private static final long CLOCK_TOLERANCE_MILLIS = 5_000;

    private final NodeGateway gateway;

    public TimeService(NodeGateway gateway) {
        this.gateway = gateway;
    }

    @Override
    public void register(Routes routes) {
        routes.get("/v1/history/revision", this::find)
                .requires(RoutePermission.USER)
                .parameters(TIME, REVISION, CONSISTENCY, TIMEOUT);
    }

    private void find(Exchange exchange) {
        boolean hasTime = exchange.parameters().has(TIME);
        long revision = RevisionParameter.of(exchange.parameters());
        if (hasTime && revision != RevisionParameter.ABSENT) {
            throw new Refused(Problem.badRequest("specify either 'time' or 'revision', not both"));
        }
        Query query = hasTime
                ? new Query.RevisionAt(requirePast(exchange.parameters().epochMillis(TIME, 0)))
                : new Query.TimeOf(revision == RevisionParameter.ABSENT ? Query.At.NOW : revision);
        gateway.read(exchange, query, (asked, same, result) -> respond(exchange, result));
    }

    private static long requirePast(long millis) {
        long now = System.currentTimeMillis();
        if (millis > now + CLOCK_TOLERANCE_MILLIS) {
            throw new Refused(HistoryProblems.futureTime(Instant.ofEpochMilli(now)));
        }
        return millis;
    }

    private static void respond(Exchange exchange, QueryResult result) {
        if (result instanceof QueryResult.TimeUnknown unknown) {
            exchange.response().send(HistoryProblems.of(unknown));
            return;
        }
        QueryResult.Timed timed = (QueryResult.Timed) result;
        exchange.response().sendObject(200, json -> {
            json.field("revision", timed.found());
            timeField(json, timed.timeMillis());
        });
    }

    /** Writes the field {@code time}, unless the time is unknown. */
    static void timeField(JsonBuffer json, long millis) {
        if (millis != 0) {
            json.field("time", Instant.ofEpochMilli(millis).toString());
        }
    }
}
