package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ClusterRight;
import io.balsa.client.ForbiddenException;
import io.balsa.client.Held;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.client.UnauthenticatedException;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Servers that were started with {@code --auth}, as operators and applications use them; and where their secrets end up. */
@Timeout(300)
@Tag("slow")
final class AuthenticatedClusterTest {
    private static final Pattern TOKEN = Pattern.compile("balsa_[A-Za-z0-9_-]{43}");
    private static final String CANARY = "canary-7f3c91";

    @SuppressWarnings("NullAway.Init") // Before each test.
    private ProcessCluster cluster;

    @SuppressWarnings("NullAway.Init")
    private BalsaClient operator;

    @BeforeEach
    void start() throws IOException {
        cluster = ProcessCluster.startSteady("limited-access", "--auth");
        operator = client(cluster.awaitOperatorToken());
        operator.access().putRole(Role.named("app").with("app/", Right.READ, Right.WRITE, Right.LOCK, Right.WATCH));
        operator.access().putUser("app", List.of("app"));
    }

    @AfterEach
    void stop() throws IOException {
        operator.close();
        cluster.close();
    }

    /** Returns the tokens that the servers have logged. */
    private List<String> tokens() throws IOException {
        List<String> tokens = new ArrayList<>();
        for (ServerProcess server : cluster.servers()) {
            Matcher token = TOKEN.matcher(server.logged());
            while (token.find()) {
                tokens.add(token.group());
            }
        }
        return tokens;
    }

    private BalsaClient client(@Nullable String token) {
        ClientBuilder builder = BalsaClient.builder()
                .endpoints(cluster.servers().stream()
                        .map(server -> server.http().toString())
                        .toList())
                .deadline(Duration.ofSeconds(30));
        return (token == null ? builder : builder.token(token)).build();
    }

    @Test
    void permissionsSurviveARestartOfAllServers() throws Exception {
        try (BalsaClient app = client(operator.access().newToken("app").secret());
                BalsaClient stranger = client(null)) {
            for (int round = 0; round < 2; round++) {
                app.put("app/1", "x");
                assertThat(app.get("app/1").orElseThrow().valueText()).isEqualTo("x");
                assertThatThrownBy(() -> app.put("other", "x")).isInstanceOf(ForbiddenException.class);
                assertThatThrownBy(() -> app.get("other")).isInstanceOf(ForbiddenException.class);
                assertThatThrownBy(() -> app.access().users()).isInstanceOf(ForbiddenException.class);
                assertThatThrownBy(() -> stranger.get("app/1")).isInstanceOf(UnauthenticatedException.class);
                assertThatThrownBy(() -> stranger.put("app/1", "y")).isInstanceOf(UnauthenticatedException.class);
                cluster.servers().forEach(ServerProcess::kill);
                cluster.startAll();
            }
            assertThat(app.access().whoAmI().user()).isEqualTo("app");
            operator.access().deleteUser("app");
            assertThatThrownBy(() -> app.get("app/1")).isInstanceOf(UnauthenticatedException.class);
        }
        assertThat(tokens()).isEmpty();
    }

    /** Whatever can hold a text holds one that must be seen by nobody else. */
    @Test
    void secretsNeverAppearInLogsMetricsOrResponsesToOtherUsers() throws Exception {
        operator.access().putRole(Role.named("viewer").with(ClusterRight.VIEW));
        operator.access().putUser("viewer", List.of("viewer"));
        String viewer = operator.access().newToken("viewer").secret();
        String token = operator.access().newToken("app").secret();
        try (BalsaClient app = client(token)) {
            app.put("app/" + CANARY, CANARY);
            app.append("app/" + CANARY + "/", CANARY);
            Held lock = app.lock("app/" + CANARY).value(CANARY).acquire(Duration.ofSeconds(30));
            lock.close();
        }
        await("who made the roles").until(() -> {
            StringBuilder all = new StringBuilder();
            for (ServerProcess server : cluster.servers()) {
                all.append(audited(server));
            }
            return all.toString()
                    .contains("\"who\":\"operator\",\"from\":\"127.0.0.1\",\"what\":\"PUT /v1/roles/{name}\"");
        });
        List<String[]> requests = new ArrayList<>();
        for (String target : List.of(
                "/v1/kv/" + CANARY,
                "/v1/kv/app/" + CANARY + "?" + CANARY + "=1",
                "/v1/" + CANARY,
                "/v1/locks/" + CANARY,
                "/v1/watch?key=" + CANARY)) {
            for (String method : List.of("GET", "PUT", "POST", "DELETE", CANARY)) {
                requests.add(new String[] {method, target, "Authorization", "Bearer " + token});
                requests.add(new String[] {method, target, "Authorization", "Bearer " + CANARY});
                requests.add(new String[] {method, target, "Authorization", CANARY});
                requests.add(
                        new String[] {method, target, "If-Match", CANARY, "If-Fence", CANARY, "Idempotency-Key", CANARY
                        });
                requests.add(new String[] {method, target, CANARY, CANARY, "Origin", "https://" + CANARY});
            }
        }
        for (ServerProcess server : cluster.servers()) {
            for (String[] request : requests) {
                send(server.http(), request, "{\"" + CANARY + "\":\"" + CANARY + "\"}");
            }
        }
        for (ServerProcess server : cluster.servers()) {
            assertSecret(server + "'s log", server.logged(), token);
            // A denial names its key or lock, and nothing else of the request.
            String withoutTargets =
                    audited(server).replaceAll("\"on\":\"(key=)?" + CANARY + "\",\"status\":40[13]", "");
            assertSecret(server + "'s audit log", withoutTargets, token);
            for (String path :
                    List.of("/metrics", "/v1/status", "/v1/cluster", "/v1/cluster/elections", "/readyz?verbose")) {
                String[] request = {"GET", path, "Authorization", "Bearer " + viewer};
                String answer = send(server.http(), request, "");
                assertThat(answer).startsWith("HTTP/1.1 200");
                assertSecret(path, answer, token);
            }
        }
    }

    private String audited(ServerProcess server) throws IOException {
        Path log = cluster.dataOf(server.id()).resolve("audit.log");
        return Files.exists(log) ? Files.readString(log) : ""; // A server that was asked nothing has none.
    }

    /** @param request method and target, then names and values of headers in turn */
    private static String send(URI server, String[] request, String body) throws IOException {
        StringBuilder text =
                new StringBuilder(request[0] + " " + request[1] + " HTTP/1.1\r\nHost: h\r\nConnection: close\r\n");
        for (int i = 2; i < request.length; i += 2) {
            text.append(request[i]).append(": ").append(request[i + 1]).append("\r\n");
        }
        text.append("Content-Length: ").append(body.length()).append("\r\n\r\n").append(body);
        try (Socket socket = new Socket(server.getHost(), server.getPort())) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream().write(text.toString().getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    private static void assertSecret(String where, String text, String token) {
        assertThat(text).as(where).doesNotContain(CANARY).doesNotContain(token);
    }
}
