package io.balsa.client.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.Change;
import io.balsa.client.Changes;
import io.balsa.client.Codec;
import io.balsa.client.FakeServer;
import io.balsa.client.FakeStream;
import io.balsa.client.KeyValue;
import io.balsa.client.ManualClock;
import io.balsa.client.NotAppliedException;
import io.balsa.client.RecordingListener;
import io.balsa.client.TypedChange;
import io.balsa.client.TypedKeys;
import io.balsa.client.TypedListener;
import io.balsa.client.Watch;
import io.balsa.client.WatchListener;
import io.balsa.client.Watched;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A listener without its own reset method gets the net changes of a gap, or the watch fails. */
@Timeout(60)
final class NetChangesTest {
    private static final Watched ALL = Watched.prefix("");

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final RecordingListener heard = new RecordingListener();
    private final AtomicInteger connections = new AtomicInteger();

    /** Has every method but reset. */
    private final WatchListener plain = new WatchListener() {
        @Override
        public void changed(Changes changes) {
            heard.changed(changes);
        }

        @Override
        public void progress(long revision) {
            heard.progress(revision);
        }

        @Override
        public void refused(NotAppliedException reason) {}
    };

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @Test
    void gapYieldsNewChangedAndDeletedKeysInOneCall() throws Exception {
        FakeStream server = server((target, out) -> {
            out.putMore(1, "changed")
                    .putMore(2, "deleted")
                    .putMore(3, "same")
                    .putMore(4, "told")
                    .progress(10);
            out.put(11, "late").delete(12, "told").put(13, "seen").compacted();
            out.putMore(50, "changed").putMore(51, "new").putMore(3, "same").putMore(13, "seen");
            out.putMore(52, "brief")
                    .delete(53, "brief")
                    .progress(60)
                    .put(61, "next")
                    .hang();
        });

        client(server).watch(ALL, plain);

        heard.expect("progress 10", "11 +late", "12 -told", "13 +seen");
        heard.expect("60 +changed -deleted -late +new", "progress 60", "61 +next");
        assertThat(server.requests()).containsExactly("/v1/watch?prefix=&initial");
    }

    @Test
    void secondGapIsComparedWithTheResultOfTheFirst() throws Exception {
        FakeStream server = server((target, out) -> {
            out.putMore(1, "a").progress(10).compacted().putMore(11, "b").progress(20);
            out.compacted()
                    .putMore(11, "b")
                    .progress(30)
                    .compacted()
                    .progress(40)
                    .hang();
        });

        client(server).watch(ALL, plain);

        heard.expect("progress 10", "20 -a +b", "progress 20", "progress 30", "40 -b", "progress 40");
    }

    @Test
    void interruptedReloadIsDiscarded() throws Exception {
        FakeStream server = server((target, out) -> {
            if (connections.getAndIncrement() == 0) {
                out.putMore(1, "a").progress(10).compacted().putMore(1, "a").putMore(11, "b");
            } else {
                out.putMore(12, "c").progress(20).hang();
            }
        });

        client(server).watch(ALL, plain);

        heard.expect("progress 10", "20 -a +c", "progress 20");
    }

    @Test
    void interruptedInitialListingIsCompletedByTheNetChanges() throws Exception {
        FakeStream server = server((target, out) -> {
            if (connections.getAndIncrement() == 0) {
                out.putMore(1, "a");
            } else {
                out.putMore(2, "b").progress(20).hang();
            }
        });

        client(server).watch(ALL.initial(), plain);

        heard.expect("0 +a", "20 -a +b", "progress 20");
    }

    @Test
    void watchFromARevisionBridgesGapsOnceItHasCaughtUp() throws Exception {
        FakeStream server = server((target, out) -> {
            if (target.contains("from=5")) {
                out.put(5, "b")
                        .progress(10)
                        .compacted()
                        .putMore(5, "b")
                        .progress(20)
                        .hang();
            } else {
                out.putMore(1, "a")
                        .putMore(5, "b")
                        .progress(10)
                        .put(11, "ignored")
                        .hang();
            }
        });

        client(server).watch(ALL.from(5), plain);

        heard.expect("5 +b", "progress 10", "20 -a", "progress 20");
    }

