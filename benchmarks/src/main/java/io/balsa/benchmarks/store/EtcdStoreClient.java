package io.balsa.benchmarks.store;

import static io.balsa.benchmarks.store.StoreClient.await;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.load.Keys;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;

/** Uses jetcd, which has a stream for each watch, all on one connection. A watch stands in for the cache. */
public final class EtcdStoreClient implements StoreClient, Session, PinnedClient {
    private final Client client;
    private final ByteSequence key;
    private final ByteSequence lockName;
    private final Duration ttl;
    private final AtomicLong cachedRevision = new AtomicLong();
    private long lease;
    private ByteSequence lockKey = ByteSequence.EMPTY;

    private EtcdStoreClient(ClientBuilder builder, Stream<String> urls, String name, Duration ttl) {
        this.client = builder.endpoints(urls.toArray(String[]::new)).build();
        this.key = bytes(PREFIX + "/" + name);
        this.lockName = bytes("/locks/" + name);
        this.ttl = ttl;
    }

    /**
     * Returns a factory of clients that distribute calls round-robin, as etcd's Go client does. {@code url} gives the
     * address at which a server speaks etcd's protocol.
     */
    public static StoreClient.Factory at(Function<Address, String> url) {
        return (servers, name, lockTtl) -> new EtcdStoreClient(
                Client.builder().loadBalancerPolicy("round_robin"),
                servers.stream().map(url),
                name,
                lockTtl);
    }

    /** Returns a client that uses a separate lease for each election. */
    public static Session session(List<String> servers, Duration ttl) {
        return new EtcdStoreClient(Client.builder(), servers.stream().map(server -> "http://" + server), "", ttl);
    }

    public static PinnedClient pinned(String url) {
        return new EtcdStoreClient(Client.builder(), Stream.of(url), "", Duration.ofHours(1));
    }

    @Override
    public void start() throws Exception {
        lease = await(client.getLeaseClient().grant(ttl.toSeconds())).getID();
        client.getLeaseClient().keepAlive(lease, Observers.observer(renewed -> {}));
        lockKey = await(client.getLockClient().lock(lockName, lease)).getKey();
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
        return lock(lockName.concat(bytes("-brief")));
    }

    private AutoCloseable lock(ByteSequence name) throws Exception {
        ByteSequence held = await(client.getLockClient().lock(name, lease)).getKey();
        return () -> await(client.getLockClient().unlock(held));
    }

    @Override
    public long cachedRevision() {
        return cachedRevision.get();
    }

    @Override
    public boolean holdsLock() throws Exception {
        return await(client.getKVClient().get(lockKey)).getCount() > 0;
    }

    @Override
    public Leadership leadership() throws Exception {
        return new Leadership(await(client.getKVClient().get(key)).getHeader().getRaftTerm(), 0);
    }

    @Override
    public CompletableFuture<?> campaign(String election) {
        ByteSequence name = bytes(election);
        return client.getLeaseClient().grant(ttl.toSeconds()).thenCompose(lease -> {
            client.getLeaseClient().keepAlive(lease.getID(), Observers.observer(renewed -> {}));
            return client.getElectionClient().campaign(name, lease.getID(), name);
        });
    }

    @Override
    public Callable<?> renewal() throws Exception {
        long lease = client.getLeaseClient()
                .grant(ttl.toSeconds())
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .getID();
        return () -> client.getLeaseClient().keepAliveOnce(lease).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public long deleteKeys() throws Exception {
        return client.getKVClient()
                .delete(
                        bytes(Keys.PREFIX),
                        DeleteOption.builder().isPrefix(true).build())
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .getDeleted();
    }

    @Override
    public void put(String key) throws Exception {
        await(client.getKVClient().put(bytes(key), bytes(VALUE)));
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
            lease = await(client.getLeaseClient().grant(ttl.toSeconds())).getID();
        }
        return lock(bytes("/lock"));
    }

    @Override
    public void close() {
        client.close();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }
}
