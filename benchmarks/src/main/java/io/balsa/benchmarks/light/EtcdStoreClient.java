package io.balsa.benchmarks.light;

import io.balsa.benchmarks.cluster.Address;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Uses jetcd, which distributes calls round-robin as etcd's Go client does. A watch stands in for the cache. */
public final class EtcdStoreClient implements StoreClient {
    private final Client client;
    private final ByteSequence key;
    private final ByteSequence lockName;
    private final Duration lockTtl;
    private final AtomicLong cachedRevision = new AtomicLong();
    private long lease;
    private ByteSequence lockKey = ByteSequence.EMPTY;

    /** Returns a factory of clients. {@code url} gives the address at which a server speaks etcd's protocol */
    public static Factory at(Function<Address, String> url) {
        return (servers, name, lockTtl) ->
                new EtcdStoreClient(servers.stream().map(url).toList(), name, lockTtl);
    }

    private EtcdStoreClient(List<String> urls, String name, Duration lockTtl) {
        this.client = Client.builder()
                .endpoints(urls.toArray(String[]::new))
                .loadBalancerPolicy("round_robin")
                .build();
        this.key = bytes(PREFIX + "/" + name);
        this.lockName = bytes("/locks/" + name);
        this.lockTtl = lockTtl;
    }

    @Override
    public void start() throws Exception {
        lease = StoreClient.await(client.getLeaseClient().grant(lockTtl.toSeconds()))
                .getID();
        client.getLeaseClient().keepAlive(lease, Observers.observer(renewed -> {}));
        lockKey =
                StoreClient.await(client.getLockClient().lock(lockName, lease)).getKey();
        WatchOption options =
                WatchOption.builder().isPrefix(true).withRequireLeader(true).build();
        client.getWatchClient()
                .watch(
                        bytes(PREFIX),
                        options,
                        response -> response.getEvents()
                                .forEach(event ->
                                        cachedRevision.set(event.getKeyValue().getModRevision())));
    }

    @Override
    public CompletableFuture<Long> put() {
        return client.getKVClient()
                .put(key, bytes(VALUE))
                .thenApply(response -> response.getHeader().getRevision());
    }

    @Override
    public CompletableFuture<?> get() {
        return client.getKVClient().get(key);
    }

    @Override
    public AutoCloseable lock() throws Exception {
        ByteSequence held = StoreClient.await(client.getLockClient().lock(lockName.concat(bytes("-brief")), lease))
                .getKey();
        return () -> StoreClient.await(client.getLockClient().unlock(held));
    }

    @Override
    public long cachedRevision() {
        return cachedRevision.get();
    }

    @Override
    public boolean holdsLock() throws Exception {
        return StoreClient.await(client.getKVClient().get(lockKey)).getCount() > 0;
    }

    @Override
    public Leadership leadership() throws Exception {
        return new Leadership(
                StoreClient.await(client.getKVClient().get(key)).getHeader().getRaftTerm(), 0);
    }

    @Override
    public void close() {
        client.close();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }
}
