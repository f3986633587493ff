package io.balsa.benchmarks.client;

import io.balsa.client.BalsaClient;
import io.balsa.client.CachedPrefix;
import io.balsa.client.CallOption;
import io.balsa.client.ClientBuilder;
import io.balsa.client.DistributedLock;
import io.balsa.client.ElectionInfo;
import io.balsa.client.Held;
import io.balsa.client.KeyCount;
import io.balsa.client.KeyValue;
import io.balsa.client.Lease;
import io.balsa.client.ListQuery;
import io.balsa.client.LockPage;
import io.balsa.client.NotAppliedException;
import io.balsa.client.PreconditionFailedException;
import io.balsa.client.PutResult;
import io.balsa.client.Txn;
import io.balsa.client.TxnOperation;
import io.balsa.client.TxnResult;
import io.balsa.client.Watched;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Uses Balsa's Java client with its defaults. It calls only methods that the client of release 0.10.0 has too. */
final class BalsaStore implements Adapter {
    private static final int LARGE_PAGE = 1_000;
    private static final int DELETED_PER_CALL = 10_000;
    private static final int DIGITS_PER_DELETE = 4;
    private static final int ELECTIONS_MAX = 1_000;

    private final BalsaClient client;
    private final Map<Put, CallOption[]> options = new ConcurrentHashMap<>();
    private final Target target;
    private final Queue<Lease> leases = new ConcurrentLinkedQueue<>();
    private volatile boolean isClosed;

    BalsaStore(Target target) {
        this(target, BalsaClient.builder());
    }

    /** Creates a client whose callbacks run without a thread pool. */
    BalsaStore(Target target, Duration deadline) {
        this(target, BalsaClient.builder().deadline(deadline).callbackExecutor(Runnable::run));
    }

    private BalsaStore(Target target, ClientBuilder builder) {
        builder.endpoints(target.urls()).discovery(!target.hasOneServer());
        if (target.authority() != null) {
            builder.trust(target.authority());
        }
        this.client = builder.build();
        this.target = target;
    }

    @Override
    public CompletableFuture<Long> put(String key, byte[] value) {
        return client.putAsync(key, value).thenApply(PutResult::modRevision);
    }

    @Override
    public void putAndWait(String key, byte[] value) {
        client.put(key, value);
    }

    @Override
    public boolean isNotApplied(Throwable failure) {
        return failure instanceof NotAppliedException;
    }

    @Override
    public Callable<Grant> lock(Recipe recipe, String name) {
        return switch (recipe) {
            case LOCK -> () -> fenced(named(name).acquire(WAIT));
            case CONFIRMED_LOCK -> () -> confirmed(named(name).acquire(WAIT));
            case SEMAPHORE ->
                () -> new Grant(Grant.NO_TOKEN, client.semaphore(name, PERMITS).acquire(WAIT));
            case READ_LOCK ->
                () -> new Grant(Grant.NO_TOKEN, client.readWriteLock(name).acquireRead(WAIT));
            case WRITE_LOCK -> () -> fenced(client.readWriteLock(name).acquireWrite(WAIT));
        };
    }

    private DistributedLock named(String name) {
        return client.lock(name).ttl(target.ttl());
    }

    private static Grant fenced(Held held) {
        return new Grant(held.fence(), held);
    }

    private Grant confirmed(Held held) {
        return new Grant(held.fence(), () -> {
            try (held) {
                client.endLease(held.id());
            }
        });
    }

    @Override
    public long locksHeld(String directory) {
        return Stream.of(directory, "semaphores/" + directory, "rwlocks/" + directory)
                .mapToLong(parent -> client.locks(parent + "/").size() + count(parent))
                .sum();
    }

    @Override
    public void create(String key, byte[] value, Put kind) {
        client.put(key, value, options.computeIfAbsent(kind, this::newOptions));
    }

    private CallOption[] newOptions(Put kind) {
        return switch (kind) {
            case PLAIN -> new CallOption[0];
            case FENCED ->
                new CallOption[] {
                    CallOption.fence(kept(client.lock("fence-" + UUID.randomUUID())
                            .ttl(LONG_TTL)
                            .acquire(WAIT)))
                };
            case LEASED -> new CallOption[] {CallOption.lease(kept(client.lease(LONG_TTL)))};
            case WITH_TTL -> new CallOption[] {CallOption.ttl(LONG_TTL)};
        };
    }

    private <T extends Lease> T kept(T lease) {
        leases.add(lease);
        return lease;
    }

    @Override
    public CompletableFuture<?> put(String key, byte[] value, Put kind) {
        return client.putAsync(key, value, Objects.requireNonNull(options.get(kind)));
    }

    @Override
    public CompletableFuture<byte[]> get(String key) {
        return client.getAsync(key).thenApply(found -> {
            ByteBuffer value = found.isPresent() ? found.get().value() : ByteBuffer.allocate(0);
            byte[] bytes = new byte[value.remaining()];
            value.get(value.position(), bytes);
            return bytes;
        });
    }

