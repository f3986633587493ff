package io.balsa.port.http.auth;

import static io.balsa.port.http.support.CommonParameters.CONSISTENCY;
import static io.balsa.port.http.support.CommonParameters.TIMEOUT;

import io.balsa.kv.Access;
import io.balsa.kv.AccessCommand;
import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.Outcome;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.Role;
import io.balsa.kv.TokenDetails;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.port.admission.auth.Tokens;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.JsonBody;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Limits;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.ClusterAuthorizer;
import io.balsa.port.http.support.CommonParameters;
import io.balsa.port.http.support.Conditions;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.Problems;
import io.balsa.port.http.support.Responses;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.port.http.support.WriteResponder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The endpoints for {@code /v1/access}, roles, users and tokens. A token is returned once, at its creation; only its
 * hash is stored.
 */
public final class AccessService implements Service {
    private static final String ACCESS = "/v1/access";
    private static final String ROLE = "/v1/roles/{name}";
    private static final String USER = "/v1/users/{name}";

    private final NodeGateway gateway;
    private final Responses responses;
    private final ClusterAuthorizer authorizer;

    public AccessService(NodeGateway gateway, ClusterAuthorizer authorizer) {
        this.gateway = gateway;
        this.responses = gateway.responses;
        this.authorizer = authorizer;
    }

    @Override
    public void register(Routes routes) {
        routes.get(ACCESS, this::show).requires(RoutePermission.NOTHING);
        gateway.operatorChange(routes.put(ACCESS, this::setEnabled)).takesBody();
        routes.get("/v1/roles", exchange -> list(exchange, this::roles))
                .requires(RoutePermission.OPERATE)
                .parameters(CONSISTENCY, TIMEOUT);
        routes.get(ROLE, this::role).requires(RoutePermission.OPERATE).parameters(CONSISTENCY, TIMEOUT);
        gateway.operatorChange(routes.put(ROLE, this::putRole)).takesBody();
        gateway.operatorChange(
                routes.delete(ROLE, exchange -> delete(exchange, new AccessCommand.DeleteRole(name(exchange)))));
        routes.get("/v1/users", exchange -> list(exchange, this::users))
                .requires(RoutePermission.OPERATE)
                .parameters(CONSISTENCY, TIMEOUT);
        routes.get(USER, this::user).requires(RoutePermission.OPERATE).parameters(CONSISTENCY, TIMEOUT);
        gateway.operatorChange(routes.put(USER, this::putUser)).takesBody();
        gateway.operatorChange(
                routes.delete(USER, exchange -> delete(exchange, new AccessCommand.DeleteUser(name(exchange)))));
        routes.get(USER + "/tokens", this::listTokens)
                .requires(RoutePermission.OPERATE)
                .parameters(CONSISTENCY, TIMEOUT);
        gateway.operatorChange(routes.post(USER + "/tokens", this::newToken)).takesBody();
        routes.allowVariableInQuery(ROLE);
        routes.allowVariableInQuery(USER);
        routes.allowVariableInQuery(USER + "/tokens", "/v1/tokens");
        gateway.operatorChange(routes.delete(
                "/v1/tokens/{id}", exchange -> delete(exchange, new AccessCommand.DeleteToken(token(exchange)))));
    }

    /** Returns the user or role name in the path. Throws {@link Refused} if it is invalid. */
    private static String name(Exchange exchange) {
        String name = new String(exchange.variable(), StandardCharsets.US_ASCII);
        if (!Role.isValidName(name)) {
            throw new Refused(Problem.badRequest(Role.NAME_RULE));
        }
        exchange.setAuditTarget(name);
        return name;
    }

    private static long token(Exchange exchange) {
        String id = exchange.rawVariable();
        if (!id.matches("[0-9a-f]{16}")) {
            throw new Refused(Problem.badRequest(
                    "a token id must have 16 hexadecimal digits; list the user's tokens to find it"));
        }
        exchange.setAuditTarget(id);
        return HexFormat.fromHexDigitsToLong(id);
    }

