package io.balsa.storage.datadir;

/**
 * A corrupt store that was quarantined inside the data directory.
 *
 * @param name of its directory, like {@code set-aside-20261129T150107Z}
 * @param bytes that its files take
 */
public record QuarantinedStore(String name, long bytes) {}
