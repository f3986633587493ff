package io.balsa.client.internal.request;

import io.balsa.client.Consistency;
import io.balsa.client.Key;
import io.balsa.client.KeyCount;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.Page;
import io.balsa.client.PutResult;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.BatchEntry;
import io.balsa.client.internal.protocol.JsonFields;
import io.balsa.client.internal.protocol.KeyPage;
import io.balsa.client.internal.protocol.Lifetime;
import io.balsa.client.internal.protocol.NumberFields;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Outcome;
import io.balsa.client.internal.protocol.Precondition;
import io.balsa.client.internal.protocol.RequestTarget;
import io.balsa.client.internal.protocol.Responses;
import io.balsa.client.internal.support.Utf8;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the calls for single keys and key ranges. */
public final class KeyCalls {
    private static final byte[] NO_BYTES = new byte[0];

    private KeyCalls() {}

    public static Call<Optional<KeyValue>> get(Key key, CallOptions options) {
        return get("get", Objects.requireNonNull(key, "key is null"), Precondition.NONE, Responses::get, options);
    }

    /** Builds a read at a past revision. It is never batched, because batches do not support that. */
    public static Call<Optional<KeyValue>> getAt(Key key, long revision, CallOptions options) {
        RequestTarget target = RequestTarget.key(Objects.requireNonNull(key, "key is null"))
                .with("revision", revision)
                .with(options.consistency())
                .withTimeout(options.deadline());
        return new Call<>(
                new Operation<>("get", key, true, true, () -> Operation.getRequest(target), null, Responses::get),
                options);
    }

    /** Builds a conditional read, whose result is {@code known} itself if the key is unchanged. */
    public static Call<Optional<KeyValue>> refresh(KeyValue known, CallOptions options) {
        Objects.requireNonNull(known, "known is null");
        return get(
                "refresh",
                known.key(),
                Precondition.changedSince(known.modRevision()),
                reply -> reply.status() == Outcome.NOT_MODIFIED ? Optional.of(known) : Responses.get(reply),
                options);
    }

    private static Call<Optional<KeyValue>> get(
            String verb,
            Key key,
            Precondition condition,
            Operation.Decoder<Optional<KeyValue>> decoder,
            CallOptions options) {
        BatchEntry.Queue queue = BatchEntry.Queue.ofReads(options.consistency());
        BatchEntry entry = batchEntry(queue, BatchEntry.Op.GET, key, null, condition, null, options);
        Supplier<HttpTransport.Request> request = () -> {
            String target = options.withTimeout(RequestTarget.key(key).with(options.consistency()));
            return new HttpTransport.Request("GET", target, condition.headers(null), HttpTransport.Request.NO_BODY);
        };
        return new Call<>(new Operation<>(verb, key, true, true, request, entry, decoder), options);
    }

    public static Call<PutResult> put(String verb, Key key, byte[] body, Precondition condition, CallOptions options) {
        Objects.requireNonNull(key, "key is null");
        if (condition.equals(Precondition.ABSENT)) {
            options.checkMayCreate(verb);
        }
        Lifetime lifetime = options.lifetime();
        return write(
                verb,
                key,
                () -> request("PUT", RequestTarget.key(key).with(lifetime), body, condition, options),
                // A put that keeps its lease reads the key, which takes longer.
                Lifetime.KEPT.equals(lifetime)
                        ? null
                        : batchEntry(
                                BatchEntry.Queue.WRITES, BatchEntry.Op.PUT, key, body, condition, lifetime, options),
                Responses::put,
                options);
    }

    public static Call<Boolean> delete(String verb, Key key, Precondition condition, CallOptions options) {
        return write(
                verb,
                Objects.requireNonNull(key, "key is null"),
                () -> request("DELETE", RequestTarget.key(key), NO_BYTES, condition, options),
                batchEntry(BatchEntry.Queue.WRITES, BatchEntry.Op.DELETE, key, null, condition, null, options),
                reply -> Responses.deleted(reply) > 0,
                options);
    }

    public static Call<Long> deletePrefix(Key prefix, CallOptions options) {
        Objects.requireNonNull(prefix, "prefix is null");
        Supplier<HttpTransport.Request> request = () -> request(
                "DELETE", RequestTarget.path("/v1/kv").with("prefix", prefix), NO_BYTES, Precondition.NONE, options);
        return write("deletePrefix", prefix, request, null, Responses::deleted, options);
    }

    public static Call<Page> page(ListQuery query, CallOptions options) {
        return page(query, null, options);
    }

    /** Builds the call for one page at {@code revision}, or of the current state if that is null. */
    public static Call<Page> page(ListQuery query, @Nullable Long revision, CallOptions options) {
        return Requests.read("list", null, pageTarget(query, revision), Responses::page, options);
    }

