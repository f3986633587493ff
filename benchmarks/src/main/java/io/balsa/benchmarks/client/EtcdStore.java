package io.balsa.benchmarks.client;

import static io.balsa.benchmarks.client.Store.await;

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
import java.util.function.LongSupplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Uses jetcd, with one lease for all locks and registrations. It has neither semaphores nor read-write locks. */
final class EtcdStore implements Adapter {
    private static final int CACHE_PAGE = 20_000;

    private final Client client;
    private final KV kv;
    private final Target target;
    private final AtomicLong appended = new AtomicLong();
    private volatile long lease;
    private volatile PutOption leased = PutOption.DEFAULT;
    private volatile @Nullable Cmp fence;

    /** Creates a client that connects on first use, and has no lease yet. */
    EtcdStore(Target target) throws SSLException {
        this.target = target;
        ClientBuilder builder = Client.builder()
                .endpoints(target.urls().toArray(String[]::new))
                .maxInboundMessageSize(Integer.MAX_VALUE); // A list is one message.
        if (!target.hasOneServer()) {
            builder.loadBalancerPolicy("round_robin");
        }
        Path authority = target.authority();
        if (authority != null) {
            builder.sslContext(tls -> tls.trustManager(authority.toFile()));
        }
        client = builder.build();
        kv = client.getKVClient();
    }

    /** Grants the lease, and keeps renewing it. */
    EtcdStore withLease() throws Exception {
        lease = await(client.getLeaseClient().grant(target.ttl().toSeconds())).getID();
        leased = attachedTo(lease);
        client.getLeaseClient().keepAlive(lease, Observers.observer(_ -> {}));
        return this;
    }

    @Override
    public CompletableFuture<Long> put(String key, byte[] value) {
        return kv.put(bytes(key), ByteSequence.from(value))
                .thenApply(response -> response.getHeader().getRevision());
    }

    /** The fencing token is the revision at which the lock was granted. */
    @Override
    public Callable<Grant> lock(Recipe recipe, String name) {
        if (recipe != Recipe.LOCK && recipe != Recipe.CONFIRMED_LOCK) {
            throw new UnsupportedOperationException(recipe.name());
        }
        return () -> {
            LockResponse held = await(lockAsync(name));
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
            ByteSequence held = await(lockAsync("fence-" + UUID.randomUUID())).getKey();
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
                        .thenCompose(granted -> kv.put(name, bytes, attachedTo(granted.getID())));
        };
    }

    private static PutOption attachedTo(long lease) {
        return PutOption.builder().withLeaseId(lease).build();
    }

    @Override
    public CompletableFuture<byte[]> get(String key) {
        return kv.get(bytes(key))
                .thenApply(response -> response.getKvs().isEmpty()
                        ? new byte[0]
                        : response.getKvs().getFirst().getValue().getBytes());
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
                .revoke(await(client.getLeaseClient().grant(target.ttl().toSeconds()))
                        .getID()));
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

    /** Puts the key. Nothing restores it. */
    @Override
    public CompletableFuture<?> register(String key, String value) {
        return kv.put(bytes(key), bytes(value), leased);
    }

    @Override
    public CompletableFuture<LockResponse> lockAsync(String name) {
        return client.getLockClient().lock(bytes(name), lease);
    }

    @Override
    public CompletableFuture<?> campaign(String name) {
        return client.getElectionClient().campaign(bytes(name), lease, bytes(name));
    }

    @Override
    public Callable<Boolean> hold(String name) throws Exception {
        ByteSequence held = await(lockAsync(name)).getKey();
        return () -> await(kv.get(held)).getCount() > 0;
    }

    /** Only watches the directory, because jetcd has no cache. */
    @Override
    public LongSupplier cache(String directory) {
        AtomicLong revision = new AtomicLong();
        WatchOption option =
                WatchOption.builder().isPrefix(true).withRequireLeader(true).build();
        client.getWatchClient()
                .watch(
                        prefix(directory),
                        option,
                        response -> response.getEvents()
                                .forEach(event ->
                                        revision.set(event.getKeyValue().getModRevision())));
        return revision::get;
    }

    /** Opens a stream for the watch, on the client's connection. */
    @Override
    public void watchKey(String key, Runnable onEvent) {
        client.getWatchClient()
                .watch(bytes(key), response -> response.getEvents().forEach(_ -> onEvent.run()));
    }

    @Override
    public long queueEntries(String directory) throws Exception {
        return count(directory);
    }

    @Override
    public long logIndex() throws Exception {
        return await(client.getMaintenanceClient().statusMember(target.urls().getFirst()))
                .getRaftIndex();
    }

    @Override
    public Leadership leadership() throws Exception {
        return new Leadership(await(kv.get(bytes("any"))).getHeader().getRaftTerm(), 0);
    }

    @Override
    public void close() {
        if (lease != 0) {
            client.getLeaseClient()
                    .revoke(lease)
                    .orTimeout(WAIT.toSeconds(), TimeUnit.SECONDS)
                    .handle((_, _) -> true) // A fault may have let the lease expire.
                    .join();
        }
        client.close();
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
