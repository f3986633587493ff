package io.balsa.port.http.auth;

import static io.balsa.port.http.TestServer.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.port.http.EventReader;
import io.balsa.port.http.TestServer;
import io.balsa.port.http.TestServer.Response;
import io.balsa.port.http.batch.BinaryBodies;
import io.balsa.port.http.server.Route;
import io.balsa.port.http.support.RoutePermission;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Who gets what from each route, and that nobody learns from a refusal what is there. */
class AccessContractTest {
    @RegisterExtension
    private static final TestServer server = new TestServer();

    /** What routes that read a body are sent. */
    private static final Map<String, String> BODIES = Map.ofEntries(
            Map.entry("PUT /v1/kv/{key}", "x"),
            Map.entry("POST /v1/kv/{key}", "x"),
            Map.entry("POST /v1/batch", "{\"operations\":[{\"op\":\"get\",\"key\":\"KEY\"}]}"),
            Map.entry("POST /v1/txn", "{\"then\":[{\"get\":{\"key\":\"KEY\"}}]}"),
            Map.entry("POST /v1/leases", "{\"ttl\":\"30s\"}"),
            Map.entry("POST /v1/locks/{name}", "{\"ttl\":\"30s\"}"),
            Map.entry("POST /v1/cluster/members", "{\"id\":\"n4\",\"raftAddress\":\"127.0.0.1:9084\"}"),
            Map.entry("PUT /v1/access", "{\"enabled\":true}"),
            Map.entry("PUT /v1/history", "{\"enabled\":false}"),
            Map.entry("POST /v1/history/advance", "{\"revision\":1}"),
            Map.entry("POST /v1/history/compact", "{\"revision\":1}"),
            Map.entry("PUT /v1/roles/{name}", "{}"),
            Map.entry("PUT /v1/users/{name}", "{\"roles\":[]}"));

    private final Map<String, String> tokens = new TreeMap<>();

    @BeforeEach
    void limit() {
        Response turned = server.send("PUT", "/v1/access", utf8("{\"enabled\":true}"));
        tokens.put("operator", turned.json().path("token").asString());
        role("viewer", "{\"cluster\":\"view\"}");
        role("app", "{\"grants\":[{\"prefix\":\"app/\",\"rights\":[\"read\",\"write\",\"lock\",\"watch\"]}]}");
        role("reader", "{\"grants\":[{\"prefix\":\"app/\",\"rights\":[\"read\"]}]}");
        role("writer", "{\"grants\":[{\"prefix\":\"app/\",\"rights\":[\"write\"]}]}");
        user("nothing", "");
        for (String name : List.of("viewer", "app", "reader", "writer")) {
            user(name, "\"" + name + "\"");
        }
    }

    @AfterEach
    void open() {
        assertThat(as("operator", "PUT", "/v1/access", "{\"enabled\":false}").status())
                .isEqualTo(200);
        tokens.clear();
    }

    private void role(String name, String role) {
        assertThat(as("operator", "PUT", "/v1/roles/" + name, role).status()).isBetween(200, 201);
    }

    private void user(String name, String roles) {
        as("operator", "DELETE", "/v1/users/" + name, null);
        assertThat(as("operator", "PUT", "/v1/users/" + name, "{\"roles\":[" + roles + "]}")
                        .status())
                .isEqualTo(201);
        tokens.put(
                name,
                as("operator", "POST", "/v1/users/" + name + "/tokens", null)
                        .json()
                        .path("token")
                        .asString());
    }

    private Response as(String user, String method, String target, @Nullable String body) {
        byte[] bytes = body == null ? null : utf8(body);
        String token = tokens.get(user);
        return token == null
                ? server.send(method, target, bytes)
                : server.send(method, target, bytes, "Authorization", "Bearer " + token);
    }