    @Test
    void gapBeforeThatEndsTheWatch() throws Exception {
        FakeStream server = server(
                (target, out) -> (target.contains("from=5") ? out.put(5, "b").compacted() : out)
                        .progress(10)
                        .put(11, "c")
                        .hang());

        Watch watch = client(server).watch(ALL.from(5), plain);

        assertThat(watch.failed().get().code()).isEqualTo("changes_missed");
        assertThat(heard.all()).containsExactly("5 +b");
    }

    @Test
    void startInTheFutureEndsTheWatch() throws Exception {
        FakeStream server = server((target, out) -> (target.contains("from=99") ? out.compacted() : out)
                .progress(10)
                .hang());

        assertThat(client(server).watch(ALL.from(99), plain).failed().get())
                .hasMessageContaining("has not reached revision 99")
                .extracting(NotAppliedException::code)
                .isEqualTo("changes_missed");
    }

    @Test
    void unfinishedValueIsAbandonedOnlyShortlyBeforeTheDeadline() {
        AtomicLong seconds = new AtomicLong();
        NetChanges net = new NetChanges(
                WatchRequest.prefix(""), plain, () -> TimeUnit.SECONDS.toNanos(seconds.get()), Duration.ofSeconds(10));
        net.setWithinEvent(true);
        seconds.set(7);
        assertThat(net.nextRequest()).isNull();
        seconds.set(9);
        assertThat(net.nextRequest()).isEqualTo(WatchRequest.prefix(""));
    }

    @Test
    @Tag("slow")
    void firstValueThatTakesLongerThanTheDeadlineDoesNotPreventTheStart() throws Exception {
        FakeStream server = server((target, out) -> {
            if (!target.contains("initial")) {
                out.progress(10).put(11, "a").hang();
            }
            out.raw("{\"type\":\"put\",\"value\":\"");
            while (true) {
                out.raw("x");
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos()); // A slow link.
            }
        });
        BalsaClient client = BalsaClient.builder()
                .endpoints(server.url())
                .deadline(Duration.ofSeconds(20))
                .build();
        opened.addFirst(client);

        client.watch(ALL, plain);

