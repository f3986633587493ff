package io.balsa.client;

/**
 * The result of an append.
 *
 * @param key the new key, which is the prefix followed by the revision as 20 digits
 * @param revision the revision that created the key
 */
public record AppendResult(Key key, long revision) {}