    /** One request for the route, about {@code key}. */
    private Response ask(String user, String route, String key) {
        String method = route.substring(0, route.indexOf(' '));
        String target = route.substring(method.length() + 1)
                .replace("/lock-history", "/lock-history?name={key}")
                .replace("/step-down", "/step-down?fence=1&name={key}")
                .replace("{key}", key)
                .replace("{name}", route.contains("/locks") ? key : "nobody")
                .replace("{term}", "7")
                .replace("{file}", "main.js")
                .replace("{id}", route.contains("tokens") ? "0123456789abcdef" : route.contains("leases") ? "1" : "n2");
        String more = target.equals("/v1/kv") || target.equals("/v1/locks")
                ? "?prefix=" + key
                : target.equals("/v1/watch")
                        ? "?wait=1ms&key=" + key
                        : route.startsWith("DELETE /v1/locks")
                                ? "?fence=1"
                                : route.startsWith("POST /v1/kv") ? "?append" : "";
        String body = BODIES.get(route);
        return as(user, method, target + more, body == null ? null : body.replace("KEY", key));
    }

    private static boolean isDenied(Response answer) {
        boolean denied = answer.status() == 401 || answer.status() == 403;
        return denied
                || answer.text().contains("\"code\":\"forbidden\"")
                || answer.text().contains("\"code\":\"unauthenticated\"");
    }

    @Test
    void everyRouteEnforcesItsDeclaredPermission() {
        for (Map.Entry<String, Route.Permission> entry : new TreeMap<>(server.permissions).entrySet()) {
            String route = entry.getKey();
            boolean isOpen = entry.getValue() == RoutePermission.NOTHING;
            boolean isForViewers = isOpen || entry.getValue() == RoutePermission.VIEW;
            // Anybody may have a lease, or look for one that is not there.
            boolean isForUsers = isOpen || entry.getValue() == RoutePermission.USER || route.contains("/v1/leases");
            boolean isForApps = isForUsers
                    || route.matches("\\w+ /v1/(kv|versions|batch|txn|watch|locks|lock-history|step-down).*");
            assertThat(isDenied(ask("stranger", route, "app/1")))
                    .as("%s, a stranger", route)
                    .isEqualTo(!isOpen);
            assertThat(isDenied(ask("nothing", route, "app/1")))
                    .as("%s, without roles", route)
                    .isEqualTo(!isForUsers);
            assertThat(isDenied(ask("viewer", route, "app/1")))
                    .as("%s, a viewer", route)
                    .isEqualTo(!isForViewers && !isForUsers);
            assertThat(isDenied(ask("app", route, "app/1")))
                    .as("%s, an app", route)
                    .isEqualTo(!isForApps);
            assertThat(isDenied(ask("app", route, "apt")))
                    .as("%s, another's key", route)
                    .isEqualTo(!isForUsers);
            if (!route.equals("PUT /v1/access")) {
                assertThat(isDenied(ask("operator", route, "app/1")))
                        .as("%s, an operator", route)
                        .isFalse();
            }
        }
    }

    @Test
    void historyOfAPrefixNeedsThePermissionToListIt() {
        role("single", "{\"grants\":[{\"key\":\"app/1\",\"rights\":[\"read\",\"lock\"]}]}");
        user("single", "\"single\"");
        for (String user : List.of("stranger", "nothing", "viewer", "writer", "single", "reader", "app", "operator")) {
            for (String prefix : List.of("", "app", "app/", "app/1")) {
                assertThat(as(user, "GET", "/v1/lock-history?prefix=" + prefix, null)
                                .status())
                        .as("%s, prefix '%s'", user, prefix)
                        .isEqualTo(as(user, "GET", "/v1/locks?prefix=" + prefix, null)
                                .status());
            }
        }
    }

    @Test
    void everyDocumentedRouteHasAPermission() {
        Map<String, String> aliases = Map.of(
                "PUT /v1/kv", "PUT /v1/kv/{key}",
                "POST /v1/kv", "POST /v1/kv/{key}",
                "POST /v1/locks", "POST /v1/locks/{name}",
                "POST /v1/leases/{id}", "DELETE /v1/leases/{id}");
        for (String template : server.document.templates()) {
            for (String method : server.document.methods(template)) {
                String route = method + " " + template;
                assertThat(server.permissions).containsKey(aliases.getOrDefault(route, route));
            }
        }
    }

