package io.balsa.port.etcd.rpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.balsa.kv.Credential;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * The server's side of one call. Use it only on its event loop; {@link #then} returns there from other threads. Once
 * the call is closed, sending, finishing and failing do nothing.
 */
public interface Call<R extends Message> {
    /**
     * Returns the unchecked token or client certificate that came with the call, or {@link Credential#ANONYMOUS} if
     * there is none.
     */
    Credential credential();

    /** Counts as another use of the caller's session token, if it has one that has not expired. */
    void extendSession();

    /**
     * Returns the client's address.
     *
     * @return the IP address, without a port
     */
    String address();

    /**
     * Returns the request's path and query, which hold the parameters of a probe.
     *
     * @return the URI as the client sent it
     */
    String uri();

    /**
     * Returns how long one read or write for this call may take.
     *
     * @return milliseconds until the client's deadline, but at most a few seconds
     */
    long timeoutMillis();

    /**
     * Reserves request memory until this unary call has ended. If the budget is used up, it throws and the call is
     * rejected.
     *
     * @param heapBytes what the parsed request occupies beyond its encoded size
     */
    void reserve(long heapBytes);

    /** Sends the only or last response, and ends the call. */
    void reply(R response);

    /** Like {@link #reply}, but returns false and leaves the call open if there is not enough memory for the response. */
    boolean tryReply(R response);

    /**
     * Sends one response of a stream. Do not send while {@link #isWritable} is false: the call fails if response memory
     * runs out.
     */
    void send(R response);

    /**
     * Starts a response of a stream whose repeated field may have too many elements to keep on the heap. The caller
     * adds the elements to the returned list, and must then send or discard it.
     *
     * @param field the response's last field, which is repeated
     */
    EncodedList<R> newList(FieldDescriptor field);

    /**
     * Starts the only response of a call, which may be larger than the server's memory.
     *
     * @param head the fields before the repeated {@code field}
     * @param fieldBytes the exact size of its elements in protobuf's encoding, including their tags
     * @param tail the fields after it
     */
    PartialReply replyInParts(R head, FieldDescriptor field, int fieldBytes, R tail);

    /**
     * Runs a task after a delay on this call's event loop, even if the call has closed. An exception fails the call.
     */
    void after(long millis, Runnable task);

    /** Ends a stream successfully. */
    void finish();

    /** Ends the call with an error. */
    void fail(RpcError error);

    /** Returns false once the call has ended or was cancelled. */
    boolean isOpen();

    /**
     * Returns whether the call is open and the client keeps up with its responses. While this is false, the server also
     * delivers no requests of this call.
     */
    boolean isWritable();

    /** Sets the task to run whenever {@link #isWritable} becomes true again, replacing the previous one. */
    void onWritable(Runnable task);

    /**
     * Sets the task to run once when the call closes for any reason, replacing the previous one. It runs immediately if
     * the call is already closed, and may run inside any method of this call that sends.
     */
    void onClose(Runnable task);

    /** Stops delivering the requests of a stream, and its half-close, until {@link #resume}. */
    void pause();

    /** Undoes {@link #pause}. Buffered requests may be delivered before this returns. */
    void resume();

    /**
     * Returns a thread-safe, non-blocking callback that passes its result to {@code next} on this call's event loop,
     * even if the call has closed. An exception from {@code next} fails the call. The callback must be invoked exactly
     * once, because the request counts as in flight until then.
     *
     * @param heapBytes estimates the result's size, which counts as response memory while the result waits for the
     *     event loop
     */
    <T> Consumer<T> then(ToLongFunction<T> heapBytes, Consumer<T> next);

    /** Like {@link #then(ToLongFunction, Consumer)}, for a small result. */
    default <T> Consumer<T> then(Consumer<T> next) {
        return then(result -> 0, next);
    }

    /**
     * Runs blocking work on a worker thread, and continues on this call's event loop. An exception from either fails the call.
     *
     * @param <T> the result type, which must be small or charged by the caller
     * @param work the work
     * @param next receives the result, even if the call has been closed meanwhile
     */
    <T> void runBlocking(Supplier<T> work, Consumer<T> next);

    /**
     * Names the key, lease or member that the call concerns, for the audit log.
     *
     * @param target evaluated only if an entry is written
     */
    void auditTarget(Supplier<String> target);

    /**
     * Writes an audit entry for one denied request of a stream that stays open. Failed calls are audited automatically.
     */
    void auditDenial(RpcError denial);
}
