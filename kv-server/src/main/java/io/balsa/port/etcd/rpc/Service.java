package io.balsa.port.etcd.rpc;

/** A group of handlers. Each event loop has its own instance, which therefore needs no locks. */
@FunctionalInterface
public interface Service {
    void register(Handlers handlers);
}
