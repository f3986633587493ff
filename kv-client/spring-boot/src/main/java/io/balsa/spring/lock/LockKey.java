package io.balsa.spring.lock;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Consistency;
import io.balsa.client.KeyValue;
import io.balsa.client.PreconditionFailedException;
import io.balsa.client.Txn;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/**
 * One acquisition of a ShedLock lock. Its value is unique, so it can find its key even if a response was lost. All
 * methods are thread-safe, can be retried, and throw {@link BalsaException} if a request fails.
 */
final class LockKey {
    private static final Duration TTL_MIN = Duration.ofSeconds(1);
    private static final Duration TTL_MAX = Duration.ofDays(365);

    private final BalsaClient client;
    private final String key;
    private final Duration initialTtl;
    private final String id = UUID.randomUUID().toString();
    private final String value = Owner.PROCESS + " " + id;
    private volatile long modRevision;

    LockKey(BalsaClient client, String key, Duration initialTtl) {
        this.client = client;
        this.key = key;
        this.initialTtl = initialTtl;
    }

    /** Creates the key and returns the fencing token, or empty if the lock is held. */
    Optional<Long> create() {
        try {
            modRevision = Calls.uninterruptibly(
                            () -> client.create(key, value, ttl(initialTtl), CallOption.idempotencyKey(id)))
                    .modRevision();
            return Optional.of(modRevision);
        } catch (PreconditionFailedException held) {
            return Optional.empty();
        }
    }

    /** Undoes a {@link #create} with an unknown outcome. Retrying it first ensures that it is not applied later. */
    void undoCreate() {
        try {
            var _ = create();
        } finally {
            delete();
        }
    }

    /** Sets the remaining time. Returns false if the lock has expired. */
    boolean expireAfter(Duration time) {
        while (true) {
            try {
                modRevision = Calls.uninterruptibly(() ->
                                client.compareAndSet(key, value, modRevision, ttl(time), CallOption.exactlyOnce()))
                        .modRevision();
                return true;
            } catch (PreconditionFailedException changed) {
                Optional<KeyValue> stored =
                        Calls.uninterruptibly(() -> client.get(key, CallOption.consistency(Consistency.LINEARIZABLE)));
                if (stored.isEmpty() || !stored.get().valueText().equals(value)) {
                    return false;
                }
                modRevision = stored.get().modRevision(); // An earlier write was applied after its deadline.
            }
        }
    }

    /** Deletes the key, unless it belongs to another acquisition. */
    void delete() {
        Txn delete = Txn.when(Txn.value(key, value)).then(Txn.delete(key));
        var _ = Calls.uninterruptibly(() -> client.commit(delete, CallOption.exactlyOnce()));
    }

    private static CallOption ttl(Duration time) {
        Duration millis = time.compareTo(TTL_MAX) > 0 ? TTL_MAX : Duration.ofMillis(time.toMillis());
        return CallOption.ttl(millis.compareTo(TTL_MIN) < 0 ? TTL_MIN : millis);
    }
}
