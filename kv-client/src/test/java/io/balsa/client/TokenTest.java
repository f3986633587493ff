package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.client.FakeServer.Request;
import io.balsa.client.FakeServer.Response;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.TokenSource;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The client shows its token to servers and to nobody else, and takes their no for an answer. */
@Timeout(60)
final class TokenTest {
    private static final String OLD = "balsa_oldoldoldoldoldoldoldoldoldoldoldoldoldoldold";
    private static final String NEW = "balsa_newnewnewnewnewnewnewnewnewnewnewnewnewnewnew";
    private static final Response UNKNOWN_USER = Response.problem(401, "unauthenticated", "not_applied", false);
    private static final Response FORBIDDEN = Response.problem(403, "forbidden", "not_applied", false);
    private static final Duration LONG = Duration.ofSeconds(40);

    private final List<AutoCloseable> opened = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    private FakeServer server(FakeServer.Script script) throws Exception {
        FakeServer server = new FakeServer(script);
        opened.add(server);
        return server;
    }

    private BalsaClient open(ClientBuilder builder) {
        BalsaClient client = builder.build();
        opened.add(0, client);
        return client;
    }

    private static ClientBuilder to(FakeServer... servers) {
        String[] urls = List.of(servers).stream().map(FakeServer::url).toArray(String[]::new);
        return BalsaClient.builder().endpoints(urls).deadline(LONG);
    }

    private Path file(String text) throws Exception {
        return Files.writeString(directory.resolve("app.token"), text);
    }

    private static String shown(Request request) {
        return request.header("Authorization");
    }

    @Test
    void everyRequestCarriesTheTokenEvenAfterARedirect() throws Exception {
        FakeServer leader = server(request -> {
            if (request.target().startsWith("/v1/leases")) {
                return Response.json(201, "{\"lease\":7,\"ttlMillis\":1000,\"deleted\":0}");
            }
            return request.target().startsWith("/v1/watch")
                    ? Response.json(200, "{\"type\":\"progress\",\"revision\":57}\n")
                    : Response.written(57);
        });
        FakeServer follower = server(request -> Response.redirect(leader.url() + request.target()));
        ManualClock clock = new ManualClock();
        BalsaClient client = open(to(follower).token(OLD).callClock(clock));
        client.put("k", "v");
        RecordingListener heard = new RecordingListener();
        Watch watch = client.watch(Watched.key("k"), heard);
        heard.expect("progress 57");
        watch.close();
        client.lease(Duration.ofSeconds(1));
        clock.advance(Duration.ofMillis(400));
        Await.until(() ->
                leader.requests().stream().anyMatch(request -> request.target().contains("keepalive")));
        assertThat(leader.requests())
                .hasSizeGreaterThan(3)
                .allMatch(request -> shown(request).equals("Bearer " + OLD));
        assertThat(follower.requests())
                .isNotEmpty()
                .allMatch(request -> shown(request).equals("Bearer " + OLD));
    }

