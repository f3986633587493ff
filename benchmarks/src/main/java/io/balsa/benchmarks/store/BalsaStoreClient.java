package io.balsa.benchmarks.store;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.load.Keys;
import io.balsa.client.BalsaClient;
import io.balsa.client.CachedPrefix;
import io.balsa.client.CallOption;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ElectionInfo;
import io.balsa.client.Held;
import io.balsa.client.KeyValue;
import io.balsa.client.NotAppliedException;
import io.balsa.client.PutResult;
import io.balsa.client.Watched;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Uses Balsa's Java client, which has a connection and a thread for each watch. */
public final class BalsaStoreClient implements StoreClient, Session, PinnedClient {
    private static final int ELECTIONS_MAX = 1000;
    private static final Duration LONG_WAIT = Duration.ofHours(1);

    private final BalsaClient client;
    private final String firstUrl;
    private final String name;
    private final Duration ttl;
    private CachedPrefix cache = CachedPrefix.of(List.of());
    private @Nullable Held lock;
    private CompletableFuture<?> lossReport = new CompletableFuture<>();

    private BalsaStoreClient(ClientBuilder builder, List<String> urls, String name, Duration ttl) {
        this.client = builder.endpoints(urls).build();
        this.firstUrl = urls.getFirst();
        this.name = name;
        this.ttl = ttl;
    }

    /** Returns a client with the default settings. Given a single server, it connects to no other. */
    public static StoreClient application(List<Address> servers, String name, Duration lockTtl) {
        return application(BalsaClient.builder(), servers, name, lockTtl);
    }

    private static StoreClient application(ClientBuilder builder, List<Address> servers, String name, Duration ttl) {
        List<String> urls = servers.stream().map(Address::clientUrl).toList();
        return new BalsaStoreClient(builder.discovery(urls.size() > 1), urls, name, ttl);
    }

    /** Returns a client whose overlapping calls are as independent as those of separate applications. */
    public static StoreClient withoutBatching(List<Address> servers, String name, Duration lockTtl) {
        return application(BalsaClient.builder().batching(false), servers, name, lockTtl);
    }

    public static Session session(List<String> servers, Duration ttl) {
        List<String> urls = servers.stream().map(server -> "http://" + server).toList();
        return new BalsaStoreClient(BalsaClient.builder(), urls, "", ttl);
    }

    public static PinnedClient pinned(Address server) {
        return new BalsaStoreClient(
                BalsaClient.builder().discovery(false), List.of(server.clientUrl()), "", Duration.ZERO);
    }

    @Override
    public void start() {
        cache = client.cached(PREFIX);
        lock = client.lock(name).ttl(ttl).acquire(TIMEOUT);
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
        return client.lock(name + "-brief").ttl(ttl).acquire(TIMEOUT);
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
    public CompletableFuture<?> campaign(String election) {
        return client.lock(election).ttl(ttl).acquireAsync(LONG_WAIT);
    }

    /** Uses plain HTTP, because the Java client renews only in the background. */
    @Override
    public Callable<?> renewal() {
        URI uri = URI.create(firstUrl + "/v1/leases/" + client.lease(ttl).id() + "/keepalive?forward&timeout="
                + TIMEOUT_SECONDS + "s");
        return () -> {
            HttpURLConnection request = (HttpURLConnection) uri.toURL().openConnection();
            request.setRequestMethod("POST");
            request.setReadTimeout((int) TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
            try (InputStream response = request.getInputStream()) {
                return response.readAllBytes();
            }
        };
    }

    @Override
    public long deleteKeys() {
        return client.deletePrefix(Keys.PREFIX, CallOption.deadline(Duration.ofSeconds(TIMEOUT_SECONDS)));
    }

    @Override
    public void put(String key) {
        client.put(key, VALUE);
    }

    @Override
    public void watch(String key, Runnable onEvent) {
        client.watch(Watched.key(key), changes -> onEvent.run());
    }

    @Override
    public AutoCloseable acquire(Resource resource) {
        return resource == Resource.LOCK
                ? client.lock("lock").acquire(TIMEOUT)
                : client.semaphore("semaphore", 1).acquire(TIMEOUT);
    }

    @Override
    public void close() {
        lossReport.cancel(false); // Closing the client also counts as a loss.
        client.close();
    }
}
