package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.Balsa;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ForbiddenException;
import io.balsa.client.Held;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.client.UnauthenticatedException;
import io.balsa.testkit.LocalNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client that can reach only a follower, with TLS on both ports and authentication enabled. The servers run in this process. */
@Tag("slow")
@Timeout(300)
final class SecureForwardingTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<String> urls = new ArrayList<>();

    @TempDir
    Path directory;

    @BeforeEach
    void start() throws Exception {
        assertThat(Balsa.commandLine()
                        .execute(
                                "cert",
                                "--dir",
                                file("certs"),
                                "--client",
                                "app",
                                "n1=127.0.0.1",
                                "n2=127.0.0.1",
                                "n3=127.0.0.1"))
                .isZero();
        LocalNode[] nodes = {
            new LocalNode(directory, "n1"), new LocalNode(directory, "n2"), new LocalNode(directory, "n3")
        };
        for (LocalNode node : nodes) {
            opened.push(node);
            node.start(
                    LocalNode.peers(nodes),
                    "--tls-ca=" + pem("ca"),
                    "--tls-client-login",
                    "--tls-cert=" + pem(node.id),
                    "--tls-key=" + pem(node.id + "-key"));
            urls.add("https://" + node.http);
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    private String file(String name) {
        return directory.resolve(name).toString();
    }

    private String pem(String name) {
        return file("certs/" + name + ".pem");
    }

    /** Without discovery, a client cannot follow a redirect: its writes succeed only if they are forwarded. */
    private BalsaClient open(String url, ClientBuilder builder) {
        BalsaClient client = builder.endpoints(url)
                .discovery(false)
                .trust(Path.of(pem("ca")))
                .deadline(LONG)
                .connectTimeout(LONG)
                .build();
        opened.push(client);
        return client;
    }

    @Test
    void followerForwardsRequestsToTheLeaderAsTheAuthenticatedUser() throws Exception {
        BalsaClient first = open(urls.get(0), BalsaClient.builder());
        await().atMost(LONG.multipliedBy(2))
                .until(() -> first.cluster().health().equals("healthy"));
        String follower = urls.get(first.status(urls.get(0)).role().equals("leader") ? 1 : 0);
        BalsaClient anonymous = open(follower, BalsaClient.builder());
        String secret = anonymous.access().enable().orElseThrow().secret();
        BalsaClient operator = open(follower, BalsaClient.builder().token(secret));
        operator.access().putRole(Role.named("app").with("app/", Right.READ, Right.WRITE, Right.LOCK));
        operator.access().putUser("app", List.of("app"));
        BalsaClient byToken = open(
                follower,
                BalsaClient.builder().token(operator.access().newToken("app").secret()));
        BalsaClient byCertificate =
                open(follower, BalsaClient.builder().certificate(Path.of(pem("app")), Path.of(pem("app-key"))));

        for (BalsaClient app : List.of(byToken, byCertificate)) {
            assertForwardsAsApp(app, operator);
        }
        assertThat(operator.counter("app/count").get()).isEqualTo(2);
        assertThatThrownBy(() -> anonymous.put("app/1", "x")).isInstanceOf(UnauthenticatedException.class);
        operator.access().deleteUser("app");
        assertThatThrownBy(() -> byToken.put("app/1", "x")).isInstanceOf(UnauthenticatedException.class);
        assertThat(operator.status(follower).role()).isEqualTo("follower");
    }

    private static void assertForwardsAsApp(BalsaClient app, BalsaClient operator) throws Exception {
        var batched = IntStream.range(0, 20)
                .mapToObj(i -> app.putAsync("app/" + i, "x"))
                .toList();
        assertThatThrownBy(() -> app.put("other", "x")).isInstanceOf(ForbiddenException.class);
        assertThat(batched).allMatch(put -> put.join().modRevision() > 0);
        app.counter("app/count").add(1);

        Held blocker = operator.lock("app/job").ttl(LONG).acquire(LONG);
        var waiting = app.lock("app/job").ttl(LONG).acquireAsync(LONG);
        await().atMost(LONG)
                .until(() -> operator.listLeases(null).items().stream().anyMatch(lease -> "app".equals(lease.owner())));
        assertThat(waiting).isNotDone();
        blocker.close();
        try (Held held = waiting.get()) {
            app.put("app/fenced", "x", CallOption.fence(held));
        }
    }
}
