package io.balsa.client;

/**
 * Receives client events for metrics and tracing. Register an observer with {@link ClientBuilder#observer}.
 *
 * <p>The methods are invoked synchronously on client or application threads. They must be thread-safe, return quickly
 * and not call the client. Exceptions that they throw do not affect calls; the first one is logged.
 */
public interface ClientObserver {
    /**
     * Called on the calling thread when a call starts. Watches and backups are not reported.
     *
     * @param call a description of the call
     * @return an observer for the remaining events of this call
     */
    default CallObserver called(CallInfo call) {
        return CallObserver.NONE;
    }

    /**
     * Called when a connection is established, after any TLS handshake.
     *
     * @param server the server's URL
     */
    default void connected(String server) {}

    /**
     * Called when either side closes a connection.
     *
     * @param server the server's URL
     */
    default void disconnected(String server) {}

    /**
     * Called when a lease, lock or leadership is lost before the application has released it.
     *
     * @param loss the lost resource and the reason
     */
    default void lost(LeaseLoss loss) {}
}