    /** Builds the call for one page of the current state, whose result includes its revision. */
    static Call<KeyPage> keyPage(ListQuery query, CallOptions options) {
        Call<KeyPage> call = Requests.read("list", null, pageTarget(query, null), KeyPage::read, options);
        return call.with(call.operation().with(KeyPage.ACCEPT));
    }

    /** Builds the call for one page of the keys that were written or deleted after a revision. */
    static Call<KeyPage> changes(ListQuery query, long since, CallOptions options) {
        RequestTarget target = pageTarget(query, null).with("since", since);
        return Requests.read("list", null, target, KeyPage::readChanges, options);
    }

    /**
     * Builds a long poll for a change of a key with the prefix after {@code revision}. Its result is the revision up to which
     * it has reported changes, or empty if there was none.
     */
    public static Call<OptionalLong> awaitChange(String prefix, long revision, Duration wait, CallOptions given) {
        RequestTarget target = RequestTarget.path("/v1/watch")
                .with("prefix", Key.of(prefix))
                .with("from", revision + 1)
                .with("wait", Math.max(1, wait.toMillis()) + "ms");
        Operation.Decoder<OptionalLong> decoder = reply -> {
            JsonFields poll = JsonFields.of(reply).require("events");
            return poll.objects("events", event -> event).isEmpty()
                    ? OptionalLong.empty()
                    : OptionalLong.of(poll.number("next") - 1);
        };
        // The leader learns of a change first. One attempt may use half of the deadline.
        CallOptions options = given.withConsistency(Consistency.LEASE)
                .withDeadline(wait.plusSeconds(1).multipliedBy(2));
        return new Call<>(Operation.read("watch", Key.of(prefix), target, decoder), options);
    }

    private static RequestTarget pageTarget(ListQuery query, @Nullable Long revision) {
        return range(query, revision)
                .with("limit", (Object) query.pageSize())
                .with("cursor", (Object) query.cursor())
                .flag("keys", query.keysOnly())
                .flag("reverse", query.reverse());
    }

    /** Fetches the first page immediately, and the others on demand. */
    public static Stream<KeyValue> allPages(ListQuery query, CallOptions options, Function<ListQuery, Page> fetch) {
        PageSize pageSize =
                PageSize.lazy(Objects.requireNonNull(query, "query is null").pageSize(), options);
        Function<ListQuery, Page> read = next -> pageSize.read(size -> fetch.apply(next.withPageSize(size)));
        return Stream.iterate(
                        read.apply(query),
                        page -> page != null,
                        page -> page.more() ? read.apply(query.from(page.cursor())) : null)
                .flatMap(page -> page.items().stream());
    }

    public static Call<KeyCount> count(ListQuery query, CallOptions options) {
        return count(query, null, options);
    }

    /** Builds the call for a count at {@code revision}, or of the current state if that is null. */
    public static Call<KeyCount> count(ListQuery query, @Nullable Long revision, CallOptions options) {
        return Requests.read("count", null, range(query, revision).flag("count", true), Responses::count, options);
    }

    /** A count, and the revision that it shows. */
    record Counted(KeyCount count, long revision) {}

    static Call<Counted> counted(ListQuery query, CallOptions options) {
        Operation.Decoder<Counted> decoder = reply ->
                new Counted(Responses.count(reply), NumberFields.of(reply).need("revision"));
        return Requests.read("list", null, range(query, null).flag("count", true), decoder, options);
    }

    private static RequestTarget range(ListQuery query, @Nullable Long revision) {
        Objects.requireNonNull(query, "query is null");
        return RequestTarget.path("/v1/kv")
                .with("prefix", query.prefix())
                .with("start", query.start())
                .with("end", query.end())
                .with("revision", revision);
    }

    private static <T> Call<T> write(
            String verb,
            Key key,
            Supplier<HttpTransport.Request> request,
            @Nullable BatchEntry batchEntry,
            Operation.Decoder<T> decoder,
            CallOptions options) {
        return new Call<>(new Operation<>(verb, key, false, false, request, batchEntry, decoder), options)
                .usingSession(options.allowsSession())
                .requiring(options.requiredLeases());
    }

    private static HttpTransport.Request request(
            String method, RequestTarget target, byte[] body, Precondition condition, CallOptions options) {
        return new HttpTransport.Request(method, options.withTimeout(target), options.headers(condition), () -> body);
    }

    /** Returns the operation as a batch entry, or null if the key is not UTF-8, which batches require. */
    static @Nullable BatchEntry batchEntry(
            BatchEntry.Queue queue,
            BatchEntry.Op op,
            Key key,
            byte @Nullable [] value,
            Precondition condition,
            @Nullable Lifetime lifetime,
            CallOptions options) {
        byte[] bytes = key.bytes();
        return Utf8.isValid(bytes) ? options.batchEntry(queue, op, bytes, value, condition, lifetime) : null;
    }
}
