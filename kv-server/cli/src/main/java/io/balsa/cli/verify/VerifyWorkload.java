package io.balsa.cli.verify;

import io.balsa.cli.load.ScratchKeyspace;
import io.balsa.cli.support.ClientOptions;
import io.balsa.cli.support.Interruption;
import io.balsa.client.BalsaClient;
import io.balsa.linearizability.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Runs rate-limited clients, each with a dedicated thread and a preferred server. Used once. */
final class VerifyWorkload implements AutoCloseable {
    private static final int LOCKS = 2;
    private static final long OVERTIME_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final long startNanos = System.nanoTime();
    private final History history = History.withKeyRevisionsOnly(() -> (System.nanoTime() - startNanos) / 1_000_000);
    private final Queue<LockHold> holds = new ConcurrentLinkedQueue<>();
    private final Progress progress = new Progress();
    private final ScratchKeyspace keyspace;
    private final Keys keys;
    private final Interruption interruption;
    private final long intervalNanos;
    private final long endNanos;
    private final AtomicLong tickets = new AtomicLong();
    private final List<BalsaClient> clients = new ArrayList<>();
    private final List<KeyClient> keyClients = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    /** Creates a workload whose clients together run {@code perSecond} key operations per second. */
    VerifyWorkload(ScratchKeyspace keyspace, Interruption interruption, int perSecond, long seconds) {
        this.keyspace = keyspace;
        this.keys = new Keys(keyspace);
        this.interruption = interruption;
        this.intervalNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
        this.endNanos = startNanos + TimeUnit.SECONDS.toNanos(seconds);
    }

    /**
     * Starts {@code count} key clients and half as many lock clients, but at least two. They are spread over
     * {@code urls}, or all use the configured endpoints if it is empty.
     */
    void start(ClientOptions options, List<String> urls, int count) {
        int all = count + Math.max(2, count / 2);
        for (int i = 0; i < all; i++) {
            clients.add(
                    urls.isEmpty()
                            ? options.open()
                            : options.builder()
                                    .endpoints(urls.get(i % urls.size()))
                                    .build());
        }
        SplittableRandom random = new SplittableRandom();
        for (int i = 0; i < all; i++) {
            SplittableRandom own = random.split();
            if (i < count) {
                KeyClient client = new KeyClient(i, clients.get(i), clients.get(i + 1), history, progress, own);
                keyClients.add(client);
                threads.add(new Thread(() -> readAndWrite(client, own), "keys-" + i));
            } else {
                LockClient client = new LockClient(i, clients.get(i), holds, progress, own);
                threads.add(new Thread(() -> lock(client, own), "locks-" + i));
            }
        }
        threads.forEach(Thread::start);
    }

    /** Returns whether the run has ended. It is extended by up to a minute if too few operations have completed. */
    private boolean hasEnded() {
        long overtime = System.nanoTime() - endNanos;
        return interruption.isInterrupted() || overtime >= OVERTIME_NANOS_MAX || (overtime >= 0 && progress.isEnough());
    }

    private void readAndWrite(KeyClient client, SplittableRandom random) {
        try {
            while (!hasEnded()) {
                long due = startNanos + tickets.getAndIncrement() * intervalNanos;
                TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
                client.step(keys.next(random.nextInt(Integer.MAX_VALUE)));
            }
        } catch (InterruptedException unexpected) {
            Thread.currentThread().interrupt();
        }
    }

    private void lock(LockClient client, SplittableRandom random) {
        try {
            while (!hasEnded()) {
                client.step(keyspace.name("lock" + random.nextInt(LOCKS)));
            }
        } catch (InterruptedException unexpected) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for the clients to finish, then reads each key once more to detect lost writes. */
    void finish() throws InterruptedException {
        for (Thread thread : threads) {
            thread.join();
        }
        if (!interruption.isInterrupted()) {
            List<String> all = keys.all();
            for (int i = 0; i < all.size(); i++) {
                keyClients.get(i % keyClients.size()).read(all.get(i));
            }
        }
    }

    History history() {
        return history;
    }

    Queue<LockHold> holds() {
        return holds;
    }

    Progress progress() {
        return progress;
    }

    long endNanos() {
        return endNanos;
    }

    @Override
    public void close() {
        clients.forEach(BalsaClient::close);
    }
}
