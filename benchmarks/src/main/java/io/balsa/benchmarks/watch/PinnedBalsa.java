package io.balsa.benchmarks.watch;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.light.StoreClient;
import io.balsa.client.BalsaClient;
import io.balsa.client.Watched;

/** Uses Balsa's Java client, which has a connection and a thread for each watch. */
public final class PinnedBalsa implements PinnedClient {
    private final BalsaClient client;

    public PinnedBalsa(Address server) {
        client = BalsaClient.builder()
                .endpoints(server.clientUrl())
                .discovery(false)
                .build();
    }

    @Override
    public void put(String key) {
        client.put(key, StoreClient.VALUE);
    }

    @Override
    public void watch(String key, Runnable onEvent) {
        client.watch(Watched.key(key), changes -> onEvent.run());
    }

    @Override
    public AutoCloseable acquire(Resource resource) {
        return resource == Resource.LOCK
                ? client.lock("lock").acquire(StoreClient.TIMEOUT)
                : client.semaphore("semaphore", 1).acquire(StoreClient.TIMEOUT);
    }

    @Override
    public void close() {
        client.close();
    }
}
