package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.internal.cache.CacheSubscription;
import io.balsa.client.internal.watch.RetryingListener;
import io.balsa.client.internal.watch.WatchRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Typed caches, and the listeners of all caches. The scripted server uses a put's revision as its value. */
@Timeout(60)
final class CacheListenersTest {
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final Codec<Integer> EVEN = Codec.of(number -> Codec.text().encode(number.toString()), bytes -> {
        int number = Integer.parseInt(Codec.text().decode(bytes));
        if (number % 2 != 0) {
            throw new IOException("odd");
        }
        return number;
    });

    private final CountDownLatch resume = new CountDownLatch(1);
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final TypedListener<Integer> recorder = new TypedListener<>() {
        @Override
        public void changed(long revision, List<TypedChange<Integer>> changes) {
            events.add(revision
                    + changes.stream()
                            .map(change -> " " + change.key() + ":"
                                    + change.previous()
                                            .map(old -> old.value().toString())
                                            .orElse("") + ">"
                                    + change.value().map(Object::toString).orElse(""))
                            .collect(Collectors.joining()));
        }

        @Override
        public void undecodable(UndecodableException value) {
            events.add("undecodable " + value.key());
        }

        @Override
        public void reset(long revision) {
            events.add("reset");
        }
    };

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @Test
    void listenerAddedDuringChangesGetsEachLaterOneAfterTheCacheShowsIt() throws Exception {
        TypedCache<Integer> cache = cache((target, out) -> {
            out.put(2, "a").progress(2);
            for (int i = 4; i <= 2_000; i += 2) {
                if (i == 1_000) {
                    resume.await();
                }
                out.put(i, "a");
            }
            out.hang();
        });
        cache.onChange((revision, changes) -> {
            int value = changes.get(0).value().orElseThrow();
            boolean isShown = cache.get("a").orElseThrow().value() >= value && cache.revision() >= value;
            events.add(isShown ? String.valueOf(value) : "outdated");
        });
        resume.countDown();
        for (int i = Integer.parseInt(events.take()) + 2; i <= 2_000; i += 2) {
            expect(String.valueOf(i));
        }
    }

    @Test
    void reloadArrivesAsOrdinaryChanges() throws Exception {
        TypedCache<Integer> cache = cache((target, out) -> {
            out.put(2, "changed").put(4, "deleted").put(6, "same").progress(6);
            resume.await();
            out.compacted().put(60, "changed").put(62, "new").put(6, "same").progress(70);
            out.compacted().put(60, "changed").put(62, "new").put(6, "same").progress(80);
            out.delete(82, "new").hang();
        });
        cache.onChange(recorder);
        var before = cache.snapshot();
        resume.countDown();
        expect("0 changed:>2 deleted:>4 same:>6", "70 deleted:4> changed:2>60 new:>62", "82 new:62>");
        assertThat(cache.snapshot().values()).extracting(TypedValue::value).containsExactly(60, 6);
        assertThat(before.values()).extracting(TypedValue::value).containsExactly(2, 4, 6);
    }

    @Test
    void undecodableValueIsReportedAndItsKeyKeepsTheLastGoodOne() throws Exception {
        try (Warnings warnings = new Warnings(BalsaClient.class)) {
            TypedCache<Integer> cache = cache((target, out) -> {
                out.put(2, "a").put(3, "b").progress(3);
                resume.await();
                out.put(5, "a").put(6, "b").hang();
            });
            assertThat(cache.get("b")).isEmpty();
            assertThat(warnings.containing("a cache ignored a value")).isEqualTo(1);
            cache.onChange(recorder);
            resume.countDown();
            expect("undecodable b", "0 a:>2", "undecodable a", "6 b:>6");
            assertThat(cache.snapshot().values()).extracting(TypedValue::value).containsExactly(2, 6);

            cache.onChange(recorder);
            expect("undecodable a", "0 a:>2 b:>6");
            cache.onChange((revision, changes) -> events.add("with the default for bad values"));
            expect("with the default for bad values");
            assertThat(warnings.containing("a watch skipped")).isZero();
        }
    }

    @Test
    void valueThatOverflowsTheDecodersStackIsUndecodable() {
        Codec<String> recursive = new Codec<>() {
            @Override
            public byte[] encode(String value) {
                return new byte[0];
            }

            @Override
            public String decode(byte[] bytes) {
                throw new StackOverflowError();
            }
        };
        KeyValue nested = new KeyValue(Key.of("a"), ByteBuffer.allocate(1), 1, 1, 1, 0);
        assertThat(TypedValue.of(nested, recursive).failure()).hasCauseInstanceOf(StackOverflowError.class);
        try (TypedCache<String> cache = TypedCache.of(List.of(nested), recursive)) {
            assertThat(cache.snapshot()).isEmpty();
        }
    }

