package io.balsa.recipes;

/** The recipes of the Java client, each with the outcome that {@link Caller} sees when its wait runs out. */
enum Recipe {
    LOCK("lock_held"),
    ELECTION("timeout"),
    SEMAPHORE("lock_held"),
    READ_LOCK("lock_held"),
    WRITE_LOCK("lock_held"),
    BARRIER("barrier_closed"),
    LEASE("timeout"),
    REGISTRATION("timeout"),
    WATCH("timeout"),
    CACHE("false");

    final String timedOut;

    Recipe(String timedOut) {
        this.timedOut = timedOut;
    }
}