        heard.expect("progress 10", "11 +a");
    }

    @Test
    void gapEndsAWatchOfPreviousValuesWithAnErrorThatALambdaCannotOverlook() throws Exception {
        FakeStream server = server((target, out) ->
                out.progress(10).compacted().progress(20).put(21, "a").hang());
        CompletableFuture<Throwable> uncaught = new CompletableFuture<>();
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> uncaught.complete(failure));
        try {
            Watch watch = client(server).watch(ALL.withPrevious(), changes -> heard.changed(changes));

            assertThat(watch.failed().get())
                    .hasMessageContaining("previous values")
                    .isSameAs(uncaught.getNow(null));
            assertThat(heard.all()).isEmpty();
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(before);
        }
    }

    @Test
    void watchOfTooManyKeysStartsWithoutThemAndFailsAtAGap() throws Exception {
        String padding = "k".repeat(4_000);
        FakeStream server = server((target, out) -> {
            for (int i = 0; target.contains("initial"); i++) { // Until the client leaves.
                out.putMore(1, padding + i);
            }
            out.progress(10).put(11, "a").compacted().progress(20).hang();
        });

        Watch watch = client(server).watch(ALL, plain);

        assertThat(watch.failed().get().code()).isEqualTo("changes_missed");
        assertThat(heard.all()).containsExactly("progress 10", "11 +a");
    }

    @Test
    void trackingEndsWhenTheKeysOutgrowTheLimit() {
        NetChanges net = started();
        for (int revision = 2; revision < 5_000; revision++) {
            net.changed(Changes.of(
                    revision, List.of(Change.put(KeyValue.of("k".repeat(4_000) + revision, "", revision)))));
        }

        assertThatThrownBy(() -> net.reset(0)).hasMessageContaining("too many keys");
    }

    @Test
    void slowListingIsAbandonedInTimeForTheStart() {
        ManualClock clock = new ManualClock();
        NetChanges net = new NetChanges(WatchRequest.prefix(""), plain, clock::nanoTime, Duration.ofSeconds(4));
        net.changed(Changes.of(0, List.of(Change.put(KeyValue.of("a", "", 1)))));
        assertThat(net.nextRequest()).isNull();

        clock.advance(Duration.ofSeconds(3));

        assertThat(net.nextRequest()).isEqualTo(WatchRequest.prefix(""));
    }

    @Test
    void largeNetChangesArriveInParts() throws Exception {
        NetChanges net = started();
        net.reset(1);
        for (String key : List.of("a", "b", "c")) {
            net.changed(Changes.of(0, List.of(Change.put(KeyValue.of(key, "v".repeat(5 << 20), 2)))));
        }
        net.progress(9);

        heard.expect("progress 1", "0 +a +b", "9 +c", "progress 9");
    }

    @Test
    void otherValueAtTheSameRevisionIsAChange() throws Exception {
        NetChanges net = started();
        net.changed(Changes.of(2, List.of(Change.put(KeyValue.of("a", "old cluster", 2)))));
        net.reset(2);
        net.changed(Changes.of(0, List.of(Change.put(KeyValue.of("a", "new cluster", 2)))));
        net.progress(2);

        heard.expect("progress 1", "2 +a", "2 +a", "progress 2");
    }

    @Test
    void typedListenerGetsNetChangesUnlessItHasItsOwnReset() throws Exception {
        FakeStream server = server((target, out) -> (target.contains("initial") ? out.putMore(1, "a") : out)
                .progress(10)
                .compacted()
                .progress(20)
                .hang());
        TypedKeys<String> texts = client(server).typed(Codec.text());
        BlockingQueue<String> calls = new LinkedBlockingQueue<>();

        texts.watch(
                ALL,
                (revision, changes) -> calls.add(revision + " " + changes.get(0).key()));
        assertThat(calls.poll(20, TimeUnit.SECONDS)).isEqualTo("20 a");
        texts.watch(ALL, new TypedListener<>() {
            @Override
            public void changed(long revision, List<TypedChange<String>> changes) {}

            @Override
            public void reset(long revision) {
                calls.add("reset " + revision);
            }
        });
        assertThat(calls.poll(20, TimeUnit.SECONDS)).isEqualTo("reset 10");
    }

    @Test
    void watchThatCannotStartInTimeFailsUnlessItListsTheKeys() throws Exception {
        try (BalsaClient client = BalsaClient.builder()
                .endpoints(FakeServer.refusedUrl())
                .deadline(Duration.ofMillis(200))
                .build()) {
            assertThatThrownBy(() -> client.watch(ALL, plain))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContainingAll("200 ms", "Watched.initial()");
            assertThatThrownBy(client.watchAsync(ALL, plain)::join).hasCauseInstanceOf(NotAppliedException.class);
            assertThat(client.watch(ALL.initial(), plain).failed()).isNotDone();
        }
    }

    private NetChanges started() {
        NetChanges net = new NetChanges(WatchRequest.prefix(""), plain, () -> 0, Duration.ofSeconds(5));
        net.progress(1);
        return net;
    }

    private FakeStream server(FakeStream.Script script) throws Exception {
        FakeStream server = new FakeStream(script);
        opened.add(server);
        return server;
    }

    private BalsaClient client(FakeStream server) {
        BalsaClient client = BalsaClient.builder()
                .endpoints(server.url())
                .deadline(Duration.ofSeconds(60))
                .build();
        opened.add(0, client);
        return client;
    }
}