    /** Reports whether authentication is on, and the caller's identity and permissions. */
    private void show(Exchange exchange) {
        Access access = responses.node.access();
        String user = access.userOf(responses.callers.credential(exchange));
        exchange.response().sendObject(200, json -> {
            json.field("enabled", access.isAuthEnabled());
            json.nullable("user", user);
            names(json, "roles", user == null ? List.of() : access.users().getOrDefault(user, List.of()));
            RoleJson.rights(json, access.rolesOf(responses.callers.credential(exchange)));
        });
    }

    private static void names(JsonBuffer json, String name, List<String> names) {
        json.beginArray(name);
        names.forEach(json::textElement);
        json.endArray();
    }

    private void setEnabled(Exchange exchange) {
        exchange.readBody(Limits.REQUEST_BYTES_MAX, "the request body", body -> {
            JsonBody json = JsonBody.read(body, "a JSON object such as {\"enabled\":true}", "enabled");
            if (!json.has("enabled")) {
                throw json.bad();
            }
            boolean on = json.flag("enabled", false);
            exchange.setAuditTarget(on ? "on" : "off");
            String token = Tokens.generate();
            TokenDetails details = new TokenDetails("access on", System.currentTimeMillis(), TokenDetails.NEVER);
            AccessCommand command = on
                    ? new AccessCommand.SetAuthEnabled(true, Tokens.credential(token), details)
                    : new AccessCommand.SetAuthEnabled(false, Credential.ANONYMOUS);
            write(
                    exchange,
                    command,
                    result -> sendEnabled(
                            exchange, on, on && result == Outcome.AccessChanged.Result.REPLACED ? token : ""));
        });
    }

    private static void sendEnabled(Exchange exchange, boolean on, String token) {
        if (!token.isEmpty()) {
            exchange.setAuditTarget("on, operator token " + Tokens.id(Tokens.credential(token)));
        }
        exchange.response().sendObject(200, json -> {
            json.field("enabled", on);
            if (!token.isEmpty()) {
                json.field("user", Role.OPERATOR);
                json.field("token", token);
            }
        });
    }

    private void newToken(Exchange exchange) {
        String user = name(exchange);
        exchange.readBody(
                Limits.REQUEST_BYTES_MAX,
                "the request body",
                body -> newToken(exchange, user, TokenJson.read(body, System.currentTimeMillis())));
    }

    private void newToken(Exchange exchange, String user, TokenDetails details) {
        String token = Tokens.generate();
        Credential credential = Tokens.credential(token);
        // Set before the write: the token may be created even if the outcome is unknown.
        exchange.setAuditTarget(user + " token " + Tokens.id(credential));
        AccessCommand command = new AccessCommand.PutToken(credential, user, details);
        write(exchange, command, result -> {
            exchange.response().sendObject(201, json -> {
                json.field("id", Tokens.id(credential));
                json.field("token", token);
            });
        });
    }

    private void listTokens(Exchange exchange) {
        String user = name(exchange);
        list(exchange, (json, access) -> {
            if (!access.users().containsKey(user)) {
                throw new Refused(Problems.userNotFound(user));
            }
            TokenJson.items(json, access, user);
        });
    }

    private void putRole(Exchange exchange) {
        String name = name(exchange);
        exchange.readBody(Limits.REQUEST_BYTES_MAX, "the request body", body -> {
            Role role = RoleJson.role(name, body);
            write(exchange, new AccessCommand.PutRole(role), result -> send(exchange, status(result), role));
        });
    }

    private static int status(Outcome.AccessChanged.Result result) {
        return result == Outcome.AccessChanged.Result.CREATED ? 201 : 200;
    }

    private static void send(Exchange exchange, int status, Role role) {
        exchange.response().sendObject(status, json -> RoleJson.fields(json, role));
    }

    private void putUser(Exchange exchange) {
        String name = name(exchange);
        exchange.readBody(Limits.REQUEST_BYTES_MAX, "the request body", body -> {
            List<String> roles = RoleJson.roles(body);
            AccessCommand command;
            try {
                command = new AccessCommand.PutUser(name, roles);
            } catch (IllegalArgumentException beyondLimits) {
                throw new Refused(Problem.badRequest(String.valueOf(beyondLimits.getMessage())));
            }
            write(exchange, command, result -> {
                exchange.response()
                        .sendObject(status(result), json -> user(json, responses.node.access(), name, roles));
            });
        });
    }

