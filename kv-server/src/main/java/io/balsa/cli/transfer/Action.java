package io.balsa.cli.transfer;

/** What an import does, or would do, with one key. */
enum Action {
    CREATE,
    OVERWRITE,
    /** Overwrites a key that has a lease in the cluster with a permanent one. */
    OVERWRITE_LEASED,
    /** The cluster already has the value. */
    UNCHANGED,
    /** The cluster has a different value, which stays. */
    CONFLICT;

    boolean writes() {
        return this != UNCHANGED && this != CONFLICT;
    }
}
