package io.balsa.storage.backup;

import io.balsa.base.platform.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * What {@code etcdctl snapshot save} requires at the end of a file: zeros up to a multiple of 512 bytes, and the SHA-256 digest of
 * everything before the digest. Not thread-safe.
 */
public final class BackupTrailer {
    private static final int BLOCK_BYTES = 512;
    private static final int DIGEST_BYTES = 32;

    static final int BYTES_MAX = BLOCK_BYTES - 1 + DIGEST_BYTES;

    private final MessageDigest digest = Sha256.newDigest();
    private long size;

    /** Adds the next bytes of the backup, without consuming them. */
    public void add(ByteBuffer bytes) {
        size += bytes.remaining();
        digest.update(bytes.duplicate());
    }

    /** Returns the bytes that follow the backup. Call it once. */
    public byte[] finish() {
        byte[] padding = new byte[Math.floorMod(-size, BLOCK_BYTES)];
        return ByteBuffer.allocate(padding.length + DIGEST_BYTES)
                .put(padding)
                .put(digest.digest(padding))
                .array();
    }
}
