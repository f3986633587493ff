package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.Balsa;
import io.balsa.client.Access;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.Changes;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ForbiddenException;
import io.balsa.client.NewToken;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.client.UnauthenticatedException;
import io.balsa.client.WatchListener;
import io.balsa.client.Watched;
import io.balsa.testkit.LocalNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Java client's tokens against a real server, which speaks TLS. */
@Timeout(300)
@Tag("slow")
final class ClientAccessTest {
    private static final Duration LATE_MAX = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private LocalNode server;

    @BeforeEach
    void start() throws Exception {
        assertThat(Balsa.commandLine().execute("cert", "--dir", directory.toString(), "n1=127.0.0.1"))
                .isZero();
        server = new LocalNode(directory, "n1");
        server.start(
                LocalNode.peers(server),
                "--tls-cert=" + file("n1.pem"),
                "--tls-key=" + file("n1-key.pem"),
                "--tls-ca=" + file("ca.pem"));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private Path file(String name) {
        return directory.resolve(name);
    }

    private ClientBuilder client() {
        return BalsaClient.builder()
                .endpoints("https://" + server.http)
                .trust(file("ca.pem"))
                .connectTimeout(Duration.ofSeconds(20))
                .deadline(LATE_MAX);
    }

    /** Writes down what it hears. */
    private static final class Told implements WatchListener {
        private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

        @Override
        public void changed(Changes changes) {
            changes.changes().forEach(change -> calls.add(change.key().toString()));
        }

        @Override
        public void refused(NotAppliedException reason) {
            calls.add(reason.code());
        }

        String next() throws InterruptedException {
            return String.valueOf(calls.poll(LATE_MAX.toSeconds(), TimeUnit.SECONDS));
        }
    }

    @Test
    void clientPicksUpARotatedAuthTokenAndLosesAccessWhenItsUserIsDeleted() throws Exception {
        NewToken operator;
        try (BalsaClient anybody = client().build()) {
            operator = anybody.access().enable().orElseThrow();
            assertThatThrownBy(() -> anybody.put("app/a", "x")).isInstanceOf(UnauthenticatedException.class);
        }
        try (BalsaClient all = client().token(operator.secret()).build()) {
            Access access = all.access();
            assertThat(access.enable()).isEmpty();
            assertThat(access.whoAmI().user()).isEqualTo("operator");
            Role role = Role.named("app").with("app/", Right.READ, Right.WRITE, Right.WATCH);
            assertThat(access.putRole(role)).isEqualTo(role);
            assertThat(access.roles()).contains(role);
            access.putUser("app", List.of("app"));
            NewToken first = access.newToken("app");
            Path file = Files.writeString(file("app.token"), first.secret());
            try (BalsaClient app = client().tokenFile(file).build()) {
                Told told = new Told();
                app.watch(Watched.prefix("app/").from(1), told);
                assertThat(app.put("app/a", "x").created()).isTrue();
                assertThat(told.next()).isEqualTo("app/a");
                assertThatThrownBy(() -> app.put("other", "x")).isInstanceOf(ForbiddenException.class);
                assertThatThrownBy(() -> app.access().users()).isInstanceOf(ForbiddenException.class);

                Files.writeString(file, access.newToken("app").secret() + "\n");
                assertThat(access.deleteToken(Objects.requireNonNull(first.id())))
                        .isTrue();
                app.put("app/b", "x");
                assertThat(told.next()).isEqualTo("app/b");

                assertThat(access.deleteUser("app")).isTrue();
                assertThatThrownBy(() -> app.put("app/c", "x")).isInstanceOf(UnauthenticatedException.class);
                assertThat(told.next()).isEqualTo("unauthenticated");
            }
            access.disable();
        }
        try (BalsaClient anybody = client().build()) {
            assertThat(anybody.get("app/b")).isPresent();
        }
    }

    @Test
    void plainHttpClientGetsAHintToUseHttps() {
        try (BalsaClient plain =
                BalsaClient.builder().endpoints("http://" + server.http).build()) {
            await().atMost(LATE_MAX)
                    .untilAsserted(() -> assertThatThrownBy(() -> plain.put("a", "x"))
                            .hasMessageContaining("use https:// instead of http://")
                            .extracting(failure -> ((BalsaException) failure).code())
                            .isEqualTo("tls_failed"));
        }
    }
}
