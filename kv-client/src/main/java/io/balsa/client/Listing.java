package io.balsa.client;

import java.util.stream.Stream;

/**
 * The keys of a range at one revision.
 *
 * @param revision the revision that the entries show; to follow later changes, watch from the next one
 * @param entries the entries in the requested key order
 */
public record Listing(long revision, Stream<KeyValue> entries) {}
