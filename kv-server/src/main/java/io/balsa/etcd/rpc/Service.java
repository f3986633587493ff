package io.balsa.etcd.rpc;

/** A group of handlers. Each event loop has its own instance, which therefore needs no locks. */
@FunctionalInterface
public interface Service {
    /**
     * Registers the handlers.
     *
     * @param handlers the registry of one event loop
     */
    void register(Handlers handlers);
}
