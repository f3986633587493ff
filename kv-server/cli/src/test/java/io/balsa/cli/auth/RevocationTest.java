package io.balsa.cli.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.balsa.cli.Balsa;
import io.balsa.port.admission.auth.Tokens;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.ServerProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tokens, permissions and the audit log of a real server, through the command line and HTTP. */
@Timeout(300)
final class RevocationTest {
    private static final String OPERATOR = "the-first-token-of-the-operator-in-a-file";
    private static final String TTL = "{'ttl':'1h'}";

    @TempDir
    private Path directory;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Queue<String> logged = new ConcurrentLinkedQueue<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.balsa.Server");
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            logged.add(event.getFormattedMessage());
        }
    };
    private LocalNode server;

    @BeforeEach
    void prepare() throws IOException {
        server = new LocalNode(directory, "n1");
        appender.start();
        logger.addAppender(appender);
        writeToken(OPERATOR);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(appender);
        server.stop();
    }

    private void writeToken(String token) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(directory.resolve("token"), token), PosixFilePermissions.fromString("rw-------"));
    }

    private void restart(boolean auth, String... options) throws Exception {
        server.stop();
        logged.clear();
        if (auth) {
            server.start(Stream.concat(
                            Stream.of(LocalNode.SOLE_VOTER, "--auth", "--operator-token", directory + "/token"),
                            Stream.of(options))
                    .toArray(String[]::new));
        } else {
            server.start(LocalNode.SOLE_VOTER);
        }
        eventually().ignoreExceptions().until(() -> status("nobody", "GET /v1/kv/a", "") < 500);
    }

    /** Returns the options with which the Raft port does not use the token. */
    private String[] raftCertificates() {
        String[] cert = {"cert", "--dir=" + directory, "n1=127.0.0.1"};
        assertThat(LocalNode.run(Balsa.commandLine(Map.of(), cert), cert).exit())
                .isZero();
        return new String[] {
            "--raft-tls-cert=" + directory.resolve("n1.pem"),
            "--raft-tls-key=" + directory.resolve("n1-key.pem"),
            "--raft-tls-ca=" + directory.resolve("ca.pem")
        };
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(2));
    }

    private String balsa(String words) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        List<String> arguments = new ArrayList<>(List.of(words.split(" ", -1)));
        arguments.addAll(List.of("--endpoints", server.url, "--token-file", directory + "/token", "--timeout", "1m"));
        int exit = Balsa.commandLine(InputStream.nullInputStream(), out, out, arguments.get(0))
                .execute(arguments.toArray(String[]::new));
        String printed = bytes.toString(StandardCharsets.UTF_8).strip();
        assertThat(exit).as(printed).isZero();
        return printed;
    }

    private String user(String name, String permissions) {
        balsa("role set " + name + " " + permissions);
        balsa("user set " + name + " --role " + name);
        return balsa("token new " + name);
    }

    private HttpRequest.Builder request(String token, String line, String body) {
        String[] parts = line.split(" ", 2);
        return HttpRequest.newBuilder(URI.create(server.url + parts[1]))
                .header("Authorization", "Bearer " + token)
                .method(parts[0], BodyPublishers.ofString(body.replace('\'', '"')));
    }

    private int status(String token, String line, String body) throws Exception {
        return http.send(request(token, line, body).build(), BodyHandlers.discarding())
                .statusCode();
    }

    private JsonNode json(HttpRequest.Builder request) throws Exception {
        return new ObjectMapper()
                .readTree(http.send(request.build(), BodyHandlers.ofString()).body());
    }

    private void awaitAudited(String... entries) {
        ObjectMapper mapper = new ObjectMapper();
        eventually().ignoreExceptions().untilAsserted(() -> {
            StringBuilder all = new StringBuilder();
            for (String line : Files.readAllLines(server.data.resolve("audit.log"))) {
                JsonNode entry = mapper.readTree(line);
                List.of("status", "who", "what", "on")
                        .forEach(field -> all.append(
                                        entry.path(field).isNull()
                                                ? "null"
                                                : entry.path(field).asString())
                                .append(' '));
            }
            assertThat(all).contains(entries);
        });
    }

    private void awaitLogged(String text) {
        eventually().until(() -> logged.stream().anyMatch(line -> line.contains(text)));
    }

    @Test
    void tokenThatIsTheKeyOfTheRaftPortCanBeDeletedWithAWarning() throws Exception {
        restart(true);
        balsa("token delete " + Tokens.id(Tokens.credential(OPERATOR)));
        assertThat(status(OPERATOR, "GET /v1/users", "")).isEqualTo(401);
        awaitLogged("still admits servers to the Raft port");
    }

    @Test
    @Tag("extended")
    void deletedOperatorTokenStaysRevokedAfterARestartAndANewTokenFileIsLoaded() throws Exception {
        String[] certificates = raftCertificates();
        restart(true, certificates);
        String id = Tokens.id(Tokens.credential(OPERATOR));
        assertThat(balsa("token list")).containsPattern(id + " +operator +--operator-token +20\\S+Z +never");
        balsa("token delete " + id);
        awaitLogged(id + " was revoked");
        restart(true, certificates);
        awaitLogged(id + " was revoked");
        assertThat(logged).noneMatch(line -> line.contains("still admits"));
        restart(true);
        awaitLogged(id + " was revoked");
        assertThat(logged).anyMatch(line -> line.contains("still admits servers to the Raft port"));
        assertThat(status(OPERATOR, "GET /v1/users", "")).isEqualTo(401);

        String next = Tokens.generate();
        writeToken(next);
        awaitAudited("turn authentication on " + id, "add operator token " + Tokens.id(Tokens.credential(next)));
        assertThat(balsa("token list operator")).doesNotContain(id);
    }

    @Test
    @Tag("extended")
    void authFlagEnablesAuthenticationUnlessItWasExplicitlyDisabled() throws Exception {
        restart(false);
        String app = user("app", "--grant write:app/");
        balsa("user set operator --role operator");
        restart(true);
        assertThat(status("nobody", "GET /v1/kv/a", "")).isEqualTo(401);
        HttpRequest.Builder append = request(app, "POST /v1/kv/app/", "x").header("Idempotency-Key", "k");
        JsonNode first = json(append);
        assertThat(first.has("key")).isTrue();

        balsa("access off");
        restart(true);
        awaitLogged("which overrides --auth");
        assertThat(status("nobody", "GET /v1/kv/a", "")).isEqualTo(404);
        assertThat(json(append)).as("a retry").isEqualTo(first);
    }

    @Test
    void lockHoldersAndWaitersGet403AfterTheirPermissionIsRevoked() throws Exception {
        restart(true);
        String ann = user("ann", "--grant lock:app/");
        String ben = user("ben", "--grant lock:app/");
        long held = json(request(ann, "POST /v1/locks/app/job?queue", TTL).header("Idempotency-Key", "k"))
                .path("fence")
                .asLong();
        long queued = json(request(ben, "POST /v1/locks/app/job?queue", TTL).header("Idempotency-Key", "k"))
                .path("lease")
                .asLong();
        assertThat(queued).isGreaterThan(held);
        assertThat(balsa("lease list"))
                .containsPattern(held + " +3600s +\\d+s +0 +ann +app/job\\R")
                .containsPattern("ben +app/job \\(waiting\\)");
        assertThat(balsa("lease list --output json")).containsSubsequence("\"waiting\":false", "\"waiting\":true");
        JsonNode page = json(request(ben, "GET /v1/leases?limit=1", ""));
        assertThat(page.path("items")).isEmpty();
        page = json(request(
                ben, "GET /v1/leases?limit=1&cursor=" + page.path("cursor").asString(), ""));
        assertThat(page.findValuesAsString("owner")).containsExactly("ben");
        assertThat(page.path("more").asBoolean()).isFalse();

        var waiting = http.sendAsync(
                request(ben, "GET /v1/locks/app/job?wait=60s&place=" + queued, "")
                        .build(),
                BodyHandlers.discarding());
        balsa("role set ann --grant read:app/");
        assertThat(status(ann, "POST /v1/leases/" + held + "/keepalive", "")).isEqualTo(403);
        assertThat(status(ann, "DELETE /v1/leases/" + held, "")).isEqualTo(403);
        assertThat(status(ann, "POST /v1/leases", TTL)).isEqualTo(403);
        balsa("role set ben --grant read:app/");
        balsa("lease revoke " + held);
        assertThat(waiting.get().statusCode()).isEqualTo(403);
        awaitAudited("403 ann DELETE /v1/leases/{id} " + held, "403 ben GET /v1/locks/{name} app/job");
    }

    @Test
    void revokedWaitersLeaveTheQueueAndTheNextOneAcquiresTheLock() throws Exception {
        restart(true);
        String ann = user("ann", "--grant lock:job");
        String ben = user("ben", "--grant lock:job");
        String admin = user("admin", "--cluster operate");
        String join = "POST /v1/locks/job?queue";
        String poll = "GET /v1/locks/job?wait=60s&place=";
        long held = json(request(OPERATOR, join, TTL)).path("fence").asLong();
        var plain = startWait(request(ann, "POST /v1/locks/job?wait=60s", TTL), 1);
        var keyed = startWait(
                request(ben, "POST /v1/locks/job?wait=60s&forward", TTL).header("Idempotency-Key", "k"), 2);
        var polled = startWait(request(ann, poll + json(request(ann, join, TTL)).path("lease"), ""), 3);
        long next = json(request(OPERATOR, join, TTL)).path("lease").asLong();
        var foreign = startWait(request(admin, poll + next, ""), 4);

        balsa("role set ann --grant read:job");
        balsa("token delete " + Tokens.id(Tokens.credential(ben)));
        balsa("user delete admin");
        balsa("lease revoke " + held);

        assertThat(plain.get()).isEqualTo(403);
        assertThat(balsa("lease list")).doesNotContainPattern("(?m)^" + (held + 1) + " ");
        assertThat(List.of(keyed.get(), polled.get(), foreign.get())).containsExactly(401, 403, 401);
        assertThat(status(ann, poll + next, "")).isEqualTo(403);
        assertThat(json(request(OPERATOR, "GET /v1/leases", "")).findValuesAsString("lease"))
                .containsExactly(Long.toString(next));
    }

    @Test
    @Tag("slow")
    void theLockCommandExplainsARevokedPermission() throws Exception {
        restart(true);
        Path output = directory.resolve("output");
        List<String> command = new ArrayList<>(ServerProcess.java());
        command.addAll(List.of("lock", "job", "--ttl=20s", "--timeout=1m", "--endpoints=" + server.url));
        command.addAll(List.of("--", "sh", "-c", "echo started; exec sleep 300"));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("BALSA_TOKEN", user("ann", "--grant lock:job"));
        Process lock = builder.start();
        try {
            eventually().until(() -> Files.readString(output).contains("started"));
            balsa("role set ann --grant read:job");
            assertThat(lock.waitFor()).isEqualTo(123);
            assertThat(Files.readAllLines(output))
                    .contains("balsa: lost the lock; stopping the command")
                    .anyMatch(line -> line.startsWith("balsa: cause: ") && line.contains("'ann'"));
        } finally {
            lock.destroyForcibly();
        }
    }

    @Test
    @Tag("extended")
    void lockWaiterAcquiresTheLockWithItsNewAuthTokenAfterTheOldOneIsDeleted() throws Exception {
        restart(true);
        String old = user("ann", "--grant lock:job");
        String rotated = json(request(OPERATOR, "POST /v1/users/ann/tokens", ""))
                .path("token")
                .asString();
        long held =
                json(request(OPERATOR, "POST /v1/locks/job", TTL)).path("fence").asLong();
        long entry = json(request(old, "POST /v1/locks/job?queue", TTL))
                .path("lease")
                .asLong();
        String poll = "GET /v1/locks/job?wait=60s&place=" + entry;
        var stale = startWait(request(old, poll, ""), 1);

        balsa("token delete " + Tokens.id(Tokens.credential(old)));
        balsa("lease revoke " + held);

        assertThat(stale.get()).isEqualTo(401);
        assertThat(status(rotated, poll, "")).isEqualTo(200);
        assertThat(status(rotated, "POST /v1/leases/" + entry + "/keepalive", ""))
                .isEqualTo(200);
    }

    /** Returns the future status of a request, once the server holds this many lock waits. */
    private Future<Integer> startWait(HttpRequest.Builder request, int waits) {
        var response = http.sendAsync(request.build(), BodyHandlers.discarding());
        HttpRequest metrics = request(OPERATOR, "GET /metrics", "").build();
        eventually()
                .untilAsserted(() -> assertThat(
                                http.send(metrics, BodyHandlers.ofString()).body())
                        .containsPattern("(?m)^balsa_lock_waits\\S* " + waits));
        return response.thenApply(HttpResponse::statusCode);
    }

    @Test
    @Tag("extended")
    void auditLogRecordsDeniedRequestsBackupsAndExpiredAuthTokensWithTheirTargets() throws Exception {
        restart(true);
        String app = user("app", "--grant read,watch:app/ --cluster view");
        String backup = user("backup", "--cluster backup");
        String brief = balsa("token new app --ttl 1s");
        balsa("token new app --label Büro --ttl 30d");
        assertThat(balsa("token list app --output json"))
                .containsPattern("Büro\",\"created\":\"20.*Z\",\"expires\":\"20");
        assertThat(json(request(app, "GET /v1/kv/pay%2F1", "")).path("detail").asString())
                .contains("'app'", "'read'");
        status(app, "PUT /v1/kv?key=pay/2", "x");
        status(app, "GET /v1/kv?prefix=pay/", "");
        status(app, "POST /v1/txn", "{'then':[{'get':{'key':'app/1'}},{'get':{'key':'pay/3'}}]}");
        status(app, "POST /v1/batch", "{'operations':[{'op':'get','key':'pay/4'},{'op':'delete','key':'pay/5'}]}");
        status("nobody", "POST /v1/batch", "{'operations':[{'op':'keepalive','lease':7}]}");
        status(app, "GET /v1/snapshot", "");
        status(OPERATOR, "PUT /v1/roles/bad", "{");
        status(OPERATOR, "DELETE /v1/roles/bad?unknown", "");
        status(backup, "GET /v1/snapshot", "");
        status(backup, "DELETE /v1/users/app", "");
        try (InputStream watch = http.send(
                        request(app, "GET /v1/watch?prefix=app/", "").build(), BodyHandlers.ofInputStream())
                .body()) {
            balsa("role set app --cluster view");
            watch.readAllBytes();
        }
        awaitAudited(
                "403 app GET /v1/kv/{key} pay/1",
                "403 app PUT /v1/kv/{key} pay/2",
                "403 app GET /v1/kv prefix=pay/",
                "403 app POST /v1/txn [app/1, pay/3]",
                "403 app POST /v1/batch get pay/4",
                "403 app POST /v1/batch delete pay/5",
                "401 null POST /v1/batch keepalive 7",
                "403 app GET /v1/snapshot",
                "400 operator PUT /v1/roles/{name} bad",
                "400 operator DELETE /v1/roles/{name}",
                "201 operator POST /v1/users/{name}/tokens app token " + Tokens.id(Tokens.credential(app)),
                "200 backup GET /v1/snapshot all data at index",
                "403 backup DELETE /v1/users/{name} app",
                "403 app GET /v1/watch prefix=app/",
                "delete expired token " + Tokens.id(Tokens.credential(brief)));
        assertThat(json(request(brief, "GET /v1/kv/app/1", "")).path("detail").asString())
                .contains("has expired");
    }
}
