package io.balsa.benchmarks.load;

/** The kinds of operation that a driver can run. */
public enum Kind {
    /** Writes a key, whether or not it exists. */
    PUT,
    /** Reads a key linearizably. */
    GET,
    /** Replaces a Kubernetes object if it is unchanged since this process last saw it. A watch receives the change. */
    UPDATE,
    /** Reads all Kubernetes objects, in pages of one revision. */
    LIST;

    /** Returns whether this operation imitates Kubernetes, which only the light etcd client does. */
    public boolean isKubernetes() {
        return this == UPDATE || this == LIST;
    }
}
