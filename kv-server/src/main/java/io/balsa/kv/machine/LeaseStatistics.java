package io.balsa.kv.machine;

/** Counts leases and what has happened to them since this process started. Owned by the state machine's thread. */
public final class LeaseStatistics {
    private final LeaseTable table;
    long expired;
    long fencesRejected;

    LeaseStatistics(LeaseTable table) {
        this.table = table;
    }

    public long count() {
        return table.count();
    }

    public long expired() {
        return expired;
    }

    /** Returns the number of writes that were rejected for a stale fencing token. */
    public long fencesRejected() {
        return fencesRejected;
    }
}
