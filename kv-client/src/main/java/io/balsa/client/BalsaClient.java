package io.balsa.client;

import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.cache.PrefixCache;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.ReadSeries;
import io.balsa.client.internal.lease.Leases;
import io.balsa.client.internal.lock.LockSpec;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Precondition;
import io.balsa.client.internal.protocol.RequestTarget;
import io.balsa.client.internal.recipe.OwnersWatch;
import io.balsa.client.internal.recipe.ReadWriteQueue;
import io.balsa.client.internal.recipe.RegisteredKey;
import io.balsa.client.internal.recipe.SemaphoreQueue;
import io.balsa.client.internal.request.ConsistentListing;
import io.balsa.client.internal.request.KeyCalls;
import io.balsa.client.internal.request.LeaseCalls;
import io.balsa.client.internal.request.LockCalls;
import io.balsa.client.internal.request.MemberCalls;
import io.balsa.client.internal.request.RaftElectionCalls;
import io.balsa.client.internal.request.TxnCalls;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.support.Utf8;
import io.balsa.client.internal.watch.WatchRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client for a Balsa cluster. It is thread-safe, and an application normally shares one instance.
 *
 * <pre>{@code
 * try (BalsaClient client = BalsaClient.connect("http://127.0.0.1:8081", "http://127.0.0.1:8082")) {
 *     long revision = client.put("greeting", "hello").modRevision();
 *     client.compareAndSet("greeting", "hello again", revision);
 *     client.get("greeting").ifPresent(found -> System.out.println(found.valueText()));
 * }
 * }</pre>
 *
 * <p>Most operations have a blocking method and an asynchronous method that returns a {@link CompletableFuture}. Both
 * finish within the call's deadline, and retry automatically when that is safe. On failure, the blocking method throws
 * one of the following exceptions, and the future completes exceptionally with it:
 *
 * <ul>
 *   <li>{@link NotAppliedException}: the operation had no effect and never will. Subclasses identify specific causes,
 *       such as {@link PreconditionFailedException} and {@link ForbiddenException}. Failed reads also throw this
 *       exception.
 *   <li>{@link UnknownOutcomeException}: the write may have been applied, or may still be applied later.
 * </ul>
 *
 * <p>Callbacks attached to a future run on a small thread pool, and must not block or call blocking methods. If a
 * thread is interrupted during a blocking call, the call fails immediately and the interrupt flag remains set.
 *
 * <p>String keys and values are encoded as UTF-8.
 */
public final class BalsaClient implements AutoCloseable {
    final ClientParts parts;
    final Calls calls;

    BalsaClient(ClientParts parts) {
        this.parts = parts;
        this.calls = parts.calls();
    }

    /**
     * Creates a client with the default settings. Connections are opened on first use.
     *
     * @param endpoints the server URLs, such as {@code http://host:port} or {@code https://host:port}
     * @return the client, which the caller must close
     * @throws IllegalArgumentException if there is no endpoint, or an endpoint is malformed
     */
    public static BalsaClient connect(String... endpoints) {
        return builder().endpoints(endpoints).build();
    }

    /** {@return a builder for a client with custom settings} */
    public static ClientBuilder builder() {
        return new ClientBuilder();
    }

    /**
     * Reads a key.
     *
     * @param key the key
     * @param options overrides of the client's defaults for this call
     * @return the value and its metadata, or empty if the key does not exist
     * @throws NotAppliedException if the request fails
     */
    public Optional<KeyValue> get(String key, CallOption... options) {
        return get(Key.of(key), options);
    }

    /**
     * Reads a key.
     *
     * @param key the key
     * @param options overrides of the client's defaults for this call
     * @return the value and its metadata, or empty if the key does not exist
     * @throws NotAppliedException if the request fails
     */
    public Optional<KeyValue> get(Key key, CallOption... options) {
        return calls.await(KeyCalls.get(key, resolve(options)));
    }

    /**
     * Asynchronous version of {@link #get(String, CallOption...)}.
     *
     * @param key the key
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the value and its metadata, or empty if the key does not exist
     */
    public CompletableFuture<Optional<KeyValue>> getAsync(String key, CallOption... options) {
        return getAsync(Key.of(key), options);
    }

    /**
     * Asynchronous version of {@link #get(Key, CallOption...)}.
     *
     * @param key the key
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the value and its metadata, or empty if the key does not exist
     */
    public CompletableFuture<Optional<KeyValue>> getAsync(Key key, CallOption... options) {
        return calls.start(KeyCalls.get(key, resolve(options)));
    }

    /**
     * Reads a key again, and transfers its value only if it has changed.
     *
     * <pre>{@code
     * Optional<KeyValue> now = client.refresh(known);
     * if (now.isPresent() && now.get() != known) {
     *     reload(now.get());
     * }
     * }</pre>
     *
     * @param known the result of an earlier read that included the value
     * @param options overrides of the client's defaults for this call
     * @return {@code known} itself if the key is unchanged, the new entry if it changed, or empty if it was deleted
     * @throws NotAppliedException if the request fails
     */
    public Optional<KeyValue> refresh(KeyValue known, CallOption... options) {
        return calls.await(KeyCalls.refresh(known, resolve(options)));
    }

