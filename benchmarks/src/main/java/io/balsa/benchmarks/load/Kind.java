package io.balsa.benchmarks.load;

/** The kinds of operation that a driver can run. */
public enum Kind {
    /** Writes a key, whether or not it exists. */
    PUT,
    /** Reads a key linearizably. */
    GET,
    /** Reads a key under the leader's lease, without contacting other servers. */
    LEASE_GET,
    /** Reads a key from any server, possibly returning a stale value. */
    STALE_GET,
    /** Writes the single hot key if it is unchanged since this process last saw it. */
    CAS,
    /** Atomically writes a key and its {@link Keys#neighbour}, if the key exists. */
    TXN,
    /** Reads {@link Keys#PAGE} keys with their values, in order, starting at a given key. */
    RANGE,
    /** Reads all keys with their values linearizably, at one revision. It needs {@link Driver#call}. */
    LISTING,
    /** Replaces a Kubernetes object if it is unchanged since this process last saw it. A watch receives the change. */
    UPDATE,
    /** Reads all Kubernetes objects, in pages of one revision. */
    LIST;

    /** Returns whether this operation imitates Kubernetes, which only the light etcd client does. */
    public boolean isKubernetes() {
        return this == UPDATE || this == LIST;
    }
}
