package io.balsa.client;

import java.io.IOException;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One thing that a caller wants, before any server was asked.
 *
 * @param verb for messages: {@code put}
 * @param key what it is about, for messages; null for nothing in particular
 * @param reads it changes nothing, or nothing more the second time, so it may be repeated freely
 * @param absenceIsAnAnswer 404 {@code key_not_found} goes to the decoder instead of ending as an error
 * @param request by itself; made when it is needed
 * @param batchForm how it goes together with others; null when it cannot
 * @param headers that each request of it carries beside its own, also one that it shares with others
 */
record Operation<T>(
        String verb,
        @Nullable Key key,
        boolean reads,
        boolean absenceIsAnAnswer,
        Supplier<HttpTransport.Request> request,
        @Nullable BatchForm batchForm,
        Decoder<T> decoder,
        Map<String, String> headers) {

    Operation(
            String verb,
            @Nullable Key key,
            boolean reads,
            boolean absenceIsAnAnswer,
            Supplier<HttpTransport.Request> request,
            @Nullable BatchForm batchForm,
            Decoder<T> decoder) {
        this(verb, key, reads, absenceIsAnAnswer, request, batchForm, decoder, Map.of());
    }

    /** Turns an answer into what the caller gets; IOException when it is not what the contract says. */
    interface Decoder<T> {
        T decode(HttpTransport.Reply reply) throws IOException;
    }

    private static final String TRANSFER = "transfer leadership";

    /** Makes another server the leader, so that one leads is no reason to give it up. */
    static <T> Operation<T> transfer(
            @Nullable Key target, Supplier<HttpTransport.Request> request, Decoder<T> decoder) {
        return new Operation<>(TRANSFER, target, false, false, request, null, decoder);
    }

    boolean isRenewal() {
        return batchForm != null && batchForm.queue() == BatchForm.Queue.RENEWALS;
    }

    boolean isTransfer() {
        return verb.equals(TRANSFER);
    }

    /** A read that goes by itself. */
    static <T> Operation<T> read(String verb, RequestTarget target, Decoder<T> decoder) {
        return read(verb, null, target, decoder);
    }

    static <T> Operation<T> read(String verb, @Nullable Key key, RequestTarget target, Decoder<T> decoder) {
        return new Operation<>(verb, key, true, false, () -> getRequest(target), null, decoder);
    }

    /** The same, whose requests carry these, too. */
    Operation<T> with(Map<String, String> more) {
        return new Operation<>(
                verb, key, reads, absenceIsAnAnswer, () -> request.get().with(more), batchForm, decoder, more);
    }

    /** What looks like a refusal is what the caller wants to know. */
    boolean isAnswer(Problem problem) {
        return absenceIsAnAnswer && problem.code().equals("key_not_found");
    }

    static HttpTransport.Request getRequest(RequestTarget target) {
        return new HttpTransport.Request("GET", target.toString(), Map.of(), HttpTransport.Request.NO_BODY);
    }

    /** For messages: {@code put greeting}. */
    String name() {
        return key == null ? verb : verb + " " + OneLine.of(key.toString());
    }
}
