package io.balsa.port.http.history;

import static io.balsa.port.http.support.CommonParameters.CONSISTENCY;
import static io.balsa.port.http.support.CommonParameters.TIMEOUT;

import io.balsa.base.text.Durations;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.HistoryStatus;
import io.balsa.kv.Outcome;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.JsonBody;
import io.balsa.port.http.server.Limits;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.ClusterAuthorizer;
import io.balsa.port.http.support.HistoryProblems;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.Problems;
import io.balsa.port.http.support.RoutePermission;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/** {@code /v1/history}: shows, enables, disables and compacts history, and advances the revision. */
public final class HistoryService implements Service {
    /**
     * The lowest size limit accepted for history. A smaller number was almost certainly meant in a unit other than
     * bytes.
     */
    private static final long BYTES_MIN = 1 << 20;

    private static final String HISTORY = "/v1/history";

    private final NodeGateway gateway;
    private final ClusterAuthorizer authorizer;
    private final long storableBytes;

    /** @param storableBytes the highest size limit that this server's map can hold */
    public HistoryService(NodeGateway gateway, ClusterAuthorizer authorizer, long storableBytes) {
        this.storableBytes = storableBytes;
        this.gateway = gateway;
        this.authorizer = authorizer;
    }

    @Override
    public void register(Routes routes) {
        routes.get(HISTORY, this::show).requires(RoutePermission.USER).parameters(CONSISTENCY, TIMEOUT);
        gateway.operatorChange(routes.put(HISTORY, this::configure)).takesBody();
        gateway.operatorChange(routes.post(HISTORY + "/advance", this::advance)).takesBody();
        gateway.operatorChange(routes.post(HISTORY + "/compact", this::compact)).takesBody();
    }

    private void show(Exchange exchange) {
        gateway.read(
                exchange,
                new Query.History(),
                (asked, query, result) -> send(exchange, ((QueryResult.History) result).status(), result.revision()));
    }

    private void configure(Exchange exchange) {
        exchange.readBody(Limits.REQUEST_BYTES_MAX, "the request body", body -> write(exchange, settings(body)));
    }

    private HistoryCommand settings(ByteBuffer body) {
        JsonBody json = JsonBody.read(
                body,
                "a JSON object such as {\"enabled\":true,\"maxBytes\":268435456,\"maxAge\":\"24h\"}",
                "enabled",
                "maxBytes",
                "maxAge");
        if (!json.has("enabled")) {
            throw json.bad();
        }
        if (json.flag("enabled", false)) {
            return new HistoryCommand.Enable(bytesMax(json), ageMillisMax(json));
        }
        if (json.has("maxBytes") || json.has("maxAge")) {
            throw new Refused(Problem.badRequest("'maxBytes' and 'maxAge' require \"enabled\":true"));
        }
        return new HistoryCommand.Disable();
    }

    /** Returns the requested size limit of history, or 0 to keep the current one. */
    private long bytesMax(JsonBody json) {
        Long bytes = json.number("maxBytes");
        if (bytes != null && (bytes < BYTES_MIN || bytes > HistoryCommand.Enable.BYTES_MAX)) {
            throw new Refused(Problem.badRequest("'maxBytes' must be from " + BYTES_MIN + " (1 MiB) to "
                    + HistoryCommand.Enable.BYTES_MAX + " (4 GiB), not " + bytes));
        }
        if (bytes != null && bytes > storableBytes) {
            throw new Refused(Problem.badRequest("history can take at most " + (storableBytes >> 20)
                    + " MiB, a quarter of the state's map; choose a lower limit, or restart all servers with a larger"
                    + " --state-map-gb and enough address space (ulimit -v)"));
        }
        return bytes == null ? 0 : bytes;
    }

    /** Returns the requested age limit of history, or 0 to keep the current one. */
    private static long ageMillisMax(JsonBody json) {
        String age = json.text("maxAge");
        if (age == null) {
            return 0;
        }
        long millis = Durations.parseMillis(age);
        if (millis < HistoryCommand.Enable.AGE_MILLIS_MIN || millis > HistoryCommand.Enable.AGE_MILLIS_MAX) {
            throw new Refused(
                    Problem.badRequest("'maxAge' must be a duration from 1s to 365d, such as 90m or 24h, not '"
                            + Problems.truncated(age) + "'"));
        }
        return millis;
    }