    @Test
    void basicCredentialsOfAProxyCountAsNoCredentials() {
        String[] basic = {"Authorization", "Basic YW5uOnNlY3JldA=="};
        Response denied = server.send("GET", "/v1/kv", null, basic);
        assertThat(denied.status()).isEqualTo(401);
        assertThat(denied.text())
                .isEqualTo(as("stranger", "GET", "/v1/kv", null).text());

        as("operator", "PUT", "/v1/access", "{\"enabled\":false}");
        assertThat(server.send("GET", "/v1/kv", null, basic).status()).isEqualTo(200);
    }

    @Test
    void denialDoesNotRevealWhetherTheKeyExists() {
        as("app", "PUT", "/v1/kv/app/there", "secret");
        for (String method : List.of("GET", "DELETE")) {
            Response there = as("nothing", method, "/v1/kv/app/there", null);
            Response absent = as("nothing", method, "/v1/kv/app/absent", null);
            assertThat(there.status()).isEqualTo(403);
            assertThat(there.text()).isEqualTo(absent.text());
            assertThat(there.headers().keySet()).isEqualTo(absent.headers().keySet());
            Response stranger = as("stranger", method, "/v1/kv/app/there", null);
            assertThat(stranger.status()).isEqualTo(401);
            assertThat(stranger.header("www-authenticate")).isEqualTo("Bearer");
            assertThat(stranger.text())
                    .isEqualTo(as("stranger", method, "/v1/kv/app/absent", null).text());
        }
        assertThat(as("app", "GET", "/v1/kv/app/there", null).status()).isEqualTo(200);
    }

    @Test
    void writesThatRevealValuesRequireReadPermission() {
        as("app", "PUT", "/v1/kv/app/1", "secret");
        assertThat(as("writer", "PUT", "/v1/kv/app/1", "x").status()).isEqualTo(200);
        assertThat(as("writer", "PUT", "/v1/kv/app/1?prev", "x").status()).isEqualTo(403);
        assertThat(as("writer", "POST", "/v1/txn", "{\"then\":[{\"incr\":{\"key\":\"app/n\"}}]}")
                        .status())
                .isEqualTo(403);
        String looks =
                "{\"if\":[{\"key\":\"app/1\",\"exists\":true}],\"then\":[{\"put\":{\"key\":\"app/2\",\"value\":\"\"}}]}";
        assertThat(as("writer", "POST", "/v1/txn", looks).status()).isEqualTo(403);
        assertThat(as("app", "POST", "/v1/txn", looks).status()).isEqualTo(200);
        assertThat(as("reader", "PUT", "/v1/kv/app/1", "x").status()).isEqualTo(403);
    }

    @Test
    void rangeExceedingTheGrantedPrefixIsDeniedEntirely() {
        assertThat(as("reader", "GET", "/v1/kv?prefix=app/", null).status()).isEqualTo(200);
        assertThat(as("reader", "GET", "/v1/kv?prefix=app/1", null).status()).isEqualTo(200);
        for (String beyond : List.of("", "?prefix=app", "?prefix=b", "?start=app/&end=app0a", "?start=app/")) {
            assertThat(as("reader", "GET", "/v1/kv" + beyond, null).status())
                    .as(beyond)
                    .isEqualTo(403);
        }
        assertThat(as("reader", "GET", "/v1/kv?start=app/&end=app0", null).status())
                .isEqualTo(200);
    }

    @Test
    void batchOperationsAreAuthorizedIndividually() {
        JsonNode results = as(
                        "app",
                        "POST",
                        "/v1/batch",
                        "{\"operations\":[{\"op\":\"put\",\"key\":\"app/b\",\"value\":\"x\"},{\"op\":\"put\",\"key\":\"b\",\"value\":\"x\"},"
                                + "{\"op\":\"get\",\"key\":\"b\"},{\"op\":\"get\",\"key\":\"app/b\"}]}")
                .json()
                .path("results");
        assertThat(results.findValuesAsString("status")).containsExactly("201", "403", "403", "200");
    }

