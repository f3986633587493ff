package io.balsa.benchmarks.watch;

import io.balsa.benchmarks.light.StoreClient;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.nio.charset.StandardCharsets;

/** Uses jetcd, which has a stream for each watch, all on one connection. */
public final class PinnedEtcd implements PinnedClient {
    private static final long LEASE_SECONDS = 3_600;

    private final Client client;
    private long lease;

    public PinnedEtcd(String url) {
        client = Client.builder().endpoints(url).build();
    }

    @Override
    public void put(String key) throws Exception {
        StoreClient.await(client.getKVClient().put(bytes(key), bytes(StoreClient.VALUE)));
    }

    @Override
    public void watch(String key, Runnable onEvent) {
        client.getWatchClient()
                .watch(bytes(key), response -> response.getEvents().forEach(event -> onEvent.run()));
    }

    @Override
    public boolean supports(Resource resource) {
        return resource == Resource.LOCK;
    }

    @Override
    public AutoCloseable acquire(Resource resource) throws Exception {
        if (lease == 0) {
            lease = StoreClient.await(client.getLeaseClient().grant(LEASE_SECONDS))
                    .getID();
        }
        ByteSequence held = StoreClient.await(client.getLockClient().lock(bytes("/lock"), lease))
                .getKey();
        return () -> StoreClient.await(client.getLockClient().unlock(held));
    }

    @Override
    public void close() {
        client.close();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }
}
