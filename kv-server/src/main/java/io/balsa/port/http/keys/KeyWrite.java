package io.balsa.port.http.keys;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.Outcome;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.support.KeyJson;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.port.http.support.Write;

/**
 * A put, a delete or an append.
 *
 * @param verb {@code put}, {@code delete} or {@code append}
 * @param key the key, or the prefix of an append
 * @param lease the key's lease, {@link #OWN_LEASE}, or 0 for none
 */
public record KeyWrite(String verb, Key key, long lease, boolean isIdempotent) implements Write {
    /** The key gets a new lease, whose ID is the revision of the write. */
    private static final long OWN_LEASE = -1;

    private static final String APPEND = "append";

    public static KeyWrite of(Key key, Command command, boolean isIdempotent) {
        String verb = switch (command.unwrapped()) {
            case Command.Delete _ -> "delete";
            case Command.Append _ -> APPEND;
            default -> "put";
        };
        long lease = command instanceof Command.WithLease attached
                ? attached.lease() == 0 ? OWN_LEASE : attached.lease()
                : 0;
        return new KeyWrite(verb, key, lease, isIdempotent);
    }

    @Override
    public int status(Outcome outcome) {
        return outcome instanceof Outcome.Written written && written.created() ? 201 : 200;
    }

    @Override
    public void fields(JsonBuffer json, Outcome outcome) {
        if (outcome instanceof Outcome.Written written) {
            KeyJson.fields(json, keyOf(written), written);
            if (lease != 0) {
                json.field("lease", lease == OWN_LEASE ? written.modRevision() : lease);
            }
        } else {
            KeyJson.fields(json, (Outcome.Deleted) outcome);
        }
    }

    Key keyOf(Outcome.Written written) {
        return verb.equals(APPEND) ? Command.Append.keyAt(key, written.revision()) : key;
    }

    @Override
    public RoutePermission permission() {
        return RoutePermission.WRITE;
    }

    @Override
    public String target() {
        return verb + " " + key;
    }
}
