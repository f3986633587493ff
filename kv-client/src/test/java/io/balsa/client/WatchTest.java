package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.FakeServer.Response;
import io.balsa.client.internal.call.Lifecycle;
import io.balsa.client.internal.request.KeyCalls;
import io.balsa.client.internal.watch.WatchRequest;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Watches against servers that do all that servers and networks do. */
@Timeout(60)
final class WatchTest {
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final RecordingListener heard = new RecordingListener();
    private final AtomicInteger count = new AtomicInteger();

    @AfterEach
    void closeAll() throws Exception {
        Collections.reverse(opened);
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @Test
    void disconnectWithinARevisionResumesWithTheCompleteRevision() throws Exception {
        FakeStream server = server((target, out) -> {
            if (count.getAndIncrement() == 0) {
                out.progress(57).put(58, "a").putMore(59, "b").putMore(59, "c");
            } else {
                out.putMore(59, "b").putMore(59, "c").put(59, "d").progress(60).hang();
            }
        });
        client(server.url()).watch(Watched.prefix("app/"), heard);
        heard.expect("progress 57", "58 +a", "59 +b +c +d", "progress 60");
        assertThat(server.requests()).containsExactly("/v1/watch?prefix=app%2F", "/v1/watch?prefix=app%2F&from=59");
    }

    @Test
    void watchLeavesASlowServerOnlyIfThereIsAnother() throws Exception {
        FakeStream.Script script = (target, out) -> {
            if (target.contains("from=58")) {
                out.put(58, "moved").hang();
            } else {
                out.raw("{\"type\":\"progress\",\"revision\":57,\"slow\":true}\n")
                        .put(58, "stayed")
                        .hang();
            }
        };
        client(server(script).url(), server(script).url()).watch(Watched.prefix(""), heard);
        heard.expect("progress 57", "58 +moved");
        client(server(script).url()).watch(Watched.prefix(""), heard);
        heard.expect("progress 57", "58 +stayed");
    }

    @Test
    void reconnectsRotateThroughAllServers() throws Exception {
        List<String> asked = Collections.synchronizedList(new ArrayList<>());
        List<FakeStream> servers = new ArrayList<>();
        for (String name : List.of("one", "two", "three")) {
            servers.add(server((target, out) -> {
                asked.add(name);
                out.progress(57 + count.incrementAndGet());
                if (count.get() == 6) {
                    out.hang();
                }
            }));
        }
        client(servers.stream().map(FakeStream::url).toArray(String[]::new)).watch(Watched.key("x"), heard);
        heard.expect("progress 58", "progress 59", "progress 60", "progress 61", "progress 62", "progress 63");
        assertThat(asked.subList(0, 3)).containsExactlyInAnyOrder("one", "two", "three");
        assertThat(asked.subList(3, 6)).containsExactlyInAnyOrder("one", "two", "three");
    }

    /** 429, 503 and a redirect, a proxy's page, a closed port, and one that sees no leader. */
    @Test
    void watchFailsOverFromEveryKindOfUnusableServer() throws Exception {
        FakeStream good = server((target, out) -> out.progress(57).put(58, "a").hang());
        FakeStream leaderless =
                server((target, out) -> out.raw("{\"type\":\"no-leader\"}\n").hang());
        FakeStream page = server((target, out) -> out.raw("<html>\n").hang());
        for (String bad : List.of(
                refusing(Response.problem(429, "busy", "not_applied", true)),
                refusing(Response.problem(503, "stopping", "not_applied", true)),
                refusing(Response.html(502)),
                leaderless.url(),
                page.url(),
                FakeServer.refusedUrl())) {
            for (int i = 0; i < 4; i++) { // Which one is asked first is chance.
                RecordingListener listener = new RecordingListener();
                client(bad, good.url()).watch(Watched.prefix(""), listener);
                listener.expect("progress 57", "58 +a");
            }
        }
        client(refusing(Response.redirect(good.url() + "/v1/watch"))).watch(Watched.prefix(""), heard);
        heard.expect("progress 57", "58 +a");
    }

    @Test
    void watchLeavesAServerWithinFiveSecondsOfItsLastHeartbeat() throws Exception {
        FakeStream.Script hangs = (target, out) -> {
            if (!target.equals("/version")) {
                out.raw("{\"type\":\"heartbeat\"}\n{\"type\":\"progress\",\"revision\":57}\n")
                        .hang();
            }
        };
        List<FakeStream> servers = List.of(server(hangs), server(hangs));
        ManualClock clock = new ManualClock();
        opened(clock.client(servers.get(0).url(), servers.get(1).url()).build()).watch(Watched.prefix(""), heard);
        heard.expect("progress 57");
        Await.until(() -> clock.delays().contains(Duration.ofSeconds(15)));

        clock.advance(Duration.ofMillis(4_900));

        heard.expect("progress 57");
        assertThat(servers).extracting(server -> server.requests().size()).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void silentWatchKeepsItsConnectionWhileAllServersAreAsLate() throws Exception {
        CountDownLatch recovered = new CountDownLatch(1);
        FakeStream.Script late = (target, out) -> {
            if (target.equals("/version")) {
                out.hang();
            }
            out.raw("{\"type\":\"heartbeat\"}\n").progress(57);
            recovered.await();
            out.put(58, "a").hang();
        };
        List<FakeStream> servers = List.of(server(late), server(late));
        ManualClock clock = new ManualClock();
        opened(clock.client(servers.get(0).url(), servers.get(1).url()).build()).watch(Watched.prefix(""), heard);
        heard.expect("progress 57");
        Await.until(() -> clock.delays().contains(Duration.ofSeconds(15)));

        for (int second = 0; second < 12; second++) {
            clock.advance(Duration.ofSeconds(1));
        }
        recovered.countDown();

        heard.expect("58 +a");
        assertThat(servers.stream().flatMap(server -> server.requests().stream()))
                .filteredOn(target -> target.startsWith("/v1/watch"))
                .hasSize(1);
    }

    @Test
    void watchLeavesAServerThatNeverResponds() throws Exception {
        FakeStream silent = server((target, out) -> out.hang());
        ManualClock clock = new ManualClock();
        try (ServerSocket hole = FakeServer.blackHole()) {
            opened(clock.client(silent.url(), FakeServer.url(hole))
                            .discovery(false)
                            .build())
                    .watch(Watched.prefix("a").from(12), heard);
            Await.until(() -> {
                clock.advance(Duration.ofMillis(250));
                return silent.requests().size() >= 3;
            });
        }
        assertThat(silent.requests()).contains("/v1/watch?prefix=a&from=12");
    }

    @Test
    void watchReconnectsWhenTheServerStopsSending() throws Exception {
        FakeStream silent = server((target, out) -> {
            if (count.getAndIncrement() == 0) {
                out.progress(57);
            }
            out.hang();
        });
        ManualClock clock = new ManualClock();
        opened(clock.client(silent.url()).discovery(false).build())
                .watch(Watched.prefix("a").from(12), heard);
        heard.expect("progress 57");
        Await.until(() -> {
            clock.advance(Duration.ofMillis(250));
            return silent.requests().size() >= 3;
        });
        assertThat(heard.all()).doesNotHaveDuplicates();
        assertThat(silent.requests()).startsWith("/v1/watch?prefix=a&from=12", "/v1/watch?prefix=a&from=58");
    }

    @Test
    void listenerGetsOneDisconnectEventPerOutageAndTheWatchResumesAfterwards() throws Exception {
        FakeServer server = opened(new FakeServer(request -> Response.problem(503, "no_leader", "not_applied", true)));
        client(server.url()).watch(Watched.prefix("a"), heard);
        heard.expect("disconnected");
        Await.until(() -> server.requests().size() >= 4);
        assertThat(heard.all()).isEmpty();
        server.script(request -> Response.json(200, "{\"type\":\"progress\",\"revision\":57}\n"));
        heard.expect("reset 0", "progress 57");
    }

    @Test
    void eventsAreParsedAcrossArbitraryChunkBoundaries() throws Exception {
        String text = FakeStream.putLine(58, "é1", "") + FakeStream.putLine(59, "b", ",\"new\":{\"a\":[1]}") + "\n\r\n"
                + "{\"type\":\"of-a-later-release\",\"revision\":60,\"key\":\"x\"}\n" + FakeStream.putLine(61, "c", "");
        FakeStream server = server((target, out) -> {
            out.progress(57);
            for (int i = 0; i < text.length(); i += 3) {
                out.raw(text.substring(i, Math.min(i + 3, text.length())));
            }
            out.raw(FakeStream.putLine(62, "d", "") + FakeStream.putLine(63, "e", ""))
                    .hang();
        });
        client(server.url()).watch(Watched.prefix(""), heard);
        heard.expect("progress 57", "58 +é1", "59 +b", "61 +c", "62 +d", "63 +e");
    }

    /** What is not taken stays with the server, which stops sending: nothing grows here. */
    @Test
    void slowListenerAppliesBackpressureAndMissesNoEvent() throws Exception {
        CountDownLatch mayGoOn = new CountDownLatch(1);
        AtomicLong sent = new AtomicLong();
        int revisions = 20_000;
        String padding = ",\"padding\":\"" + "x".repeat(2_000) + "\"";
        FakeStream server = server((target, out) -> {
            out.progress(0);
            for (int i = 1; i <= revisions; i++) {
                out.raw(FakeStream.putLine(i, "k", padding));
                sent.set(i);
            }
            out.hang();
        });
        AtomicLong last = new AtomicLong();
        client(server.url()).watch(Watched.prefix(""), changes -> {
            BatchFixture.awaitQuietly(mayGoOn);
            assertThat(changes.revision()).isEqualTo(last.get() + 1);
            last.set(changes.revision());
        });
        Await.until(() -> sent.get() > 0);
        long before;
        do {
            before = sent.get();
            Await.gracePeriod();
        } while (sent.get() > before);
        assertThat(sent.get()).isLessThan(revisions);
        mayGoOn.countDown();
        Await.until(() -> last.get() == revisions);
    }

    /** The listener has a thread of its own: its waiting calls work, and other calls do not wait for it. */
    @Test
    void blockedListenersDoNotDelayOtherCalls() throws Exception {
        FakeServer kv = opened(new FakeServer(request -> request.target().startsWith("/v1/watch")
                ? Response.json(200, "{\"type\":\"progress\",\"revision\":57}\n" + FakeStream.putLine(58, "a", ""))
                : Response.found("k", "v", 57)));
        BalsaClient client =
                opened(BalsaClient.builder().endpoints(kv.url()).batching(false).build());
        CountDownLatch blocked = new CountDownLatch(12);
        CountDownLatch mayGoOn = new CountDownLatch(1);
        for (int i = 0; i < 12; i++) {
            client.watch(Watched.prefix("a"), changes -> {
                assertThat(client.get("k")).isPresent();
                blocked.countDown();
                BatchFixture.awaitQuietly(mayGoOn);
            });
        }
        blocked.await();
        assertThat(client.get("k")).isPresent();
        assertThat(client.getAsync("k").thenApply(found -> found.isPresent()).get())
                .isTrue();
        mayGoOn.countDown();
    }

    @Test
    void throwingListenerIsCalledAgainWithTheSameChanges() throws Exception {
        FakeStream server = server(
                (target, out) -> out.progress(57).put(58, "a").put(59, "b").hang());
        client(server.url()).watch(Watched.prefix(""), changes -> {
            heard.changed(changes);
            if (count.incrementAndGet() == 1) {
                throw new IllegalStateException("the database is away");
            }
            if (count.get() == 2) {
                throw new AssertionError("so is this");
            }
        });
        heard.expect("58 +a", "58 +a", "58 +a", "59 +b");
        assertThat(server.requests()).hasSize(1);
    }

    @Test
    void closedWatchDeliversNoMoreEvents() throws Exception {
        CountDownLatch closed = new CountDownLatch(1);
        FakeStream server = server((target, out) -> {
            out.progress(57).put(58, "a").put(59, "b");
            closed.await();
            out.put(60, "c").hang();
        });
        Watch[] watch = new Watch[1];
        CountDownLatch isThere = new CountDownLatch(1);
        watch[0] = client(server.url()).watch(Watched.prefix(""), changes -> {
            BatchFixture.awaitQuietly(isThere);
            heard.changed(changes);
            watch[0].close();
        });
        isThere.countDown();
        heard.expect("58 +a");
        closed.countDown();
        Await.gracePeriod();
        assertThat(heard.all()).isEmpty();
        assertThat(server.requests()).hasSize(1);
    }

    @Test
    void closedClientStopsItsWatchesAndRejectsNewOnes() throws Exception {
        FakeStream server = server((target, out) -> out.progress(57).hang());
        BalsaClient client = client(server.url());
        client.watch(Watched.prefix(""), heard);
        heard.expect("progress 57");
        client.close();
        assertThatThrownBy(() -> client.watch(Watched.prefix(""), heard))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("closed");
        Await.gracePeriod();
        assertThat(server.requests()).hasSize(1);
        assertThat(heard.all()).isEmpty();
    }

    @Test
    void watchAsyncCompletesOnceAServerHasStartedTheWatch() throws Exception {
        CountDownLatch mayStart = new CountDownLatch(1);
        FakeStream server = startingAfter(mayStart);
        BalsaClient client = opened(BalsaClient.builder()
                .endpoints(server.url())
                .deadline(Duration.ofHours(1))
                .build());
        RecordingListener cancelled = new RecordingListener();
        client.watchAsync(Watched.key("a"), cancelled).cancel(false);
        CompletableFuture<Watch> watch = client.watchAsync(Watched.key("b"), heard);
        Await.until(() -> server.requests().contains("/v1/watch?key=b"));
        assertThat(watch).isNotDone();
        mayStart.countDown();
        heard.expect("progress 57", "58 +a");
        assertThat(watch).isCompleted();
        assertThat(cancelled.all()).isEmpty();
    }

    @Test
    void watchWithoutAStartRevisionGetsAResetEventIfItConnectsAfterTheDeadline() throws Exception {
        CountDownLatch mayStart = new CountDownLatch(1);
        BalsaClient client = opened(BalsaClient.builder()
                .endpoints(startingAfter(mayStart).url())
                .deadline(Duration.ofMillis(50))
                .build());
        RecordingListener async = new RecordingListener();
        RecordingListener resumed = new RecordingListener();
        client.watch(Watched.key("a"), heard);
        client.watchAsync(Watched.key("a"), async).get();
        client.watch(Watched.key("a").from(58), resumed);
        mayStart.countDown();
        heard.expect("reset 0", "progress 57", "58 +a");
        async.expect("reset 0", "progress 57", "58 +a");
        resumed.expect("progress 57", "58 +a");
    }

    @Test
    void watchBlocksNeitherTheIoThreadNorTheTimer() throws Exception {
        CountDownLatch attached = new CountDownLatch(1);
        CountDownLatch mayStart = new CountDownLatch(1);
        FakeServer server = opened(new FakeServer(request -> {
            boolean isWatch = request.target().startsWith("/v1/watch");
            (isWatch ? mayStart : attached).await();
            return isWatch
                    ? Response.json(200, "{\"type\":\"progress\",\"revision\":57}\n")
                    : Response.found("k", "v", 57);
        }));
        BalsaClient client = opened(BalsaClient.builder()
                .endpoints(server.url())
                .deadline(Duration.ofHours(1))
                .build());
        RecordingListener onTimer = new RecordingListener();
        CompletableFuture<Watch> first = client.calls
                .startInternal(KeyCalls.get(Key.of("k"), client.calls.defaults()))
                .thenApply(found -> client.watch(Watched.key("a"), heard));
        CompletableFuture<Watch> second = new CompletableFuture<>();
        client.parts.leases().schedule(Duration.ZERO, () -> second.complete(client.watch(Watched.key("a"), onTimer)));
        attached.countDown();
        CompletableFuture.allOf(first, second).get();
        mayStart.countDown();
        heard.expect("reset 0", "progress 57");
        onTimer.expect("reset 0", "progress 57");
    }

    @Test
    void unhandledResetLogsAWarning() {
        WatchListener plain = changes -> {};
        TypedListener<String> typed = (revision, changes) -> {};
        try (Warnings warnings = new Warnings(BalsaClient.class)) {
            plain.reset(57);
            typed.reset(57);
            assertThat(warnings.containing("missed changes after revision 57")).isEqualTo(2);
        }
    }

    @Test
    void listenerWhoseCallFailsDuringTheClientsCleanupLogsNothing() throws Exception {
        FakeServer server =
                opened(new FakeServer(request -> Response.json(200, "{\"type\":\"progress\",\"revision\":57}\n")));
        BalsaClient client = opened(BalsaClient.connect(server.url()));
        Lifecycle lifecycle = client.calls.lifecycle();
        CountDownLatch listening = new CountDownLatch(1);
        client.parts
                .watches()
                .open(
                        WatchRequest.key(Key.of("a")),
                        new WatchListener() {
                            @Override
                            public void changed(Changes changes) {}

                            @Override
                            public void progress(long revision) {
                                listening.countDown();
                                Await.until(lifecycle::isClosed);
                                client.lease(Duration.ofMinutes(1));
                            }
                        },
                        () -> {});
        listening.await();
        try (Warnings warnings = new Warnings(BalsaClient.class)) {
            lifecycle.track(CompletableFuture.runAsync(Await::gracePeriod));
            client.close();
            assertThat(warnings.containing("failed")).isZero();
        }
    }

    private FakeStream startingAfter(CountDownLatch mayStart) throws Exception {
        return server((target, out) -> {
            mayStart.await();
            out.progress(57).put(58, "a").hang();
        });
    }

    private String refusing(Response answer) throws Exception {
        return opened(new FakeServer(request -> answer)).url();
    }

    private FakeStream server(FakeStream.Script script) throws Exception {
        return opened(new FakeStream(script));
    }

    private BalsaClient client(String... urls) {
        return opened(BalsaClient.connect(urls));
    }

    private <T extends AutoCloseable> T opened(T resource) {
        opened.add(resource);
        return resource;
    }
}
