package io.balsa.port.http.server;

/** A set of HTTP routes and their handlers. */
@FunctionalInterface
public interface Service {
    /**
     * Adds the routes. Called once for each event loop before it serves requests. The handlers run on that loop, so
     * state created here needs no locking.
     */
    void register(Routes routes);
}
