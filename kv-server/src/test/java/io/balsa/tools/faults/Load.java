package io.balsa.tools.faults;

import io.balsa.testkit.KvHttp;
import io.balsa.testkit.KvHttp.Outcome;
import io.balsa.testkit.KvHttp.Response;
import io.balsa.testkit.ServerProcess;
import io.balsa.tools.faults.History.Register;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Writer threads with separate keys, and reader threads that check recent keys. Each request goes to a random server.
 */
final class Load implements AutoCloseable {
    private static final int WRITERS = 4;
    private static final int READERS = 2;

    /** Balances the number of keys against the number of versions per key. */
    private static final int WRITES_PER_KEY_MAX = 40;

    /** With large values, each writer alternates among this many keys, so that the servers defer their checkpoints. */
    private static final int LARGE_KEYS = 16;

    private static final int READ_AMONG_KEYS = 200;

    /** Keeps the load from filling the disks, and from spinning on a server that rejects requests. */
    private static final long PAUSE_NANOS = 2_000_000;

    private final KvHttp kv;
    private final History history;
    private final List<ServerProcess> servers;
    private final int valueBytes;
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile boolean stopped;

    private Load(KvHttp kv, History history, List<ServerProcess> servers, int valueBytes) {
        this.kv = kv;
        this.history = history;
        this.servers = servers;
        this.valueBytes = valueBytes;
    }

    static Load start(KvHttp kv, History history, List<ServerProcess> servers, int valueBytes) {
        Load load = new Load(kv, history, servers, valueBytes);
        for (int i = 0; i < WRITERS; i++) {
            load.startThread("writer-" + i, load::write);
        }
        for (int i = 0; i < READERS; i++) {
            load.startThread("reader-" + i, load::read);
        }
        return load;
    }

    private void startThread(String name, Runnable work) {
        Thread thread = new Thread(() -> run(work), name);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    private void run(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error broken) {
            failure.compareAndSet(null, broken);
        }
    }

    private ServerProcess anyServer() {
        return servers.get(ThreadLocalRandom.current().nextInt(servers.size()));
    }

    private void write() {
        int keys = valueBytes > Trial.SMALL_VALUE_BYTES ? LARGE_KEYS : 1;
        Register[] registers = new Register[keys];
        int[] writesLeft = new int[keys];
        while (!stopped) {
            int key = ThreadLocalRandom.current().nextInt(keys);
            if (writesLeft[key] == 0 || !registers[key].isOpen()) {
                registers[key] = history.newRegister(valueBytes);
                writesLeft[key] = WRITES_PER_KEY_MAX;
            }
            writesLeft[key]--;
            Register register = registers[key];
            Outcome outcome = kv.put(anyServer().http(), register.key(), register.beginWrite());
            register.endWrite(outcome);
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private void read() {
        while (!stopped) {
            Register register = history.randomRecentRegister(READ_AMONG_KEYS);
            if (register != null) {
                read(kv, register, anyServer());
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private static void read(KvHttp kv, Register register, ServerProcess server) {
        try {
            readAsync(kv, register, server).get();
        } catch (ExecutionException noResponse) {
            // A failed read has no result to check.
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    enum Read {
        CORRECT,
        WRONG,
        REJECTED
    }

    /** Sends a linearizable read and checks its result. The future fails if there is no response. */
    static CompletableFuture<Read> readAsync(KvHttp kv, Register register, ServerProcess server) {
        int minVersion = register.minVersion();
        return kv.get(server.http(), register.key(), "linearizable").thenApply(response -> {
            if (response.status() != 200 && !isAbsent(response)) {
                return Read.REJECTED;
            }
            boolean absent = response.status() != 200;
            long version = absent ? 0 : Long.parseLong(response.fields().getOrDefault("version", "-1"));
            String value = absent ? "" : response.fields().getOrDefault("value", "");
            return register.checkRead(server.id(), minVersion, version, value) ? Read.CORRECT : Read.WRONG;
        });
    }

    private static boolean isAbsent(Response response) {
        return response.status() == 404
                && "key_not_found".equals(response.fields().get("code"));
    }

    /** Waits until {@code more} additional writes are acknowledged. */
    void awaitAcknowledged(int more) throws InterruptedException {
        long target = history.acknowledged() + more;
        Cluster.await(more + " more acknowledged writes", () -> {
            rethrow();
            return history.acknowledged() >= target;
        });
    }

    private void rethrow() {
        Throwable broken = failure.get();
        if (broken != null) {
            throw new AssertionError("the load failed: " + broken, broken);
        }
    }

    /** Stops the load, and waits for the requests in flight. */
    void stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
        rethrow();
    }

    @Override
    public void close() {
        stopped = true;
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
