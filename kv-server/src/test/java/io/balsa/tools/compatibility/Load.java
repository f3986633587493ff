package io.balsa.tools.compatibility;

import io.balsa.testkit.KvHttp;
import io.balsa.testkit.KvHttp.Item;
import io.balsa.testkit.KvHttp.Outcome;
import io.balsa.testkit.KvHttp.Response;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Writes several hundred unique keys per second, rotating through the servers, and reads them back. Measures gaps
 * between successful writes, and checks that no acknowledged write is lost.
 */
final class Load implements AutoCloseable {
    static final String PREFIX = "upgrade/";

    private static final int WRITERS = 4;
    private static final long PAUSE_NANOS = 8_000_000;

    private final KvHttp http = new KvHttp();
    private final List<URI> servers;
    private final Map<String, Outcome> outcomes = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<String> violations = new ConcurrentLinkedQueue<>();
    private final AtomicInteger next = new AtomicInteger();
    private final List<Thread> threads = new ArrayList<>();
    private long lastAppliedNanos = System.nanoTime();
    private long gapNanos;
    private volatile boolean stopped;

    private record Read(String key, CompletableFuture<Response> response) {}

    private Load(List<URI> servers) {
        this.servers = servers;
    }

    static Load start(List<ServerProcess> servers) {
        Load load = new Load(servers.stream().map(ServerProcess::http).toList());
        for (int i = 0; i < WRITERS; i++) {
            int first = i;
            Thread thread = new Thread(() -> load.run(first), "writer-" + i);
            thread.setDaemon(true);
            load.threads.add(thread);
            thread.start();
        }
        return load;
    }

    private void run(int first) {
        // A server that installs a snapshot delays its reads. Waiting for them would look like a gap in the writes.
        Map<URI, Read> reads = new HashMap<>();
        try {
            for (int i = first; !stopped; i++) {
                String key = PREFIX + next.getAndIncrement();
                Outcome outcome = http.put(servers.get(i % servers.size()), key, value(key));
                outcomes.put(key, outcome);
                if (outcome == Outcome.APPLIED) {
                    applied();
                    reads.compute(
                            servers.get((i + 1) % servers.size()),
                            (server, previous) -> readNext(server, key, previous));
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            reads.forEach(this::check);
        } catch (RuntimeException | Error broken) {
            violations.add("a writer failed: " + broken);
        }
    }

    private static String value(String key) {
        return key + "-value";
    }

    private synchronized void applied() {
        long now = System.nanoTime();
        gapNanos = Math.max(gapNanos, now - lastAppliedNanos);
        lastAppliedNanos = now;
    }

    /** Returns the longest time without an acknowledged write since the last call. */
    synchronized long takeGapMillis() {
        long gap = Math.max(gapNanos, System.nanoTime() - lastAppliedNanos);
        gapNanos = 0;
        return TimeUnit.NANOSECONDS.toMillis(gap);
    }

    /** Checks the previous read at the server and starts another, unless that one is still pending. */
    private Read readNext(URI server, String key, @Nullable Read previous) {
        if (previous != null) {
            if (!previous.response().isDone()) {
                return previous;
            }
            check(server, previous);
        }
        return new Read(key, http.get(server, key, "linearizable"));
    }

    private void check(URI server, Read read) {
        Response response;
        try {
            response = read.response().join();
        } catch (CompletionException noResponse) {
            return; // A failed read has no result to check.
        }
        boolean isAbsent = response.status() == 404;
        if (isAbsent
                || (response.status() == 200
                        && !value(read.key()).equals(response.fields().get("value")))) {
            violations.add("a stale read of " + read.key() + " at " + server + ": " + response);
        }
    }

    /** Stops the load, and waits for the requests in flight. */
    void stop() {
        stopped = true;
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void close() {
        stop();
    }

    /** Returns the violations in earlier reads and in the server's current data. Call it after {@link #stop}. */
    List<String> violations(ServerProcess server) throws IOException, InterruptedException {
        List<String> found = new ArrayList<>(violations);
        Map<String, Item> content = http.listAll(server.http(), PREFIX, "linearizable");
        outcomes.forEach((key, outcome) -> {
            Item item = content.get(key);
            if (item == null ? outcome == Outcome.APPLIED : outcome == Outcome.NOT_APPLIED) {
                found.add(key + " was " + outcome + " and is " + (item == null ? "absent" : "present"));
            } else if (item != null && (item.version() != 1 || !item.value().equals(value(key)))) {
                found.add(key + " is " + item);
            }
        });
        return found;
    }

    long acknowledged() {
        return outcomes.values().stream().filter(Outcome.APPLIED::equals).count();
    }
}
