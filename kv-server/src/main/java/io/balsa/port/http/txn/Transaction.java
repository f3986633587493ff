package io.balsa.port.http.txn;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.TxnResult;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.support.KeyJson;
import io.balsa.port.http.support.Problems;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.port.http.support.Write;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A transaction, whose result has one entry for each operation of the branch that was taken. */
public record Transaction(Command.Txn command) implements Write {
    /** Parses a transaction. Throws {@link Refused} if it is invalid. */
    public static Transaction of(ByteBuffer json) {
        return new Transaction(TxnReader.read(json));
    }

    List<TxnOperation> branch(Outcome outcome) {
        return ((Outcome.Transacted) outcome).succeeded() ? command.then() : command.otherwise();
    }

    @Override
    public @Nullable Problem problem(Outcome outcome) {
        boolean mayBeConflict = outcome instanceof Outcome.PreconditionFailed
                && command.operations()
                        .anyMatch(step -> step instanceof TxnOperation.Unlock || step instanceof TxnOperation.Append);
        return mayBeConflict
                ? Problems.preconditionFailed(
                        "a released lock has keys attached to its lease, an appended key exists or is written again, or a"
                                + " key with 'keepLease' does not exist; nothing was changed",
                        0)
                : Problems.of(outcome);
    }

    @Override
    public void fields(JsonBuffer json, Outcome outcome) {
        Outcome.Transacted transacted = (Outcome.Transacted) outcome;
        List<TxnOperation> operations = branch(outcome);
        json.field("succeeded", transacted.succeeded());
        json.field("revision", transacted.revision());
        json.beginArray("results");
        for (int i = 0; i < operations.size(); i++) {
            result(json, operations.get(i), transacted.results().get(i), transacted.revision());
        }
        json.endArray();
    }

    /** Writes an operation's result in the form of the equivalent standalone response. */
    private static void result(JsonBuffer json, TxnOperation operation, TxnResult result, long revision) {
        Key key = keyOf(operation);
        if (result instanceof TxnResult.Found found && found.keyValue() == null) {
            json.nullElement();
            return;
        }
        json.beginObject();
        switch (result) {
            case TxnResult.Found found -> KeyJson.fields(json, Objects.requireNonNull(found.keyValue()), true);
            case TxnResult.Written _
            when operation instanceof TxnOperation.Append append -> {
                written(json, append.append().keyAt(revision), revision, 1, revision);
                if (append.lease() != 0 || append.ttlMillis() != 0) {
                    json.field("lease", append.lease() == 0 ? revision : append.lease());
                }
            }
            case TxnResult.Written written -> written(json, key, revision, written.version(), written.createRevision());
            case TxnResult.Updated updated -> {
                KeyValue previous = Objects.requireNonNull(updated.previous());
                written(json, key, revision, previous.version() + 1, previous.createRevision());
            }
            case TxnResult.Deleted deleted ->
                KeyJson.fields(json, new Outcome.Deleted(revision, deleted.deleted(), null));
            case TxnResult.Incremented incremented -> {
                json.field("value", incremented.value());
                written(json, key, revision, incremented.version(), incremented.createRevision());
            }
            case TxnResult.Range deleted
            when operation.writes() -> KeyJson.fields(json, new Outcome.Deleted(revision, deleted.count(), null));
            case TxnResult.Range listed -> {
                json.beginArray("items");
                for (KeyValue item : listed.items()) {
                    json.beginObject();
                    KeyJson.fields(json, item, true);
                    json.endObject();
                }
                json.endArray();
                json.field("count", listed.count());
            }
            case TxnResult.Nested _ -> {}
        }
        json.endObject();
    }

    private static void written(JsonBuffer json, Key key, long revision, long version, long createRevision) {
        KeyJson.fields(json, key, new Outcome.Written(revision, version, createRevision, null));
    }

    @Override
    public RoutePermission permission() {
        return RoutePermission.WRITE;
    }

    @Override
    public String target() {
        return "txn " + keys();
    }

    /** Returns the keys, prefixes and locks of the transaction, as its target in the audit log. */
    Set<Key> keys() {
        Set<Key> keys = new LinkedHashSet<>();
        command.conditions()
                .forEach(condition -> keys.add(Key.wrap(condition.range().start())));
        command.operations().forEach(operation -> keys.add(keyOf(operation)));
        return keys;
    }

    /** Returns the key or prefix of an operation that this route accepts. */
    private static Key keyOf(TxnOperation operation) {
        return switch (operation) {
            case TxnOperation.GetRange list -> Key.wrap(list.read().range().start());
            case TxnOperation.DeleteRange delete -> Key.wrap(delete.range().start());
            case TxnOperation.Unlock unlock -> unlock.name();
            case TxnOperation.Append append -> append.append().prefix();
            default -> ((TxnOperation.SingleKey) operation).key();
        };
    }
}
