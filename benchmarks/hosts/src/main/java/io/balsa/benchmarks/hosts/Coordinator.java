package io.balsa.benchmarks.hosts;

/** A coordination system that runs inside the host. */
interface Coordinator {
    /** Returns a handle for the lock with this name. */
    Mutex mutex(String name);

    /** Returns whether this host leads the Raft group that stores the locks. */
    boolean isRaftLeader();

    /** A distributed lock. */
    interface Mutex {
        /** Waits for the lock, and returns the action that releases it. Both run on the same thread. */
        Runnable acquire();
    }
}
