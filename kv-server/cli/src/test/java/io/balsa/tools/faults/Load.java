package io.balsa.tools.faults;

import io.balsa.testkit.History;
import io.balsa.testkit.History.Read;
import io.balsa.testkit.History.Register;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.KvHttp.Outcome;
import io.balsa.testkit.LoadThreads;
import io.balsa.testkit.ServerProcess;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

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
    private final LoadThreads threads = new LoadThreads();

    private Load(KvHttp kv, History history, List<ServerProcess> servers, int valueBytes) {
        this.kv = kv;
        this.history = history;
        this.servers = servers;
        this.valueBytes = valueBytes;
    }

    static Load start(KvHttp kv, History history, List<ServerProcess> servers, int valueBytes) {
        Load load = new Load(kv, history, servers, valueBytes);
        load.threads.start("writer", WRITERS, number -> load.write());
        load.threads.start("reader", READERS, number -> load.read());
        return load;
    }

    private ServerProcess anyServer() {
        return servers.get(ThreadLocalRandom.current().nextInt(servers.size()));
    }

    private void write() {
        int keys = valueBytes > Trial.SMALL_VALUE_BYTES ? LARGE_KEYS : 1;
        Register[] registers = new Register[keys];
        int[] writesLeft = new int[keys];
        while (!threads.isStopped()) {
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
        while (!threads.isStopped()) {
            Register register = history.randomRecentRegister(READ_AMONG_KEYS);
            if (register != null) {
                register.read(kv, anyServer())
                        .exceptionally(noResponse -> Read.REJECTED)
                        .join();
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** Waits until {@code more} additional writes are acknowledged. */
    void awaitAcknowledged(int more) throws InterruptedException {
        long target = history.acknowledged() + more;
        Testbed.await(more + " more acknowledged writes", () -> {
            threads.rethrow();
            return history.acknowledged() >= target;
        });
    }

    /** Stops the load, and waits for the requests in flight. */
    void stop() {
        threads.stop();
    }

    @Override
    public void close() {
        threads.close();
    }
}
