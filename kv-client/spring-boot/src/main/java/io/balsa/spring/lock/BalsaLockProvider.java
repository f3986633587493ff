package io.balsa.spring.lock;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Txn;
import io.balsa.client.TxnCondition;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * Keeps ShedLock's locks in Balsa. This class is thread-safe.
 *
 * <p>A lock is a key whose lease expires after {@code lockAtMostFor}, limited to between 1 second and 365 days. The
 * servers measure that time and {@code lockAtLeastFor}, so neither depends on synchronized clocks or on the holder
 * staying alive. If locking or extending fails, it throws a {@link LockException}. A failed release is retried in
 * the background, which also removes a lock that was created after its request had timed out.
 */
public final class BalsaLockProvider implements ExtensibleLockProvider {
    private final BalsaClient client;
    private final String prefix;
    private final Map<Owner, Long> fences = new ConcurrentHashMap<>();
    private final Releases releases = new Releases();

    /**
     * Creates a provider.
     *
     * @param client the client, whose user needs the {@code read} and {@code write} permissions on the prefix
     * @param prefix the prefix of the keys, to which the lock names are appended
     */
    public BalsaLockProvider(BalsaClient client, String prefix) {
        this.client = Objects.requireNonNull(client, "client is null");
        this.prefix = Objects.requireNonNull(prefix, "prefix is null");
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        Owner owner = Owner.current(prefix + configuration.getName());
        LockKey key = new LockKey(client, owner.lock(), configuration.getLockAtMostFor());
        try {
            releases.completePending(owner.lock());
            return create(owner, key).map(fence -> {
                fences.put(owner, fence);
                return new KeyLock(configuration, owner, key, fence);
            });
        } catch (BalsaException failure) {
            throw cannotWrite(owner, failure);
        }
    }

    private Optional<Long> create(Owner owner, LockKey key) {
        try {
            return key.create();
        } catch (NotAppliedException certain) {
            throw certain;
        } catch (RuntimeException unknown) {
            releases.retry(owner.lock(), key::undoCreate, unknown);
            throw unknown;
        }
    }

    /**
     * Returns the fencing token of a lock that the current thread has acquired. It is greater than that of every
     * previous holder, and stays the same if the lock is extended or expires.
     *
     * @param name the lock name, as in {@code @SchedulerLock}
     * @return the fencing token
     * @throws IllegalStateException if the current thread has not acquired the lock, or has released it
     */
    public long fence(String name) {
        Long fence = fences.get(Owner.current(prefix + name));
        if (fence == null) {
            throw new IllegalStateException("The current thread does not hold the ShedLock lock '" + name + "'");
        }
        return fence;
    }

    /**
     * Returns a condition that fences a Balsa transaction: it is true only while the current thread's lock is held.
     *
     * @param name the lock name, as in {@code @SchedulerLock}
     * @return the condition, for {@link Txn#when}
     * @throws IllegalStateException if the current thread has not acquired the lock, or has released it
     */
    public TxnCondition stillHeld(String name) {
        return Txn.createRevision(prefix + name, fence(name));
    }

    private static LockException cannotWrite(Owner owner, BalsaException cause) {
        return new LockException("Cannot write the lock '" + owner.lock() + "'", cause);
    }

    private final class KeyLock extends AbstractSimpleLock {
        private final Owner owner;
        private final LockKey key;
        private final long fence;

        KeyLock(LockConfiguration configuration, Owner owner, LockKey key, long fence) {
            super(configuration);
            this.owner = owner;
            this.key = key;
            this.fence = fence;
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration extension) {
            try {
                return key.expireAfter(extension.getLockAtMostFor())
                        ? Optional.of(new KeyLock(extension, owner, key, fence))
                        : Optional.empty();
            } catch (BalsaException failure) {
                throw cannotWrite(owner, failure);
            }
        }

        @Override
        protected void doUnlock() {
            fences.remove(owner, fence);
            releases.run(owner.lock(), this::release);
        }

        private void release() {
            Duration left = minimumTimeLeft();
            if (left.compareTo(Duration.ZERO) <= 0) {
                key.delete();
            } else if (key.expireAfter(left)) {
                // The lease alone can expire too late: it lasts at least a second, and outages prolong it.
                releases.runAfter(minimumTimeLeft(), owner.lock(), key::delete);
            }
        }

        private Duration minimumTimeLeft() {
            return Duration.between(ClockProvider.now(), lockConfiguration.getLockAtLeastUntil());
        }
    }
}
