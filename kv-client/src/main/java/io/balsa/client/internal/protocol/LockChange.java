package io.balsa.client.internal.protocol;

import io.balsa.client.Change;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.LockOwner;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Carries a change of a lock's holder through a watch, which handles only changes of keys. It travels as a put with version
 * 0, which no key has, and with the fencing token as its lease.
 */
public final class LockChange {
    private LockChange() {}

    /** {@code fence} is 0 if the lock has become free. */
    static Change of(Key name, long fence, String value, long revision) {
        ByteBuffer bytes = ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8));
        return Change.put(new KeyValue(name, bytes, 0, revision, revision, fence));
    }

    public static boolean is(Change change) {
        return change.now().filter(entry -> entry.version() == 0).isPresent();
    }

    /** Returns the lock's new holder, which is empty if the lock has become free. */
    public static Optional<LockOwner> owner(Change change) {
        return change.now()
                .filter(entry -> entry.lease() != 0)
                .map(entry -> new LockOwner(entry.lease(), entry.valueText()));
    }
}