    /**
     * Asynchronous version of {@link #refresh(KeyValue, CallOption...)}.
     *
     * @param known the result of an earlier read that included the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with {@code known} itself if the key is unchanged, the new entry if it changed,
     *     or empty if it was deleted
     */
    public CompletableFuture<Optional<KeyValue>> refreshAsync(KeyValue known, CallOption... options) {
        return calls.start(KeyCalls.refresh(known, resolve(options)));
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
    public PutResult put(String key, String value, CallOption... options) {
        return calls.await(putCall("put", Key.of(key), utf8(value), Precondition.NONE, options));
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
    public PutResult put(Key key, byte[] value, CallOption... options) {
        return calls.await(putCall("put", key, copy(value), Precondition.NONE, options));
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
    public PutResult put(String key, byte[] value, CallOption... options) {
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
    public PutResult put(Key key, String value, CallOption... options) {
        return calls.await(putCall("put", key, utf8(value), Precondition.NONE, options));
    }

    /**
     * Asynchronous version of {@link #put(String, String, CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's new version and revisions
     */
    public CompletableFuture<PutResult> putAsync(String key, String value, CallOption... options) {
        return calls.start(putCall("put", Key.of(key), utf8(value), Precondition.NONE, options));
    }

    /**
     * Asynchronous version of {@link #put(Key, byte[], CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's new version and revisions
     */
    public CompletableFuture<PutResult> putAsync(Key key, byte[] value, CallOption... options) {
        return calls.start(putCall("put", key, copy(value), Precondition.NONE, options));
    }

    /**
     * Asynchronous version of {@link #put(String, byte[], CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's new version and revisions
     */
    public CompletableFuture<PutResult> putAsync(String key, byte[] value, CallOption... options) {
        return putAsync(Key.of(key), value, options);
    }

    /**
     * Asynchronous version of {@link #put(Key, String, CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's new version and revisions
     */
    public CompletableFuture<PutResult> putAsync(Key key, String value, CallOption... options) {
        return calls.start(putCall("put", key, utf8(value), Precondition.NONE, options));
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
    public PutResult create(String key, String value, CallOption... options) {
        return calls.await(putCall("create", Key.of(key), utf8(value), Precondition.ABSENT, options));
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
    public PutResult create(Key key, byte[] value, CallOption... options) {
        return calls.await(putCall("create", key, copy(value), Precondition.ABSENT, options));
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
    public PutResult create(String key, byte[] value, CallOption... options) {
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
    public PutResult create(Key key, String value, CallOption... options) {
        return calls.await(putCall("create", key, utf8(value), Precondition.ABSENT, options));
    }

    /**
     * Asynchronous version of {@link #create(String, String, CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's version and revisions
     */
    public CompletableFuture<PutResult> createAsync(String key, String value, CallOption... options) {
        return calls.start(putCall("create", Key.of(key), utf8(value), Precondition.ABSENT, options));
    }

    /**
     * Asynchronous version of {@link #create(Key, byte[], CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's version and revisions
     */
    public CompletableFuture<PutResult> createAsync(Key key, byte[] value, CallOption... options) {
        return calls.start(putCall("create", key, copy(value), Precondition.ABSENT, options));
    }

    /**
     * Asynchronous version of {@link #create(String, byte[], CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's version and revisions
     */
    public CompletableFuture<PutResult> createAsync(String key, byte[] value, CallOption... options) {
        return createAsync(Key.of(key), value, options);
    }

    /**
     * Asynchronous version of {@link #create(Key, String, CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's version and revisions
     */
    public CompletableFuture<PutResult> createAsync(Key key, String value, CallOption... options) {
        return calls.start(putCall("create", key, utf8(value), Precondition.ABSENT, options));
    }

    /**
     * Overwrites a key if it exists.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return the key's new version and revisions
     * @throws PreconditionFailedException if the key does not exist
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public PutResult update(String key, String value, CallOption... options) {
        return calls.await(putCall("update", Key.of(key), utf8(value), Precondition.PRESENT, options));
    }

    /**
     * Overwrites a key if it exists.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return the key's new version and revisions
     * @throws PreconditionFailedException if the key does not exist
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public PutResult update(Key key, byte[] value, CallOption... options) {
        return calls.await(putCall("update", key, copy(value), Precondition.PRESENT, options));
    }

    /**
     * Overwrites a key if it exists.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return the key's new version and revisions
     * @throws PreconditionFailedException if the key does not exist
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public PutResult update(String key, byte[] value, CallOption... options) {
        return update(Key.of(key), value, options);
    }

    /**
     * Overwrites a key if it exists.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return the key's new version and revisions
     * @throws PreconditionFailedException if the key does not exist
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public PutResult update(Key key, String value, CallOption... options) {
        return calls.await(putCall("update", key, utf8(value), Precondition.PRESENT, options));
    }

    /**
     * Replaces a key's value with a function of it, atomically. The call reads the key, applies the function, and writes
     * the result if the key is still unchanged. Otherwise it pauses for up to 100 ms, and starts again.
     *
     * <pre>{@code
     * client.update("members", old -> old.map(list -> list + ",ada").orElse("ada"));
     * }</pre>
     *
     * <ul>
     *   <li>The function runs on the calling thread, possibly several times, so it should have no side effects. At most one
     *       of its results is written. It must not return null. To write nothing, throw an exception, which reaches the caller.
     *   <li>The deadline applies to the whole call. If other writers win until then, the code is {@code deadline}. Reads are
     *       always linearizable.
     *   <li>Unlike {@code put}, the call keeps the key's lease or TTL, unless an option sets another. A key that it creates
     *       without such an option is permanent. With {@link CallOption#keepLease}, it creates no key, and throws a
     *       {@link PreconditionFailedException} instead.
     *   <li>A {@linkplain CallOption#fence(Held) fencing token} guards the write.
     * </ul>
     *
     * @param key the key
     * @param function computes the new value from the current one, which is empty if the key does not exist
     * @param options overrides of the client's defaults for this call
     * @return the written value and its metadata
     * @throws IllegalArgumentException if an option is an {@linkplain CallOption#idempotencyKey idempotency key}
     * @throws UndecodableException if the current value is not UTF-8; use {@link #typed} for other values
     * @throws NotAppliedException if no write was applied
     * @throws UnknownOutcomeException if the function's last result may have been written
     */
    public KeyValue update(String key, Function<Optional<String>, String> function, CallOption... options) {
        return update(Key.of(key), function, options);
    }

    /**
     * Replaces a key's value with a function of it, atomically.
     *
     * @param key the key
     * @param function computes the new value from the current one, which is empty if the key does not exist
     * @param options overrides of the client's defaults for this call
     * @return the written value and its metadata
     * @throws NotAppliedException if no write was applied
     * @throws UnknownOutcomeException if the function's last result may have been written
     * @see #update(String, Function, CallOption...)
     */
    public KeyValue update(Key key, Function<Optional<String>, String> function, CallOption... options) {
        return typed(Codec.text()).update(key, function, options).raw();
    }

    /**
     * Asynchronous version of {@link #update(String, String, CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's new version and revisions
     */
    public CompletableFuture<PutResult> updateAsync(String key, String value, CallOption... options) {
        return calls.start(putCall("update", Key.of(key), utf8(value), Precondition.PRESENT, options));
    }

    /**
     * Asynchronous version of {@link #update(Key, byte[], CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's new version and revisions
     */
    public CompletableFuture<PutResult> updateAsync(Key key, byte[] value, CallOption... options) {
        return calls.start(putCall("update", key, copy(value), Precondition.PRESENT, options));
    }

    /**
     * Asynchronous version of {@link #update(String, byte[], CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's new version and revisions
     */
    public CompletableFuture<PutResult> updateAsync(String key, byte[] value, CallOption... options) {
        return updateAsync(Key.of(key), value, options);
    }

    /**
     * Asynchronous version of {@link #update(Key, String, CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's new version and revisions
     */
    public CompletableFuture<PutResult> updateAsync(Key key, String value, CallOption... options) {
        return calls.start(putCall("update", key, utf8(value), Precondition.PRESENT, options));
    }

    /**
     * Overwrites a key if it was last modified at the given revision.
     *
     * @param key the key
     * @param value the value
     * @param modRevision the expected {@link KeyValue#modRevision}, at least 1
     * @param options overrides of the client's defaults for this call
     * @return the key's new version and revisions
     * @throws PreconditionFailedException if the key was modified or deleted
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public PutResult compareAndSet(String key, String value, long modRevision, CallOption... options) {
        return calls.await(putCall("compareAndSet", Key.of(key), utf8(value), Precondition.at(modRevision), options));
    }

    /**
     * Overwrites a key if it was last modified at the given revision.
     *
     * @param key the key
     * @param value the value
     * @param modRevision the expected {@link KeyValue#modRevision}, at least 1
     * @param options overrides of the client's defaults for this call
     * @return the key's new version and revisions
     * @throws PreconditionFailedException if the key was modified or deleted
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public PutResult compareAndSet(Key key, byte[] value, long modRevision, CallOption... options) {
        return calls.await(putCall("compareAndSet", key, copy(value), Precondition.at(modRevision), options));
    }

    /**
     * Overwrites a key if it was last modified at the given revision.
     *
     * @param key the key
     * @param value the value
     * @param modRevision the expected {@link KeyValue#modRevision}, at least 1
     * @param options overrides of the client's defaults for this call
     * @return the key's new version and revisions
     * @throws PreconditionFailedException if the key was modified or deleted
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public PutResult compareAndSet(String key, byte[] value, long modRevision, CallOption... options) {
        return compareAndSet(Key.of(key), value, modRevision, options);
    }

    /**
     * Overwrites a key if it was last modified at the given revision.
     *
     * @param key the key
     * @param value the value
     * @param modRevision the expected {@link KeyValue#modRevision}, at least 1
     * @param options overrides of the client's defaults for this call
     * @return the key's new version and revisions
     * @throws PreconditionFailedException if the key was modified or deleted
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public PutResult compareAndSet(Key key, String value, long modRevision, CallOption... options) {
        return calls.await(putCall("compareAndSet", key, utf8(value), Precondition.at(modRevision), options));
    }

    /**
     * Asynchronous version of {@link #compareAndSet(String, String, long, CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param modRevision the expected {@link KeyValue#modRevision}, at least 1
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's new version and revisions
     */
    public CompletableFuture<PutResult> compareAndSetAsync(
            String key, String value, long modRevision, CallOption... options) {
        return calls.start(putCall("compareAndSet", Key.of(key), utf8(value), Precondition.at(modRevision), options));
    }

    /**
     * Asynchronous version of {@link #compareAndSet(Key, byte[], long, CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param modRevision the expected {@link KeyValue#modRevision}, at least 1
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's new version and revisions
     */
    public CompletableFuture<PutResult> compareAndSetAsync(
            Key key, byte[] value, long modRevision, CallOption... options) {
        return calls.start(putCall("compareAndSet", key, copy(value), Precondition.at(modRevision), options));
    }

    /**
     * Asynchronous version of {@link #compareAndSet(String, byte[], long, CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param modRevision the expected {@link KeyValue#modRevision}, at least 1
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's new version and revisions
     */
    public CompletableFuture<PutResult> compareAndSetAsync(
            String key, byte[] value, long modRevision, CallOption... options) {
        return compareAndSetAsync(Key.of(key), value, modRevision, options);
    }

    /**
     * Asynchronous version of {@link #compareAndSet(Key, String, long, CallOption...)}.
     *
     * @param key the key
     * @param value the value
     * @param modRevision the expected {@link KeyValue#modRevision}, at least 1
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the key's new version and revisions
     */
    public CompletableFuture<PutResult> compareAndSetAsync(
            Key key, String value, long modRevision, CallOption... options) {
        return calls.start(putCall("compareAndSet", key, utf8(value), Precondition.at(modRevision), options));
    }

    /**
     * Deletes a key.
     *
     * @param key the key
     * @param options overrides of the client's defaults for this call
     * @return whether the key existed
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public boolean delete(String key, CallOption... options) {
        return delete(Key.of(key), options);
    }

    /**
     * Deletes a key.
     *
     * @param key the key
     * @param options overrides of the client's defaults for this call
     * @return whether the key existed
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public boolean delete(Key key, CallOption... options) {
        return calls.await(deleteCall("delete", key, Precondition.NONE, options));
    }

    /**
     * Asynchronous version of {@link #delete(String, CallOption...)}.
     *
     * @param key the key
     * @param options overrides of the client's defaults for this call
     * @return a future that reports whether the key existed
     */
    public CompletableFuture<Boolean> deleteAsync(String key, CallOption... options) {
        return deleteAsync(Key.of(key), options);
    }

    /**
     * Asynchronous version of {@link #delete(Key, CallOption...)}.
     *
     * @param key the key
     * @param options overrides of the client's defaults for this call
     * @return a future that reports whether the key existed
     */
    public CompletableFuture<Boolean> deleteAsync(Key key, CallOption... options) {
        return calls.start(deleteCall("delete", key, Precondition.NONE, options));
    }

    /**
     * Deletes a key if it was last modified at the given revision.
     *
     * @param key the key
     * @param modRevision the expected {@link KeyValue#modRevision}, at least 1
     * @param options overrides of the client's defaults for this call
     * @throws PreconditionFailedException if the key was modified or deleted
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public void deleteIf(String key, long modRevision, CallOption... options) {
        deleteIf(Key.of(key), modRevision, options);
    }

    /**
     * Deletes a key if it was last modified at the given revision.
     *
     * @param key the key
     * @param modRevision the expected {@link KeyValue#modRevision}, at least 1
     * @param options overrides of the client's defaults for this call
     * @throws PreconditionFailedException if the key was modified or deleted
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public void deleteIf(Key key, long modRevision, CallOption... options) {
        calls.await(deleteCall("deleteIf", key, Precondition.at(modRevision), options));
    }

    /**
     * Asynchronous version of {@link #deleteIf(String, long, CallOption...)}.
     *
     * @param key the key
     * @param modRevision the expected {@link KeyValue#modRevision}, at least 1
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with true once the key is deleted
     */
    public CompletableFuture<Boolean> deleteIfAsync(String key, long modRevision, CallOption... options) {
        return deleteIfAsync(Key.of(key), modRevision, options);
    }

    /**
     * Asynchronous version of {@link #deleteIf(Key, long, CallOption...)}.
     *
     * @param key the key
     * @param modRevision the expected {@link KeyValue#modRevision}, at least 1
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with true once the key is deleted
     */
    public CompletableFuture<Boolean> deleteIfAsync(Key key, long modRevision, CallOption... options) {
        return calls.start(deleteCall("deleteIf", key, Precondition.at(modRevision), options));
    }

    /**
     * Atomically deletes all keys with a prefix. The call fails with the code {@code too_large} if the number of keys
     * exceeds the server's limit of 10,000, or if history is on and they have more than 16 MiB, which would discard it.
     * The command {@code balsa del --prefix PREFIX --non-atomic} has no limit.
     *
     * @param prefix the key prefix
     * @param options overrides of the client's defaults for this call
     * @return the number of deleted keys
     * @throws IllegalArgumentException if the prefix is empty
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public long deletePrefix(String prefix, CallOption... options) {
        return deletePrefix(prefix(prefix), options);
    }

    /**
     * Atomically deletes all keys with a prefix.
     *
     * @param prefix the key prefix
     * @param options overrides of the client's defaults for this call
     * @return the number of deleted keys
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     * @see #deletePrefix(String, CallOption...)
     */
    public long deletePrefix(Key prefix, CallOption... options) {
        return calls.await(KeyCalls.deletePrefix(prefix, resolve(options)));
    }

    /**
     * Asynchronous version of {@link #deletePrefix(String, CallOption...)}.
     *
     * @param prefix the key prefix
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the number of deleted keys
     */
    public CompletableFuture<Long> deletePrefixAsync(String prefix, CallOption... options) {
        return deletePrefixAsync(prefix(prefix), options);
    }

    /**
     * Asynchronous version of {@link #deletePrefix(Key, CallOption...)}.
     *
     * @param prefix the key prefix
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the number of deleted keys
     */
    public CompletableFuture<Long> deletePrefixAsync(Key prefix, CallOption... options) {
        return calls.start(KeyCalls.deletePrefix(prefix, resolve(options)));
    }

    /**
     * Executes a transaction atomically. The client retries until the deadline, and the
     * transaction is applied at most once. A false condition does not cause an exception: check
     * {@link TxnResult#succeeded}.
     *
     * @param txn the transaction
     * @param options overrides of the client's defaults for this call
     * @return the results of the executed branch
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public TxnResult commit(Txn txn, CallOption... options) {
        return calls.await(commitCall(txn, options));
    }

    /**
     * Asynchronous version of {@link #commit(Txn, CallOption...)}.
     *
     * @param txn the transaction
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the results of the executed branch
     */
    public CompletableFuture<TxnResult> commitAsync(Txn txn, CallOption... options) {
        return calls.start(commitCall(txn, options));
    }

    /**
     * Stores a value under a new sequential key. The key is the prefix followed by the revision as 20 digits, so keys
     * sort in creation order. Like {@link #commit}, an append is applied at most once.
     *
     * @param prefix the key prefix
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return the new key and its revision
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public AppendResult append(String prefix, String value, CallOption... options) {
        return calls.await(TxnCalls.append(prefix(prefix), utf8(value), resolve(options)));
    }

    /**
     * Stores a value under a new sequential key.
     *
     * @param prefix the key prefix
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return the new key and its revision
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     * @see #append(String, String, CallOption...)
     */
    public AppendResult append(Key prefix, byte[] value, CallOption... options) {
        return calls.await(TxnCalls.append(prefix, copy(value), resolve(options)));
    }

    /**
     * Stores a value under a new sequential key.
     *
     * @param prefix the key prefix
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return the new key and its revision
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     * @see #append(String, String, CallOption...)
     */
    public AppendResult append(String prefix, byte[] value, CallOption... options) {
        return append(prefix(prefix), value, options);
    }

    /**
     * Stores a value under a new sequential key.
     *
     * @param prefix the key prefix
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return the new key and its revision
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     * @see #append(String, String, CallOption...)
     */
    public AppendResult append(Key prefix, String value, CallOption... options) {
        return calls.await(TxnCalls.append(prefix, utf8(value), resolve(options)));
    }

    /**
     * Asynchronous version of {@link #append(String, String, CallOption...)}.
     *
     * @param prefix the key prefix
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the new key and its revision
     */
    public CompletableFuture<AppendResult> appendAsync(String prefix, String value, CallOption... options) {
        return calls.start(TxnCalls.append(prefix(prefix), utf8(value), resolve(options)));
    }

    /**
     * Asynchronous version of {@link #append(Key, byte[], CallOption...)}.
     *
     * @param prefix the key prefix
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the new key and its revision
     */
    public CompletableFuture<AppendResult> appendAsync(Key prefix, byte[] value, CallOption... options) {
        return calls.start(TxnCalls.append(prefix, copy(value), resolve(options)));
    }

    /**
     * Asynchronous version of {@link #append(String, byte[], CallOption...)}.
     *
     * @param prefix the key prefix
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the new key and its revision
     */
    public CompletableFuture<AppendResult> appendAsync(String prefix, byte[] value, CallOption... options) {
        return appendAsync(prefix(prefix), value, options);
    }

    /**
     * Asynchronous version of {@link #append(Key, String, CallOption...)}.
     *
     * @param prefix the key prefix
     * @param value the value
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the new key and its revision
     */
    public CompletableFuture<AppendResult> appendAsync(Key prefix, String value, CallOption... options) {
        return calls.start(TxnCalls.append(prefix, utf8(value), resolve(options)));
    }

    /**
     * Reads one page of keys.
     *
     * @param query the keys to select
     * @param options overrides of the client's defaults for this call
     * @return the page, with a cursor if more keys follow
     * @throws NotAppliedException if the request fails
     */
    public Page listPage(ListQuery query, CallOption... options) {
        return calls.await(KeyCalls.page(query, resolve(options)));
    }

    /**
     * Asynchronous version of {@link #listPage(ListQuery, CallOption...)}.
     *
     * @param query the keys to select
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the page, with a cursor if more keys follow
     */
    public CompletableFuture<Page> listPageAsync(ListQuery query, CallOption... options) {
        return calls.start(KeyCalls.page(query, resolve(options)));
    }

    /**
     * Lists keys as they were at one revision, so that the result never shows a part of a transaction. The call reads all
     * entries into memory, in several requests of which each has its own deadline. To process only some of the entries,
     * or more than fit into memory, use {@link #listPage}, {@link #scan} or {@link History#pin}.
     *
     * @param query the keys to select
     * @param options overrides of the client's defaults for this call
     * @return a stream of the matching entries
     * @throws NotAppliedException if a request fails; with the code {@code listing_too_large} if the entries need more
     *     than a quarter of the heap, or {@code listing_too_busy} if they change faster than they can be read
     */
    public Stream<KeyValue> list(ListQuery query, CallOption... options) {
        return new ConsistentListing(calls, query, resolve(options), null, ConsistentListing.defaultBytesMax())
                .read()
                .entries();
    }

    /**
     * Like {@link #list}, but also returns the revision, and keeps the pages in a collection of your choice, such as one
     * that is backed by a file. Only the keys that change during the call count toward the limit on memory.
     *
     * @param query the keys to select
     * @param buffer a collection that iterates in insertion order. The call clears it, and the result reads from it; its
     *     own content need not be of one revision
     * @param options overrides of the client's defaults for this call
     * @return the matching entries and their revision
     * @throws NotAppliedException as for {@link #list}
     */
    public Listing listWithBuffer(ListQuery query, Collection<KeyValue> buffer, CallOption... options) {
        Objects.requireNonNull(buffer, "buffer is null");
        return new ConsistentListing(calls, query, resolve(options), buffer, ConsistentListing.defaultBytesMax())
                .read();
    }

    /**
     * Scans keys, fetching further pages as the stream is consumed. Unlike {@link #list}, it has no limit, but <b>is not
     * a snapshot</b>: a transaction may appear in part. A key that exists throughout appears exactly once, in its old or
     * new state.
     *
     * @param query the keys to select
     * @param options overrides of the client's defaults for this call
     * @return a stream of the matching entries
     * @throws NotAppliedException if a page cannot be read; consuming the stream can also throw it, with the code
     *     {@code cluster_replaced} if the first page came from a cluster that has since been replaced
     */
    public Stream<KeyValue> scan(ListQuery query, CallOption... options) {
        ReadSeries pages = new ReadSeries(calls);
        return KeyCalls.allPages(query, resolve(options), next -> pages.await(KeyCalls.page(next, resolve(options))));
    }

    /**
     * Counts the keys in the query's prefix or range. The other settings of the query are ignored.
     *
     * @param query the keys to select
     * @param options overrides of the client's defaults for this call
     * @return the number of keys
     * @throws NotAppliedException if the request fails
     */
    public KeyCount count(ListQuery query, CallOption... options) {
        return calls.await(KeyCalls.count(query, resolve(options)));
    }

    /**
     * Asynchronous version of {@link #count(ListQuery, CallOption...)}.
     *
     * @param query the keys to select
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the number of keys
     */
    public CompletableFuture<KeyCount> countAsync(ListQuery query, CallOption... options) {
        return calls.start(KeyCalls.count(query, resolve(options)));
    }

    /**
     * Returns an atomic counter that is stored under a key. This method sends no request.
     *
     * @param key the key
     * @return the counter
     */
    public Counter counter(String key) {
        return counter(Key.of(key));
    }

    /**
     * Returns an atomic counter that is stored under a key.
     *
     * @param key the key
     * @return the counter
     * @see #counter(String)
     */
    public Counter counter(Key key) {
        return new Counter(this, key);
    }

    /**
     * Returns a view of the store that converts values to and from objects. This method sends no request.
     *
     * @param <T> the type of the values
     * @param codec the codec for the values
     * @return the typed view
     */
    public <T> TypedKeys<T> typed(Codec<T> codec) {
        return new TypedKeys<>(this, codec);
    }

    /**
     * Watches keys for changes. The listener receives each revision once, complete and in order.
     *
     * <p>The watch runs until it is closed, the client is closed, or it {@linkplain Watch#failed fails}. After a connection
     * failure, it resumes on another server. If the missed changes are no longer available, the listener gets the net
     * changes, or a call of its own {@link WatchListener#reset} method.
     *
     * <p>The watch sees every write made after this method returns. To guarantee this, the method waits until a server
     * has started the watch, unless {@link Watched#from} sets the starting point. The wait ends early if the client's
     * deadline has passed, the thread is interrupted, or it is the client's I/O or timer thread. The method then throws,
     * unless the watch has {@link Watched#initial} or the listener has its own {@code reset} method. Such a watch starts in
     * the background instead, also as soon as all servers have failed, and begins with the listing or {@code reset(0)}.
     *
     * <p>To keep a copy of the keys and react to its changes, use {@link CachedPrefix#onChange} instead.
     *
     * @param what the keys to watch, and the starting point
     * @param listener the listener to notify
     * @return the watch, which the caller must close
     * @throws NotAppliedException if the client is closed, or the watch could not start
     */
    public Watch watch(Watched what, WatchListener listener) {
        return parts.watches()
                .openAndWait(request(what), listener, calls.defaults().deadline(), !calls.mustNotBlock());
    }

    /**
     * Starts a watch without blocking. Cancelling the future closes the watch.
     *
     * @param what the keys to watch, and the starting point
     * @param listener the listener to notify
     * @return a future that completes when {@link #watch} would return or throw
     */
    public CompletableFuture<Watch> watchAsync(Watched what, WatchListener listener) {
        return parts.watches()
                .openAsync(request(what), listener, calls.defaults().deadline());
    }

    /**
     * Loads all keys with a prefix into an in-memory cache. A watch keeps the cache up to date until it is closed.
     *
     * @param prefix the key prefix
     * @param options overrides of the client's defaults for this call
     * @return the loaded cache, which the caller must close
     * @throws NotAppliedException if access is denied or the keys cannot be loaded within the deadline
     */
    public CachedPrefix cached(String prefix, CallOption... options) {
        return calls.await("cached", () -> cachedAsync(prefix, options));
    }

    /**
     * Loads all keys with a prefix into an in-memory cache.
     *
     * @param prefix the key prefix
     * @param options overrides of the client's defaults for this call
     * @return the loaded cache, which the caller must close
     * @throws NotAppliedException if access is denied or the keys cannot be loaded within the deadline
     * @see #cached(String, CallOption...)
     */
    public CachedPrefix cached(Key prefix, CallOption... options) {
        return calls.await("cached", () -> cachedAsync(prefix, options));
    }

    /**
     * Asynchronous version of {@link #cached(String, CallOption...)}.
     *
     * @param prefix the key prefix
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the loaded cache, which the caller must close
     */
    public CompletableFuture<CachedPrefix> cachedAsync(String prefix, CallOption... options) {
        return cachedAsync(Watched.prefix(prefix), options);
    }

    /**
     * Asynchronous version of {@link #cached(Key, CallOption...)}.
     *
     * @param prefix the key prefix
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the loaded cache, which the caller must close
     */
    public CompletableFuture<CachedPrefix> cachedAsync(Key prefix, CallOption... options) {
        return cachedAsync(Watched.prefix(prefix), options);
    }

    private CompletableFuture<CachedPrefix> cachedAsync(Watched prefix, CallOption... options) {
        return PrefixCache.open(
                parts.watches(), prefix.request, resolve(options).deadline(), PrefixCache.View.NONE, CachedPrefix::new);
    }

    /**
     * Creates a lease and renews it until it is closed. Use {@link CallOption#lease(Lease)} to attach keys to it. The
     * lease is lost if no renewal succeeds for two thirds of the TTL. The deadline of this call is at most half of the
     * TTL.
     *
     * @param ttl the time to live (TTL) after each renewal, from 1 second to 365 days
     * @param options overrides of the client's defaults for this call
     * @return the lease, which the caller must close
     * @throws IllegalArgumentException if the TTL is out of range
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public Lease lease(Duration ttl, CallOption... options) {
        return parts.leases().grant(ttl, resolve(options));
    }

    /**
     * Asynchronous version of {@link #lease(Duration, CallOption...)}.
     *
     * @param ttl the time to live (TTL) after each renewal, from 1 second to 365 days
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the lease, which the caller must close
     */
    public CompletableFuture<Lease> leaseAsync(Duration ttl, CallOption... options) {
        return parts.leases().grantAsync(ttl, resolve(options));
    }

    /**
     * Starts renewing an existing lease, which another client may have created.
     *
     * @param lease the lease ID
     * @param options overrides of the client's defaults for this call
     * @return a handle that revokes the lease when it is closed
     * @throws NotAppliedException if the request fails; the code is {@code lease_not_found} if the lease no longer
     *     exists
     */
    public Lease keepAlive(long lease, CallOption... options) {
        return parts.leases().adopt(lease, resolve(options));
    }

    /**
     * Asynchronous version of {@link #keepAlive(long, CallOption...)}.
     *
     * @param lease the lease ID
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with a handle that revokes the lease when it is closed
     */
    public CompletableFuture<Lease> keepAliveAsync(long lease, CallOption... options) {
        return parts.leases().adoptAsync(lease, resolve(options));
    }

    /**
     * Reads the state of a lease.
     *
     * @param lease the lease ID
     * @param options overrides of the client's defaults for this call
     * @return the TTL, the remaining time and the number of attached keys
     * @throws NotAppliedException if the request fails; the code is {@code lease_not_found} if the lease no longer
     *     exists
     */
    public LeaseInfo leaseInfo(long lease, CallOption... options) {
        return calls.await(LeaseCalls.info(lease, resolve(options)));
    }

    /**
     * Asynchronous version of {@link #leaseInfo(long, CallOption...)}.
     *
     * @param lease the lease ID
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the TTL, the remaining time and the number of attached keys
     */
    public CompletableFuture<LeaseInfo> leaseInfoAsync(long lease, CallOption... options) {
        return calls.start(LeaseCalls.info(lease, resolve(options)));
    }

    /**
     * Lists leases, including those of locks and of keys with a TTL. Only operators see other users' leases.
     *
     * @param cursor null for the first page, or the previous page's {@link LeasePage#cursor}
     * @param options overrides of the client's defaults for this call
     * @return a page of up to 1,000 leases
     * @throws NotAppliedException if the request fails
     */
    public LeasePage listLeases(@Nullable String cursor, CallOption... options) {
        return calls.await(LeaseCalls.list(cursor, resolve(options)));
    }

    /**
     * Asynchronous version of {@link #listLeases(String, CallOption...)}.
     *
     * @param cursor null for the first page, or the previous page's {@link LeasePage#cursor}
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with a page of up to 1,000 leases
     */
    public CompletableFuture<LeasePage> listLeasesAsync(@Nullable String cursor, CallOption... options) {
        return calls.start(LeaseCalls.list(cursor, resolve(options)));
    }

    /**
     * Revokes a lease and deletes its keys.
     *
     * @param lease the lease ID
     * @param options overrides of the client's defaults for this call
     * @return the number of deleted keys
     * @throws NotAppliedException if the request fails; the code is {@code lease_not_found} if the lease no longer
     *     exists
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public long endLease(long lease, CallOption... options) {
        long deleted = calls.await(LeaseCalls.revoke(lease, resolve(options)));
        parts.leases().revoked(lease);
        return deleted;
    }

    /**
     * Asynchronous version of {@link #endLease(long, CallOption...)}.
     *
     * @param lease the lease ID
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the number of deleted keys
     */
    public CompletableFuture<Long> endLeaseAsync(long lease, CallOption... options) {
        return calls.start(LeaseCalls.revoke(lease, resolve(options)));
    }

    /**
     * Returns a distributed lock without acquiring it.
     *
     * @param name the lock name
     * @return the lock
     */
    public DistributedLock lock(String name) {
        return new DistributedLock(
                parts,
                new LockSpec(
                        Key.of(Objects.requireNonNull(name, "name is null")).toString()));
    }

    /**
     * Returns several locks that are acquired together, without acquiring them.
     *
     * @param names the lock names, in any order; duplicates are ignored
     * @return the locks
     * @throws IllegalArgumentException if there is no name
     */
    public MultiLock multiLock(String... names) {
        return multiLock(Arrays.asList(Objects.requireNonNull(names, "names is null")));
    }

    /**
     * Returns several locks that are acquired together, without acquiring them.
     *
     * @param names the lock names, in any order; duplicates are ignored
     * @return the locks
     * @throws IllegalArgumentException if there is no name
     */
    public MultiLock multiLock(Collection<String> names) {
        if (Objects.requireNonNull(names, "names is null").isEmpty()) {
            throw new IllegalArgumentException("at least one lock name is required");
        }
        return new MultiLock(
                parts,
                names.stream()
                        .distinct()
                        .map(this::lock)
                        .sorted(Comparator.comparing(DistributedLock::name))
                        .toList());
    }

    /**
     * Lists the locks that are currently held. Each page of 1,000 is a separate call with its own deadline, so a longer
     * list is not a snapshot. It includes every lock that stays held meanwhile.
     *
     * @param prefix the prefix of the lock names, or an empty string for all locks
     * @param options overrides of the client's defaults for this call
     * @return the holders of all these locks, sorted by lock name
     * @throws NotAppliedException if the request fails
     */
    public List<Holder> locks(String prefix, CallOption... options) {
        CallOptions resolved = resolve(options);
        return LockCalls.allHolders(cursor -> calls.await(LockCalls.holders(prefix, cursor, resolved)));
    }

    /**
     * Reports who holds each lock with a prefix, and then every change of a holder, in order. It starts in the background,
     * and uses one connection for any number of locks. After an outage, it may skip holders that have come and gone.
     *
     * @param prefix the prefix of the lock names, or an empty string for all locks
     * @param listener first receives all held locks by name, even if there are none. Each later call has the locks that have
     *     changed, with an empty holder for one that has become free. It may block
     * @return the watch, which the caller must close
     * @throws NotAppliedException if the client is closed
     */
    public Watch watchLocks(String prefix, Consumer<Map<String, Optional<LockOwner>>> listener) {
        return OwnersWatch.open(parts, prefix, listener);
    }

    /**
     * Asynchronous version of {@link #locks(String, CallOption...)}.
     *
     * @param prefix the prefix of the lock names, or an empty string for all locks
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the holders of all these locks, sorted by lock name
     */
    public CompletableFuture<List<Holder>> locksAsync(String prefix, CallOption... options) {
        CallOptions resolved = resolve(options);
        return LockCalls.allHoldersAsync(cursor -> calls.start(LockCalls.holders(prefix, cursor, resolved)));
    }

    /**
     * Lists the locks that are currently held, each with up to 10 waiters. {@link DistributedLock#info} returns more.
     *
     * @param prefix the prefix of the lock names, or an empty string for all locks
     * @param cursor null for the first page, or the previous page's {@link LockPage#cursor}
     * @param options overrides of the client's defaults for this call
     * @return a page of up to 100 locks
     * @throws NotAppliedException if the request fails
     */
    public LockPage listLocks(String prefix, @Nullable String cursor, CallOption... options) {
        return calls.await(LockCalls.list(prefix, cursor, resolve(options)));
    }

    /**
     * Asynchronous version of {@link #listLocks(String, String, CallOption...)}.
     *
     * @param prefix the prefix of the lock names, or an empty string for all locks
     * @param cursor null for the first page, or the previous page's {@link LockPage#cursor}
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with a page of up to 100 locks
     */
    public CompletableFuture<LockPage> listLocksAsync(String prefix, @Nullable String cursor, CallOption... options) {
        return calls.start(LockCalls.list(prefix, cursor, resolve(options)));
    }

    /**
     * Returns a fair distributed read-write lock without acquiring it.
     *
     * @param name the name, which is independent of the names of {@linkplain #lock exclusive locks}
     * @return the lock
     */
    public DistributedReadWriteLock readWriteLock(String name) {
        return new DistributedReadWriteLock(new ReadWriteQueue(parts, name));
    }

    /**
     * Returns a distributed semaphore with the given number of permits. This method sends no request.
     *
     * @param name the semaphore name
     * @param permits the number of permits, which must be the same for all clients
     * @return the semaphore
     * @throws IllegalArgumentException if the number of permits is less than 1
     */
    public Semaphore semaphore(String name, int permits) {
        return new Semaphore(new SemaphoreQueue(parts, name, permits, Leases.DEFAULT_TTL));
    }

    /**
     * Returns a distributed barrier for the given number of parties. This method sends no request.
     *
     * @param name the barrier name
     * @param parties the number of parties, which must be the same for all clients
     * @return the barrier
     * @throws IllegalArgumentException if the number of parties is not between 1 and 100
     */
    public Barrier barrier(String name, int parties) {
        return new Barrier(parts, name, parties);
    }

    /**
     * Keeps a key present until the registration or this client is closed, with a TTL of 15 seconds. This method does not
     * wait for the first write; see {@link Registration#isConfirmed}.
     *
     * @param key the key, which needs the permissions {@code write} and {@code watch}
     * @param value the value, such as this process's address
     * @return the registration; close it to remove the key
     * @throws NotAppliedException if the client is closed
     */
    public Registration register(String key, String value) {
        return register(key, value, Leases.DEFAULT_TTL);
    }

    /**
     * Like {@link #register(String, String)}, with another TTL.
     *
     * @param key the key
     * @param value the value
     * @param ttl how long the key outlives a process that has died, from 1 second to 365 days
     * @return the registration; close it to remove the key
     * @throws IllegalArgumentException if the TTL is out of range
     * @throws NotAppliedException if the client is closed
     */
    public Registration register(String key, String value, Duration ttl) {
        return new Registration(new RegisteredKey(parts, Key.of(key), utf8(value), ttl));
    }

    /**
     * Joins a leader election as a candidate.
     *
     * @param name the election name, which is also the name of the underlying lock
     * @param value the value to publish while this process is the leader, such as its address
     * @param work the task to run while this process is the leader
     * @return the election; close it to resign and leave
     * @throws NotAppliedException if the client is closed
     */
    public LeaderElection elect(String name, String value, Leadership work) {
        return lock(name).value(value).elect(work);
    }

    /**
     * Takes part in a leader election for as long as a health check passes.
     *
     * @param name the election name, which is also the name of the underlying lock
     * @param value the value to publish while this process is the leader, such as its address
     * @param check the condition for becoming and remaining the leader
     * @param work the task to run while this process is the leader
     * @return the election; close it to resign and leave
     * @throws NotAppliedException if the client is closed
     */
    public LeaderElection elect(String name, String value, HealthCheck check, Leadership work) {
        return lock(name).value(value).elect(check, work);
    }

    /**
     * Returns the partitions that a group of workers shares. This method sends no request.
     *
     * @param group the group's name, of up to 200 bytes and without a slash
     * @param count the number of partitions, which must be the same for all workers
     * @return the partitions
     * @throws IllegalArgumentException if the name is invalid, or the number is not between 1 and 16,384
     */
    public Partitions partitions(String group, int count) {
        return new Partitions(parts, Objects.requireNonNull(group, "group is null"), count);
    }

    /**
     * Reads the cluster's members, leader and health.
     *
     * @param options overrides of the client's defaults for this call
     * @return the status as reported by one server
     * @throws NotAppliedException if the request fails
     */
    public ClusterStatus cluster(CallOption... options) {
        return calls.await(MemberCalls.cluster(resolve(options)));
    }

    /**
     * Asynchronous version of {@link #cluster(CallOption...)}.
     *
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the status as reported by one server
     */
    public CompletableFuture<ClusterStatus> clusterAsync(CallOption... options) {
        return calls.start(MemberCalls.cluster(resolve(options)));
    }

    /**
     * Reads the recent Raft elections from all reachable servers.
     *
     * @param limit the maximum number of elections, up to 1,000
     * @param options overrides of the client's defaults for this call
     * @return the election history, newest first
     * @throws NotAppliedException if the request fails
     */
    public Elections elections(int limit, CallOption... options) {
        return calls.await(RaftElectionCalls.last(limit, resolve(options)));
    }

    /**
     * Asynchronous version of {@link #elections(int, CallOption...)}.
     *
     * @param limit the maximum number of elections, up to 1,000
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the election history, newest first
     */
    public CompletableFuture<Elections> electionsAsync(int limit, CallOption... options) {
        return calls.start(RaftElectionCalls.last(limit, resolve(options)));
    }

    /**
     * Reads the Raft election of one term, including its votes.
     *
     * @param term the Raft term
     * @param options overrides of the client's defaults for this call
     * @return a history that contains only this election
     * @throws NotAppliedException if the request fails; the code is {@code not_found} if no server has a record of the
     *     term
     */
    public Elections election(long term, CallOption... options) {
        return calls.await(RaftElectionCalls.of(term, resolve(options)));
    }

    /**
     * Asynchronous version of {@link #election(long, CallOption...)}.
     *
     * @param term the Raft term
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with a history that contains only this election
     */
    public CompletableFuture<Elections> electionAsync(long term, CallOption... options) {
        return calls.start(RaftElectionCalls.of(term, resolve(options)));
    }

    /**
     * Reads the status of one server. If that server is down, the call retries until its deadline.
     *
     * @param endpoint the server's URL, which need not be one of the configured endpoints
     * @param options overrides of the client's defaults for this call
     * @return the server's status
     * @throws NotAppliedException if the request fails
     */
    public ServerStatus status(String endpoint, CallOption... options) {
        return calls.awaitFrom(Endpoint.parse(endpoint), MemberCalls.status(resolve(options)));
    }

    /**
     * Asynchronous version of {@link #status(String, CallOption...)}.
     *
     * @param endpoint the server's URL, which need not be one of the configured endpoints
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the server's status
     */
    public CompletableFuture<ServerStatus> statusAsync(String endpoint, CallOption... options) {
        return calls.startFrom(Endpoint.parse(endpoint), MemberCalls.status(resolve(options)));
    }

    /**
     * Adds a server to the cluster as a learner, which can be promoted automatically once it has caught up. The call
     * fails with the code {@code member_unusable} if the server is unreachable, is not empty, or belongs to another
     * cluster.
     *
     * @param member the server to add
     * @param options overrides of the client's defaults for this call
     * @return the cluster status after the change
     * @throws PreconditionFailedException if the membership revision does not match
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public ClusterStatus addMember(NewMember member, CallOption... options) {
        return calls.await(MemberCalls.add(member, resolve(options)));
    }

    /**
     * Asynchronous version of {@link #addMember(NewMember, CallOption...)}.
     *
     * @param member the server to add
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the cluster status after the change
     */
    public CompletableFuture<ClusterStatus> addMemberAsync(NewMember member, CallOption... options) {
        return calls.start(MemberCalls.add(member, resolve(options)));
    }

    /**
     * Adds a server to the cluster as a learner, which can be promoted automatically once it has caught up.
     *
     * @param id the server ID, such as {@code n4}
     * @param raftAddress the server's Raft address, as {@code host:port}
     * @param promote whether the server becomes a voter once it has caught up
     * @param revision the expected {@link ClusterStatus#membershipRevision}, or null to skip the check
     * @param options overrides of the client's defaults for this call
     * @return the cluster status after the change
     * @throws PreconditionFailedException if the membership revision does not match
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     * @see #addMember(NewMember, CallOption...)
     */
    public ClusterStatus addMember(
            String id, String raftAddress, boolean promote, @Nullable Long revision, CallOption... options) {
        return addMember(new NewMember(id, raftAddress, promote, revision), options);
    }

    /**
     * Removes a server from the cluster. The call fails with the code {@code quorum_at_risk} if too few live voters
     * would remain.
     *
     * @param id the server ID, such as {@code n4}
     * @param revision the expected {@link ClusterStatus#membershipRevision}, or null to skip the check
     * @param options overrides of the client's defaults for this call
     * @return the cluster status after the change
     * @throws PreconditionFailedException if the membership revision does not match
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public ClusterStatus removeMember(String id, @Nullable Long revision, CallOption... options) {
        return calls.await(MemberCalls.remove(id, revision, resolve(options)));
    }

    /**
     * Asynchronous version of {@link #removeMember(String, Long, CallOption...)}.
     *
     * @param id the server ID, such as {@code n4}
     * @param revision the expected {@link ClusterStatus#membershipRevision}, or null to skip the check
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the cluster status after the change
     */
    public CompletableFuture<ClusterStatus> removeMemberAsync(
            String id, @Nullable Long revision, CallOption... options) {
        return calls.start(MemberCalls.remove(id, revision, resolve(options)));
    }

    /**
     * Promotes a learner to a voter. The call fails with the code {@code not_caught_up} if the learner lags too far
     * behind the leader.
     *
     * @param id the server ID, such as {@code n4}
     * @param revision the expected {@link ClusterStatus#membershipRevision}, or null to skip the check
     * @param options overrides of the client's defaults for this call
     * @return the cluster status after the change
     * @throws PreconditionFailedException if the membership revision does not match
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public ClusterStatus promoteMember(String id, @Nullable Long revision, CallOption... options) {
        return calls.await(MemberCalls.promote(id, revision, resolve(options)));
    }

    /**
     * Asynchronous version of {@link #promoteMember(String, Long, CallOption...)}.
     *
     * @param id the server ID, such as {@code n4}
     * @param revision the expected {@link ClusterStatus#membershipRevision}, or null to skip the check
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the cluster status after the change
     */
    public CompletableFuture<ClusterStatus> promoteMemberAsync(
            String id, @Nullable Long revision, CallOption... options) {
        return calls.start(MemberCalls.promote(id, revision, resolve(options)));
    }

    /**
     * Transfers Raft leadership to another server.
     *
     * @param target the ID of the new leader, or null for the most up-to-date follower
     * @param options overrides of the client's defaults for this call
     * @return the ID of the new leader
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public String transferLeadership(@Nullable String target, CallOption... options) {
        return calls.await(MemberCalls.transfer(target, resolve(options)));
    }

    /**
     * Asynchronous version of {@link #transferLeadership(String, CallOption...)}.
     *
     * @param target the ID of the new leader, or null for the most up-to-date follower
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the ID of the new leader
     */
    public CompletableFuture<String> transferLeadershipAsync(@Nullable String target, CallOption... options) {
        return calls.start(MemberCalls.transfer(target, resolve(options)));
    }

    /**
     * Downloads a backup of the entire store, and blocks until it is complete. The backup contains every write that was
     * acknowledged before the call. Use {@code balsa restore} to create a cluster from it. If this method fails,
     * discard the partial output.
     *
     * @param out the destination, which this method does not close
     * @return the size of the backup in bytes
     * @throws NotAppliedException if access is denied, no server provides a backup, or the download breaks off
     * @throws IOException if writing to {@code out} fails
     * @throws InterruptedException if the thread is interrupted
     */
    public long backup(OutputStream out) throws IOException, InterruptedException {
        Operation<?> operation = Operation.read("backup", RequestTarget.path("/v1/snapshot"), reply -> "");
        Call<?> call = new Call<>(operation, calls.defaults());
        return calls.download(call, Objects.requireNonNull(out, "out is null"));
    }

    /** {@return the API for managing authentication, roles, users and tokens} */
    public Access access() {
        return new Access(calls);
    }

    /** {@return the API for reading the versions of keys and for managing the history} */
    public History history() {
        return new History(calls);
    }

    /**
     * Returns a read-only view of the keys at a revision. This method sends no request.
     *
     * @param revision the revision, which must be in the {@linkplain #history history} when the view is read
     * @return the view
     * @throws IllegalArgumentException if the revision is negative
     */
    public RevisionView at(long revision) {
        return new RevisionView(calls, new ReadSeries(calls), revision);
    }

    /**
     * Stops all calls, waits, watches and elections, and releases threads and connections. Pending and later calls fail
     * with the code {@code closed}. Leases, locks and permits that are still held are reported as lost, and expire
     * after their TTL; see also {@link ClientBuilder#releaseLocksOnClose}.
     *
     * <p>This method waits until the servers have revoked closed leases and removed this client from lock queues, even
     * if the thread is interrupted. The wait is limited to a fifth of the client's deadline, clamped to between 1 and 5
     * seconds.
     */
    @Override
    public void close() {
        parts.close();
    }

    /** Commits a transaction that is already JSON. {@code JsonTxn} finds this method by its name. */
    byte[] commitJson(byte[] request, CallOption... options) {
        return calls.await(TxnCalls.commit(request, resolve(options)));
    }

    private Call<PutResult> putCall(String verb, Key key, byte[] body, Precondition condition, CallOption... given) {
        return KeyCalls.put(verb, key, body, condition, resolve(given));
    }

    private Call<Boolean> deleteCall(String verb, Key key, Precondition condition, CallOption... given) {
        return KeyCalls.delete(verb, key, condition, resolve(given));
    }

    private Call<TxnResult> commitCall(Txn txn, CallOption... given) {
        CallOptions options = resolve(given);
        Call<TxnResult> call =
                TxnCalls.commit(Objects.requireNonNull(txn, "txn is null").request, TxnResult::new, options);
        if (txn.grantors.isEmpty()) {
            return call;
        }
        // Another cluster may have given the same fencing tokens to other holders.
        Cluster current = calls.cluster();
        return call.onlyIn(
                txn.grantors.stream().filter(Cluster::isReplaced).findAny().orElse(current));
    }

    private static WatchRequest request(Watched what) {
        return Objects.requireNonNull(what, "what is null").request;
    }

    private static Key prefix(String prefix) {
        return Key.of(Objects.requireNonNull(prefix, "prefix is null"));
    }

    private static byte[] utf8(String value) {
        return Utf8.encode(Objects.requireNonNull(value, "value is null"), "value");
    }

    private static byte[] copy(byte[] value) {
        return Objects.requireNonNull(value, "value is null").clone();
    }

    CallOptions resolve(CallOption... options) {
        return CallOption.resolve(calls.defaults(), options);
    }
}
