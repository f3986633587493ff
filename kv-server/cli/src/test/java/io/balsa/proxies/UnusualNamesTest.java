package io.balsa.proxies;

import static io.balsa.testkit.LocalNode.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.CachedPrefix;
import io.balsa.client.CallOption;
import io.balsa.client.Held;
import io.balsa.client.Holder;
import io.balsa.client.KeyValue;
import io.balsa.client.LeaderElection;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Role;
import io.balsa.client.User;
import io.balsa.proxies.ProxyProcess.Setup;
import io.balsa.testkit.LocalNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A name means the same to a client behind a proxy as to one that reaches the server directly. */
@Tag("on-demand")
final class UnusualNamesTest {
    private static final List<String> NAMES = List.of(
            "plain",
            "jobs/a",
            "/jobs/b",
            "https://example.org/c",
            "./data/d",
            "e/../f",
            "g/",
            ".",
            "..",
            "h%2Fi",
            "100%",
            "j k+l",
            "m?n=o&p#q",
            "r;s",
            "t\\u",
            "größe/日本");

    private static final List<String> ACCOUNTS = List.of("ann@example.org", "system:node", "Ann Lee", ".", "..", "...");
    private static final Duration BRIEFLY = Duration.ofMillis(100);

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = ".*PAGE.*")
    void namesArriveUnchanged(Setup setup, @TempDir Path directory) throws Exception {
        try (LocalNode node = new LocalNode(directory, "n1")) {
            node.start(LocalNode.SOLE_VOTER, "--allowed-hosts=127.0.0.1"); // Apache marks requests as forwarded.
            node.awaitReady();
            try (ProxyProcess proxy = new ProxyProcess(setup, directory, Collections.nCopies(3, node.http));
                    BalsaClient direct = node.client().build();
                    BalsaClient proxied = BalsaClient.builder()
                            .endpoints(proxy.url())
                            .discovery(false)
                            .deadline(WAIT_MAX)
                            .build()) {
                Clients clients = new Clients(direct, proxied);
                check("key", NAMES, clients::shareKey);
                check("counter", NAMES, clients::shareCounter);
                check("lock", NAMES, clients::contendForLock);
                check("election", NAMES, clients::contendForLeadership);
                check("read-write lock", NAMES, clients::contendForReadWriteLock);
                check("semaphore", NAMES, clients::contendForPermit);
                check("barrier", NAMES, clients::meetAtBarrier);
                check("prefix", NAMES, clients::sharePrefix);
                check("user and role", ACCOUNTS, clients::shareAccount);
            }
        }
    }

    private static void check(String kind, List<String> names, Consumer<String> scenario) {
        Stream<Executable> cases =
                names.stream().map(name -> () -> Assertions.assertDoesNotThrow(() -> scenario.accept(name), name));
        Assertions.assertAll(kind, cases);
    }

    @SuppressWarnings("try") // Some locks and permits are only held.
    private record Clients(BalsaClient direct, BalsaClient proxied) {
        void shareKey(String name) {
            long revision = proxied.create(name, "1").modRevision();
            direct.compareAndSet(name, "2", revision);
            assertThat(proxied.get(name).map(KeyValue::valueText)).contains("2");
            assertThat(proxied.delete(name)).isTrue();
            assertThat(direct.get(name)).isEmpty();
        }

        void shareCounter(String name) {
            direct.counter(name).add(1);
            assertThat(proxied.counter(name).add(1)).isEqualTo(2);
            direct.delete(name);
        }

        void sharePrefix(String name) {
            try (CachedPrefix cache = proxied.cached(name)) {
                var key = proxied.append(name, "1").key();
                assertThat(key.toString()).startsWith(name);
                await().atMost(WAIT_MAX).until(() -> cache.get(key).isPresent());
                assertThat(proxied.deletePrefix(name)).isEqualTo(1);
                assertThat(direct.get(key)).isEmpty();
            }
        }

        void contendForLock(String name) {
            try (Held held = proxied.lock(name).acquire(WAIT_MAX)) {
                assertThat(direct.lock(name).tryAcquire()).isEmpty();
                proxied.put("fenced", "1", CallOption.fence(held));
            }
            try (Held held = direct.lock(name).acquire(WAIT_MAX)) {
                assertThat(proxied.lock(name).tryAcquire()).isEmpty();
                assertThat(proxied.lock(name).holder().map(Holder::fence)).contains(held.fence());
            }
        }

        void contendForLeadership(String name) {
            Held first = direct.lock(name).acquire(WAIT_MAX);
            try (LeaderElection second = proxied.elect(name, "second", held -> new CountDownLatch(1).await())) {
                await().atMost(WAIT_MAX)
                        .until(() -> second.isLeader()
                                || !direct.lock(name)
                                        .info()
                                        .orElseThrow()
                                        .queue()
                                        .isEmpty());
                assertThat(second.isLeader()).isFalse();
                first.close();
                await().atMost(WAIT_MAX).until(second::isLeader);
                assertThat(direct.lock(name).holder().map(Holder::value)).contains("second");
            }
        }

        void contendForReadWriteLock(String name) {
            try (var _ = proxied.readWriteLock(name).acquireWrite(WAIT_MAX)) {
                assertBlocked(direct.readWriteLock(name)::acquireRead);
            }
            try (var _ = proxied.readWriteLock(name).acquireRead(WAIT_MAX)) {
                assertBlocked(direct.readWriteLock(name)::acquireWrite);
            }
        }

        void contendForPermit(String name) {
            try (var _ = proxied.semaphore(name, 1).acquire(WAIT_MAX)) {
                assertBlocked(direct.semaphore(name, 1)::acquire);
            }
            direct.semaphore(name, 1).acquire(WAIT_MAX).close();
        }

        void meetAtBarrier(String name) {
            CompletableFuture<Void> other =
                    CompletableFuture.runAsync(() -> direct.barrier(name, 2).await(WAIT_MAX));
            proxied.barrier(name, 2).await(WAIT_MAX);
            assertThat(other).succeedsWithin(WAIT_MAX);
        }

        void shareAccount(String name) {
            proxied.access().putRole(Role.named(name));
            proxied.access().putUser(name, List.of(name));
            String token = proxied.access().newToken(name).id();
            assertThat(direct.access().users()).contains(new User(name, List.of(name), List.of(token)));
            assertThat(direct.access().roles()).contains(Role.named(name));
            assertThat(proxied.access().tokens(name)).hasSize(1);
            assertThat(proxied.access().deleteUser(name)).isTrue();
            assertThat(proxied.access().deleteRole(name)).isTrue();
        }

        private static void assertBlocked(Consumer<Duration> acquire) {
            assertThatThrownBy(() -> acquire.accept(BRIEFLY)).isInstanceOf(NotAppliedException.class);
        }
    }
}
