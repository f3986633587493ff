package io.balsa.client;

import java.time.Duration;

/**
 * The current holder of a lock, as reported by a server.
 *
 * @param name the lock name
 * @param fence the holder's fencing token
 * @param value the value that the holder published, such as its address
 * @param ttl the time to live of the holder's lease
 * @param remaining the time until the lease expires unless it is renewed
 */
public record Holder(String name, long fence, String value, Duration ttl, Duration remaining) {}
