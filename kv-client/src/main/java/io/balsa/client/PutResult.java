package io.balsa.client;

/**
 * The metadata of a key after a successful write.
 *
 * @param created whether the write created the key
 * @param version the number of writes since the key was created, starting at 1
 * @param createRevision the revision that created the key
 * @param modRevision the revision of this write
 */
public record PutResult(boolean created, long version, long createRevision, long modRevision) {}
