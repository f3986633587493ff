package io.balsa.client.internal.lock;

import io.balsa.client.Held;
import io.balsa.client.internal.call.LeaseView;
import io.balsa.client.internal.lease.RenewingLease;
import io.balsa.client.internal.support.Tenure;
import java.time.Duration;

/** A held lock, backed by the lease at the head of the lock's queue. */
public final class HeldLock implements Held, LeaseView, Tenure {
    private final String name;
    private final RenewingLease lease;
    private volatile boolean isResigning;
    private volatile Runnable drain = () -> {};

    HeldLock(String name, RenewingLease lease) {
        this.name = name;
        this.lease = lease;
        lease.markHeld();
    }

    /** Makes {@link #isAlive} false, so that the holder stops. The lease is still renewed, and still fences writes. */
    public void beginResigning() {
        isResigning = true;
    }

    public void drain() {
        drain.run();
    }

    @Override
    public void drainBeforeStepDown(Runnable task) {
        drain = task;
    }

    @Override
    public void explain(Cause cause, String text) {
        lease.explain(cause, text);
    }

    @Override
    public boolean isAskedToStepDown() {
        return lease.stepDownRequest().isDone();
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
