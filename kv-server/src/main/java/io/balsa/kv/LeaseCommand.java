package io.balsa.kv;

import java.nio.ByteBuffer;

/**
 * A {@link Command} about leases and locks. A lease ends after its time to live unless it is kept alive, and takes its keys with it.
 * A lock is a queue of leases, the first of which holds it; its id is the fence. A lease's id is the revision that made it.
 *
 * <p>An <i>etcd lease</i> is granted through the etcd port. It has any ID but 0, and takes a revision only when keys end with it. A
 * renewal or revocation finds only leases of its own kind.
 */
public sealed interface LeaseCommand extends Command {
    long TTL_MILLIS_MIN = 1_000;
    long TTL_MILLIS_MAX = 365L * 24 * 60 * 60 * 1_000;

    int FIRST_VERSION_WITH_ETCD_LEASES = 6;

    int LEASES_MAX = 1_000_000;
    /** Of one lease: they end at once. */
    int KEYS_MAX = 10_000;

    /** How long somebody may wait for a lock before he has to ask again. */
    long WAIT_MILLIS_MAX = 60_000;

    int LOCK_BYTES_MAX = 255;
    int HOLDER_BYTES_MAX = 1_024;

    /** Calls the handler's method for this kind of command. */
    <R> R giveTo(LeaseHandler<R> handler);

    @Override
    default <R> R giveTo(Command.Handler<R> handler) {
        return handler.onLease(this);
    }

    @Override
    default boolean grows() {
        return false;
    }

    @Override
    default int version() {
        return 3;
    }

    /** Makes a lease. */
    record Grant(long ttlMillis) implements LeaseCommand {
        public Grant {
            checkTtl(ttlMillis);
        }

        @Override
        public <R> R giveTo(LeaseHandler<R> handler) {
            return handler.onGrant(this);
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
        public <R> R giveTo(LeaseHandler<R> handler) {
            return handler.onGrantEtcd(this);
        }

        @Override
        public int version() {
            return FIRST_VERSION_WITH_ETCD_LEASES;
        }
    }

    /** The lease has its whole ttl again, behind {@code waitMillis} in which its owner waits for a lock. */
    record KeepAlive(long lease, long waitMillis, boolean etcd) implements LeaseCommand {
        public KeepAlive {
            checkWait(waitMillis);
        }

        public KeepAlive(long lease, long waitMillis) {
            this(lease, waitMillis, false);
        }

        @Override
        public int version() {
            return etcd ? FIRST_VERSION_WITH_ETCD_LEASES : 3;
        }

        @Override
        public <R> R giveTo(LeaseHandler<R> handler) {
            return handler.onKeepAlive(this);
        }
    }

    /** Ends a lease, with its keys and its place in a queue. */
    record End(long lease, boolean etcd) implements LeaseCommand {
        public End(long lease) {
            this(lease, false);
        }

        @Override
        public int version() {
            return etcd ? FIRST_VERSION_WITH_ETCD_LEASES : 3;
        }

        @Override
        public <R> R giveTo(LeaseHandler<R> handler) {
            return handler.onEnd(this);
        }
    }

    /**
     * Takes a lock, or a place in its queue.
     *
     * @param waitMillis 0: take it now or not at all
     * @param value what others see of the holder; read-only, position 0 to limit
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
        public <R> R giveTo(LeaseHandler<R> handler) {
            return handler.onAcquire(this);
        }

        @Override
        public boolean grows() {
            return value.hasRemaining();
        }
    }

    /** The leader says that so much time has passed; what is due ends. */
    record Elapsed(int millis) implements LeaseCommand {
        public static final int MILLIS_MAX = 60_000;

        public Elapsed {
            if (millis < 0 || millis > MILLIS_MAX) {
                throw new IllegalArgumentException(
                        "a lease clock step must be 0 to " + MILLIS_MAX + " ms, got " + millis);
            }
        }

        @Override
        public <R> R giveTo(LeaseHandler<R> handler) {
            return handler.onElapsed(this);
        }
    }

    /** One method per kind of command. */
    interface LeaseHandler<R> {
        R onGrant(Grant grant);

        R onGrantEtcd(GrantEtcd grant);

        R onKeepAlive(KeepAlive keepAlive);

        R onEnd(End end);

        R onAcquire(Acquire acquire);

        R onElapsed(Elapsed elapsed);
    }

    /** Throws IllegalArgumentException for what no lock is called. */
    static void checkLock(Key name) {
        if (name.length() > LOCK_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a lock name must be 1 to " + LOCK_BYTES_MAX + " bytes, got " + name.length());
        }
    }

    /** Throws IllegalArgumentException for a ttl that no lease has. */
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
