package io.balsa.raft;

import org.jspecify.annotations.Nullable;

/**
 * Adapts a follower's election timeout to the observed gaps between leader messages. A fixed timeout is too long for a
 * quiet network and too short for a busy disk.
 *
 * <p>The timeout is 1.5 times the longest gap of the last 10 to 20 seconds plus one heartbeat interval, clamped between
 * {@link RaftConfig#electionTicksFloor} and {@link RaftConfig#electionTicksMin}. During the first second of a new
 * leader there are too few observations, so the upper bound applies.
 *
 * <p>If a leader is replaced for being unresponsive and then sends a message soon afterwards, the election was a false
 * alarm. The upper bound then applies for one minute, and this period doubles with each further false alarm. Load
 * spikes that earlier gaps did not predict therefore cause few elections.
 *
 * <p>Safety does not depend on election timeouts (§5.6). Lease reads do depend on timing, so adaptation is disabled
 * while {@link ReadLeases} are enabled.
 */
final class AdaptiveElectionTimeout {
    private static final int WARM_UP_TICKS = 100;
    private static final int WINDOW_TICKS = 1_000;
    private static final int BACKOFF_TICKS_MIN = 6_000;
    private static final int BACKOFF_TICKS_MAX = 96_000;

    private final RaftConfig config;

    private long term = -1;
    private int ticksInTerm;
    private int ticksSinceLeaderContact;
    private int ticksInWindow;
    private int longestGap;
    private int previousWindowLongestGap;

    private @Nullable NodeId suspect;
    private long suspectTerm;
    private int ticksSinceSuspected;
    private int backoffTicks = BACKOFF_TICKS_MIN;
    private int ticksSinceFalseAlarm = 2 * BACKOFF_TICKS_MAX;

    AdaptiveElectionTimeout(RaftConfig config) {
        this.config = config;
    }

    void tick() {
        ticksInTerm++;
        ticksSinceLeaderContact++;
        ticksSinceSuspected++;
        ticksSinceFalseAlarm = Math.min(ticksSinceFalseAlarm + 1, 2 * BACKOFF_TICKS_MAX);
        ticksInWindow++;
        if (ticksInWindow >= WINDOW_TICKS) {
            ticksInWindow = 0;
            previousWindowLongestGap = longestGap;
            longestGap = 0;
        }
    }

    /** Counts a follower's own delay as a gap, because the leader's disk or host may be just as slow. */
    void blocked(int ticks) {
        longestGap = Math.max(longestGap, Math.min(ticks, config.electionTicksMin()));
    }

    void heardFromLeader(long leaderTerm) {
        if (leaderTerm == term) {
            longestGap = Math.max(longestGap, ticksSinceLeaderContact);
        } else {
            term = leaderTerm;
            ticksInTerm = 0;
        }
        ticksSinceLeaderContact = 0;
    }

    /**
     * Records that this server is starting or joining an election because its leader timed out. A later message from
     * that leader can then reveal that the timeout was a false alarm.
     */
    void suspectLeader(NodeId unresponsiveLeader) {
        suspect = unresponsiveLeader;
        suspectTerm = term;
        ticksSinceSuspected = 0;
    }

    /**
     * Records a message from any server, and detects a false alarm if the sender is the leader that was just replaced.
     *
     * @param currentTerm this server's current term
     */
    void heardFrom(NodeId server, long currentTerm) {
        if (!server.equals(suspect)) {
            return;
        }
        suspect = null;
        if (currentTerm > suspectTerm && ticksSinceSuspected <= config.electionTicksMax()) {
            boolean repeated = ticksSinceFalseAlarm < 2 * backoffTicks;
            backoffTicks = repeated ? Math.min(2 * backoffTicks, BACKOFF_TICKS_MAX) : BACKOFF_TICKS_MIN;
            ticksSinceFalseAlarm = 0;
        }
    }

    int electionTicksMin() {
        int upperBound = config.electionTicksMin();
        if (config.readLeases().isOn() || ticksInTerm < WARM_UP_TICKS || ticksSinceFalseAlarm < backoffTicks) {
            return upperBound;
        }
        int gap = Math.max(longestGap, previousWindowLongestGap);
        int adapted = gap + gap / 2 + config.heartbeatTicks();
        return Math.min(upperBound, Math.max(config.electionTicksFloor(), adapted));
    }
}
