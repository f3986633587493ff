package io.balsa.benchmarks.operations.client;

import static io.balsa.benchmarks.operations.client.Store.await;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Uses jetcd, with one lease for all locks. It has neither semaphores nor read-write locks. */
final class EtcdStore implements Store {
    private static final int CACHE_PAGE = 20_000;

    private final Client client;
    private final KV kv;
    private final long lease;
    private final PutOption leased;
    private final AtomicLong appended = new AtomicLong();
    private volatile @Nullable Cmp fence;

    EtcdStore(Target target) throws Exception {
        ClientBuilder builder = Client.builder()
                .endpoints(target.urls().toArray(String[]::new))
                .maxInboundMessageSize(Integer.MAX_VALUE); // A list is one message.
        Path authority = target.authority();
        if (authority != null) {
            builder.sslContext(tls -> tls.trustManager(authority.toFile()));
        }
        client = builder.build();
        kv = client.getKVClient();
        lease = await(client.getLeaseClient().grant(TTL.toSeconds())).getID();
        leased = withLease(lease);
        client.getLeaseClient().keepAlive(lease, Observers.observer(_ -> {}));
    }

    /** The fencing token is the revision at which the lock was granted. */
    @Override
    public Callable<Grant> lock(Recipe recipe, String name) {
        if (recipe != Recipe.LOCK && recipe != Recipe.CONFIRMED_LOCK) {
            throw new UnsupportedOperationException(recipe.name());
        }
        return () -> {
            LockResponse held = await(client.getLockClient().lock(bytes(name), lease));
            return new Grant(
                    held.getHeader().getRevision(),
                    () -> await(client.getLockClient().unlock(held.getKey())));
        };
    }

    @Override
    public long locksHeld(String directory) throws Exception {
        return count(directory);
    }

    @Override
    public void create(String key, byte[] value, Put kind) throws Exception {
        if (kind == Put.FENCED) {
            acquireFence();
        }
        await(put(key, value, kind));
    }

    private synchronized void acquireFence() throws Exception {
        if (fence == null) {
            ByteSequence held = await(client.getLockClient().lock(bytes("fence-" + UUID.randomUUID()), lease))
                    .getKey();
            fence = new Cmp(
                    held, Cmp.Op.EQUAL, CmpTarget.createRevision(read(held).getCreateRevision()));
        }
    }

    @Override
    public CompletableFuture<?> put(String key, byte[] value, Put kind) {
        ByteSequence name = bytes(key);
        ByteSequence bytes = ByteSequence.from(value);
        return switch (kind) {
            case PLAIN -> kv.put(name, bytes);
            case FENCED ->
                kv.txn()
                        .If(Objects.requireNonNull(fence))
                        .Then(putOf(key, value))
                        .commit();
            case LEASED -> kv.put(name, bytes, leased);
            case WITH_TTL ->
                client.getLeaseClient()
                        .grant(LONG_TTL.toSeconds())
                        .thenCompose(granted -> kv.put(name, bytes, withLease(granted.getID())));
        };
    }

    private static PutOption withLease(long lease) {
        return PutOption.builder().withLeaseId(lease).build();
    }

    @Override
    public CompletableFuture<byte[]> get(String key) {
        return kv.get(bytes(key))
                .thenApply(response -> response.getKvs().getFirst().getValue().getBytes());
    }

    @Override
    public CompletableFuture<Boolean> transact(String first, long overwrites, String second, byte[] value) {
        return kv.txn()
                .If(new Cmp(bytes(first), Cmp.Op.EQUAL, CmpTarget.version(overwrites + 1)))
                .Then(putOf(first, value), putOf(second, value))
                .commit()
                .thenApply(TxnResponse::isSucceeded);
    }

    @Override
    public long overwrites(String key) throws Exception {
        return read(bytes(key)).getVersion() - 1;
    }

    /** Writes a key that is unique to this client. Consumers would sort the keys by revision. */
    @Override
    public CompletableFuture<?> append(String directory, byte[] value) {
        return put(directory + "/" + lease + "-" + appended.incrementAndGet(), value, Put.PLAIN);
    }

