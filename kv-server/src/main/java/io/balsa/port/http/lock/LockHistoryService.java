package io.balsa.port.http.lock;

import io.balsa.kv.Holder;
import io.balsa.kv.Key;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.node.Consistency;
import io.balsa.node.ReadResult;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.CommonParameters;
import io.balsa.port.http.support.LeaseParameters;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.report.locks.Hold;
import io.balsa.report.locks.LockHistory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code /v1/lock-history}: the recent holders of a lock or a prefix, as this server has recorded them. */
public final class LockHistoryService implements Service {
    static final Parameter NAME = new Parameter("name");

    private final NodeGateway gateway;
    private final LockHistory history;

    public LockHistoryService(NodeGateway gateway, LockHistory history) {
        this.gateway = gateway;
        this.history = history;
    }

    @Override
    public void register(Routes routes) {
        routes.get("/v1/lock-history", this::get)
                .requires(RoutePermission.READ_LOCK)
                .parameters(NAME, CommonParameters.CONSISTENCY, CommonParameters.TIMEOUT)
                .parameters(LockService.PREFIX, HistoryListing.UNTIL, CommonParameters.LIMIT, LockService.CURSOR);
    }

    private void get(Exchange exchange) {
        if (exchange.parameters().has(LockService.PREFIX)) {
            LockService.refuse(exchange, NAME, "with 'prefix'");
            new HistoryListing(gateway, history, exchange).start();
            return;
        }
        for (Parameter paging : List.of(HistoryListing.UNTIL, CommonParameters.LIMIT, LockService.CURSOR)) {
            LockService.refuse(exchange, paging, "without 'prefix'");
        }
        // Reading the lock checks the caller's permission, and waits until this server is up to date.
        gateway.read(exchange, new Query.Lock(name(exchange), 0), this::found);
    }

    static Key name(Exchange exchange) {
        byte[] name = exchange.parameters().bytes(NAME);
        if (name == null) {
            throw new Refused(Problem.badRequest("missing parameter 'name': pass the name of a lock or election"));
        }
        return LeaseParameters.lockName(name);
    }

    private void found(Exchange exchange, Query query, QueryResult result) {
        Key name = ((Query.Lock) query).name();
        Holder holder = ((QueryResult.Lock) result).holder();
        LockHistory.View view = history.of(name, holder == null ? 0 : holder.fence());
        if (holder == null || isRecorded(holder, view)) {
            send(exchange, name, view, holder);
            return;
        }
        // This server has not seen the hold start, so only its lease has the user.
        long timeoutMillis = CommonParameters.timeoutMillis(exchange.parameters());
        exchange.delegate();
        gateway.responses.node.read(
                new Query.Leases(holder.fence() - 1, 1),
                Consistency.STALE,
                timeoutMillis,
                leases -> exchange.resume(() -> sendUnrecorded(exchange, holder, leases)));
    }

    private static boolean isRecorded(Holder holder, LockHistory.View view) {
        return !view.holds().isEmpty() && view.holds().getFirst().fence() >= holder.fence();
    }

    private void sendUnrecorded(Exchange exchange, Holder holder, ReadResult leases) {
        LockHistory.View view = history.of(holder.name(), holder.fence()); // The hold may have ended meanwhile.
        List<Hold> holds = new ArrayList<>(view.holds());
        if (!isRecorded(holder, view)) {
            holds.addFirst(Hold.started(holder.fence(), holder.value(), ownerOf(holder.fence(), leases), Hold.UNKNOWN));
        }
        send(exchange, holder.name(), new LockHistory.View(holds, view.completeSinceMillis()), holder);
    }

    private static @Nullable String ownerOf(long lease, ReadResult leases) {
        return leases instanceof ReadResult.Served served && served.result() instanceof QueryResult.Leases page
                ? page.items().stream()
                        .filter(item -> item.id() == lease)
                        .findAny()
                        .map(QueryResult.Leases.Item::owner)
                        .orElse(null)
                : null;
    }

    private void send(Exchange exchange, Key name, LockHistory.View view, @Nullable Holder holder) {
        exchange.response().sendObject(200, json -> {
            json.textField("name", name.toBytes());
            json.field("server", gateway.responses.node.status().id().toString());
            HoldJson.time(json, "completeSince", view.completeSinceMillis());
            json.beginArray("holders");
            for (Hold hold : view.holds()) {
                json.beginObject();
                HoldJson.fields(json, hold, holder);
                json.endObject();
            }
            json.endArray();
        });
    }
}
