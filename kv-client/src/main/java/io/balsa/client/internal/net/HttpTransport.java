package io.balsa.client.internal.net;

import io.balsa.client.internal.support.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends HTTP requests, and hides the HTTP library from the rest of the client. It does not handle redirects, retries or
 * deadlines. Thread-safe.
 */
public interface HttpTransport extends AutoCloseable {
    /** Creates an exchange without starting it. Its response arrives on the I/O thread, which must not block. */
    Exchange open(Endpoint endpoint, Request request);

    /** Creates an exchange for background work, which shares neither connections nor an I/O thread with ordinary ones. */
    default Exchange openUrgent(Endpoint endpoint, Request request) {
        return open(endpoint, request);
    }

    /**
     * Creates an exchange whose response waits for an event. It reuses idle connections, but does not count toward their
     * limit. A follower forwards it to the leader.
     */
    default Exchange openLongPoll(Endpoint endpoint, Request request) {
        return open(endpoint, request);
    }

    /**
     * What the headers of a response say about its server.
     *
     * @param term the server's Raft term, or -1 if the response has none
     * @param isSlow whether the server advises clients to prefer another one
     * @param cluster the cluster that the request expected, if the server belongs to it
     * @param topology the leader and the members, or empty
     * @param abortedNanos the response time if the request had been aborted, and otherwise 0
     */
    record Notice(long term, boolean isSlow, @Nullable ExpectedCluster cluster, String topology, long abortedNanos) {}

    /** Sets the listener, which runs on the I/O thread for each response. Call this before the first request. */
    default void onResponse(BiConsumer<Endpoint, Notice> listener) {}

    /** Starts a request whose response is streamed. It uses a dedicated connection outside the pool. */
    Stream stream(Endpoint endpoint, Request request);

    /** Returns whether {@code thread} delivers responses, so that waiting for one on it would deadlock. */
    default boolean isIoThread(Thread thread) {
        return false;
    }

    /** Returns the number of exchanges that have started and not ended. */
    default int inFlight() {
        return 0;
    }

    /** Fails every exchange with {@link TransportException}, and releases connections and threads. */
    @Override
    void close();

    /**
     * An HTTP request.
     *
     * @param target the percent-encoded path and query
     * @param body called once a connection is available; the result may be empty and must not be modified
     * @param cluster the cluster that must serve the request, or null for any
     * @param lateParameter supplies a further query parameter once a connection is available, or is null
     */
    record Request(
            String method,
            String target,
            Map<String, String> headers,
            Supplier<byte[]> body,
            @Nullable ExpectedCluster cluster,
            @Nullable Supplier<String> lateParameter) {
        public static final Supplier<byte[]> NO_BODY = () -> new byte[0];

        public Request(String method, String target, Map<String, String> headers, Supplier<byte[]> body) {
            this(method, target, headers, body, null, null);
        }

        /** Returns a copy that fails with {@link TransportException} at a server of another cluster. */
        public Request expecting(@Nullable ExpectedCluster expected) {
            return new Request(method, target, headers, body, expected, lateParameter);
        }

        public Request with(Map<String, String> more) {
            Map<String, String> all = new HashMap<>(more);
            all.putAll(headers);
            return withHeaders(all);
        }

        Request withHeaders(Map<String, String> all) {
            return new Request(method, target, all, body, cluster, lateParameter);
        }

        /** Returns the target with the late parameter. Call this only to send the request. */
        public String finalTarget() {
            return lateParameter == null
                    ? target
                    : target + (target.indexOf('?') < 0 ? '?' : '&') + lateParameter.get();
        }

        /** Omits the headers, which may contain the token. */
        @Override
        public String toString() {
            return method + " " + target;
        }
    }

    /**
     * A complete HTTP response.
     *
     * @param location the {@code Location} header, or empty
     * @param retryAfter the {@code Retry-After} header, or empty
     * @param revision the store revision that the response reports, or -1
     * @param writeSince the log index for new write IDs, or -1 if the response does not offer write sessions
     * @param leaderUrl the leader's URL if a follower forwarded the request, otherwise empty
     * @param date the {@code Date} header, or empty
     * @param isForBatch whether it describes a batch as a whole, instead of the operation that receives it
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    record Reply(
            int status,
            String location,
            String retryAfter,
            long revision,
            long writeSince,
            String leaderUrl,
            String date,
            byte[] body,
            boolean isForBatch) {
        public Reply(int status, String location, String retryAfter, long revision, byte[] body) {
            this(status, location, retryAfter, revision, -1, "", "", body, false);
        }

        public Reply(int status, String location, String retryAfter, byte[] body) {
            this(status, location, retryAfter, -1, body);
        }

        public Reply forBatch() {
            return new Reply(status, location, retryAfter, revision, writeSince, leaderUrl, date, body, true);
        }
    }

    /** One request and its response. */
    interface Exchange {
        /**
         * Sends the request, or queues it until a connection is free. Called once; never blocks; a no-op if aborted.
         */
        void start();

        /** Returns the future response, which fails with {@link TransportException} if none arrives. */
        CompletableFuture<Reply> reply();

        /** Returns whether the server may have received any of the request. False means that it certainly has not. */
        boolean maybeSent();

        /**
         * Cancels the exchange. A queued request is never sent. One in flight keeps its connection for a while, so that a slow
         * server gets no new one, unless it is large or a long poll.
         */
        void abort();

        /**
         * Fails the exchange with the reason {@code why} if nothing has been sent yet, and returns whether it did so.
         */
        boolean abortUnsent(String why);

        /**
         * Lets a request that was sent keep waiting for its response, without holding back other requests. Those avoid
         * its address, if the host name has several.
         */
        default void markOverdue() {}

        default Transfer transfer() {
            return Transfer.SMALL;
        }
    }

    /** How much of the link an unfinished exchange uses. */
    enum Transfer {
        /** A new connection is being opened for it. */
        CONNECTING,
        SMALL,
        /** The request is large, and buffers may hide its progress. */
        LARGE,
        /** A part of the request or response was transferred in the second half of the time so far. */
        ADVANCING
    }

    /**
     * A chunk of a streamed response.
     *
     * @param location the {@code Location} header, or empty
     * @param bytes the next bytes of the body, split at arbitrary boundaries
     * @param isLast whether this chunk ends the response
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    record Part(int status, String location, byte[] bytes, boolean isLast) {}

    /** A response that is read in chunks. */
    interface Stream {
        /**
         * Reads the next chunk. The future completes on the I/O thread, which must not be blocked, or fails with
         * {@link TransportException}. Only one read may be pending. The socket is not read between calls, which applies
         * backpressure to the server.
         *
         * @param timeout the time without data after which the read fails
         */
        CompletableFuture<Part> read(Duration timeout, Scheduler clock);

        /** Closes the connection and fails a pending read. */
        void close();

        /** Like {@link #close}, for a server that has been silent for this long. */
        default void timeOut(Duration silence) {
            close();
        }
    }
}