    @ParameterizedTest
    @CsvSource({"UTF-16LE,\uFEFF", "UTF-16BE,\uFEFF", "UTF-16LE,''", "UTF-16BE,''"})
    void tokenFileInUtf16IsRejected(String charset, String mark) throws Exception {
        Path file = Files.writeString(directory.resolve("app.token"), mark + OLD, Charset.forName(charset));
        ClientBuilder builder = BalsaClient.builder().endpoints("http://never.asked.example");
        assertThatThrownBy(() -> builder.tokenFile(file).build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(file + ": line 1 is not UTF-8 text; save the file as UTF-8");
    }

    @Test
    void tokenFileIsReadWithAByteOrderMarkAndBlankLines() throws Exception {
        Path file = file("\uFEFF" + OLD + "\r\n\n");
        FakeServer server = server(request -> Response.found("k", "v", 57));
        open(to(server).tokenFile(file)).get("k");
        assertThat(shown(server.requests().get(0))).isEqualTo("Bearer " + OLD);
    }

    @Test
    void unusableTokenIsRejectedWithoutLeakingIt() throws Exception {
        ClientBuilder builder = BalsaClient.builder().endpoints("http://never.asked.example");
        Path none = directory.resolve("none");
        assertThatThrownBy(() -> builder.tokenFile(none).build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(none + " does not exist");
        Path empty = file("\r\n");
        assertThatThrownBy(() -> builder.tokenFile(empty).build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(empty + " is empty");
        for (String wrong : List.of("two " + OLD, OLD + "\n" + OLD, OLD + "\u00fc")) {
            Path file = file(wrong);
            assertThatThrownBy(() -> builder.tokenFile(file).build())
                    .hasMessageContaining(file + " contains an invalid token")
                    .hasMessageNotContaining("oldold");
            assertThatThrownBy(() -> builder.token(wrong).build())
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageNotContaining("oldold");
        }
    }

    @Test
    void authErrorsFailTheCallImmediatelyWithoutLeakingTheToken() throws Exception {
        FakeServer one = server(request -> UNKNOWN_USER);
        FakeServer other = server(request -> UNKNOWN_USER);
        BalsaClient client = open(to(one, other).token(OLD));
        var unknown = catchThrowableOfType(UnauthenticatedException.class, () -> client.get("k"));
        assertThat(unknown.code()).isEqualTo("unauthenticated");
        assertThat(unknown)
                .hasMessageContaining(
                        "get k: failed: not authenticated (the client sent a token): 401 unauthenticated: why")
                .hasMessageNotContaining(OLD);
        assertThat(one.requests().size() + other.requests().size()).isEqualTo(1);

        one.script(request -> FORBIDDEN);
        other.script(request -> FORBIDDEN);
        var forbidden = catchThrowableOfType(ForbiddenException.class, () -> client.put("k", "v"));
        assertThat(forbidden.code()).isEqualTo("forbidden");
        assertThat(forbidden).hasMessageContaining("put k: not applied: 403 forbidden");
        assertThat(one.requests().size() + other.requests().size())
                .isLessThanOrEqualTo(4); // Two of them asked who leads.
        assertThatThrownBy(() -> open(to(one)).get("k")).isInstanceOf(ForbiddenException.class);
        one.script(request -> UNKNOWN_USER);
        assertThatThrownBy(() -> open(to(one)).get("k")).hasMessageContaining("the client sent no token");
    }

    @Test
    void writeOutcomeIsUnknownIfAForbiddenErrorFollowsALostResponse() throws Exception {
        FakeServer server = server(request -> Response.drop());
        server.script(request -> {
            server.script(next -> FORBIDDEN);
            return Response.drop();
        });
        var unknown = catchThrowableOfType(
                UnknownOutcomeException.class, () -> open(to(server)).put("k", "v", CallOption.idempotencyKey("own")));
        assertThat(unknown.code()).isEqualTo("forbidden");
    }

    @Test
    void newTokenInTheFileIsUsedWithoutARestart() throws Exception {
        Path file = file(OLD);
        FakeServer server = server(request -> Response.found("k", "v", 57));
        BalsaClient client = open(to(server).tokenFile(file));
        client.get("k");
        file(NEW);
        Await.until(() -> {
            client.get("k");
            return shown(server.requests().get(server.requests().size() - 1)).endsWith(NEW);
        });
        file(""); // As an editor leaves it for a moment.
        TimeUnit.MILLISECONDS.sleep(1_100); // The file is looked at once a second.
        client.get("k");
        client.get("k");
        assertThat(shown(server.requests().get(server.requests().size() - 1))).endsWith(NEW);
        server.script(request -> UNKNOWN_USER);
        assertThatThrownBy(() -> client.get("k"))
                .hasMessageContaining(
                        "the token from " + file + ", which could not be reloaded: " + file + " is empty");
    }

    @Test
    void unauthenticatedCallIsRetriedOnceIfTheAuthTokenFileChanged() throws Exception {
        Path file = file(OLD);
        FakeServer server = server(request -> shown(request).endsWith(NEW) ? Response.written(57) : UNKNOWN_USER);
        BalsaClient client = open(to(server).tokenFile(file));
        assertThatThrownBy(() -> client.put("k", "v")).isInstanceOf(UnauthenticatedException.class);
        assertThat(server.requests()).hasSize(1);
        file(NEW);
        assertThat(client.put("k", "v").modRevision()).isEqualTo(57);
        file(OLD);
        server.script(request -> UNKNOWN_USER);
        int before = server.requests().size();
        assertThatThrownBy(() -> client.put("k", "v")).isInstanceOf(UnauthenticatedException.class);
        assertThat(server.requests().size() - before).isBetween(1, 2);
    }

    @Test
    void watchDeniedWith401Or403StopsAndReportsTheReasonToItsListener() throws Exception {
        for (Response refusal : List.of(UNKNOWN_USER, FORBIDDEN)) {
            FakeServer server = server(request -> refusal);
            BalsaClient client = open(to(server).token(OLD));
            RecordingListener heard = new RecordingListener();
            client.watch(Watched.prefix("app/"), heard);
            assertThat(heard.next())
                    .startsWith("refused watch of prefix app/: failed: ")
                    .contains(refusal.status() + " ")
                    .contains(server.url())
                    .doesNotContain(OLD);
            assertThatThrownBy(() -> client.cached("app/"))
                    .isInstanceOf(
                            refusal.equals(FORBIDDEN) ? ForbiddenException.class : UnauthenticatedException.class);
            Await.gracePeriod();
            assertThat(server.requests()).hasSize(2);
            assertThat(heard.all()).isEmpty();
        }
    }

    @Test
    void watchResumesWithTheNewTokenFromTheFile() throws Exception {
        Path file = file(OLD);
        FakeServer server = server(request -> {
            if (shown(request).endsWith(NEW)) {
                return Response.json(200, "{\"type\":\"progress\",\"revision\":57}\n");
            }
            file(NEW);
            return UNKNOWN_USER;
        });
        RecordingListener heard = new RecordingListener();
        open(to(server).tokenFile(file)).watch(Watched.prefix("app/"), heard);
        heard.expect("progress 57");
    }

    /** The watch itself is allowed, the question who holds the lock is not. */
    @Test
    void lockHolderWatchStopsWhenReadingTheHolderIsForbidden() throws Exception {
        FakeServer server = server(request -> request.target().startsWith("/v1/watch")
                ? Response.json(200, "{\"type\":\"progress\",\"revision\":57}\n")
                : FORBIDDEN);
        List<Optional<Holder>> told = new ArrayList<>();
        open(to(server)).lock("l").onChange(told::add);
        Await.until(() -> server.requests().size() >= 2);
        Await.gracePeriod();
        assertThat(server.requests()).hasSize(2);
        assertThat(told).isEmpty();
    }

    @Test
    void leaseIsLostImmediatelyWhenRenewalIsForbidden() throws Exception {
        FakeServer server = server(request -> request.target().contains("keepalive")
                ? FORBIDDEN
                : Response.json(201, "{\"lease\":7,\"ttlMillis\":4000,\"deleted\":0}"));
        Lease lease = open(to(server)).lease(Duration.ofSeconds(4));
        assertThat(lease.lost().get(30, TimeUnit.SECONDS)).contains("403 forbidden");
        assertThat(server.requests().stream().filter(request -> request.target().contains("keepalive")))
                .hasSize(1);
    }

    @Test
    void plainHttpCallToATlsPortFailsWithAHintOnlyIfNoOtherEndpointWorks() throws Exception {
        Response answer = Response.json(
                400,
                "{\"status\":400,\"code\":\"bad_request\",\"outcome\":\"not_applied\",\"retryable\":false,"
                        + "\"detail\":\"this port speaks HTTPS: use https:// instead of http://\"}");
        FakeServer secure = server(request -> answer);
        FakeServer plain =
                server(request -> request.method().equals("GET") ? Response.found("k", "v", 57) : Response.written(57));
        for (int i = 0; i < 4; i++) { // Which one is asked first is chance.
            BalsaClient client = open(to(secure, plain));
            assertThat(client.get("k")).isPresent();
            assertThat(client.put("k", "v").modRevision()).isEqualTo(57);
        }
        assertThatThrownBy(() -> open(to(secure)).put("k", "v"))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("use https:// instead of http://")
                .extracting(failure -> ((BalsaException) failure).code())
                .isEqualTo("tls_failed");
    }

    @Test
    void toStringNeverContainsTheToken() {
        TokenSource credentials = TokenSource.of(OLD);
        assertThat(credentials).hasToString("a token");
        var request = new HttpTransport.Request(
                "GET",
                "/v1/kv",
                Map.of("Authorization", "Bearer " + OLD),
                () -> OLD.getBytes(StandardCharsets.US_ASCII));
        assertThat(request).hasToString("GET /v1/kv");
        assertThat(new NewToken("app", "3f", OLD)).hasToString("token 3f of app");
    }
}
