package io.balsa.client.internal.protocol;

import io.balsa.client.Key;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.support.OneLine;
import java.io.IOException;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Describes how to build a call's request and decode its response.
 *
 * @param verb the operation's name for messages, such as {@code put}
 * @param key the affected key or resource for messages, or null
 * @param reads whether the operation is read-only or idempotent, and so always safe to retry
 * @param acceptsNotFound whether 404 {@code key_not_found} goes to the decoder instead of failing the call
 * @param request builds the request that is used if the operation is not batched
 * @param batchEntry the operation as a batch entry, or null if it cannot be batched
 * @param headers extra headers for each request, including a batch request
 */
public record Operation<T>(
        String verb,
        @Nullable Key key,
        boolean reads,
        boolean acceptsNotFound,
        Supplier<HttpTransport.Request> request,
        @Nullable BatchEntry batchEntry,
        Decoder<T> decoder,
        Map<String, String> headers) {

    public Operation(
            String verb,
            @Nullable Key key,
            boolean reads,
            boolean acceptsNotFound,
            Supplier<HttpTransport.Request> request,
            @Nullable BatchEntry batchEntry,
            Decoder<T> decoder) {
        this(verb, key, reads, acceptsNotFound, request, batchEntry, decoder, Map.of());
    }

    /** Converts a response into the call's result. Throws IOException if the response is malformed. */
    public interface Decoder<T> {
        T decode(HttpTransport.Reply reply) throws IOException;
    }

    private static final String TRANSFER = "transfer leadership";

    /** Creates a leadership transfer. Unlike other operations, it is not abandoned when the leader changes. */
    public static <T> Operation<T> transfer(
            @Nullable Key target, Supplier<HttpTransport.Request> request, Decoder<T> decoder) {
        return write(TRANSFER, target, request, decoder);
    }

    public boolean isRenewal() {
        return batchEntry != null && batchEntry.queue() == BatchEntry.Queue.RENEWALS;
    }

    /** Returns whether this revokes a lease, which a repetition cannot do again. */
    public boolean isRevocation() {
        return batchEntry != null && batchEntry.op() == BatchEntry.Op.REVOKE;
    }

    public boolean isTransfer() {
        return verb.equals(TRANSFER);
    }

    public boolean grantsLease() {
        return !reads && (verb.equals("lease") || verb.equals("lock") || takesPermit());
    }

    public boolean takesPermit() {
        return verb.equals("permit");
    }

    /** Creates a read that is never batched. */
    public static <T> Operation<T> read(String verb, RequestTarget target, Decoder<T> decoder) {
        return read(verb, null, target, decoder);
    }

    public static <T> Operation<T> read(String verb, @Nullable Key key, RequestTarget target, Decoder<T> decoder) {
        return new Operation<>(verb, key, true, false, () -> getRequest(target), null, decoder);
    }

    /** Creates a write that is never batched. */
    public static <T> Operation<T> write(
            String verb, @Nullable Key key, Supplier<HttpTransport.Request> request, Decoder<T> decoder) {
        return new Operation<>(verb, key, false, false, request, null, decoder);
    }

    /** Returns a copy whose requests also carry the given headers. */
    public Operation<T> with(Map<String, String> more) {
        return new Operation<>(
                verb, key, reads, acceptsNotFound, () -> request.get().with(more), batchEntry, decoder, more);
    }

    /** Returns a copy whose requests have the {@link ProxySafeForm}. */
    public Operation<T> proxySafe() {
        return new Operation<>(
                verb, key, reads, acceptsNotFound, () -> ProxySafeForm.of(request.get()), batchEntry, decoder, headers);
    }

    /** Returns a copy whose requests carry the write ID in place of any idempotency key. */
    public Operation<T> with(Supplier<WriteId> id) {
        BatchEntry entry = batchEntry == null ? null : batchEntry.with(id);
        return new Operation<>(
                verb, key, reads, acceptsNotFound, () -> WriteId.addTo(request.get(), id), entry, decoder, headers);
    }

    /** Returns a copy that is never batched. */
    public Operation<T> alone() {
        return batchedAs(null);
    }

    /** Returns a copy that can travel in a batch as {@code entry}, unless that is null. */
    public Operation<T> batchedAs(@Nullable BatchEntry entry) {
        return new Operation<>(verb, key, reads, acceptsNotFound, request, entry, decoder, headers);
    }

    /** Returns whether an error response is a valid result, namely a missing key for a read. */
    public boolean isValidResult(Problem problem) {
        return acceptsNotFound && problem.code().equals("key_not_found");
    }

    public static HttpTransport.Request getRequest(RequestTarget target) {
        return new HttpTransport.Request("GET", target.toString(), Map.of(), HttpTransport.Request.NO_BODY);
    }

    /** Returns a description for messages, such as {@code put greeting}. */
    public String name() {
        return key == null ? verb : verb + " " + OneLine.of(key.toString());
    }
}
