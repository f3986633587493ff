package io.balsa.api.support;

import io.balsa.http.JsonBuffer;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;

/** Writes keys and write outcomes as JSON fields. */
public final class KeyJson {
    private KeyJson() {}

    public static void fields(JsonBuffer json, KeyValue keyValue, boolean withValue) {
        json.textField("key", keyValue.key().toBytes());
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

    public static void fields(JsonBuffer json, Key key, Outcome.Written written) {
        json.textField("key", key.toBytes());
        json.field("version", written.version());
        json.field("createRevision", written.createRevision());
        json.field("modRevision", written.modRevision());
    }

    public static void fields(JsonBuffer json, Outcome.Deleted deleted) {
        json.field("deleted", deleted.deleted());
        json.field("revision", deleted.revision());
    }
}