    @Test
    void aDenialInABatchNamesThePermissionOfItsOperation() {
        String body = """
                {"operations":[{"op":"lock","name":"b","ttl":"9s"},{"op":"append","prefix":"b/","value":"x"},
                  {"op":"txn","txn":{"if":[{"lock":"b","fence":0}],"then":[]}},
                  {"op":"txn","txn":{"then":[{"append":{"prefix":"b/","value":"x"}}]}},
                  {"op":"append","prefix":"app/","value":"x"}]}""";
        JsonNode results = as("app", "POST", "/v1/batch", body).json().path("results");
        assertThat(results.findValuesAsString("status")).containsExactly("403", "403", "403", "403", "201");
        assertThat(results.at("/0/detail"))
                .isEqualTo(as("app", "POST", "/v1/locks/b", "{\"ttl\":\"9s\"}")
                        .json()
                        .path("detail"));
    }

    @Test
    void binaryBatchOperationsAreAuthorizedIndividually() {
        byte[] body = BinaryBodies.batch(List.of(
                BinaryBodies.operation("op", "put", "key", "app/binary", "value", "x"),
                BinaryBodies.operation("op", "put", "key", "binary", "value", "x"),
                BinaryBodies.operation("op", "get", "key", "binary"),
                BinaryBodies.operation("op", "delete", "key", "binary")));
        String type = BinaryBodies.CONTENT_TYPE;

        Response anonymous = server.send("POST", "/v1/batch", body, "Content-Type", type);
        assertThat(anonymous.json().findValuesAsString("status")).containsOnly("401");
        assertThat(as("operator", "GET", "/v1/kv/app/binary", null).status()).isEqualTo(404);

        Response app = server.send(
                "POST", "/v1/batch", body, "Content-Type", type, "Authorization", "Bearer " + tokens.get("app"));
        assertThat(app.json().path("results").findValuesAsString("status")).containsExactly("201", "403", "403", "403");
        assertThat(as("operator", "GET", "/v1/kv/binary", null).status()).isEqualTo(404);
    }

    @Test
    void deletedTokenIsRejected() {
        JsonNode user = as("operator", "GET", "/v1/users/app", null).json();
        String id = user.at("/tokens/0").asString();
        assertThat(tokens.get("app")).doesNotContain(id);
        assertThat(as("operator", "DELETE", "/v1/tokens/" + id, null)
                        .json()
                        .path("deleted")
                        .asInt())
                .isEqualTo(1);
        assertThat(as("app", "GET", "/v1/kv/app/1", null).status()).isEqualTo(401);
    }

    @Test
    void watchClosesWhenItsPermissionIsRevoked() throws Exception {
        String bearer = "Bearer " + tokens.get("app");
        try (EventReader events = new EventReader(server, "/v1/watch?prefix=app/", "Authorization", bearer)) {
            assertThat(events.next(1).get(0)).startsWith("progress ");
            as("operator", "PUT", "/v1/kv/app/w", "seen");
            assertThat(events.next(1).get(0)).contains("app/w=seen");
            CompletableFuture<Response> poll =
                    CompletableFuture.supplyAsync(() -> as("app", "GET", "/v1/watch?wait=20s&prefix=app/", null));
            await().until(() -> server.node.watches.size() == 2);
            as("operator", "PUT", "/v1/users/app", "{\"roles\":[]}");
            as("operator", "PUT", "/v1/kv/app/w", "secret");
            assertThat(events.next()).isNull();
            assertThat(poll.get(10, TimeUnit.SECONDS).status()).isEqualTo(403);
        }
        assertThat(as("app", "GET", "/v1/watch?prefix=app/", null).status()).isEqualTo(403);
        assertThat(as("reader", "GET", "/v1/watch?prefix=app/", null).status()).isEqualTo(403);
    }

