package io.balsa.port.http.auth;

import io.balsa.base.json.JsonFactories;
import io.balsa.base.json.SyntaxErrors;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.Role;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.JsonText;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import java.io.CharConversionException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads and writes roles and users as JSON. Unknown input is rejected, so that a misspelled permission is not silently
 * dropped.
 */
final class RoleJson {
    private static final String ROLE_EXAMPLE =
            "{\"grants\":[{\"prefix\":\"app/\",\"rights\":[\"read\",\"write\",\"lock\",\"watch\"]}],\"cluster\":\"view\"}";
    private static final String USER_EXAMPLE = "{\"roles\":[\"app\"]}";

    /**
     * Follows the key in the {@code prefix} of a grant on one key. A client that knows only prefixes can thus read such a
     * role and save it again, without widening or losing the grant.
     */
    private static final String KEY_SUFFIX = "\0(exact key)";

    private static final JsonFactory JSON = JsonFactories.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(JsonFactories.limits().maxNestingDepth(8).build())
            .build();

    private final JsonParser json;
    private final String example;

    private RoleJson(JsonParser json, String example) {
        this.json = json;
        this.example = example;
    }

    private interface Reading<T> {
        T read(RoleJson json);
    }

    /** Parses a role. Throws {@link Refused} if it is invalid. */
    static Role role(String name, ByteBuffer body) {
        return read(body, ROLE_EXAMPLE, json -> json.role(name));
    }

    /** Parses the role names of a user. Throws {@link Refused} if they are invalid. */
    static List<String> roles(ByteBuffer body) {
        return read(body, USER_EXAMPLE, RoleJson::user);
    }

    private static <T> T read(ByteBuffer body, String example, Reading<T> reading) {
        try (JsonParser parser = JsonText.parser(JSON, body)) {
            RoleJson json = new RoleJson(parser, example);
            json.expect(JsonToken.START_OBJECT);
            T read = reading.read(json);
            if (parser.nextToken() != null) {
                throw json.bad();
            }
            return read;
        } catch (JacksonException notJson) {
            throw new Refused(Problem.badRequest("the body is not valid JSON: " + SyntaxErrors.describe(notJson)));
        } catch (CharConversionException notText) {
            throw new Refused(Problem.badRequest("the body is not valid UTF-8"));
        } catch (IllegalArgumentException beyondLimits) {
            throw new Refused(Problem.badRequest(String.valueOf(beyondLimits.getMessage())));
        }
    }

    private Role role(String name) {
        List<Role.Grant> grants = new ArrayList<>();
        Role.ClusterPermission cluster = Role.ClusterPermission.NOTHING;
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
            switch (json.currentName()) {
                case "grants" -> {
                    expect(JsonToken.START_ARRAY);
                    while (json.nextToken() != JsonToken.END_ARRAY) {
                        grants.add(grant());
                    }
                }
                case "cluster" -> cluster = cluster();
                default -> throw bad();
            }
        }
        return new Role(name, grants, cluster);
    }

    private Role.ClusterPermission cluster() {
        if (json.nextToken() == JsonToken.VALUE_NULL) {
            return Role.ClusterPermission.NOTHING;
        }
        return switch (text()) {
            case "view" -> Role.ClusterPermission.VIEW;
            case "backup" -> Role.ClusterPermission.BACKUP;
            case "operate" -> Role.ClusterPermission.OPERATE;
            default -> throw bad();
        };
    }

    private Role.Grant grant() {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw bad();
        }
        KeyRange keys = null;
        int rights = 0;
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
            switch (json.currentName()) {
                case "prefix", "key" -> {
                    String suffix = json.currentName().equals("key") ? KEY_SUFFIX : "";
                    json.nextToken();
                    KeyRange named = keys(text() + suffix);
                    if (keys != null && !keys.equals(named)) {
                        throw new IllegalArgumentException(
                                "the prefix and the key of a grant differ; send only one of them");
                    }
                    keys = named;
                }
                case "rights" -> {
                    for (String right : texts()) {
                        rights |= right(right).bit;
                    }
                }
                default -> throw bad();
            }
        }
        if (keys == null) {
            throw bad(); // A missing prefix must not grant access to all keys.
        }
        return new Role.Grant(keys, rights);
    }

    private static KeyRange keys(String prefix) {
        return prefix.endsWith(KEY_SUFFIX)
                ? KeyRange.of(Key.of(prefix.substring(0, prefix.length() - KEY_SUFFIX.length())))
                : KeyRange.ofPrefix(prefix.getBytes(StandardCharsets.UTF_8));
    }

    private Role.Permission right(String name) {
        for (Role.Permission right : Role.Permission.values()) {
            if (name(right).equals(name)) {
                return right;
            }
        }
        throw bad();
    }

    private static String name(Enum<?> right) {
        return right.name().toLowerCase(Locale.ROOT);
    }

    private List<String> user() {
        List<String> roles = null;
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
            if (!json.currentName().equals("roles")) {
                throw bad();
            }
            roles = texts();
        }
        if (roles == null) {
            throw bad();
        }
        return roles;
    }

    private List<String> texts() {
        expect(JsonToken.START_ARRAY);
        List<String> texts = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            texts.add(text());
        }
        return texts;
    }

    private String text() {
        if (json.currentToken() != JsonToken.VALUE_STRING) {
            throw bad();
        }
        return json.getString();
    }

    private void expect(JsonToken token) {
        if (json.nextToken() != token) {
            throw bad();
        }
    }

    private Refused bad() {
        return new Refused(Problem.badRequest("the body must be a JSON object such as " + example));
    }

    static void fields(JsonBuffer json, Role role) {
        json.field("name", role.name());
        rights(json, List.of(role));
    }

    /** Writes the combined permissions of {@code roles}. */
    static void rights(JsonBuffer json, List<Role> roles) {
        Role.ClusterPermission cluster = Role.ClusterPermission.NOTHING;
        json.beginArray("grants");
        for (Role role : roles) {
            role.grants().forEach(grant -> grant(json, grant));
            cluster = role.cluster().compareTo(cluster) > 0 ? role.cluster() : cluster;
        }
        json.endArray();
        json.nullable("cluster", cluster == Role.ClusterPermission.NOTHING ? null : name(cluster));
    }

    private static void grant(JsonBuffer json, Role.Grant grant) {
        json.beginObject();
        byte[] start = grant.keys().start();
        if (grant.isExact()) {
            json.textField(
                    "prefix",
                    (new String(start, StandardCharsets.UTF_8) + KEY_SUFFIX).getBytes(StandardCharsets.UTF_8));
        }
        json.textField(grant.isExact() ? "key" : "prefix", start);
        json.beginArray("rights");
        for (Role.Permission right : Role.Permission.values()) {
            if ((grant.permissions() & right.bit) != 0) {
                json.textElement(name(right));
            }
        }
        json.endArray();
        json.endObject();
    }
}
