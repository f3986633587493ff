package io.balsa.client.internal.net;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/**
 * Sends HTTP requests, and hides the HTTP library from the rest of the client. Thread-safe.
 * Knows nothing of redirects, repetition or deadlines.
 */
public interface HttpTransport extends AutoCloseable {
    /** An exchange that has not begun. */
    Exchange open(Endpoint endpoint, Request request);

    /**
     * An exchange to whose end no caller has attached anything. It is told on the transport's own thread: whatever blocks the threads of
     * the callers' code does not hold it up.
     */
    default Exchange openOwn(Endpoint endpoint, Request request) {
        return open(endpoint, request);
    }

    /** Like {@link #openOwn}, but it gets the next free connection, ahead of all that wait for one. */
    default Exchange openUrgent(Endpoint endpoint, Request request) {
        return openOwn(endpoint, request);
    }

    /** Reports each response of a Balsa server with its Raft term, or -1, on the transport's thread. Call it before the first request. */
    default void onResponse(ObjLongConsumer<Endpoint> listener) {}

    /** A request without a body whose answer is read part by part. It has a connection of its own, beside those of exchanges. */
    Stream stream(Endpoint endpoint, Request request);

    /** Answers come on that thread, so whoever waits there waits for ever. */
    default boolean answersOn(Thread thread) {
        return false;
    }

    /** Ends every exchange with {@link TransportException} and frees connections and threads. */
    @Override
    void close();

    /**
     * A request.
     *
     * @param target path and query, percent-encoded, sent as it is
     * @param body asked for once the connection stands; not changed by anyone from then on; empty for none
     */
    record Request(String method, String target, Map<String, String> headers, Supplier<byte[]> body) {
        public static final Supplier<byte[]> NO_BODY = () -> new byte[0];

        public Request with(Map<String, String> more) {
            Map<String, String> all = new HashMap<>(more);
            all.putAll(headers);
            return new Request(method, target, all, body);
        }

        /** Without headers: one may be a secret. */
        @Override
        public String toString() {
            return method + " " + target;
        }
    }

    /**
     * An answer, whole.
     *
     * @param location the header {@code Location}, empty when there was none; so with the next
     * @param revision of the store, which the answer shows; -1: it shows none
     * @param leaderUrl set by a follower that forwards to the leader; otherwise empty
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Reply(int status, String location, String retryAfter, long revision, String leaderUrl, byte[] body) {
        public Reply(int status, String location, String retryAfter, long revision, byte[] body) {
            this(status, location, retryAfter, revision, "", body);
        }

        public Reply(int status, String location, String retryAfter, byte[] body) {
            this(status, location, retryAfter, -1, body);
        }
    }

    /** One request on its way. */
    interface Exchange {
        /** Begins, or queues until a connection is free; never blocks. Called once; nothing happens when it was given up. */
        void start();

        /** The answer, or {@link TransportException}. */
        CompletableFuture<Reply> reply();

        /** Whether the server may have seen any of the request. False is certain, true is not. */
        boolean maybeSent();

        /** Gives up: a queued request is not sent any more, a running one loses its connection. */
        void abort();

        /** Gives up, for the reason {@code why}, if the server has certainly seen nothing; false: it goes on. */
        boolean abortUnsent(String why);
    }

    /**
     * What has come of a long answer.
     *
     * @param location as in {@link Reply}
     * @param bytes as they were sent, however they were cut on the way
     * @param isLast the answer is whole, and nothing follows
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Part(int status, String location, byte[] bytes, boolean isLast) {}

    /** An answer that goes on and on. */
    interface Stream {
        /**
         * What comes next, or {@link TransportException}; completed on the transport's own thread, which must not be held up. Nothing is
         * taken from the connection between the reads: there the server waits. One read at a time.
         *
         * @param silenceMax after so long without a byte it fails
         */
        CompletableFuture<Part> read(Duration silenceMax);

        /** Closes the connection; a read under way fails. */
        void close();
    }
}