    private void advance(Exchange exchange) {
        exchange.readBody(Limits.REQUEST_BYTES_MAX, "the request body", body -> write(exchange, advancement(body)));
    }

    private static HistoryCommand advancement(ByteBuffer body) {
        JsonBody json = JsonBody.read(body, "a JSON object such as {\"revision\":5000000}", "revision");
        Long revision = json.number("revision");
        if (revision == null) {
            throw json.bad();
        }
        // A restore continues from the clock, so a higher revision would be issued twice.
        long max = Math.min(
                HistoryCommand.Advance.REVISION_MAX, TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()));
        if (revision < 0 || revision > max) {
            throw new Refused(Problem.badRequest("'revision' must be from 0 to " + max
                    + ", the current Unix time in microseconds, not " + revision));
        }
        return new HistoryCommand.Advance(revision);
    }

    private void compact(Exchange exchange) {
        exchange.readBody(Limits.REQUEST_BYTES_MAX, "the request body", body -> write(exchange, compaction(body)));
    }

    private static HistoryCommand compaction(ByteBuffer body) {
        JsonBody json =
                JsonBody.read(body, "a JSON object such as {\"revision\":57} or {\"revision\":\"now\"}", "revision");
        if (json.is("revision", "now")) {
            return new HistoryCommand.Compact(Query.At.NOW);
        }
        Long revision = json.number("revision");
        if (revision == null || revision < 0) {
            throw json.bad();
        }
        return new HistoryCommand.Compact(revision);
    }

    private void write(Exchange exchange, HistoryCommand command) {
        exchange.setAuditTarget(auditTarget(command));
        if (exchange.head().idempotencyKey() != null) {
            throw new Refused(
                    Problem.badRequest("Idempotency-Key is supported only for writes to keys, leases and locks"));
        }
        authorizer.requireOperator(exchange, () -> propose(exchange, command));
    }

    private void propose(Exchange exchange, HistoryCommand command) {
        gateway.write(
                exchange,
                command,
                outcome -> respond(exchange, command, ((Outcome.HistoryChanged) outcome).status(), outcome.revision()));
    }

    private static void respond(Exchange exchange, HistoryCommand command, HistoryStatus status, long revision) {
        if (command instanceof HistoryCommand.Compact && !status.enabled()) {
            exchange.response().send(HistoryProblems.off());
        } else {
            send(exchange, status, revision);
        }
    }

    private static String auditTarget(HistoryCommand command) {
        return switch (command) {
            case HistoryCommand.Enable enable ->
                "on" + (enable.bytesMax() == 0 ? "" : ", maxBytes " + enable.bytesMax())
                        + (enable.ageMillisMax() == 0 ? "" : ", maxAge " + enable.ageMillisMax() + "ms");
            case HistoryCommand.Compact compact ->
                "revision " + (compact.revision() == Query.At.NOW ? "now" : Long.toString(compact.revision()));
            case HistoryCommand.Advance advance -> "revision " + advance.revision();
            case HistoryCommand.Disable _,
                    HistoryCommand.EnableForEtcd _,
                    HistoryCommand.AdvanceForEtcd _,
                    HistoryCommand.Freeze _,
                    HistoryCommand.Stamp _,
                    HistoryCommand.Trim _ -> "off";
        };
    }

    private static void send(Exchange exchange, HistoryStatus status, long revision) {
        exchange.response().sendObject(200, json -> {
            json.field("enabled", status.enabled());
            if (status.enabled()) {
                json.field("maxBytes", status.bytesMax());
                json.field("maxAgeMillis", status.ageMillisMax());
                json.field("bytes", status.bytes());
                json.field("oldest", status.oldestRevision());
                json.field("oldestAgeMillis", status.oldestAgeMillis());
            }
            json.field("revision", revision);
        });
    }
}
