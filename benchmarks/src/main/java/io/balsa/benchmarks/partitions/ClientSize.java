package io.balsa.benchmarks.partitions;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientObserver;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** A client whose connections and platform threads are counted. No other client may start while it exists. */
final class ClientSize implements ClientObserver, AutoCloseable {
    final BalsaClient client;
    private final Set<Thread> earlier = Thread.getAllStackTraces().keySet();
    private final AtomicInteger connections = new AtomicInteger();

    ClientSize(List<String> endpoints) {
        client = BalsaClient.builder().endpoints(endpoints).observer(this).build();
    }

    @Override
    public void connected(String server) {
        connections.incrementAndGet();
    }

    @Override
    public void disconnected(String server) {
        connections.decrementAndGet();
    }

    /** Returns the numbers of connections and of platform threads. */
    String count() {
        long threads = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("balsa") && !earlier.contains(thread))
                .count();
        return connections + ", " + threads;
    }

    @Override
    public void close() {
        client.close();
    }
}
