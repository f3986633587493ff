package io.balsa.client;

/**
 * The result of counting keys.
 *
 * @param keys the number of keys counted
 * @param capped whether the server stopped at its limit, so that the actual number is higher
 */
public record KeyCount(long keys, boolean capped) {}
