package io.balsa.benchmarks.operations.trial;

import io.balsa.benchmarks.client.Store;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/** A store in memory that has one given defect. */
final class MemoryStore implements Store {
    enum Defect {
        NONE,
        ADMITS_EVERY_HOLDER,
        REPEATS_TOKENS,
        KEEPS_A_LOCK,
        LOSES_WRITES,
        WRITES_TWICE,
        SKIPS_SECOND_KEY,
        REJECTS_CONDITIONS,
        READS_ANOTHER_VALUE,
        OMITS_A_KEY,
        KEEPS_A_KEY,
        FAILS_CALLS
    }

    private static final int READERS_MAX = 1_000;

    @SuppressWarnings("ArrayRecordComponent") // Entries are never compared.
    private record Entry(byte[] value, long overwrites) {}

    private final Defect defect;
    private final Map<String, Entry> entries = new ConcurrentHashMap<>();
    private final Map<String, Semaphore> locks = new ConcurrentHashMap<>();
    private final AtomicLong sequence = new AtomicLong();
    private volatile IntConsumer watcher = _ -> {};

    MemoryStore(Defect defect) {
        this.defect = defect;
    }

    @Override
    public Callable<Grant> lock(Recipe recipe, String name) {
        Semaphore permits = locks.computeIfAbsent(
                name, _ -> new Semaphore(recipe == Recipe.SEMAPHORE ? PERMITS : READERS_MAX, true));
        boolean isShared = recipe == Recipe.SEMAPHORE || recipe == Recipe.READ_LOCK;
        int weight = isShared ? 1 : READERS_MAX;
        if (defect == Defect.ADMITS_EVERY_HOLDER) {
            return () -> new Grant(Grant.NO_TOKEN, () -> {});
        }
        return () -> {
            permits.acquire(weight);
            long token = defect == Defect.REPEATS_TOKENS ? 1 : sequence.incrementAndGet();
            return new Grant(isShared ? Grant.NO_TOKEN : token, () -> permits.release(weight));
        };
    }

    @Override
    public long locksHeld(String directory) {
        return defect == Defect.KEEPS_A_LOCK ? 1 : 0;
    }

    @Override
    public void create(String key, byte[] value, Put kind) {
        entries.put(key, new Entry(value, 0));
    }

    /** Applies a write as often as the defect demands. */
    private CompletableFuture<Boolean> write(Runnable write) {
        if (defect == Defect.FAILS_CALLS) {
            throw new IllegalStateException("unavailable");
        }
        if (defect != Defect.LOSES_WRITES) {
            write.run();
        }
        if (defect == Defect.WRITES_TWICE) {
            write.run();
        }
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletableFuture<Long> put(String key, byte[] value) {
        return write(() -> entries.computeIfPresent(key, (_, old) -> new Entry(value, old.overwrites + 1)))
                .thenApply(_ -> sequence.incrementAndGet());
    }

    @Override
    public CompletableFuture<?> put(String key, byte[] value, Put kind) {
        return put(key, value);
    }

    @Override
    public CompletableFuture<byte[]> get(String key) {
        return CompletableFuture.completedFuture(
                defect == Defect.READS_ANOTHER_VALUE ? new byte[256] : entry(key).value);
    }

    @Override
    public CompletableFuture<Boolean> transact(String first, long overwrites, String second, byte[] value) {
        if (defect == Defect.REJECTS_CONDITIONS || overwrites != overwrites(first)) {
            return CompletableFuture.completedFuture(false);
        }
        return put(first, value, Put.PLAIN)
                .thenCompose(_ -> put(defect == Defect.SKIPS_SECOND_KEY ? "absent" : second, value, Put.PLAIN))
                .thenApply(_ -> true);
    }

    @Override
    public long overwrites(String key) {
        return entry(key).overwrites;
    }

    private Entry entry(String key) {
        return Objects.requireNonNull(entries.get(key));
    }

    @Override
    public CompletableFuture<?> append(String directory, byte[] value) {
        return write(() -> create(directory + "/" + sequence.incrementAndGet(), value, Put.PLAIN));
    }

    @Override
    public void incrementByCas(String key) {
        write(() -> entries.computeIfPresent(
                        key,
                        (_, old) -> new Entry(
                                Long.toString(old.overwrites + 1).getBytes(StandardCharsets.UTF_8),
                                old.overwrites + 1)))
                .join();
    }

    @Override
    public void grantAndRevokeLease() {
        write(() -> {}).join();
    }

    @Override
    public CompletableFuture<?> createAll(List<String> keys, byte[] value) {
        keys.forEach(key -> create(key, value, Put.PLAIN));
        return write(() -> watcher.accept(keys.size()));
    }

    @Override
    public long count(String directory) {
        return entries.size();
    }

    private Stream<Entry> read() {
        return entries.values().stream().skip(defect == Defect.OMITS_A_KEY ? 1 : 0);
    }

    @Override
    public long list(String directory) {
        return read().mapToLong(entry -> entry.value.length).sum();
    }

    @Override
    public AutoCloseable watch(String directory, IntConsumer events) {
        watcher = events;
        return () -> {};
    }

    @Override
    public long loadCache(String directory) {
        return read().count();
    }

    @Override
    public long deleteAll(String directory, int keys) {
        long deleted = read().count();
        entries.keySet().removeIf(key -> defect != Defect.KEEPS_A_KEY || !key.equals(Store.key(directory, 0)));
        return deleted;
    }

    @Override
    public void close() {}
}
