package io.balsa.client;

import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Futures;
import io.balsa.client.internal.recipe.KeyUpdate;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A view of the store that converts values with a {@link Codec}. It is thread-safe, shares the client's connections,
 * and does not need to be closed.
 *
 * <pre>{@code
 * TypedKeys<Config> configs = client.typed(
 *         Codec.of(mapper::writeValueAsBytes, bytes -> mapper.readValue(bytes, Config.class)));
 * configs.put("config/web", new Config("blue"));
 * TypedValue<Config> found = configs.get("config/web").orElseThrow();
 * configs.compareAndSet(found, found.value().withColour("red"));       // throws if the key has changed
 * }</pre>
 *
 * <p>Writes throw {@link IllegalArgumentException} if the value cannot be encoded. For deletes and other operations,
 * use the {@link BalsaClient} with the same keys.
 *
 * @param <T> the type of the values
 */
public final class TypedKeys<T> {
    private final BalsaClient client;
    private final Codec<T> codec;

    TypedKeys(BalsaClient client, Codec<T> codec) {
        this.client = client;
        this.codec = Objects.requireNonNull(codec, "codec is null");
    }

    /**
     * Reads and decodes a key.
     *
     * @param key the key
     * @param options overrides of the client's defaults for this call
     * @return the value and its metadata, or empty if the key does not exist
     * @throws NotAppliedException if the request fails
     */
    public Optional<TypedValue<T>> get(String key, CallOption... options) {
        return get(Key.of(key), options);
    }

    /**
     * Reads and decodes a key.
     *
     * @param key the key
     * @param options overrides of the client's defaults for this call
     * @return the value and its metadata, or empty if the key does not exist
     * @throws NotAppliedException if the request fails
     */
    public Optional<TypedValue<T>> get(Key key, CallOption... options) {
        return client.get(key, options).map(this::decoded);
    }

    /**
     * Asynchronous version of {@link #get(String, CallOption...)}.
     *
     * @param key the key
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the value and its metadata, or empty if the key does not exist
     */
    public CompletableFuture<Optional<TypedValue<T>>> getAsync(String key, CallOption... options) {
        return getAsync(Key.of(key), options);
    }

    /**
     * Asynchronous version of {@link #get(Key, CallOption...)}.
     *
     * @param key the key
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the value and its metadata, or empty if the key does not exist
     */
    public CompletableFuture<Optional<TypedValue<T>>> getAsync(Key key, CallOption... options) {
        return Futures.map(client.getAsync(key, options), found -> found.map(this::decoded));
    }

    /**
     * Reads a key again, and transfers and decodes its value only if it has changed.
     *
     * @param known the result of an earlier read
     * @param options overrides of the client's defaults for this call
     * @return {@code known} itself if the key is unchanged, the new entry if it changed, or empty if it was deleted
     * @throws NotAppliedException if the request fails
     */
    public Optional<TypedValue<T>> refresh(TypedValue<T> known, CallOption... options) {
        return client.refresh(raw(known), options).map(now -> newer(known, now));
    }

    /**
     * Asynchronous version of {@link #refresh(TypedValue, CallOption...)}.
     *
     * @param known the result of an earlier read
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with {@code known} itself if the key is unchanged, the new entry if it changed,
     *     or empty if it was deleted
     */
    public CompletableFuture<Optional<TypedValue<T>>> refreshAsync(TypedValue<T> known, CallOption... options) {
        return Futures.map(client.refreshAsync(raw(known), options), found -> found.map(now -> newer(known, now)));
    }

    private TypedValue<T> newer(TypedValue<T> known, KeyValue now) {
        return now.equals(known.raw()) ? known : decoded(now);
    }

    /**
     * Creates or overwrites a key.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return the key's new version and revisions
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public PutResult put(String key, T value, CallOption... options) {
        return put(Key.of(key), value, options);
    }

    /**
     * Creates or overwrites a key.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return the key's new version and revisions
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public PutResult put(Key key, T value, CallOption... options) {
        return client.put(key, encoded(value), options);
    }

    /**
     * Asynchronous version of {@link #put(String, Object, CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's new version and revisions
     */
    public CompletableFuture<PutResult> putAsync(String key, T value, CallOption... options) {
        return putAsync(Key.of(key), value, options);
    }

