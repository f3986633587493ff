package io.balsa.client;

/** A lease that is the first in a lock's queue. */
record HeldLock(String name, RenewingLease lease) implements Held, LeaseView {
    /** For people, not for programs. */
    @Override
    public String toString() {
        return "lock " + name + ", " + lease;
    }
}