    private void delete(Exchange exchange, AccessCommand command) {
        exchange.admit();
        write(exchange, command, result -> {
            exchange.response()
                    .sendObject(
                            200, json -> json.field("deleted", result == Outcome.AccessChanged.Result.DELETED ? 1 : 0));
        });
    }

    /** Authorizes and submits the command. Calls {@code done} on success, and otherwise sends the error. */
    private void write(Exchange exchange, AccessCommand command, Consumer<Outcome.AccessChanged.Result> done) {
        if (exchange.head().idempotencyKey() != null) {
            throw new Refused(
                    Problem.badRequest("Idempotency-Key is supported only for writes to keys, leases and locks"));
        }
        authorizer.requireOperator(
                exchange,
                () -> submit(exchange, command, outcome -> {
                    Outcome.AccessChanged.Result result = ((Outcome.AccessChanged) outcome).result();
                    Problem problem = Problems.of(result);
                    if (problem == null) {
                        done.accept(result);
                    } else {
                        exchange.response().send(problem);
                    }
                }));
    }

    /** Writes the items of a list. */
    private interface Items {
        void write(JsonBuffer json, Access access);
    }

    private void read(Exchange exchange, Consumer<Access> found) {
        Conditions.check(exchange.head());
        gateway.read(
                exchange,
                new Query.AccessSnapshot(),
                (asked, query, result) -> found.accept(((QueryResult.AccessSnapshot) result).access()));
    }

    private void list(Exchange exchange, Items items) {
        read(exchange, access -> {
            exchange.response().sendObject(200, json -> {
                json.beginArray("items");
                items.write(json, access);
                json.endArray();
            });
        });
    }

    private void roles(JsonBuffer json, Access access) {
        new TreeMap<>(access.roles()).values().forEach(role -> {
            json.beginObject();
            RoleJson.fields(json, role);
            json.endObject();
        });
    }

    private void users(JsonBuffer json, Access access) {
        Map<String, List<String>> tokens = tokens(access);
        new TreeMap<>(access.users()).forEach((name, roles) -> {
            json.beginObject();
            user(json, name, roles, tokens.getOrDefault(name, List.of()));
            json.endObject();
        });
    }

    /** Returns the token IDs of each user. */
    private static Map<String, List<String>> tokens(Access access) {
        Map<String, List<String>> tokens = new TreeMap<>();
        access.tokens()
                .forEach((token, stored) -> tokens.computeIfAbsent(stored.user(), first -> new ArrayList<>())
                        .add(Tokens.id(token)));
        tokens.values().forEach(ids -> ids.sort(null));
        return tokens;
    }

    private static void user(JsonBuffer json, Access access, String name, List<String> roles) {
        user(json, name, roles, tokens(access).getOrDefault(name, List.of()));
    }

    private static void user(JsonBuffer json, String name, List<String> roles, List<String> tokens) {
        json.field("name", name);
        names(json, "roles", roles);
        names(json, "tokens", tokens);
    }

    private void role(Exchange exchange) {
        String name = name(exchange);
        read(exchange, access -> {
            Role role = access.roles().get(name);
            if (role == null) {
                throw new Refused(Problems.roleNotFound(name));
            }
            send(exchange, 200, role);
        });
    }

    private void user(Exchange exchange) {
        String name = name(exchange);
        read(exchange, access -> {
            List<String> roles = access.users().get(name);
            if (roles == null) {
                throw new Refused(Problems.userNotFound(name));
            }
            exchange.response().sendObject(200, json -> user(json, access, name, roles));
        });
    }

    private void submit(Exchange exchange, Command command, Consumer<Outcome> respond) {
        exchange.delegate();
        gateway.node(exchange)
                .write(
                        CommandCodec.encode(command),
                        CommonParameters.timeoutMillis(exchange.parameters()),
                        WriteResponder.of(responses, exchange, respond));
    }
}
