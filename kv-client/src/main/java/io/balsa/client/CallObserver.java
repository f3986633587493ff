package io.balsa.client;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Receives the events of a single call. The rules for threads and exceptions in {@link ClientObserver} also apply here.
 */
public interface CallObserver {
    /** An observer that ignores all events. */
    CallObserver NONE = new CallObserver() {};

    /**
     * Goes with each request of the call, to pass on a trace for instance. Asked for once, when the call begins. Of calls that go together in
     * one request, the first that has any decides.
     */
    default Map<String, String> headers() {
        return Map.of();
    }

    /**
     * Called after each attempt. A call can have several attempts, or none if it fails immediately.
     *
     * @param server the server's URL
     * @param problem a description of the error or redirect, or null if the attempt succeeded
     */
    default void attempted(String server, @Nullable String problem) {}

    /**
     * Called once when the call finishes, before the caller receives the result.
     *
     * @param failure null on success; otherwise a {@link BalsaException}, or a
     *     {@link java.util.concurrent.CancellationException} if the call was cancelled
     */
    default void ended(@Nullable RuntimeException failure) {}
}
