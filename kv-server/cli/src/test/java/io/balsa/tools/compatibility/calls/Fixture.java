package io.balsa.tools.compatibility.calls;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Codec;
import io.balsa.client.DistributedLock;
import io.balsa.client.Held;
import io.balsa.client.ListQuery;
import io.balsa.client.TypedKeys;
import io.balsa.client.TypedValue;
import io.balsa.client.Watched;
import io.balsa.tools.compatibility.calls.Row.Style;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** What one caller of a scenario works with. Its keys, locks and users all have its own name. */
final class Fixture {
    /** No lease expires or is renewed during a trial. */
    static final Duration TTL = Duration.ofHours(1);

    static final Duration WAIT = Duration.ofSeconds(20);

    /** The client under test. */
    final BalsaClient client;

    /** A client that is directly connected to the server. */
    final BalsaClient peer;

    final String url;
    final String name = UUID.randomUUID().toString();
    final String absent = name + "/absent";

    /** A key with the value 1, which was written at {@link #revision}. */
    final String present = name + "/present";

    final long revision;

    /** Takes what listeners and leaders report. */
    final BlockingQueue<Object> events = new LinkedBlockingQueue<>();

    private final Row row;

    Fixture(Row row, BalsaClient client, BalsaClient peer, String url) {
        this.row = row;
        this.client = client;
        this.peer = peer;
        this.url = url;
        revision = peer.put(present, "1").modRevision();
    }

    /** Makes a call in the row's style. */
    <T> T either(Supplier<T> blocking, Supplier<CompletableFuture<T>> asynchronous) {
        return row.style() == Style.ASYNCHRONOUS ? asynchronous.get().join() : blocking.get();
    }

    /** Returns the row's options for a write to a key. */
    CallOption[] write(CallOption... more) {
        List<CallOption> options = new ArrayList<>(List.of(more));
        switch (row.option()) {
            case EXACTLY_ONCE -> options.add(CallOption.exactlyOnce());
            case IDEMPOTENCY_KEY -> options.add(CallOption.idempotencyKey(name));
            default -> {}
        }
        return options.toArray(CallOption[]::new);
    }

    ListQuery listing() {
        return ListQuery.prefix(name);
    }

    Watched watched() {
        return Watched.prefix(name).initial();
    }

    TypedKeys<String> typed() {
        return client.typed(Codec.text());
    }

    TypedValue<String> typedByPeer() {
        return peer.typed(Codec.text()).get(present).orElseThrow();
    }

    DistributedLock lock() {
        return client.lock(name).ttl(TTL).value("client");
    }

    DistributedLock peersLock() {
        return peer.lock(name).ttl(TTL).value("peer");
    }

    Held heldByPeer() {
        return peersLock().acquire(WAIT);
    }

    boolean hasWaiter() {
        return !peersLock().info().orElseThrow().queue().isEmpty();
    }

    /** Returns once the peer holds the lock, which it releases as soon as another client waits. */
    void peerGivesWayToAWaiter() throws InterruptedException, TimeoutException {
        peersLock().elect(held -> {
            events.add(held.fence());
            eventually(this::hasWaiter);
        });
        nextEvent();
    }

    /** Reports the fencing token as an event, and leads until it is interrupted. */
    void lead(Held held) throws InterruptedException {
        events.add(held.fence());
        new CountDownLatch(1).await();
    }

    /** Returns the fencing token of a lock that has been released. */
    long formerFence() {
        long fence = heldByPeer().fence();
        peer.endLease(fence);
        return fence;
    }

    long liveLease() {
        return peer.lease(TTL).id();
    }

    long endedLease() {
        long lease = liveLease();
        peer.endLease(lease);
        return lease;
    }

    Object nextEvent() throws InterruptedException, TimeoutException {
        Object event = events.poll(WAIT.toNanos(), TimeUnit.NANOSECONDS);
        if (event == null) {
            throw new TimeoutException("no event");
        }
        return event;
    }

    /** Waits for the effect of a call that continues in the background, and returns true. */
    static boolean eventually(Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + WAIT.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() - end > 0) {
                throw new TimeoutException("no effect");
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
        return true;
    }
}
