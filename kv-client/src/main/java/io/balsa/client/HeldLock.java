package io.balsa.client;

import java.time.Duration;

/** A held lock, backed by the lease at the head of the lock's queue. */
final class HeldLock implements Held, LeaseView {
    private final String name;
    private final RenewingLease lease;
    private volatile boolean isResigning;

    HeldLock(String name, RenewingLease lease) {
        this.name = name;
        this.lease = lease;
    }

    /** Makes {@link #isAlive} false, so that the holder stops. The lease is still renewed, and still fences writes. */
    void beginResigning() {
        isResigning = true;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public RenewingLease lease() {
        return lease;
    }

    @Override
    public boolean isAlive() {
        return !isResigning && lease.isAlive();
    }

    @Override
    public Duration remaining() {
        return isResigning ? Duration.ZERO : lease.remaining();
    }

    @Override
    public String toString() {
        return "lock " + name + ", " + lease;
    }
}
