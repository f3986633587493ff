package io.balsa.raft;

/**
 * One server's settings for lease reads; see {@link ReadLeases}. They may differ between the servers of a cluster.
 *
 * @param pledgeNanos the duration of the lease grant in each AppendEntries response; 0 if this server neither grants
 *     leases nor uses one as leader
 * @param formerPledgeNanos the longest lease grant that this server may have given before it restarted
 * @param clockDriftPercent the maximum deviation of any server's clock rate from real time; less than 100
 */
public record ReadLeaseConfig(long pledgeNanos, long formerPledgeNanos, int clockDriftPercent) {
    /** The settings of a server that has lease reads disabled and has never granted a lease. */
    public static final ReadLeaseConfig OFF = new ReadLeaseConfig(0, 0, 0);

    public ReadLeaseConfig {
        Check.that(
                pledgeNanos >= 0 && formerPledgeNanos >= 0,
                "invalid read lease durations: %d and %d ns",
                pledgeNanos,
                formerPledgeNanos);
        Check.that(clockDriftPercent >= 0 && clockDriftPercent < 100, "invalid clock drift: %d %%", clockDriftPercent);
    }

    boolean isOn() {
        return pledgeNanos > 0;
    }

    /**
     * Returns how long the leader may rely on a follower's lease grant, assuming that the follower's clock runs fast
     * and the leader's runs slow, each by the maximum drift.
     */
    long leaseNanos(long followersPledgeNanos) {
        long counted = Math.min(followersPledgeNanos, pledgeNanos);
        return counted / (100 + clockDriftPercent) * (100 - clockDriftPercent);
    }
}
