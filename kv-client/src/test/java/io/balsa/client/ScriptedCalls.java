package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Callbacks;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.Observers;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.TokenSource;
import io.balsa.client.internal.net.TransportException;
import io.balsa.client.internal.protocol.Precondition;
import io.balsa.client.internal.request.KeyCalls;
import io.balsa.client.internal.routing.Endpoints;
import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.TimerThread;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import jdk.management.VirtualThreadSchedulerMXBean;

/** A client's call path on one thread. The test advances its clock, and responds to each request that it sends. */
public final class ScriptedCalls implements AutoCloseable {
    static final Duration DEADLINE = Duration.ofSeconds(4);
    public static final String FIRST = "http://first:1";
    public static final String SECOND = "http://second:1";
    public static final String THIRD = "http://third:1";

    private static final VirtualThreadSchedulerMXBean VIRTUAL_THREADS =
            ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);

    public final ManualClock clock = new ManualClock();
    public final Endpoints endpoints;
    public final Calls calls;
    public final ClientParts parts;
    private final Queue<Sent> unseen = new ConcurrentLinkedQueue<>();

    public ScriptedCalls(boolean usesSessions, String... urls) {
        this(usesSessions, false, urls);
    }

    /** Returns a client without write sessions that uses the members which the servers name. */
    public static ScriptedCalls discovering(String... urls) {
        return new ScriptedCalls(false, true, urls);
    }

    private ScriptedCalls(boolean usesSessions, boolean learns, String... urls) {
        endpoints = new Endpoints(Arrays.stream(urls).map(Endpoint::parse).toList(), learns, true, clock::nanoTime);
        CallOptions defaults =
                new CallOptions(DEADLINE, Consistency.LINEARIZABLE, null, null, null, () -> 0, usesSessions);
        calls = new Calls(
                endpoints,
                new Transport(),
                TokenSource.NONE,
                defaults,
                10_000,
                true,
                new Exceptions(),
                Observers.NONE,
                new Callbacks(Runnable::run),
                new TimerThread(),
                clock);
        parts = new ClientParts(calls);
    }

    /** Returns a client of one server, perhaps a proxy, after its first write. Sessions have the log index 7. */
    public static ScriptedCalls warm(boolean usesSessions) {
        ScriptedCalls client = new ScriptedCalls(usesSessions, FIRST);
        var put = client.put("warm");
        if (usesSessions) {
            client.next("/v1/status").respond(FakeServer.Response.status(7, SECOND));
        }
        client.next("/v1/kv/warm").respond(FakeServer.Response.written(1));
        assertThat(put).isCompleted();
        return client;
    }

    public CompletableFuture<PutResult> put(String key, CallOption... options) {
        return calls.startBlocking(KeyCalls.put(
                "put", Key.of(key), new byte[1], Precondition.NONE, CallOption.resolve(calls.defaults(), options)));
    }

    public CompletableFuture<Optional<KeyValue>> get(String key) {
        return calls.startBlocking(KeyCalls.get(Key.of(key), calls.defaults()));
    }

    public void advanceMillis(long millis) {
        for (long passed = 0; passed < millis; passed += 10) {
            settle();
            clock.advance(Duration.ofMillis(10));
        }
    }

    /** Waits until the virtual threads of asynchronous acquisitions have blocked again. */
    private static void settle() {
        while (VIRTUAL_THREADS.getQueuedVirtualThreadCount() > 0
                || VIRTUAL_THREADS.getMountedVirtualThreadCount() > 0) {
            LockSupport.parkNanos(20_000);
        }
    }

    /** Returns the oldest request that the test has not seen, whose target must start with {@code target}. */
    public Sent next(String target) {
        settle();
        Sent sent = Objects.requireNonNull(unseen.poll(), "no request was sent");
        assertThat(sent.target).startsWith(target);
        return sent;
    }

    /** Advances the clock until a request is sent, for at most a minute, and returns it like {@link #next}. */
    public Sent awaitNext(String target) {
        for (int step = 0; step < 6_000 && unseen.isEmpty(); step++) {
            advanceMillis(10);
        }
        return next(target);
    }

    /** Waits for another thread to send a request with this target, while the clock stands still. Other requests stay unseen. */
    public Sent awaitSent(String target) {
        Predicate<Sent> matches = sent -> sent.target.startsWith(target);
        Await.until(() -> {
            clock.advance(Duration.ZERO);
            return unseen.stream().anyMatch(matches);
        });
        Sent sent = unseen.stream().filter(matches).findFirst().orElseThrow();
        unseen.remove(sent);
        return sent;
    }

    /** Returns all requests that the test has not seen. */
    public List<Sent> rest() {
        settle();
        List<Sent> rest = List.copyOf(unseen);
        unseen.clear();
        return rest;
    }

    @Override
    public void close() {
        parts.close();
    }

    public final class Sent implements HttpTransport.Exchange {
        public final Endpoint endpoint;
        public final HttpTransport.Request request;
        private final CompletableFuture<HttpTransport.Reply> reply = new CompletableFuture<>();
        public String target = "";
        public String body = "";
        public HttpTransport.Transfer transfer = HttpTransport.Transfer.SMALL;

        Sent(Endpoint endpoint, HttpTransport.Request request) {
            this.endpoint = endpoint;
            this.request = request;
        }

        /** Returns the write ID's sequence number and log index as {@code 1@7}, or {@code none}. */
        public String id() {
            return target.contains("writeId")
                    ? target.replaceFirst(".*writeId=.{32}0{15}(.)0{15}(.)", "$1@$2")
                    : "none";
        }

        public void respond(FakeServer.Response response) {
            if (response.status() == 0) {
                reply.completeExceptionally(new TransportException("the connection was closed", true, null));
                return;
            }
            long since = Long.parseLong(response.headers().getOrDefault("Kv-Write-Since", "-1"));
            reply.complete(new HttpTransport.Reply(
                    response.status(),
                    "",
                    response.headers().getOrDefault("Retry-After", ""),
                    -1,
                    since,
                    response.headers().getOrDefault("Raft-Leader-Url", ""),
                    "",
                    response.body().getBytes(StandardCharsets.UTF_8),
                    false));
        }

        @Override
        public void start() {
            target = request.finalTarget();
            body = new String(request.body().get(), StandardCharsets.ISO_8859_1);
            unseen.add(this);
        }

        @Override
        public CompletableFuture<HttpTransport.Reply> reply() {
            return reply;
        }

        @Override
        public boolean maybeSent() {
            return !target.isEmpty();
        }

        @Override
        public void abort() {
            respond(FakeServer.Response.drop());
        }

        @Override
        public boolean abortUnsent(String why) {
            return false;
        }

        @Override
        public HttpTransport.Transfer transfer() {
            return transfer;
        }

        @Override
        public String toString() {
            return target;
        }
    }

    private final class Transport implements HttpTransport {
        @Override
        public Exchange open(Endpoint endpoint, Request request) {
            return new Sent(endpoint, request);
        }

        @Override
        public Stream stream(Endpoint endpoint, Request request) {
            Sent sent = new Sent(endpoint, request);
            sent.start();
            return new Stream() {
                @Override
                public CompletableFuture<Part> read(Duration timeout, Scheduler unused) {
                    return sent.reply.thenApply(reply -> new Part(reply.status(), "", reply.body(), true));
                }

                @Override
                public void close() {
                    sent.abort();
                }
            };
        }

        @Override
        public void close() {}
    }
}