    @Override
    public void incrementByCas(String key) throws Exception {
        ByteSequence name = bytes(key);
        KeyValue found = read(name);
        while (true) {
            long next = Long.parseLong(found.getValue().toString(StandardCharsets.UTF_8)) + 1;
            TxnResponse response = await(kv.txn()
                    .If(new Cmp(name, Cmp.Op.EQUAL, CmpTarget.modRevision(found.getModRevision())))
                    .Then(Op.put(name, bytes(Long.toString(next)), PutOption.DEFAULT))
                    .Else(Op.get(name, GetOption.DEFAULT))
                    .commit());
            if (response.isSucceeded()) {
                return;
            }
            found = response.getGetResponses().getFirst().getKvs().getFirst();
        }
    }

    @Override
    public void grantAndRevokeLease() throws Exception {
        await(client.getLeaseClient()
                .revoke(await(client.getLeaseClient().grant(TTL.toSeconds())).getID()));
    }

    @Override
    public CompletableFuture<?> createAll(List<String> keys, byte[] value) {
        return kv.txn()
                .Then(keys.stream().map(key -> putOf(key, value)).toArray(Op[]::new))
                .commit();
    }

    @Override
    public long count(String directory) throws Exception {
        return await(kv.get(
                        prefix(directory),
                        GetOption.builder().isPrefix(true).withCountOnly(true).build()))
                .getCount();
    }

    @Override
    public long list(String directory) throws Exception {
        return await(kv.get(
                        prefix(directory), GetOption.builder().isPrefix(true).build()))
                .getKvs()
                .stream()
                .mapToLong(entry -> entry.getValue().size())
                .sum();
    }

    @Override
    public AutoCloseable watch(String directory, IntConsumer events) throws Exception {
        CompletableFuture<Boolean> created = new CompletableFuture<>();
        WatchOption option =
                WatchOption.builder().isPrefix(true).withCreateNotify(true).build();
        AutoCloseable watch = client.getWatchClient().watch(prefix(directory), option, response -> {
            created.complete(true);
            events.accept(response.getEvents().size());
        });
        await(created);
        return watch;
    }

    /** Reads pages at one revision into a sorted map, and starts a watch from there, because jetcd has no cache. */
    @Override
    public long loadCache(String directory) throws Exception {
        TreeMap<String, KeyValue> cache = new TreeMap<>();
        ByteSequence end = bytes(directory + (char) ('/' + 1));
        long revision = 0;
        GetResponse page;
        do {
            ByteSequence from = cache.isEmpty() ? prefix(directory) : bytes(cache.lastKey() + "\0");
            page = await(kv.get(
                    from,
                    GetOption.builder()
                            .withRange(end)
                            .withLimit(CACHE_PAGE)
                            .withRevision(revision)
                            .build()));
            revision = revision == 0 ? page.getHeader().getRevision() : revision;
            page.getKvs().forEach(entry -> cache.put(entry.getKey().toString(StandardCharsets.UTF_8), entry));
        } while (page.isMore());
        WatchOption changes =
                WatchOption.builder().isPrefix(true).withRevision(revision + 1).build();
        client.getWatchClient().watch(prefix(directory), changes, _ -> {}).close();
        return cache.size();
    }

    @Override
    public long deleteAll(String directory, int keys) throws Exception {
        return await(kv.delete(
                        prefix(directory), DeleteOption.builder().isPrefix(true).build()))
                .getDeleted();
    }

    @Override
    public void close() {
        try (client) {
            client.getLeaseClient()
                    .revoke(lease)
                    .orTimeout(WAIT.toSeconds(), TimeUnit.SECONDS)
                    .join();
        }
    }

    private KeyValue read(ByteSequence key) throws Exception {
        return await(kv.get(key)).getKvs().getFirst();
    }

    private static Op putOf(String key, byte[] value) {
        return Op.put(bytes(key), ByteSequence.from(value), PutOption.DEFAULT);
    }

    private static ByteSequence prefix(String directory) {
        return bytes(directory + "/");
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }
}
