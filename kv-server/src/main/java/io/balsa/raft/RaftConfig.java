package io.balsa.raft;

/**
 * Raft's timeouts and limits. The caller determines the length of a tick.
 *
 * @param electionTicksFloor the lower bound of the {@link AdaptiveElectionTimeout}; a value equal to
 *     {@code electionTicksMin} disables adaptation
 * @param electionTicksMin the minimum of the randomized election timeout before adaptation (§5.2). A leader also steps
 *     down after this long without contact with a majority (thesis §6.2)
 * @param electionTicksMax the maximum of the randomized election timeout
 * @param heartbeatTicks the heartbeat interval
 * @param staggerTicks the delay between the elections of followers that all notice the leader's disconnect
 * @param messageBytesMax the maximum size of the entries in one AppendEntries; a larger entry is sent alone
 * @param windowMessagesMax the maximum number of unacknowledged, non-empty AppendEntries per follower
 * @param windowBytesMax the same limit in bytes
 * @param unappliedBytesMax the size of appended but unapplied entries at which the leader rejects proposals
 * @param cacheBytesMax the size of the entry cache above which written and applied entries are evicted. If more
 *     than this waits for the leader's next write, commits also wait for its disk
 * @param snapshotWindowMax the maximum number of unacknowledged snapshot chunks per follower, all kept in memory
 * @param readLeases this server's settings for lease reads
 */
public record RaftConfig(
        int electionTicksFloor,
        int electionTicksMin,
        int electionTicksMax,
        int heartbeatTicks,
        int staggerTicks,
        long messageBytesMax,
        int windowMessagesMax,
        long windowBytesMax,
        long unappliedBytesMax,
        long cacheBytesMax,
        int snapshotWindowMax,
        ReadLeaseConfig readLeases) {

    /** A snapshot transfer is cancelled after this many maximum election timeouts without progress. */
    private static final int SNAPSHOT_ELECTION_TIMEOUTS = 20;

    private static final int SMALL_COMMAND_BYTES = 4 << 10;

    public RaftConfig {
        Check.that(heartbeatTicks > 0, "heartbeatTicks %d", heartbeatTicks);
        Check.that(
                electionTicksFloor > heartbeatTicks
                        && electionTicksMin >= electionTicksFloor
                        && electionTicksMax > electionTicksMin,
                "heartbeat %d < election floor %d <= min %d < max %d does not hold",
                heartbeatTicks,
                electionTicksFloor,
                electionTicksMin,
                electionTicksMax);
        Check.that(
                windowMessagesMax > 0 && windowBytesMax > 0 && messageBytesMax > 0 && snapshotWindowMax > 0,
                "the replication window must not be empty");
    }

    /** Returns the production limits with the given timeouts, in ticks, and without an adaptive election timeout. */
    public static RaftConfig ofTicks(int electionTicksMin, int electionTicksMax, int heartbeatTicks) {
        return ofTicks(electionTicksMin, electionTicksMin, electionTicksMax, heartbeatTicks);
    }

    /** Returns the production limits with the given timeouts, in ticks. */
    public static RaftConfig ofTicks(
            int electionTicksFloor, int electionTicksMin, int electionTicksMax, int heartbeatTicks) {
        return new RaftConfig(
                electionTicksFloor,
                electionTicksMin,
                electionTicksMax,
                heartbeatTicks,
                2,
                1 << 20,
                64,
                8 << 20,
                32 << 20,
                1 << 20,
                8,
                ReadLeaseConfig.OFF);
    }

    public RaftConfig with(ReadLeaseConfig other) {
        return new RaftConfig(
                electionTicksFloor,
                electionTicksMin,
                electionTicksMax,
                heartbeatTicks,
                staggerTicks,
                messageBytesMax,
                windowMessagesMax,
                windowBytesMax,
                unappliedBytesMax,
                cacheBytesMax,
                snapshotWindowMax,
                other);
    }

    int snapshotTimeoutTicks() {
        return SNAPSHOT_ELECTION_TIMEOUTS * electionTicksMax;
    }

    /**
     * Returns the size of unapplied entries at which a command of this size is rejected. The last eighth of the limit
     * is reserved for small commands, such as lease renewals.
     */
    long unappliedBytesMax(int commandBytes) {
        return commandBytes > SMALL_COMMAND_BYTES ? unappliedBytesMax / 8 * 7 : unappliedBytesMax;
    }
}
