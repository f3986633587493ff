package io.balsa.client;

import io.balsa.client.internal.cache.PrefixCache;
import io.balsa.client.internal.cache.PreviousEntries;
import io.balsa.client.internal.call.Futures;
import io.balsa.client.internal.watch.Watches;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link CachedPrefix} with decoded values, for example for configuration. This class is thread-safe. All readers
 * share the decoded objects, so they must not modify them.
 *
 * <p>A value that cannot be decoded is logged and reported to {@link TypedListener#undecodable}. Its key keeps the last
 * value that this cache could decode, or stays absent, so {@link TypedValue#value} never throws. The other changes of
 * the same transaction are applied.
 *
 * @param <T> the type of the values
 */
public final class TypedCache<T> implements AutoCloseable {
    private final PrefixCache raw;
    private final Decoded<T> decoded;

    private TypedCache(PrefixCache raw, Decoded<T> decoded) {
        this.raw = raw;
        this.decoded = decoded;
    }

    /**
     * Creates a cache with fixed contents, for tests.
     *
     * @param <T> the type of the values
     * @param items the entries to cache
     * @param codec the codec for the values
     * @return the cache
     */
    public static <T> TypedCache<T> of(Collection<KeyValue> items, Codec<T> codec) {
        Objects.requireNonNull(items, "items is null");
        Decoded<T> decoded = new Decoded<>(Objects.requireNonNull(codec, "codec is null"));
        return new TypedCache<>(new PrefixCache(items, decoded), decoded);
    }

    static <T> CompletableFuture<TypedCache<T>> open(
            Watches watches, Watched prefix, Duration deadline, Codec<T> codec) {
        Decoded<T> decoded = new Decoded<>(codec);
        CompletableFuture<PrefixCache> loaded =
                PrefixCache.open(watches, prefix.request, deadline, decoded, Function.identity());
        CompletableFuture<TypedCache<T>> result = Futures.map(loaded, raw -> new TypedCache<>(raw, decoded));
        var _ = result.whenComplete((cache, failure) -> {
            if (failure != null) {
                // A cancellation can come too late to stop the loading.
                var unusedToo = loaded.thenAccept(PrefixCache::close);
            }
        });
        return result;
    }

    /**
     * Looks up a key in the cache.
     *
     * @param key the key
     * @return the entry, or empty if the key does not exist, is outside the prefix, or has had no decodable value
     */
    public Optional<TypedValue<T>> get(String key) {
        return get(Key.of(key));
    }

    /**
     * Looks up a key in the cache.
     *
     * @param key the key
     * @return the entry, or empty if the key does not exist, is outside the prefix, or has had no decodable value
     */
    public Optional<TypedValue<T>> get(Key key) {
        return raw.read(() -> Optional.ofNullable(decoded.entries.get(key)));
    }

    /** {@return an immutable snapshot of all cached entries at one revision, sorted by key} */
    public NavigableMap<Key, TypedValue<T>> snapshot() {
        return raw.read(decoded::snapshot);
    }

    /**
     * Reports the current entries and then each change, as described for {@link CachedPrefix#onChange}.
     * The listener sees the same values as this cache, so {@link TypedChange#previous} is the last good value.
     *
     * @param listener the listener to notify
     * @return a handle that removes the listener; closing the cache also removes it
     * @throws NotAppliedException with the code {@code closed} if the cache has stopped
     */
    public Watch onChange(TypedListener<T> listener) {
        Objects.requireNonNull(listener, "listener is null");
        return raw.onChange(new DecodingListener<>(decoded.codec, listener));
    }

    /** {@return the store revision up to which all changes are included in the cache} */
    public long revision() {
        return raw.revision();
    }

    /**
     * Waits until the cache has reached a revision, as described for {@link CachedPrefix#await}.
     *
     * @param wanted the revision to wait for, such as the {@link PutResult#modRevision} of a write
     * @param timeMax the maximum time to wait
     * @return true if the revision was reached, or false if the wait timed out or the cache was closed
     * @throws InterruptedException if the thread is interrupted
     */
    public boolean await(long wanted, Duration timeMax) throws InterruptedException {
        return raw.await(wanted, timeMax);
    }

    /** {@return the time since the last update or confirmation; see {@link CachedPrefix#staleFor}} */
    public Duration staleFor() {
        return raw.staleFor();
    }

    /** Stops updating the cache and notifying its listeners. Its contents remain readable. */
    @Override
    public void close() {
        raw.close();
    }

    /** The decoded entries, which the lock of the underlying cache guards. */
    private static final class Decoded<T> implements PrefixCache.View {
        private final Codec<T> codec;
        private final NavigableMap<Key, TypedValue<T>> entries = new TreeMap<>();
        /** The keys whose current value cannot be decoded. */
        private final Map<Key, Change> ignored = new TreeMap<>();
        /** Volatile, because concurrent readers set it. */
        private volatile @Nullable NavigableMap<Key, TypedValue<T>> cachedSnapshot;

        Decoded(Codec<T> codec) {
            this.codec = codec;
        }

        @Override
        public UnaryOperator<List<Change>> prepare(List<Change> changes) {
            List<Supplier<Change>> updates = changes.stream().map(this::prepare).toList();
            return applied -> {
                cachedSnapshot = null;
                return updates.stream().map(Supplier::get).toList();
            };
        }

        /** Decodes a change, and returns the action that applies it and yields it as this view sees it. */
        private Supplier<Change> prepare(Change change) {
            Key key = change.key();
            TypedValue<T> value =
                    change.now().map(now -> TypedValue.of(now, codec)).orElse(null);
            UndecodableException failure = value == null ? null : value.failure();
            if (failure != null) {
                failure.logOnce("a cache ignored a value");
                Change bad = change.undecodable(failure);
                return () -> {
                    ignored.put(key, bad);
                    return bad;
                };
            }
            return () -> {
                ignored.remove(key);
                TypedValue<T> previous = value == null ? entries.remove(key) : entries.put(key, value);
                return PreviousEntries.set(change, previous == null ? null : previous.raw());
            };
        }

        @Override
        public List<Change> listing(Collection<KeyValue> undecoded) {
            return Stream.concat(
                            ignored.values().stream(), entries.values().stream().map(value -> Change.put(value.raw())))
                    .toList();
        }

        @Override
        public boolean isUndecodable(Change change) {
            return change.failure() != null;
        }

        NavigableMap<Key, TypedValue<T>> snapshot() {
            NavigableMap<Key, TypedValue<T>> known = cachedSnapshot;
            if (known == null) {
                known = Collections.unmodifiableNavigableMap(new TreeMap<>(entries));
                cachedSnapshot = known;
            }
            return known;
        }
    }
}
