package io.balsa.cli.support;

import io.balsa.base.json.JsonLine;
import io.balsa.client.ClusterRight;
import io.balsa.client.KeyValue;
import io.balsa.client.Role;
import io.balsa.client.internal.support.Utf8;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Writes a JSON document on one line, in the server's format. */
public final class Json {

    private Json() {}

    public static void line(PrintWriter out, JsonLine.Members members) {
        out.println(JsonLine.of(members));
    }

    public static void strings(JsonGenerator json, String name, List<String> texts) {
        json.writeArrayPropertyStart(name);
        for (String text : texts) {
            json.writeString(text);
        }
        json.writeEndArray();
    }

    public static void role(JsonGenerator json, Role role) {
        json.writeStringProperty("name", role.name());
        json.writeArrayPropertyStart("grants");
        for (Role.Grant grant : role.grants()) {
            json.writeStartObject();
            json.writeStringProperty("prefix", grant.prefix());
            if (grant.key().isPresent()) {
                json.writeStringProperty("key", grant.key().get());
            }
            strings(json, "rights", grant.rights().stream().map(Json::word).toList());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeStringProperty("cluster", role.cluster() == ClusterRight.NONE ? null : word(role.cluster()));
    }

    /** Returns an enum constant's name as the HTTP API spells it. */
    public static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Writes an entry as a nested object, or JSON null if there is no entry. */
    public static void keyValueField(JsonGenerator json, String name, @Nullable KeyValue entry, boolean withValue) {
        if (entry == null) {
            json.writeNullProperty(name);
            return;
        }
        json.writeObjectPropertyStart(name);
        keyValue(json, entry, withValue);
        json.writeEndObject();
    }

    /** Writes a key as the HTTP API does: as text if it is valid UTF-8, and otherwise as base64. */
    public static void key(JsonGenerator json, byte[] key) {
        if (Utf8.isValid(key)) {
            json.writeStringProperty("key", new String(key, StandardCharsets.UTF_8));
        } else {
            json.writeStringProperty("key", Base64.getEncoder().encodeToString(key));
            json.writeStringProperty("keyEncoding", "base64");
        }
    }

    public static void keyValue(JsonGenerator json, KeyValue found, boolean withValue) {
        key(json, found.key().bytes());
        if (withValue) {
            byte[] value = found.valueBytes();
            boolean isText = Utf8.isValid(value);
            json.writeStringProperty(
                    "value", isText ? found.valueText() : Base64.getEncoder().encodeToString(value));
            json.writeStringProperty("encoding", isText ? "utf8" : "base64");
        }
        json.writeNumberProperty("version", found.version());
        json.writeNumberProperty("createRevision", found.createRevision());
        json.writeNumberProperty("modRevision", found.modRevision());
        if (found.lease() != 0) {
            json.writeNumberProperty("lease", found.lease());
        }
    }
}
