package io.balsa.tools.compatibility;

import io.balsa.testkit.History;
import io.balsa.testkit.History.Read;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.KvHttp.Outcome;
import io.balsa.testkit.LoadThreads;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes several hundred unique keys per second, rotating through the servers, and reads them back. Measures gaps
 * between successful writes, and checks that no acknowledged write is lost.
 */
final class Load implements AutoCloseable {
    private static final int VALUE_BYTES = 20;

    private static final int WRITERS = 4;
    private static final long PAUSE_NANOS = 8_000_000;

    private final KvHttp http = new KvHttp();
    private final List<ServerProcess> servers;
    private final History history = new History();
    private final LoadThreads threads = new LoadThreads();
    private long lastAppliedNanos = System.nanoTime();
    private long gapNanos;

    private Load(List<ServerProcess> servers) {
        this.servers = servers;
    }

    static Load start(List<ServerProcess> servers) {
        Load load = new Load(servers);
        load.threads.start("writer", WRITERS, load::run);
        return load;
    }

    private void run(int first) {
        // A server that installs a snapshot delays its reads. Waiting for them would look like a gap in the writes.
        Map<ServerProcess, CompletableFuture<Read>> reads = new HashMap<>();
        for (int i = first; !threads.isStopped(); i++) {
            History.Register register = history.newRegister(VALUE_BYTES);
            Outcome outcome = http.put(servers.get(i % servers.size()).http(), register.key(), register.beginWrite());
            register.endWrite(outcome);
            if (outcome == Outcome.APPLIED) {
                applied();
                reads.compute(
                        servers.get((i + 1) % servers.size()),
                        (server, last) -> last == null || last.isDone() ? register.read(http, server) : last);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        reads.values()
                .forEach(read -> read.exceptionally(noResponse -> Read.REJECTED).join());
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

    /** Stops the load, and waits for the requests in flight. */
    void stop() {
        threads.stop();
    }

    @Override
    public void close() {
        threads.close();
    }

    /** Checks the server's current data. Call it after {@link #stop}. */
    void check(ServerProcess server) throws IOException, InterruptedException {
        history.check(server.id(), http.listAll(server.http(), History.PREFIX, "linearizable"));
    }

    /** Returns the violations that reads and {@link #check} have found. */
    List<String> violations() {
        return history.violations();
    }

    long acknowledged() {
        return history.acknowledged();
    }
}