    @Override
    public CompletableFuture<Boolean> transact(String first, long overwrites, String second, byte[] value) {
        return client.commitAsync(Txn.when(Txn.version(first, overwrites + 1))
                        .then(Txn.put(first, value), Txn.put(second, value)))
                .thenApply(TxnResult::succeeded);
    }

    @Override
    public long overwrites(String key) {
        return client.get(key).orElseThrow().version() - 1;
    }

    @Override
    public CompletableFuture<?> append(String directory, byte[] value) {
        return client.appendAsync(directory + "/", value);
    }

    @Override
    public void incrementByCas(String key) {
        while (true) {
            KeyValue found = client.get(key).orElseThrow();
            try {
                client.compareAndSet(key, Long.toString(Long.parseLong(found.valueText()) + 1), found.modRevision());
                return;
            } catch (PreconditionFailedException conflict) {
                // Another client was faster.
            }
        }
    }

    @Override
    public void increment(String key) {
        client.counter(key).add(1);
    }

    @Override
    public void grantAndRevokeLease() {
        try (Lease lease = client.lease(target.ttl())) {
            client.endLease(lease.id());
        }
    }

    @Override
    public CompletableFuture<?> createAll(List<String> keys, byte[] value) {
        return client.commitAsync(
                Txn.when().then(keys.stream().map(key -> Txn.put(key, value)).toArray(TxnOperation[]::new)));
    }

    @Override
    public long count(String directory) {
        KeyCount count = client.count(all(directory));
        return count.capped()
                ? client.list(all(directory).withPageSize(LARGE_PAGE).withoutValues())
                        .count()
                : count.keys();
    }

    @Override
    public long list(String directory) {
        return valueBytes(all(directory));
    }

    @Override
    public long listInLargePages(String directory) {
        return valueBytes(all(directory).withPageSize(LARGE_PAGE));
    }

    private long valueBytes(ListQuery query) {
        return client.list(query).mapToLong(entry -> entry.value().remaining()).sum();
    }

    private static ListQuery all(String directory) {
        return ListQuery.prefix(directory + "/");
    }

    @Override
    public AutoCloseable watch(String directory, IntConsumer events) {
        return client.watch(
                Watched.prefix(directory + "/"),
                changes -> events.accept(changes.changes().size()));
    }

    @Override
    public long loadCache(String directory) {
        try (CachedPrefix cache = client.cached(directory + "/", CallOption.deadline(WAIT))) {
            return cache.snapshot().size();
        }
    }

    /** Uses several prefixes, because one call deletes at most 10,000 keys. */
    @Override
    public long deleteAll(String directory, int keys) {
        long deleted = 0;
        for (int first = 0; first < keys; first += DELETED_PER_CALL) {
            String key = Store.key(directory, first);
            deleted += client.deletePrefix(key.substring(0, key.length() - DIGITS_PER_DELETE));
        }
        return deleted;
    }

    @Override
    public CompletableFuture<?> register(String key, String value) {
        return CompletableFuture.completedFuture(client.register(key, value, target.ttl()));
    }

    @Override
    public CompletableFuture<?> lockAsync(String name) {
        return named(name).acquireAsync(LONG_TTL).thenAccept(leases::add);
    }

    @Override
    public CompletableFuture<?> campaign(String name) {
        CompletableFuture<Held> leads = new CompletableFuture<>();
        var _ = named(name).elect(held -> {
            leads.complete(held);
            held.lost().get();
        });
        return leads;
    }

    @Override
    public Callable<Boolean> hold(String name) {
        Held held = kept(named(name).acquire(WAIT));
        long begin = System.nanoTime();
        var _ = held.lost().thenAccept(reason -> {
            if (!isClosed) {
                System.err.printf("%s was lost after %.1f s: %s%n", name, (System.nanoTime() - begin) / 1e9, reason);
            }
        });
        return held::isAlive;
    }

    @Override
    public LongSupplier cache(String directory) {
        CachedPrefix cache = client.cached(directory + "/");
        return () -> cache.snapshot().values().stream()
                .mapToLong(KeyValue::modRevision)
                .max()
                .orElse(0);
    }

    /** Opens a connection for the watch. */
    @Override
    public void watchKey(String key, Runnable onEvent) {
        client.watch(Watched.key(key), _ -> onEvent.run());
    }

    @Override
    public long queueEntries(String directory) {
        long count = 0;
        String cursor = null;
        do {
            LockPage page = client.listLocks(directory + "/", cursor);
            count += page.items().stream()
                    .mapToLong(lock -> 1 + lock.queue().size())
                    .sum();
            cursor = page.cursor();
        } while (cursor != null);
        return count;
    }

    @Override
    public long logIndex() {
        return client.status(target.urls().getFirst()).commitIndex();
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
        isClosed = true;
        leases.forEach(Lease::close);
        client.close();
    }
}
