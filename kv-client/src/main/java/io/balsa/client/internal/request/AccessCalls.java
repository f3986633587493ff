package io.balsa.client.internal.request;

import io.balsa.client.AccessStatus;
import io.balsa.client.ClusterRight;
import io.balsa.client.Key;
import io.balsa.client.NewToken;
import io.balsa.client.Role;
import io.balsa.client.TokenInfo;
import io.balsa.client.User;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.protocol.AccessResponses;
import io.balsa.client.internal.protocol.JsonFields;
import io.balsa.client.internal.protocol.Lifetime;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.RequestTarget;
import io.balsa.client.internal.protocol.Responses;
import io.balsa.client.internal.support.JsonBytes;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Utf8;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Builds the calls for roles, users and tokens. */
public final class AccessCalls {
    private static final String ACCESS = "/v1/access";
    /** Valid names and IDs. A token secret would match too, so {@link #check} rejects secrets separately. */
    private static final Pattern NAME = Pattern.compile("(?! )[A-Za-z0-9._@: -]{1,64}(?<! )");

    private static final String TOKEN_PREFIX = "balsa_";
    private static final int TOKEN_CHARS = 49;

    private AccessCalls() {}

    public static Call<Optional<NewToken>> enable(CallOptions options) {
        byte[] body = JsonBytes.ascii("{\"enabled\":true}");
        return change("enable access control", null, "PUT", ACCESS, body, options, AccessResponses::enabled);
    }

    public static Call<AccessStatus> disable(CallOptions options) {
        byte[] body = JsonBytes.ascii("{\"enabled\":false}");
        return change("disable access control", null, "PUT", ACCESS, body, options, AccessResponses::status);
    }

    public static Call<AccessStatus> status(CallOptions options) {
        return new Call<>(Operation.read("access", RequestTarget.path(ACCESS), AccessResponses::status), options);
    }

    public static Call<List<Role>> roles(CallOptions options) {
        return list("roles", "/v1/roles", AccessResponses::role, options);
    }

    public static Call<List<User>> users(CallOptions options) {
        return list("users", "/v1/users", AccessResponses::user, options);
    }

    public static Call<Role> putRole(Role role, CallOptions options) {
        String name = Objects.requireNonNull(role, "role is null").name();
        String path = path("role", "/v1/roles/", name);
        JsonBytes json = new JsonBytes(256).raw("{\"grants\":[");
        String comma = "";
        for (Role.Grant grant : role.grants()) {
            json.raw(comma).raw(grant.key().isPresent() ? "{\"key\":" : "{\"prefix\":");
            json.text(Utf8.encode(grant.key().orElse(grant.prefix()), "prefix"), Integer.MAX_VALUE);
            json.raw(",\"rights\":")
                    .raw(jsonArray(
                            grant.rights().stream().map(AccessCalls::apiName).toList()))
                    .raw("}");
            comma = ",";
        }
        String cluster = role.cluster() == ClusterRight.NONE ? "null" : '"' + apiName(role.cluster()) + '"';
        byte[] body = json.raw("],\"cluster\":" + cluster + "}").toBytes();
        Operation.Decoder<Role> decoder = reply -> AccessResponses.role(JsonFields.of(reply));
        return change("put role", name, "PUT", path, body, options, decoder);
    }

    public static Call<User> putUser(String name, List<String> roles, CallOptions options) {
        String path = path("user", "/v1/users/", name);
        Objects.requireNonNull(roles, "roles is null").forEach(role -> check("role", role));
        byte[] body = JsonBytes.ascii("{\"roles\":" + jsonArray(roles) + "}");
        Operation.Decoder<User> decoder = reply -> AccessResponses.user(JsonFields.of(reply));
        return change("put user", name, "PUT", path, body, options, decoder);
    }

    public static Call<NewToken> newToken(String user, String label, @Nullable Duration ttl, CallOptions options) {
        String path = path("user", "/v1/users/", user) + "/tokens";
        JsonBytes json = new JsonBytes(128).raw("{\"label\":");
        json.text(Utf8.encode(Objects.requireNonNull(label, "label is null"), "label"), Integer.MAX_VALUE);
        json.raw(ttl == null ? "}" : ",\"ttl\":\"" + Lifetime.text(ttl) + "\"}");
        return change(
                "new token", user, "POST", path, json.toBytes(), options, reply -> AccessResponses.token(reply, user));
    }

    public static Call<List<TokenInfo>> tokens(String user, CallOptions options) {
        return list("tokens", path("user", "/v1/users/", user) + "/tokens", AccessResponses::tokenInfo, options);
    }

    /** Builds a delete call. {@code what} is "role", "user" or "token", for error messages. */
    public static Call<Boolean> delete(String what, String parent, String name, CallOptions options) {
        String path = path(what, parent, name);
        Operation.Decoder<Boolean> decoder = reply -> Responses.deleted(reply) > 0;
        return change("delete " + what, name, "DELETE", path, Requests.NO_BODY, options, decoder);
    }

    private static <T> Call<List<T>> list(String verb, String path, JsonFields.Decoder<T> item, CallOptions options) {
        return Requests.read(
                verb, null, RequestTarget.path(path), reply -> AccessResponses.items(reply, item), options);
    }

    private static <T> Call<T> change(
            String verb,
            @Nullable String name,
            String method,
            String path,
            byte[] body,
            CallOptions options,
            Operation.Decoder<T> decoder) {
        Key key = name == null ? null : Key.of(name);
        return Requests.write(
                verb, key, method, RequestTarget.path(path), body, decoder, options.withoutIdempotencyKey());
    }

    private static String path(String what, String parent, String name) {
        return parent + RequestTarget.segment(check(what, name));
    }

    private static String check(String what, String name) {
        Objects.requireNonNull(name, what + " is null");
        if (name.startsWith(TOKEN_PREFIX) && name.length() >= TOKEN_CHARS) {
            throw new IllegalArgumentException("got a token secret instead of the name or ID of a " + what);
        }
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("'" + OneLine.of(name) + "' is not a valid name or ID for a " + what
                    + ": use 1 to 64 letters, digits, inner spaces or the characters . _ - @ :");
        }
        return name;
    }

    /** Formats a JSON array of strings, which must need no escaping. */
    private static String jsonArray(List<String> words) {
        return words.isEmpty() ? "[]" : "[\"" + String.join("\",\"", words) + "\"]";
    }

    private static String apiName(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
