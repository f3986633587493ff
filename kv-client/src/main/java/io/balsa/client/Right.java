package io.balsa.client;

/** A permission that a {@link Role} can grant on a prefix. */
public enum Right {
    /** Allows reading keys and lock holders. */
    READ,
    /** Allows writing and deleting keys. */
    WRITE,
    /** Allows acquiring locks and joining leader elections. */
    LOCK,
    /** Allows watching for changes and reading lock holders. */
    WATCH
}
