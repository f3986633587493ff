package io.balsa.client;

import java.time.Duration;

/**
 * The state of a lease, as reported by a server.
 *
 * @param id the lease ID
 * @param ttl the time to live after each renewal
 * @param remaining the time until the lease expires unless it is renewed
 * @param keys the number of attached keys
 */
public record LeaseInfo(long id, Duration ttl, Duration remaining, long keys) {}
