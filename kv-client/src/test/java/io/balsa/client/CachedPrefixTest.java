package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.internal.routing.RoutingInternals;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a cached prefix shows, and when. */
@Timeout(60)
final class CachedPrefixTest {
    private static final Duration LONG = Duration.ofSeconds(20);

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final AtomicInteger count = new AtomicInteger();
    private final CountDownLatch mayGoOn = new CountDownLatch(1);

    @AfterEach
    void closeAll() throws Exception {
        mayGoOn.countDown();
        Collections.reverse(opened);
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @Test
    void cacheLoadsAllKeysAndThenFollowsChanges() throws Exception {
        CachedPrefix cached = cached((target, out) -> {
            assertThat(target).isEqualTo("/v1/watch?prefix=app%2F&initial");
            out.putMore(40, "app/a").putMore(7, "app/b");
            out.progress(57);
            mayGoOn.await();
            out.putMore(58, "app/c").delete(58, "app/a").progress(60).hang();
        });
        NavigableMap<Key, KeyValue> first = cached.snapshot();
        assertThat(first.keySet()).extracting(Key::toString).containsExactly("app/a", "app/b");
        assertThat(cached.revision()).isEqualTo(57);
        assertThat(cached.await(58, Duration.ofMillis(50))).isFalse();
        mayGoOn.countDown();
        assertThat(cached.await(58, LONG)).isTrue();
        assertThat(cached.get("app/a")).isEmpty();
        assertThat(cached.get("app/c").orElseThrow().valueText()).isEqualTo("58");
        assertThat(cached.await(60, LONG)).as("nothing here has changed since").isTrue();
        assertThat(first).as("what was handed out stays").hasSize(2);
        assertThat(cached.snapshot()).hasSize(2).isSameAs(cached.snapshot());
        assertThatThrownBy(() -> cached.snapshot().clear()).isInstanceOf(UnsupportedOperationException.class);
        assertThat(cached.staleFor()).isLessThan(LONG);
    }

    @Test
    void cacheLoadsPagesAndDiscardsThoseOfABrokenListing() throws Exception {
        CachedPrefix cached = cached((_, out) -> {
            switch (count.incrementAndGet()) {
                case 1 ->
                    out.raw(page("app/gone"))
                            .raw("{\"type\":\"page\",\"page\":\"?\"}\n")
                            .progress(50)
                            .hang();
                default ->
                    out.raw(page("app/a"))
                            .putMore(7, "app/b")
                            .raw(page("app/c"))
                            .progress(57)
                            .hang();
            }
        });

        assertThat(cached.snapshot().keySet()).extracting(Key::toString).containsExactly("app/a", "app/b", "app/c");
        assertThat(cached.get("app/c")).hasValue(new KeyValue(Key.of("app/c"), ByteBuffer.allocate(0), 1, 2, 3, 4));
        assertThat(cached.revision()).isEqualTo(57);
    }

    /** Returns the event for a page with one key, whose value is empty. */
    private static String page(String key) {
        ByteBuffer page = ByteBuffer.allocate(60 + key.length()).put("#BP1".getBytes(StandardCharsets.US_ASCII));
        page.putLong(0)
                .putInt(0)
                .putInt(1)
                .putInt(key.length())
                .put(Key.of(key).bytes())
                .putInt(0);
        page.putLong(1).putLong(2).putLong(3).putLong(4);
        return "{\"type\":\"page\",\"page\":\"" + Base64.getEncoder().encodeToString(page.array()) + "\"}\n";
    }

    @Test
    void cacheCountsAsEmptiedOnlyAfterItHadAnEntry() throws Exception {
        CachedPrefix cached = cached((target, out) -> {
            out.progress(57);
            mayGoOn.await();
            out.put(58, "app/a").delete(59, "app/a").hang();
        });
        assertThat(cached.wasEmptied()).isFalse();
        mayGoOn.countDown();
        assertThat(cached.await(59, LONG)).isTrue();
        assertThat(cached.wasEmptied()).isTrue();
    }

    @Test
    void cacheDoesNotCountAsEmptiedByAReplacedCluster() throws Exception {
        FakeStream server = opened(new FakeStream((target, out) -> {
            if (count.incrementAndGet() == 1) {
                out.put(40, "app/a").progress(57).hang();
            } else {
                out.progress(60).hang();
            }
        }));
        BalsaClient client = opened(BalsaClient.connect(server.url()));
        CachedPrefix cached = opened(client.cached("app/"));
        assertThat(cached.snapshot()).hasSize(1);

        RoutingInternals.replaceCluster(client.calls.endpoints());
        client.parts.watches().clusterReplaced();

        assertThat(cached.await(60, LONG)).isTrue();
        assertThat(cached.snapshot()).isEmpty();
        assertThat(cached.wasEmptied()).isFalse();
    }

    /** Both keys always change together. */
    @Test
    void readersNeverSeeAPartiallyAppliedRevision() throws Exception {
        int newest = 3_000;
        CachedPrefix cached = cached((target, out) -> {
            out.put(1, "a").put(1, "b").progress(1);
            for (int i = 2; i <= newest; i++) {
                out.putMore(i, "a").put(i, "b");
            }
            out.hang();
        });
        long last = 0;
        while (last < newest) {
            NavigableMap<Key, KeyValue> seen = cached.snapshot();
            List<Long> revisions =
                    seen.values().stream().map(KeyValue::modRevision).toList();
            long now = revisions.get(0);
            assertThat(revisions).containsExactly(now, now);
            assertThat(now).isGreaterThanOrEqualTo(last);
            last = now;
        }
    }

    /** Until the new state is whole the old one is shown, and never one that is older. */
    @Test
    void cacheIsReplacedAtomicallyAfterCompaction() throws Exception {
        CachedPrefix cached = cached((target, out) -> {
            switch (count.incrementAndGet()) {
                case 1 -> out.putMore(40, "a").putMore(41, "b").progress(57);
                case 2 -> {
                    assertThat(target).endsWith("from=58&initial");
                    out.compacted().putMore(60, "c");
                }
                // A server of an older store, which then reaches what was shown.
                case 3 -> out.putMore(50, "old").progress(50);
                default -> {
                    assertThat(target).endsWith("from=51&initial");
                    mayGoOn.await();
                    out.put(60, "c").progress(62).hang();
                }
            }
        });
        Await.until(() -> count.get() >= 4);
        Await.gracePeriod();
        assertThat(cached.snapshot().keySet()).extracting(Key::toString).containsExactly("a", "b");
        assertThat(cached.revision()).isEqualTo(57);
        mayGoOn.countDown();
        assertThat(cached.await(62, LONG)).isTrue();
        assertThat(cached.snapshot().keySet()).extracting(Key::toString).containsExactly("c", "old");
    }

    @Test
    void openingFailsAtTheDeadlineWithTheCauseWhenNoServerIsReachable() throws Exception {
        ManualClock clock = new ManualClock();
        BalsaClient client =
                opened(clock.client(FakeServer.refusedUrl()).discovery(false).build());
        var opening = client.cachedAsync("a", CallOption.deadline(LONG));
        clock.awaitBackoff();
        clock.advance(LONG);
        var failure = BatchFixture.failure(NotAppliedException.class, opening);
        assertThat(failure.code()).isEqualTo("deadline");
        assertThat(failure).hasMessageContaining("within 20000 ms").hasMessageContaining("connection refused");
    }

    @Test
    void closingTheClientUnblocksCallersWaitingForTheCacheToLoadOrCatchUp() throws Exception {
        FakeStream server = opened(new FakeStream((target, out) -> {
            if (count.incrementAndGet() == 1) {
                out.progress(57);
            }
            out.hang();
        }));
        BalsaClient client = opened(BalsaClient.connect(server.url()));
        CachedPrefix cached = client.cached("a");
        CompletableFuture<CachedPrefix> another = client.cachedAsync("a");
        CompletableFuture<Boolean> waiting = CompletableFuture.supplyAsync(() -> {
            try {
                return cached.await(58, LONG);
            } catch (InterruptedException interrupted) {
                throw new AssertionError(interrupted);
            }
        });
        Await.until(() -> count.get() == 2);
        client.close();
        assertThat(waiting.join()).isFalse();
        assertThatThrownBy(another::join).hasCauseInstanceOf(NotAppliedException.class);
        assertThat(cached.snapshot()).isEmpty();
    }

    @Test
    void watchEventResetsTheStalenessDurationOfTheCache() throws Exception {
        CachedPrefix cached = cached((target, out) -> {
            out.progress(57);
            mayGoOn.await();
            out.put(58, "app/a").hang();
        });
        Await.gracePeriod();
        long beforeChange = System.nanoTime();
        mayGoOn.countDown();
        assertThat(cached.await(58, LONG)).isTrue();
        Duration stale = cached.staleFor();
        assertThat(stale).isLessThanOrEqualTo(Duration.ofNanos(System.nanoTime() - beforeChange));
    }

    private CachedPrefix cached(FakeStream.Script script) throws Exception {
        FakeStream server = opened(new FakeStream(script));
        return opened(opened(BalsaClient.connect(server.url())).cached("app/"));
    }

    private <T extends AutoCloseable> T opened(T resource) {
        opened.add(resource);
        return resource;
    }
}
