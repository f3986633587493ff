package io.balsa.cli.transfer;

/** What an import does, or would do, with one key. */
enum Action {
    CREATE,
    OVERWRITE,
    /** Replaces a key that has a lease in the cluster with a key that has none. */
    OVERWRITE_LEASED,
    /** The cluster already has the value. */
    UNCHANGED,
    /** The cluster has a different value, which stays. */
    CONFLICT;

    boolean writes() {
        return this != UNCHANGED && this != CONFLICT;
    }
}