    /**
     * Asynchronous version of {@link #put(Key, Object, CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's new version and revisions
     */
    public CompletableFuture<PutResult> putAsync(Key key, T value, CallOption... options) {
        return client.putAsync(key, encoded(value), options);
    }

    /**
     * Creates a key if it does not exist.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return the key's version and revisions
     * @throws PreconditionFailedException if the key already exists
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public PutResult create(String key, T value, CallOption... options) {
        return create(Key.of(key), value, options);
    }

    /**
     * Creates a key if it does not exist.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return the key's version and revisions
     * @throws PreconditionFailedException if the key already exists
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public PutResult create(Key key, T value, CallOption... options) {
        return client.create(key, encoded(value), options);
    }

    /**
     * Asynchronous version of {@link #create(String, Object, CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's version and revisions
     */
    public CompletableFuture<PutResult> createAsync(String key, T value, CallOption... options) {
        return createAsync(Key.of(key), value, options);
    }

    /**
     * Asynchronous version of {@link #create(Key, Object, CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's version and revisions
     */
    public CompletableFuture<PutResult> createAsync(Key key, T value, CallOption... options) {
        return client.createAsync(key, encoded(value), options);
    }

    /**
     * Overwrites a key if it has not changed since it was read.
     *
     * @param known the result of an earlier read
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return the key's new version and revisions
     * @throws PreconditionFailedException if the key was modified or deleted
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public PutResult compareAndSet(TypedValue<T> known, T value, CallOption... options) {
        KeyValue raw = raw(known);
        return client.compareAndSet(raw.key(), encoded(value), raw.modRevision(), options);
    }

    /**
     * Asynchronous version of {@link #compareAndSet(TypedValue, Object, CallOption...)}.
     *
     * @param known the result of an earlier read
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's new version and revisions
     */
    public CompletableFuture<PutResult> compareAndSetAsync(TypedValue<T> known, T value, CallOption... options) {
        KeyValue raw = raw(known);
        return client.compareAndSetAsync(raw.key(), encoded(value), raw.modRevision(), options);
    }

    /**
     * Replaces a key's value with a function of it, as described for
     * {@link BalsaClient#update(String, Function, CallOption...)}.
     *
     * @param key the key
     * @param function computes the new value from the current one, which is empty if the key does not exist
     * @param options overrides of the client's defaults for this call
     * @return the written value and its metadata
     * @throws UndecodableException if the current value cannot be decoded
     * @throws NotAppliedException if no write was applied
     * @throws UnknownOutcomeException if the function's last result may have been written
     */
    public TypedValue<T> update(String key, Function<Optional<T>, T> function, CallOption... options) {
        return update(Key.of(key), function, options);
    }

    /**
     * Replaces a key's value with a function of it, as described for
     * {@link BalsaClient#update(String, Function, CallOption...)}.
     *
     * @param key the key
     * @param function computes the new value from the current one, which is empty if the key does not exist
     * @param options overrides of the client's defaults for this call
     * @return the written value and its metadata
     * @throws UndecodableException if the current value cannot be decoded
     * @throws NotAppliedException if no write was applied
     * @throws UnknownOutcomeException if the function's last result may have been written
     */
    public TypedValue<T> update(Key key, Function<Optional<T>, T> function, CallOption... options) {
        Objects.requireNonNull(key, "key is null");
        Objects.requireNonNull(function, "function is null");
        CallOptions resolved = client.resolve(options);
        if (Stream.of(options).anyMatch(CallOption::isIdempotencyKey)) {
            throw new IllegalArgumentException(
                    "update with a function does not accept an idempotency key, because it may send several different writes");
        }
        Function<Optional<KeyValue>, byte[]> onBytes = current -> {
            T next = function.apply(current.map(found -> decoded(found).value()));
            return encoded(Objects.requireNonNull(next, "the function returned null"))
                    .clone();
        };
        return decoded(new KeyUpdate(client.parts.leases(), key, onBytes, resolved).run());
    }

