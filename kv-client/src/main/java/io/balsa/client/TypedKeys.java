package io.balsa.client;

import io.balsa.client.internal.call.Futures;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Keys whose values have a type. It shares the client's connections and needs no end; thread-safe.
 *
 * <pre>{@code
 * TypedKeys<Config> configs = client.typed(Codec.of(mapper::writeValueAsBytes, bytes -> mapper.readValue(bytes, Config.class)));
 * configs.put("config/web", new Config("blue"));
 * TypedValue<Config> found = configs.get("config/web").orElseThrow();
 * configs.compareAndSet(found, found.value().withColour("red"));       // PreconditionFailedException: somebody was faster
 * }</pre>
 *
 * <p>Deletes and everything else go through the client itself: the keys are the same.
 */
public final class TypedKeys<T> {
    private final BalsaClient client;
    private final Codec<T> codec;

    TypedKeys(BalsaClient client, Codec<T> codec) {
        this.client = client;
        this.codec = Objects.requireNonNull(codec, "codec is null");
    }

    /** The key's value and history; empty when it does not exist. */
    public Optional<TypedValue<T>> get(String key, CallOption... options) {
        return get(Key.of(key), options);
    }

    public Optional<TypedValue<T>> get(Key key, CallOption... options) {
        return client.get(key, options).map(this::decoded);
    }

    public CompletableFuture<Optional<TypedValue<T>>> getAsync(String key, CallOption... options) {
        return getAsync(Key.of(key), options);
    }

    public CompletableFuture<Optional<TypedValue<T>>> getAsync(Key key, CallOption... options) {
        return Futures.map(client.getAsync(key, options), found -> found.map(this::decoded));
    }

    /** As {@link BalsaClient#refresh}: {@code known} itself if it has not changed, and then it is not decoded again either. */
    public Optional<TypedValue<T>> refresh(TypedValue<T> known, CallOption... options) {
        return client.refresh(raw(known), options).map(now -> newer(known, now));
    }

    public CompletableFuture<Optional<TypedValue<T>>> refreshAsync(TypedValue<T> known, CallOption... options) {
        return Futures.map(client.refreshAsync(raw(known), options), found -> found.map(now -> newer(known, now)));
    }

    private TypedValue<T> newer(TypedValue<T> known, KeyValue now) {
        return now.equals(known.raw()) ? known : decoded(now);
    }

    /** Sets the key to the value, whether or not it existed. */
    public PutResult put(String key, T value, CallOption... options) {
        return put(Key.of(key), value, options);
    }

    public PutResult put(Key key, T value, CallOption... options) {
        return client.put(key, encoded(value), options);
    }

    public CompletableFuture<PutResult> putAsync(String key, T value, CallOption... options) {
        return putAsync(Key.of(key), value, options);
    }

    public CompletableFuture<PutResult> putAsync(Key key, T value, CallOption... options) {
        return client.putAsync(key, encoded(value), options);
    }

    /** Sets the key only if it does not exist; else {@link PreconditionFailedException}. */
    public PutResult create(String key, T value, CallOption... options) {
        return create(Key.of(key), value, options);
    }

    public PutResult create(Key key, T value, CallOption... options) {
        return client.create(key, encoded(value), options);
    }

    public CompletableFuture<PutResult> createAsync(String key, T value, CallOption... options) {
        return createAsync(Key.of(key), value, options);
    }

    public CompletableFuture<PutResult> createAsync(Key key, T value, CallOption... options) {
        return client.createAsync(key, encoded(value), options);
    }

    /** Replaces a value that was read, only if it has not changed since; else {@link PreconditionFailedException}. */
    public PutResult compareAndSet(TypedValue<T> known, T value, CallOption... options) {
        KeyValue raw = raw(known);
        return client.compareAndSet(raw.key(), encoded(value), raw.modRevision(), options);
    }

    public CompletableFuture<PutResult> compareAndSetAsync(TypedValue<T> known, T value, CallOption... options) {
        KeyValue raw = raw(known);
        return client.compareAndSetAsync(raw.key(), encoded(value), raw.modRevision(), options);
    }

    /** As {@link BalsaClient#list}, for queries with values. One that cannot be decoded ends nothing: see {@link TypedValue#value}. */
    public Stream<TypedValue<T>> list(ListQuery query, CallOption... options) {
        return client.list(query, options).map(this::decoded);
    }

    /** As {@link BalsaClient#watch}. A value that cannot be decoded does not end it: see {@link TypedListener#undecodable}. */
    public Watch watch(Watched what, TypedListener<T> listener) {
        Objects.requireNonNull(what, "what is null");
        return client.watch(what, new DecodingListener<>(codec, Objects.requireNonNull(listener, "listener is null")));
    }

    /** As {@link BalsaClient#watchAsync}. */
    public CompletableFuture<Watch> watchAsync(Watched what, TypedListener<T> listener) {
        Objects.requireNonNull(what, "what is null");
        return client.watchAsync(
                what, new DecodingListener<>(codec, Objects.requireNonNull(listener, "listener is null")));
    }

    private TypedValue<T> decoded(KeyValue found) {
        return TypedValue.of(found, codec);
    }

    private byte[] encoded(T value) {
        Objects.requireNonNull(value, "value is null");
        try {
            return Objects.requireNonNull(codec.encode(value), "the codec has answered null");
        } catch (Exception unfit) {
            throw new IllegalArgumentException("the value cannot be encoded: " + unfit.getMessage(), unfit);
        }
    }

    private KeyValue raw(TypedValue<T> known) {
        return Objects.requireNonNull(known, "known is null").raw();
    }
}
