package io.balsa.port.http.txn;

import static io.balsa.port.http.support.CommonParameters.TIMEOUT;
import static io.balsa.port.http.support.WriteIds.WRITE_ID;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.TxnResult;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Limits;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.KeyJson;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.Responses;
import io.balsa.port.http.support.RoutePermission;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** {@code /v1/txn}: reads and changes several keys atomically. */
public final class TxnService implements Service {
    public static final int BYTES_MAX = Limits.REQUEST_BYTES_MAX;

    private final NodeGateway gateway;
    private final Responses responses;

    public TxnService(NodeGateway gateway) {
        this.gateway = gateway;
        this.responses = gateway.responses;
    }

    @Override
    public void register(Routes routes) {
        routes.post("/v1/txn", this::begin)
                .requires(RoutePermission.WRITE)
                .parameters(TIMEOUT, WRITE_ID)
                .takesBody()
                .takesFence()
                .writes()
                .redirectsEarly(gateway::redirects);
    }

    private void begin(Exchange exchange) {
        exchange.readBody(BYTES_MAX, "the transaction", body -> start(exchange, body));
    }

    private void start(Exchange exchange, ByteBuffer body) {
        Command.Txn txn = TxnReader.read(body);
        if (responses.node.access().isAuthEnabled()) {
            exchange.setAuditTarget(keysOf(txn));
        }
        gateway.write(exchange, txn, outcome -> respond(exchange, txn, outcome));
    }

    private static void respond(Exchange exchange, Command.Txn txn, Outcome outcome) {
        Outcome.Transacted transacted = (Outcome.Transacted) outcome;
        List<TxnOperation> operations = transacted.succeeded() ? txn.then() : txn.otherwise();
        if (operations.stream().noneMatch(TxnOperation::writes)) {
            exchange.response().markReadOnly();
        }
        JsonBuffer json = exchange.response().json();
        json.beginObject();
        json.field("succeeded", transacted.succeeded());
        json.field("revision", transacted.revision());
        json.beginArray("results");
        for (int i = 0; i < operations.size(); i++) {
            result(json, operations.get(i), transacted.results().get(i), transacted.revision());
        }
        json.endArray();
        json.endObject();
        exchange.response().send(200, json);
    }

    /** Writes an operation's result in the form of the equivalent standalone response. */
    private static void result(JsonBuffer json, TxnOperation operation, TxnResult result, long revision) {
        Key key = keyOf(operation);
        if (result instanceof TxnResult.Found found && found.keyValue() == null) {
            json.nullElement();
            return;
        }
        json.beginObject();
        if (result instanceof TxnResult.Found found && found.keyValue() != null) {
            KeyJson.fields(json, found.keyValue(), true);
        } else if (result instanceof TxnResult.Written written) {
            written(json, key, revision, written.version(), written.createRevision());
        } else if (result instanceof TxnResult.Updated updated) {
            KeyValue previous = Objects.requireNonNull(updated.previous());
            written(json, key, revision, previous.version() + 1, previous.createRevision());
        } else if (result instanceof TxnResult.Deleted deleted) {
            KeyJson.fields(json, new Outcome.Deleted(revision, deleted.deleted(), null));
        } else if (result instanceof TxnResult.Incremented incremented) {
            json.field("value", incremented.value());
            written(json, key, revision, incremented.version(), incremented.createRevision());
        } else if (result instanceof TxnResult.Range deleted && operation.writes()) {
            KeyJson.fields(json, new Outcome.Deleted(revision, deleted.count(), null));
        } else if (result instanceof TxnResult.Range listed) {
            json.beginArray("items");
            for (KeyValue item : listed.items()) {
                json.beginObject();
                KeyJson.fields(json, item, true);
                json.endObject();
            }
            json.endArray();
            json.field("count", listed.count());
        }
        json.endObject();
    }

    private static void written(JsonBuffer json, Key key, long revision, long version, long createRevision) {
        KeyJson.fields(json, key, new Outcome.Written(revision, version, createRevision, null));
    }

    /** Returns the keys and prefixes of a transaction, as its target in the audit log. */
    private static Set<Key> keysOf(Command.Txn txn) {
        Set<Key> keys = new LinkedHashSet<>();
        txn.conditions()
                .forEach(condition -> keys.add(Key.wrap(condition.range().start())));
        txn.operations().forEach(operation -> keys.add(keyOf(operation)));
        return keys;
    }

    /** Returns the key or prefix of an operation that this route accepts. */
    private static Key keyOf(TxnOperation operation) {
        if (operation instanceof TxnOperation.GetRange list) {
            return Key.wrap(list.read().range().start());
        }
        return operation instanceof TxnOperation.DeleteRange delete
                ? Key.wrap(delete.range().start())
                : ((TxnOperation.SingleKey) operation).key();
    }
}
