package io.balsa.port.http.support;

import io.balsa.kv.Change;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.port.http.server.JsonBuffer;
import org.jspecify.annotations.Nullable;

/** Writes keys and write outcomes as JSON fields. */
public final class KeyJson {
    private KeyJson() {}

    public static void fields(JsonBuffer json, KeyValue keyValue, boolean withValue) {
        json.keyFields(keyValue.key().toBytes());
        if (withValue) {
            json.valueFields(keyValue.value());
        }
        json.field("version", keyValue.version());
        json.field("createRevision", keyValue.createRevision());
        json.field("modRevision", keyValue.modRevision());
        if (keyValue.lease() != 0) {
            json.field("lease", keyValue.lease());
        }
    }

    /** Writes what a put stored, or the key that was deleted. */
    public static void fields(JsonBuffer json, Change change, boolean withValue) {
        KeyValue written = change.current();
        if (written != null) {
            fields(json, written, withValue);
            return;
        }
        json.keyFields(change.key().toBytes());
        if (change.expired()) {
            json.field("expired", true);
        }
    }

    /** Writes a key with its value as the field {@code name}, or JSON null if there is no key. */
    public static void nullable(JsonBuffer json, String name, @Nullable KeyValue keyValue) {
        if (keyValue == null) {
            json.nullField(name);
        } else {
            json.beginObject(name);
            fields(json, keyValue, true);
            json.endObject();
        }
    }

    public static void fields(JsonBuffer json, Key key, Outcome.Written written) {
        json.keyFields(key.toBytes());
        json.field("version", written.version());
        json.field("createRevision", written.createRevision());
        json.field("modRevision", written.modRevision());
    }

    public static void fields(JsonBuffer json, Outcome.Deleted deleted) {
        json.field("deleted", deleted.deleted());
        json.field("revision", deleted.revision());
    }
}