    /**
     * Lists and decodes keys, as described for {@link BalsaClient#list}. A value that cannot be decoded does not stop
     * the stream: see {@link TypedValue#value}.
     *
     * @param query the keys to select; the query must include values
     * @param options overrides of the client's defaults for this call
     * @return a stream of the matching entries
     * @throws NotAppliedException if the request fails
     */
    public Stream<TypedValue<T>> list(ListQuery query, CallOption... options) {
        return client.list(query, options).map(this::decoded);
    }

    /**
     * Scans and decodes keys, as described for {@link BalsaClient#scan} and {@link #list}.
     *
     * @param query the keys to select; the query must include values
     * @param options overrides of the client's defaults for this call
     * @return a stream of the matching entries
     * @throws NotAppliedException if the request fails
     */
    public Stream<TypedValue<T>> scan(ListQuery query, CallOption... options) {
        return client.scan(query, options).map(this::decoded);
    }

    /**
     * Watches keys and decodes their values, as described for {@link BalsaClient#watch}. A value that cannot be decoded
     * does not stop the watch: see {@link TypedListener#undecodable}.
     *
     * @param what the keys to watch, and the starting point
     * @param listener the listener to notify
     * @return the watch, which the caller must close
     * @throws NotAppliedException if the client is closed, or the watch could not start
     */
    public Watch watch(Watched what, TypedListener<T> listener) {
        Objects.requireNonNull(what, "what is null");
        return client.watch(what, new DecodingListener<>(codec, Objects.requireNonNull(listener, "listener is null")));
    }

    /**
     * Asynchronous version of {@link #watch(Watched, TypedListener)}.
     *
     * @param what the keys to watch, and the starting point
     * @param listener the listener to notify
     * @return a future that completes with the watch, which the caller must close
     */
    public CompletableFuture<Watch> watchAsync(Watched what, TypedListener<T> listener) {
        Objects.requireNonNull(what, "what is null");
        return client.watchAsync(
                what, new DecodingListener<>(codec, Objects.requireNonNull(listener, "listener is null")));
    }

    /**
     * Loads and decodes all keys with a prefix. A watch keeps the cache up to date until it is closed.
     *
     * @param prefix the key prefix
     * @param options overrides of the client's defaults for this call
     * @return the loaded cache, which the caller must close
     * @throws NotAppliedException if access is denied or the keys cannot be loaded within the deadline
     */
    public TypedCache<T> cached(String prefix, CallOption... options) {
        return client.calls.await("cached", () -> cachedAsync(prefix, options));
    }

    /**
     * Loads and decodes all keys with a prefix. A watch keeps the cache up to date until it is closed.
     *
     * @param prefix the key prefix
     * @param options overrides of the client's defaults for this call
     * @return the loaded cache, which the caller must close
     * @throws NotAppliedException if access is denied or the keys cannot be loaded within the deadline
     */
    public TypedCache<T> cached(Key prefix, CallOption... options) {
        return client.calls.await("cached", () -> cachedAsync(prefix, options));
    }

    /**
     * Asynchronous version of {@link #cached(String, CallOption...)}.
     *
     * @param prefix the key prefix
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the loaded cache, which the caller must close
     */
    public CompletableFuture<TypedCache<T>> cachedAsync(String prefix, CallOption... options) {
        return openCache(Watched.prefix(prefix), options);
    }

    /**
     * Asynchronous version of {@link #cached(Key, CallOption...)}.
     *
     * @param prefix the key prefix
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the loaded cache, which the caller must close
     */
    public CompletableFuture<TypedCache<T>> cachedAsync(Key prefix, CallOption... options) {
        return openCache(Watched.prefix(prefix), options);
    }

    private CompletableFuture<TypedCache<T>> openCache(Watched prefix, CallOption... options) {
        return TypedCache.open(
                client.parts.watches(), prefix, client.resolve(options).deadline(), codec);
    }

    private TypedValue<T> decoded(KeyValue found) {
        return TypedValue.of(found, codec);
    }

    private byte[] encoded(T value) {
        Objects.requireNonNull(value, "value is null");
        try {
            return Objects.requireNonNull(codec.encode(value), "the codec returned null");
        } catch (Exception unfit) {
            throw new IllegalArgumentException("the value cannot be encoded: " + unfit.getMessage(), unfit);
        }
    }

    private KeyValue raw(TypedValue<T> known) {
        return Objects.requireNonNull(known, "known is null").raw();
    }
}