    @Test
    void failingListenerIsRetriedAndDelaysNeitherTheCacheNorOthers() throws Exception {
        TypedCache<Integer> cache = cache((target, out) -> {
            out.put(2, "a").progress(2);
            resume.await();
            out.put(4, "a").hang();
        });
        AtomicBoolean isBroken = new AtomicBoolean(true);
        cache.onChange((revision, changes) -> {
            if (isBroken.get()) {
                resume.countDown();
                throw new IllegalStateException("broken on purpose");
            }
            recorder.changed(revision, changes);
        });
        assertThat(cache.await(4, LONG)).isTrue();
        cache.onChange(recorder);
        expect("0 a:>4");
        isBroken.set(false);
        expect("0 a:>2", "4 a:2>4");
    }

    @Test
    void listenersThatBlockTogetherAllGetAChange() throws Exception {
        TypedCache<Integer> cache = cache((target, out) -> {
            out.progress(1);
            resume.await();
            out.put(2, "a").hang();
        });
        CountDownLatch running = new CountDownLatch(20);
        for (int i = 0; i < 20; i++) {
            cache.onChange((revision, changes) -> {
                running.countDown();
                BatchFixture.awaitQuietly(running);
            });
        }
        resume.countDown();
        assertThat(running.await(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void fullBacklogKeepsTheNetChangeOfEachKey() throws Exception {
        List<Runnable> deliveries = new ArrayList<>();
        CacheSubscription subscription = new CacheSubscription(
                new RetryingListener(WatchRequest.prefix(""), new DecodingListener<>(EVEN, recorder), () -> false),
                change -> change.failure() != null,
                deliveries::add,
                closed -> {});
        subscription.changed(
                1, List.of(Change.put(KeyValue.of("large", "x".repeat((int) CacheSubscription.BACKLOG_BYTES_MAX), 1))));
        subscription.changed(
                4, List.of(Change.put(entry("a", 4)).withPrevious(entry("a", 2)), Change.put(entry("brief", 4))));
        subscription.changed(6, List.of(Change.put(entry("a", 6)).withPrevious(entry("a", 4))));
        subscription.changed(
                8,
                List.of(
                        Change.delete(Key.of("brief"), 8).withPrevious(entry("brief", 4)),
                        Change.delete(Key.of("old"), 8).withPrevious(entry("old", 2))));
        subscription.changed(
                8,
                List.of(Change.put(entry("a", 7))
                        .undecodable(UndecodableException.of(entry("a", 7), new IOException("odd")))));
        assertThat(deliveries).hasSize(1);
        deliveries.get(0).run();
        expect("undecodable large", "undecodable a", "8 a:2>6 old:2>");

        subscription.changed(10, List.of(Change.put(entry("b", 10))));
        subscription.changed(12, List.of(Change.put(entry("c", 12))));
        deliveries.get(1).run();
        expect("10 b:>10", "12 c:>12");

        subscription.changed(14, List.of(Change.put(entry("d", 14))));
        subscription.close();
        deliveries.get(2).run();
        assertThat(events).isEmpty();
    }

    @Test
    void listenerLearnsOfProgressAndOutages() throws Exception {
        try (FakeStream server = new FakeStream((target, out) -> {
                    if (resume.getCount() > 0) {
                        out.put(2, "a").progress(3);
                        resume.await();
                    }
                });
                BalsaClient client = BalsaClient.connect(server.url())) {
            RecordingListener listener = new RecordingListener();
            CachedPrefix cache = client.cached("", CallOption.deadline(LONG));
            cache.onChange(listener);
            listener.expect("0 +a", "progress 3");
            resume.countDown();
            listener.expect("disconnected");

            RecordingListener late = new RecordingListener();
            cache.onChange(late);
            late.expect("0 +a", "progress 3", "disconnected");
        }
    }

    @Test
    void fixedCacheReportsItsContentsAndRejectsListenersOnceClosed() throws Exception {
        TypedCache<Integer> cache = TypedCache.of(List.of(entry("a", 2)), EVEN);
        cache.onChange(recorder);
        expect("0 a:>2");
        cache.close();
        assertThat(cache.get("a").orElseThrow().value()).isEqualTo(2);
        assertThatThrownBy(() -> cache.onChange(recorder)).hasFieldOrPropertyWithValue("code", "closed");
    }

    private static KeyValue entry(String key, int revision) {
        return KeyValue.of(key, String.valueOf(revision), revision);
    }

    private void expect(String... expected) throws InterruptedException {
        for (String event : expected) {
            assertThat(events.poll(LONG.toSeconds(), TimeUnit.SECONDS)).isEqualTo(event);
        }
    }

    private TypedCache<Integer> cache(FakeStream.Script script) throws IOException {
        FakeStream server = new FakeStream(script);
        BalsaClient client = BalsaClient.connect(server.url());
        opened.addAll(List.of(client, server));
        return client.typed(EVEN).cached("", CallOption.deadline(LONG));
    }
}
