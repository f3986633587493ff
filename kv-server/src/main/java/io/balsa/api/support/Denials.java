package io.balsa.api.support;

import io.balsa.api.batch.BatchOperation;
import io.balsa.http.Problem;
import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.codec.CommandCodec;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;

/** Explains and audits denials. An explanation depends only on the user and the route, never on what is stored. */
public final class Denials {
    private Denials() {}

    static Problem problem(String user, String route) {
        return Problems.forbidden(
                "user '" + user + "' lacks a permission: this needs " + needed(route) + "; nothing was changed");
    }

    private static String needed(String route) {
        RoutePermission needs = RoutePermission.of(route);
        if (needs != RoutePermission.RIGHTS) {
            return "the cluster permission '" + needs.name().toLowerCase(Locale.ROOT) + "'";
        }
        return switch (route) {
            case "GET /v1/kv/{key}", "GET /v1/kv" -> "'read' on the key or on the entire range";
            case "GET /v1/watch" -> "'watch' on every key, prefix and lock";
            case "GET /v1/locks", "GET /v1/locks/{name}" -> "'read' or 'lock' on the name, and 'lock' to wait for it";
            case "POST /v1/locks/{name}" -> "'lock' on the name";
            case "POST /v1/leases" -> "'write' or 'lock' on any prefix";
            case "GET /v1/leases/{id}" -> "ownership of the lease";
            case "POST /v1/leases/{id}/keepalive", "DELETE /v1/leases/{id}", "DELETE /v1/locks/{name}" ->
                "ownership of the lease, 'write' on its keys and 'lock' on its lock";
            default ->
                "'write' on each key that it changes, 'read' on each that it reads, and access to any lease or lock that it uses";
        };
    }

    /** The keys of a transaction, as its target in the audit log. */
    public static Set<Key> keysOf(Command.Txn txn) {
        Set<Key> keys = new LinkedHashSet<>();
        txn.conditions().forEach(condition -> keys.add(condition.key()));
        txn.then().forEach(operation -> keys.add(operation.key()));
        txn.otherwise().forEach(operation -> keys.add(operation.key()));
        return keys;
    }

    /** The target of an operation of a batch, like {@code get app/1}. */
    public static String targetOf(BatchOperation operation) {
        if (operation.command == null) {
            return "get " + operation.key;
        }
        try {
            Command command = CommandCodec.decode(operation.command).unwrapped();
            return command instanceof LeaseCommand.KeepAlive renewal
                    ? "keepalive " + renewal.lease()
                    : (command instanceof Command.Delete ? "delete " : "put ") + operation.key;
        } catch (MalformedCommandException impossible) {
            throw new AssertionError("this server encoded it", impossible);
        }
    }
}
