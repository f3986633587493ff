package io.balsa.client.internal.watch;

import io.balsa.client.Change;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;

/** The keys that exist, without their values, but with enough to recognize a change. Used by one thread at a time. */
final class KnownKeys {
    /** Suffices for 100,000 keys of 50 bytes. */
    static final long BYTES_MAX = 16 << 20;

    /** The approximate heap of an entry, without its key. */
    private static final int ENTRY_BYTES = 112;

    /** @param checksum of the value, because revisions repeat in a replaced cluster */
    private record Version(long modRevision, int checksum) {
        static Version of(KeyValue entry) {
            CRC32C checksum = new CRC32C();
            checksum.update(entry.value());
            return new Version(entry.modRevision(), (int) checksum.getValue());
        }
    }

    private final Map<Key, Version> versions = new HashMap<>();
    private long bytes;

    void apply(Change change) {
        int keysBefore = versions.size();
        change.now()
                .ifPresentOrElse(
                        now -> versions.put(change.key(), Version.of(now)), () -> versions.remove(change.key()));
        bytes += (versions.size() - keysBefore)
                * (ENTRY_BYTES + (long) change.key().bytes().length);
    }

    /** Returns whether applying this change would make no difference. */
    boolean has(Change change) {
        Version known = versions.get(change.key());
        return change.now().map(now -> Version.of(now).equals(known)).orElse(known == null);
    }

    Set<Key> keys() {
        return versions.keySet();
    }

    boolean isTooLarge() {
        return bytes > BYTES_MAX;
    }
}
