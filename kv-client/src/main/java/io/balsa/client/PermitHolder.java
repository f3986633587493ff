package io.balsa.client;

/**
 * A permit of a {@link Semaphore} that is in use, as reported by a server.
 *
 * @param key the holder's {@link Permit#key}
 * @param lease the holder's {@link Permit#id}, for {@link BalsaClient#leaseInfo} and {@link BalsaClient#endLease}
 */
public record PermitHolder(Key key, long lease) {}
