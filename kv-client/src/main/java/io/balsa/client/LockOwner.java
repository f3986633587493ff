package io.balsa.client;

/**
 * The holder of a lock, as {@link BalsaClient#watchLocks} reports it.
 *
 * @param fence the holder's fencing token
 * @param value what the holder has published with the lock, or an empty string
 */
public record LockOwner(long fence, String value) {}
