package io.balsa.benchmarks.light;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.client.BalsaClient;
import io.balsa.client.CachedPrefix;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ElectionInfo;
import io.balsa.client.Held;
import io.balsa.client.KeyValue;
import io.balsa.client.NotAppliedException;
import io.balsa.client.PutResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Uses Balsa's Java client with its default settings. Given a single server, it connects to no other. */
public final class BalsaStoreClient implements StoreClient {
    private static final int ELECTIONS_MAX = 1000;

    private final BalsaClient client;
    private final String name;
    private final Duration lockTtl;
    private CachedPrefix cache = CachedPrefix.of(List.of());
    private @Nullable Held lock;
    private CompletableFuture<?> lossReport = new CompletableFuture<>();

    public BalsaStoreClient(List<Address> servers, String name, Duration lockTtl) {
        this(BalsaClient.builder(), servers, name, lockTtl);
    }

    /** Returns a client whose overlapping calls are as independent as those of separate applications. */
    public static BalsaStoreClient withoutBatching(List<Address> servers, String name, Duration lockTtl) {
        return new BalsaStoreClient(BalsaClient.builder().batching(false), servers, name, lockTtl);
    }

    private BalsaStoreClient(ClientBuilder builder, List<Address> servers, String name, Duration lockTtl) {
        this.client = builder.endpoints(servers.stream().map(Address::clientUrl).toList())
                .discovery(servers.size() > 1)
                .build();
        this.name = name;
        this.lockTtl = lockTtl;
    }

    @Override
    public void start() {
        cache = client.cached(PREFIX);
        lock = client.lock(name).ttl(lockTtl).acquire(TIMEOUT);
        long begin = System.nanoTime();
        lossReport = lock.lost()
                .thenAccept(reason -> System.err.printf(
                        "%s lost its lock after %.1f s: %s%n", name, (System.nanoTime() - begin) / 1e9, reason));
    }

    @Override
    public CompletableFuture<Long> put() {
        return client.putAsync(PREFIX + "/" + name, VALUE).thenApply(PutResult::modRevision);
    }

    @Override
    public CompletableFuture<?> get() {
        return client.getAsync(PREFIX + "/" + name);
    }

    @Override
    public AutoCloseable lock() {
        return client.lock(name + "-brief").ttl(lockTtl).acquire(TIMEOUT);
    }

    @Override
    public boolean isNotApplied(Throwable failure) {
        return failure instanceof NotAppliedException;
    }

    @Override
    public long cachedRevision() {
        return cache.snapshot().values().stream()
                .mapToLong(KeyValue::modRevision)
                .max()
                .orElse(0);
    }

    @Override
    public boolean holdsLock() {
        return lock != null && lock.isAlive();
    }

    @Override
    public Leadership leadership() {
        List<ElectionInfo> elections = client.elections(ELECTIONS_MAX).elections();
        return new Leadership(
                elections.stream().filter(election -> election.leader() != null).count(),
                elections.stream()
                        .filter(election -> election.trigger().equals("transfer"))
                        .count());
    }

    @Override
    public void close() {
        lossReport.cancel(false); // Closing the client also counts as a loss.
        client.close();
    }
}
