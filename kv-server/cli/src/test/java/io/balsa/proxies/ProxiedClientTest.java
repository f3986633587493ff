package io.balsa.proxies;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.Access;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Held;
import io.balsa.client.Holder;
import io.balsa.client.PutResult;
import io.balsa.client.Role;
import io.balsa.client.TokenInfo;
import io.balsa.testkit.HttpProxy;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.compatibility.Exchange;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the client against a real server, behind imitations of what nginx and Apache do by default. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ProxiedClientTest {
    private static final Duration WAIT = LocalNode.WAIT_MAX;

    private LocalNode server;
    private HttpProxy proxy;
    private BalsaClient direct;
    private BalsaClient proxied;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        server = new LocalNode(directory, "n1");
        server.start(LocalNode.SOLE_VOTER);
        server.awaitReady();
        proxy = new HttpProxy((request, client) -> {
            if (request.path().contains("%2F")) {
                client.reject(404);
                return;
            }
            if (!request.method().equals("POST")) {
                client.send(server.httpPort, normalized(request)).close();
            }
            client.forward(server.httpPort, normalized(request));
        });
        direct = server.client().build();
        proxied = through(proxy);
    }

    private static HttpProxy.Request normalized(HttpProxy.Request request) {
        String decoded = request.path().replace("%2F", "/").replace("%2E", ".");
        return request.withPath(URI.create(decoded).normalize().getRawPath());
    }

    private BalsaClient through(HttpProxy route) {
        return server.client().endpoints(route.url()).discovery(false).build();
    }

    @AfterAll
    void stop() {
        proxied.close();
        direct.close();
        proxy.close();
        server.close();
    }

    @Test
    void proxyRepeatsAPlainPut() throws Exception {
        assertThat(send("PUT /v1/kv/control").field("version")).isEqualTo("2");
    }

    @Test
    void keyWritesAreAppliedOnce() {
        long created = proxied.create("once", "1").modRevision();
        proxied.compareAndSet("once", "2", created);
        proxied.update("once", "3");
        PutResult last = proxied.put("once", "4", CallOption.ttl(WAIT));
        assertThat(last.version()).isEqualTo(4);
        proxied.deleteIf("once", last.modRevision());

        proxied.put("once/a", "");
        proxied.put("once/b", "");
        assertThat(proxied.delete("once/a")).isTrue();
        assertThat(proxied.deletePrefix("once/")).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jobs/a",
                "/jobs/b",
                "https://example.org/c",
                "./data/x",
                "a/",
                ".",
                "..",
                "a/tokens",
                "a+b c%2F",
                "?a&method=DELETE#",
                "grüße"
            })
    void keysAndLocksKeepTheirNames(String name) {
        try (Held held = proxied.lock(name).acquire(WAIT)) {
            proxied.put(name, "value", CallOption.fence(held));

            assertThat(direct.lock(name).tryAcquire()).isEmpty();
            assertThat(proxied.lock(name).holder().map(Holder::name)).contains(name);
            assertThat(proxied.get(name)).isPresent().isEqualTo(direct.get(name));
        }
        try (Held writer = proxied.readWriteLock(name).acquireWrite(WAIT)) {
            assertThat(direct.lock("rwlocks/" + name).holder().map(Holder::fence))
                    .contains(writer.fence());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", ".", "..", "a b", "system:node@host"})
    void usersAndRolesKeepTheirNames(String name) {
        Access access = proxied.access();
        access.putRole(Role.named(name));
        assertThat(access.putUser(name, List.of(name)).name()).isEqualTo(name);
        String token = Objects.requireNonNull(access.newToken(name).id());

        assertThat(access.tokens(name)).extracting(TokenInfo::id).containsExactly(token);
        assertThat(access.deleteToken(token)).isTrue();
        assertThat(access.deleteUser(name)).isTrue();
        assertThat(access.deleteRole(name)).isTrue();
    }

    @Test
    void lockThatAProxyHasRenamedIsReleased() throws IOException {
        HttpProxy.Handler renaming = (request, client) -> {
            String target = request.target().replace("name=%2F", "name=");
            client.forward(
                    server.httpPort,
                    new HttpProxy.Request(request.method(), target, request.headers(), request.body()));
        };
        try (HttpProxy route = new HttpProxy(renaming);
                BalsaClient client = through(route)) {

            assertThatThrownBy(() ->
                            client.lock("/renamed").ttl(Duration.ofHours(1)).acquire(WAIT))
                    .hasMessageContaining("a proxy has changed the name");

            direct.lock("renamed").acquire(WAIT).close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET ?method=DELETE",
                "PUT ?method=DELETE",
                "POST ?method=GET",
                "POST ?method=put",
                "POST ?method=POST",
                "POST ?method",
                "POST ?method=%50UT",
                "POST ?method=PUTS",
                "POST ?method=DELETE&method=PUT"
            })
    void invalidMethodParameterIsRejected(String request) throws Exception {
        assertThat(send(request.replace("?", "/v1/kv/invalid?")).status()).isEqualTo(400);
    }

    @Test
    void anotherSiteCannotWriteWithAForm() throws Exception {
        assertThat(send("POST /v1/kv/forged?method=PUT", "Origin: http://other.example")
                        .status())
                .isEqualTo(403);
        assertThat(direct.get("forged")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://u:secret@h", "u:secret@h", "http://u:secret/x@h", "http://u:secret,x@h"})
    void rejectedEndpointDoesNotShowItsPassword(String urls) {
        assertThatThrownBy(() ->
                        BalsaClient.builder().endpoints(urls.split(",", -1)).build())
                .hasMessageContaining("credentials in the URL")
                .hasMessageNotContaining("secret");
    }

    private Exchange send(String request, String... headers) throws Exception {
        return Exchange.of(request, "", headers).sendTo(URI.create(proxy.url()));
    }
}
