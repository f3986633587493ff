package io.balsa.client;

import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.call.ReadSeries;
import io.balsa.client.internal.request.HistoryCalls;
import io.balsa.client.internal.request.KeyCalls;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A read-only view of the keys as they were at one revision. All reads, including all pages of a listing, show that
 * same state. This class is immutable and thread-safe.
 *
 * <pre>{@code
 * Optional<KeyValue> before = client.at(57).get("app/colour");
 *
 * RevisionView now = client.history().pin();
 * now.list(ListQuery.prefix("app/")).forEach(this::load);
 * }</pre>
 *
 * <p>To follow later changes, {@linkplain BalsaClient#watch watch} from {@code now.revision() + 1}.
 *
 * <p>A view holds no resources and does not prevent compaction. Reads fail with the code {@code history_off} unless
 * {@link History} is on, and with {@code future_revision} if the cluster has not reached the revision.
 */
public final class RevisionView {
    private final Calls calls;
    private final ReadSeries reads;
    private final long revision;

    RevisionView(Calls calls, ReadSeries reads, long revision) {
        this.calls = calls;
        this.reads = reads;
        this.revision = HistoryCalls.checked(revision);
    }

    /** {@return the revision that this view shows} */
    public long revision() {
        return revision;
    }

    /**
     * Reads a key.
     *
     * @param key the key
     * @param options overrides of the client's defaults for this call
     * @return the value and its metadata, or empty if the key did not exist
     * @throws CompactedException if the revision is no longer in the history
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
     * @return the value and its metadata, or empty if the key did not exist
     * @throws CompactedException if the revision is no longer in the history
     * @throws NotAppliedException if the request fails
     */
    public Optional<KeyValue> get(Key key, CallOption... options) {
        return reads.await(KeyCalls.getAt(key, revision, resolve(options)));
    }

    /**
     * Asynchronous version of {@link #get(String, CallOption...)}.
     *
     * @param key the key
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the value and its metadata, or empty if the key did not exist
     */
    public CompletableFuture<Optional<KeyValue>> getAsync(String key, CallOption... options) {
        return getAsync(Key.of(key), options);
    }

    /**
     * Asynchronous version of {@link #get(Key, CallOption...)}.
     *
     * @param key the key
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the value and its metadata, or empty if the key did not exist
     */
    public CompletableFuture<Optional<KeyValue>> getAsync(Key key, CallOption... options) {
        return reads.start(KeyCalls.getAt(key, revision, resolve(options)));
    }

    /**
     * Reads one page of a listing. A page can be short, or even empty, although another one follows.
     *
     * @param query the keys to list
     * @param options overrides of the client's defaults for this call
     * @return the page
     * @throws CompactedException if the revision is no longer in the history
     * @throws NotAppliedException if the request fails
     */
    public Page listPage(ListQuery query, CallOption... options) {
        return reads.await(KeyCalls.page(query, revision, resolve(options)));
    }

    /**
     * Asynchronous version of {@link #listPage}.
     *
     * @param query the keys to list
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the page
     */
    public CompletableFuture<Page> listPageAsync(ListQuery query, CallOption... options) {
        return reads.start(KeyCalls.page(query, revision, resolve(options)));
    }

    /**
     * Lists keys. Further pages are fetched as the stream is consumed, which can throw the same exceptions.
     *
     * @param query the keys to list
     * @param options overrides of the client's defaults for this call
     * @return the entries in the requested key order
     * @throws CompactedException if the revision is no longer in the history
     * @throws NotAppliedException if the request fails
     */
    public Stream<KeyValue> list(ListQuery query, CallOption... options) {
        return KeyCalls.allPages(query, resolve(options), next -> listPage(next, options));
    }

    /**
     * Counts keys, up to the servers' limit.
     *
     * @param query the keys to count
     * @param options overrides of the client's defaults for this call
     * @return the number of keys
     * @throws CompactedException if the revision is no longer in the history
     * @throws NotAppliedException if the request fails
     */
    public KeyCount count(ListQuery query, CallOption... options) {
        return reads.await(KeyCalls.count(query, revision, resolve(options)));
    }

    /**
     * Asynchronous version of {@link #count}.
     *
     * @param query the keys to count
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the number of keys
     */
    public CompletableFuture<KeyCount> countAsync(ListQuery query, CallOption... options) {
        return reads.start(KeyCalls.count(query, revision, resolve(options)));
    }

    private CallOptions resolve(CallOption... options) {
        return CallOption.resolve(calls.defaults(), options);
    }
}
