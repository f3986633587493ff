package io.balsa.recipes;

import static io.balsa.recipes.RecipeServer.LONG;
import static io.balsa.recipes.RecipeServer.eventually;
import static io.balsa.recipes.RecipeServer.inThread;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.FenceLostException;
import io.balsa.client.Held;
import io.balsa.client.HeldLocks;
import io.balsa.client.Holder;
import io.balsa.client.MultiLock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Several locks in one call. Their TTL outlasts the tests, so only a release frees one. */
@Timeout(300)
final class MultiLockTest {
    private static RecipeServer server;
    private static BalsaClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = new RecipeServer(directory);
        client = server.operator();
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
    }

    private static MultiLock locks(String... names) {
        return client.multiLock(names).ttl(Caller.LONG_TTL);
    }

    private static Held hold(String name) {
        return client.lock(name).ttl(Caller.LONG_TTL).acquire(LONG);
    }

    private static int waiters(String name) {
        return client.lock(name).info().orElseThrow().queue().size();
    }

    @Test
    void eachLockHasItsFencingTokenAndOneCloseReleasesAll() {
        HeldLocks held = locks("own/b", "own/a", "own/b").value("me").acquire(Duration.ZERO);

        assertThat(client.locks("own/"))
                .extracting(Holder::name, Holder::fence, Holder::value, Holder::ttl)
                .containsExactly(
                        tuple("own/a", held.get("own/a").fence(), "me", Caller.LONG_TTL),
                        tuple("own/b", held.get("own/b").fence(), "me", Caller.LONG_TTL));
        assertThatThrownBy(() -> held.get("own/c")).isInstanceOf(IllegalArgumentException.class);
        held.get("own/a").close();
        assertThat(held.isAlive()).isFalse();
        held.close();
        eventually(() -> client.locks("own/").isEmpty());
    }

    @Test
    void callersThatNameTheLocksInOppositeOrdersDoNotDeadlock() {
        CompletableFuture<HeldLocks> forward;
        CompletableFuture<HeldLocks> backward;
        try (Held _ = hold("order/a");
                Held _ = hold("order/b")) {
            forward = inThread(() -> locks("order/a", "order/b").acquire(LONG));
            eventually(() -> waiters("order/a") == 1);
            backward = inThread(() -> locks("order/b", "order/a").acquire(LONG));
            eventually(() -> waiters("order/a") + waiters("order/b") == 2);
            assertThat(waiters("order/b")).isZero();
        }

        forward.join().close();
        backward.join().close();
    }

    @Test
    void timeoutReleasesTheEarlierLocks() {
        try (Held _ = hold("timeout/b")) {
            assertThatThrownBy(
                            () -> locks("timeout/a", "timeout/b", "timeout/c").acquire(Duration.ofMillis(50)))
                    .hasFieldOrPropertyWithValue("code", "lock_held")
                    .hasMessageContaining("timeout/b");

            eventually(() -> client.locks("timeout/").size() == 1 && waiters("timeout/b") == 0);
        }
    }

    @Test
    void lockThatIsLostDuringTheWaitIsAcquiredAgain() {
        CompletableFuture<HeldLocks> both;
        long lost;
        try (Held _ = hold("lost/b")) {
            both = inThread(() -> locks("lost/a", "lost/b").acquire(LONG));
            eventually(() -> waiters("lost/b") == 1);
            lost = client.lock("lost/a").holder().orElseThrow().fence();
            client.endLease(lost);
            // The rejection reports the loss to the client.
            assertThatThrownBy(() -> client.put("lost", "", CallOption.fence("lost/a", lost)))
                    .isInstanceOf(FenceLostException.class);
        }

        try (HeldLocks held = both.join()) {
            assertThat(held.isAlive()).isTrue();
            assertThat(held.all()).map(Held::fence).isSorted().allMatch(fence -> fence > lost);
        }
    }

    @Test
    void invalidArgumentsAreRejected() {
        assertThatThrownBy(client::multiLock).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> locks("a").acquire(Duration.ofSeconds(-1)))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
