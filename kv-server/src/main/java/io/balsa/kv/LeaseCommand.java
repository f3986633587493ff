package io.balsa.kv;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * A {@link Command} for leases and locks. A lease that is not renewed within its TTL expires, which deletes its keys.
 * Its ID is the revision that created it. A lock is a queue of leases: the first one holds the lock, and its ID is the
 * fencing token.
 *
 * <p>An <i>etcd lease</i> is granted through the etcd port. It may have any ID but 0, and advances the revision only
 * when its expiry or revocation deletes keys. A renewal or revocation applies only to leases of the kind that it names.
 */
public sealed interface LeaseCommand extends Command {
    long TTL_MILLIS_MIN = 1_000;
    long TTL_MILLIS_MAX = 365L * 24 * 60 * 60 * 1_000;

    int LEASES_MAX = 1_000_000;
    /** The maximum number of keys per lease. All of them are deleted at one revision. */
    int KEYS_MAX = 10_000;

    /** The total length of a lease's {@linkplain Key#isLong long keys} at which it accepts no more of them. */
    int LONG_KEY_BYTES_MAX = 4 << 20;

    /** The longest time that one request may wait for a lock. */
    long WAIT_MILLIS_MAX = 60_000;

    /** The wait of an {@link Acquire} that only joins the queue. Its client receives the entry's lease, and renews it. */
    long QUEUE_ONLY_WAIT_MILLIS = 1;

    int LOCK_BYTES_MAX = 255;
    int HOLDER_BYTES_MAX = 1_024;

    @Override
    default boolean mayGrowState() {
        return false;
    }

    @Override
    default boolean mayDeleteKeys() {
        return false;
    }

    @Override
    default int version() {
        return CommandVersions.LEASES;
    }

    record Grant(long ttlMillis) implements LeaseCommand {
        public Grant {
            checkTtl(ttlMillis);
        }
    }

    /**
     * Creates an etcd lease.
     *
     * @param id 0 to let the store choose
     */
    record GrantEtcd(long id, long ttlMillis) implements LeaseCommand {
        public GrantEtcd {
            checkTtl(ttlMillis);
        }

        @Override
        public int version() {
            return CommandVersions.ETCD_LEASES;
        }
    }

    /** Renews a lease for its TTL plus {@code waitMillis}, the time that its owner will wait for a lock. */
    record KeepAlive(long lease, long waitMillis, LeaseKind kind) implements LeaseCommand {
        public KeepAlive {
            checkWait(waitMillis);
        }

        public KeepAlive(long lease, long waitMillis) {
            this(lease, waitMillis, LeaseKind.NATIVE);
        }

        @Override
        public int version() {
            return kind == LeaseKind.ETCD ? CommandVersions.ETCD_LEASES : CommandVersions.LEASES;
        }

        /** Returns true for a native lease, because the leader extends the leases of clients that wait for a lock. */
        @Override
        public boolean isProposedByLeader() {
            return kind == LeaseKind.NATIVE;
        }
    }

    /**
     * Renews several native leases, each as a {@link KeepAlive} of the same caller would. One that fails does not affect
     * the others; see {@link Outcome.Renewed}.
     */
    record KeepAliveAll(List<Long> leases) implements LeaseCommand {
        public static final int SIZE_MAX = 1_024;

        public KeepAliveAll {
            leases = List.copyOf(leases);
            if (leases.isEmpty() || leases.size() > SIZE_MAX) {
                throw new IllegalArgumentException(
                        "one command renews 1 to " + SIZE_MAX + " leases, got " + leases.size());
            }
        }

        @Override
        public int version() {
            return CommandVersions.COMBINED_RENEWALS;
        }
    }

    /** Revokes a lease, which deletes its keys and removes it from its lock's queue. */
    record Revoke(long lease, LeaseKind kind) implements LeaseCommand {
        public Revoke(long lease) {
            this(lease, LeaseKind.NATIVE);
        }

        @Override
        public int version() {
            return kind == LeaseKind.ETCD ? CommandVersions.ETCD_LEASES : CommandVersions.LEASES;
        }

        @Override
        public boolean mayDeleteKeys() {
            return true;
        }
    }

    /**
     * Acquires a lock with a new lease, or joins the lock's queue.
     *
     * @param waitMillis how long to wait in the queue; 0 to fail if the lock is held
     * @param value describes the holder to other clients; read-only, position 0 to limit
     */
    record Acquire(Key name, long ttlMillis, long waitMillis, ByteBuffer value) implements LeaseCommand {
        public Acquire {
            checkLock(name);
            checkTtl(ttlMillis);
            checkWait(waitMillis);
            if (value.remaining() > HOLDER_BYTES_MAX) {
                throw new IllegalArgumentException(
                        "a lock value must be at most " + HOLDER_BYTES_MAX + " bytes, got " + value.remaining());
            }
        }

        @Override
        public boolean mayGrowState() {
            return value.hasRemaining();
        }
    }

    /**
     * Asks the holder with this fencing token to give way: its lease keeps its deadline, but cannot be renewed. The
     * outcome of an accepted request is {@link Outcome.Ended}, with no leases.
     */
    record StepDown(Key name, long fence) implements LeaseCommand {
        public StepDown {
            checkLock(name);
        }

        @Override
        public int version() {
            return CommandVersions.STEP_DOWN;
        }
    }

    /** Advances the lease clock by the time that the leader measured, and expires the leases that are due. */
    record Elapsed(int millis) implements LeaseCommand {
        public static final int MILLIS_MAX = 60_000;

        public Elapsed {
            if (millis < 0 || millis > MILLIS_MAX) {
                throw new IllegalArgumentException(
                        "a lease clock step must be 0 to " + MILLIS_MAX + " ms, got " + millis);
            }
        }

        @Override
        public boolean isProposedByLeader() {
            return true;
        }
    }

    static void checkLock(Key name) {
        if (name.length() > LOCK_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a lock name must be 1 to " + LOCK_BYTES_MAX + " bytes, got " + name.length());
        }
    }

    static void checkTtl(long ttlMillis) {
        if (ttlMillis < TTL_MILLIS_MIN || ttlMillis > TTL_MILLIS_MAX) {
            throw new IllegalArgumentException("a TTL must be 1 second to 365 days, got " + ttlMillis + " ms");
        }
    }

    private static void checkWait(long waitMillis) {
        if (waitMillis < 0 || waitMillis > WAIT_MILLIS_MAX) {
            throw new IllegalArgumentException(
                    "the wait time must be 0 to " + WAIT_MILLIS_MAX + " ms, got " + waitMillis);
        }
    }
}
