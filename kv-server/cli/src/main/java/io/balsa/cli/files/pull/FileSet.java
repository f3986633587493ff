package io.balsa.cli.files.pull;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.base.platform.Sha256;
import io.balsa.client.KeyValue;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The files of a prefix, by name.
 *
 * @param revision that of the last change under the prefix, which is the one that {@code push} printed
 */
record FileSet(String prefix, long revision, SortedMap<String, KeyValue> files) {
    private static final int ID_BYTES = 8;

    /** Returns whether both sets result from the same writes. */
    boolean isSameAs(@Nullable FileSet other) {
        return other != null && files.equals(other.files);
    }

    SortedMap<String, ByteBuffer> contents() {
        SortedMap<String, ByteBuffer> contents = new TreeMap<>();
        files.forEach((name, file) -> contents.put(name, file.value()));
        return contents;
    }

    /** Returns an ID of these writes, on which all hosts and releases must agree. */
    String id() {
        MessageDigest digest = Sha256.newDigest();
        for (KeyValue file : files.values()) {
            digest.update(file.key().bytes());
            digest.update(("\0" + file.modRevision() + "\0" + file.value().remaining() + "\0").getBytes(UTF_8));
            digest.update(file.value());
        }
        return HexFormat.of().formatHex(digest.digest(), 0, ID_BYTES);
    }
}
