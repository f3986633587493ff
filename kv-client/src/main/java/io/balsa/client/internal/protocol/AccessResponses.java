package io.balsa.client.internal.protocol;

import io.balsa.client.AccessStatus;
import io.balsa.client.ClusterRight;
import io.balsa.client.NewToken;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.client.TokenInfo;
import io.balsa.client.User;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.support.OneLine;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Parses responses about roles, users and tokens. */
public final class AccessResponses {
    private AccessResponses() {}

    public static AccessStatus status(HttpTransport.Reply reply) throws IOException {
        JsonFields status = JsonFields.of(reply).require("enabled");
        return new AccessStatus(status.flag("enabled"), status.stringOrNull("user"), strings(status, "roles"));
    }

    /** Parses the response to enabling authentication. Returns the operator's token, or empty if already enabled. */
    public static Optional<NewToken> enabled(HttpTransport.Reply reply) throws IOException {
        JsonFields fields = JsonFields.of(reply);
        return fields.has("token")
                ? Optional.of(new NewToken(string(fields, "user"), fields.stringOrNull("id"), string(fields, "token")))
                : Optional.empty();
    }

    public static NewToken token(HttpTransport.Reply reply, String user) throws IOException {
        JsonFields fields = JsonFields.of(reply);
        return new NewToken(user, string(fields, "id"), string(fields, "token"));
    }

    public static TokenInfo tokenInfo(JsonFields token) throws IOException {
        String label = Objects.requireNonNullElse(token.stringOrNull("label"), "");
        return new TokenInfo(string(token, "id"), label, instant(token, "created"), instant(token, "expires"));
    }

    private static @Nullable Instant instant(JsonFields fields, String name) throws IOException {
        try {
            return fields.has(name) ? Instant.parse(string(fields, name)) : null;
        } catch (DateTimeParseException malformed) {
            throw new IOException("expected a date and time", malformed);
        }
    }

    public static User user(JsonFields user) throws IOException {
        return new User(string(user, "name"), strings(user, "roles"), strings(user, "tokens"));
    }

    public static Role role(JsonFields role) throws IOException {
        ClusterRight cluster =
                role.has("cluster") ? constant(ClusterRight.class, string(role, "cluster")) : ClusterRight.NONE;
        return new Role(string(role, "name"), role.objects("grants", AccessResponses::grant), cluster);
    }

    private static Role.Grant grant(JsonFields grant) throws IOException {
        List<Right> rights = grant.array("rights", json -> constant(Right.class, string(json)));
        if (rights.isEmpty()) {
            throw new IOException("a grant has no permissions");
        }
        return new Role.Grant(string(grant, "prefix"), EnumSet.copyOf(rights));
    }

    public static <T> List<T> items(HttpTransport.Reply reply, JsonFields.Decoder<T> item) throws IOException {
        return List.copyOf(JsonFields.of(reply).require("items").objects("items", item));
    }

    /**
     * Parses a permission. An unknown permission is an error rather than being skipped, because an application that
     * reads the role and saves it again would otherwise revoke that permission unknowingly.
     */
    private static <E extends Enum<E>> E constant(Class<E> type, String word) throws IOException {
        for (E each : type.getEnumConstants()) {
            if (each.name().toLowerCase(Locale.ROOT).equals(word)) {
                return each;
            }
        }
        throw new IOException("this client version does not support the permission '" + OneLine.of(word) + "'");
    }

    private static String string(JsonFields fields, String name) throws IOException {
        return Responses.need(name, fields.stringOrNull(name));
    }

    private static List<String> strings(JsonFields fields, String name) throws IOException {
        return fields.array(name, AccessResponses::string);
    }

    private static String string(JsonParser json) throws IOException {
        if (json.currentToken() != JsonToken.VALUE_STRING) {
            throw Responses.unexpected("string", json.currentToken());
        }
        return json.getString();
    }
}
