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
 * @param verb for messages: {@code put}
 * @param key what it is about, for messages; null for nothing in particular
 * @param reads it changes nothing, or nothing more the second time, so it may be repeated freely
 * @param absenceIsAnAnswer 404 {@code key_not_found} goes to the decoder instead of ending as an error
 * @param request by itself; made when it is needed
 * @param batchEntry how it goes together with others; null when it cannot
 * @param headers that each request of it carries beside its own, also one that it shares with others
 */
public record Operation<T>(
        String verb,
        @Nullable Key key,
        boolean reads,
        boolean absenceIsAnAnswer,
        Supplier<HttpTransport.Request> request,
        @Nullable BatchEntry batchEntry,
        Decoder<T> decoder,
        Map<String, String> headers) {

    public Operation(
            String verb,
            @Nullable Key key,
            boolean reads,
            boolean absenceIsAnAnswer,
            Supplier<HttpTransport.Request> request,
            @Nullable BatchEntry batchEntry,
            Decoder<T> decoder) {
        this(verb, key, reads, absenceIsAnAnswer, request, batchEntry, decoder, Map.of());
    }

    /** Turns an answer into what the caller gets; IOException when it is not what the contract says. */
    public interface Decoder<T> {
        T decode(HttpTransport.Reply reply) throws IOException;
    }

    private static final String TRANSFER = "transfer leadership";

    /** Makes another server the leader, so that one leads is no reason to give it up. */
    public static <T> Operation<T> transfer(
            @Nullable Key target, Supplier<HttpTransport.Request> request, Decoder<T> decoder) {
        return new Operation<>(TRANSFER, target, false, false, request, null, decoder);
    }

    public boolean isRenewal() {
        return batchEntry != null && batchEntry.queue() == BatchEntry.Queue.RENEWALS;
    }

    public boolean isTransfer() {
        return verb.equals(TRANSFER);
    }

    /** A read that goes by itself. */
    public static <T> Operation<T> read(String verb, RequestTarget target, Decoder<T> decoder) {
        return read(verb, null, target, decoder);
    }

    public static <T> Operation<T> read(String verb, @Nullable Key key, RequestTarget target, Decoder<T> decoder) {
        return new Operation<>(verb, key, true, false, () -> getRequest(target), null, decoder);
    }

    /** The same, whose requests carry these, too. */
    public Operation<T> with(Map<String, String> more) {
        return new Operation<>(
                verb, key, reads, absenceIsAnAnswer, () -> request.get().with(more), batchEntry, decoder, more);
    }

    /** What looks like a refusal is what the caller wants to know. */
    public boolean isAnswer(Problem problem) {
        return absenceIsAnAnswer && problem.code().equals("key_not_found");
    }

    public static HttpTransport.Request getRequest(RequestTarget target) {
        return new HttpTransport.Request("GET", target.toString(), Map.of(), HttpTransport.Request.NO_BODY);
    }

    /** For messages: {@code put greeting}. */
    public String name() {
        return key == null ? verb : verb + " " + OneLine.of(key.toString());
    }
}