    @Test
    void accessEndpointReturnsTheCallersIdentityAndPermissions() {
        JsonNode app = as("app", "GET", "/v1/access", null).json();
        assertThat(app)
                .hasToString("{\"enabled\":true,\"user\":\"app\",\"roles\":[\"app\"],\"grants\":[{\"prefix\":\"app/\","
                        + "\"rights\":[\"read\",\"write\",\"lock\",\"watch\"]}],\"cluster\":null}");
        assertThat(as("viewer", "GET", "/v1/access", null)
                        .json()
                        .path("cluster")
                        .asString())
                .isEqualTo("view");
        assertThat(as("operator", "GET", "/v1/access", null)
                        .json()
                        .at("/grants/0/prefix")
                        .asString())
                .isEmpty();
        assertThat(as("stranger", "GET", "/v1/access", null).json())
                .hasToString("{\"enabled\":true,\"user\":null,\"roles\":[],\"grants\":[],\"cluster\":null}");
    }

    @Test
    void grantOnOneKeySurvivesAClientThatKnowsOnlyPrefixes() {
        role("single", "{\"grants\":[{\"key\":\"one\",\"rights\":[\"write\"]}]}");
        user("single", "\"single\"");
        var grant = as("operator", "GET", "/v1/roles/single", null).json().at("/grants/0");
        assertThat(grant.path("key").asString()).isEqualTo("one");
        for (String saved :
                List.of(grant.toString(), "{\"prefix\":" + grant.path("prefix") + ",\"rights\":[\"write\"]}")) {
            role("single", "{\"grants\":[" + saved + "]}");
            assertThat(as("operator", "GET", "/v1/roles/single", null).json().at("/grants/0"))
                    .isEqualTo(grant);
            assertThat(as("single", "PUT", "/v1/kv/one", "v").status()).isBetween(200, 201);
            assertThat(as("single", "PUT", "/v1/kv/one2", "v").status()).isEqualTo(403);
        }
    }

    @Test
    void malformedRoleIsRejected() {
        for (String bad : List.of(
                "",
                "[]",
                "{\"grants\":[{}]}",
                "{\"grants\":[{\"rights\":[\"read\"]}]}",
                "{\"grants\":[{\"prefix\":\"a\",\"rights\":[]}]}",
                "{\"grants\":[{\"prefix\":\"a\",\"rights\":[\"reed\"]}]}",
                "{\"grants\":[{\"prefix\":\"a\",\"key\":\"a\",\"rights\":[\"read\"]}]}",
                "{\"grants\":[{\"key\":\"\",\"rights\":[\"read\"]}]}",
                "{\"grant\":[]}",
                "{\"cluster\":\"all\"}",
                "{}{}")) {
            assertThat(as("operator", "PUT", "/v1/roles/bad", bad).status())
                    .as(bad)
                    .isEqualTo(400);
        }
        assertThat(as("operator", "PUT", "/v1/roles/b%21d", "{}").status()).isEqualTo(400);
        assertThat(as("operator", "GET", "/v1/roles/bad", null).status()).isEqualTo(404);
    }

    /** Nothing deletes expired tokens here, as on a server that is partitioned from the leader. */
    @Test
    void anExpiredTokenIsRejectedBeforeItIsDeleted() {
        tokens.put(
                "brief",
                as("operator", "POST", "/v1/users/app/tokens", "{\"ttl\":\"1s\"}")
                        .json()
                        .path("token")
                        .asString());
        await().atMost(1, TimeUnit.MINUTES)
                .until(() -> as("brief", "GET", "/v1/kv/app/1?consistency=stale", null)
                                .status()
                        == 401);
        assertThat(as("brief", "PUT", "/v1/kv/app/1", "x").status()).isEqualTo(401);
        assertThat(as("operator", "GET", "/v1/users/app/tokens", null).json().path("items"))
                .hasSize(2);
    }

    @Test
    void creatingAnAuthTokenWithAnInvalidTtlLabelOrUnknownFieldReturns400() {
        for (String bad : List.of(
                "{'ttl':'0s'}",
                "{'ttl':'366d'}",
                "{'label':'a\\nb'}",
                "{'label':'" + "é".repeat(33) + "'}",
                "{'expires':'1d'}")) {
            assertThat(as("operator", "POST", "/v1/users/app/tokens", bad.replace('\'', '"'))
                            .status())
                    .as(bad)
                    .isEqualTo(400);
        }
    }
}
