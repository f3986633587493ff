package io.balsa.benchmarks.client;

/** The systems' protocols. */
public enum Protocol {
    BALSA,
    ETCD,
    ZOOKEEPER
}
