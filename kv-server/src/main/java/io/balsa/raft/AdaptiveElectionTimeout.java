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
    private static final int SETTLING_TICKS = 100;
    private static final int WINDOW_TICKS = 1_000;
    private static final int CALM_TICKS_MIN = 6_000;
    private static final int CALM_TICKS_MAX = 96_000;

    private final RaftConfig config;

    private long term = -1;
    private int ticksInTerm;
    private int ticksSinceHeard;
    private int ticksInWindow;
    private int longestGap;
    private int longestGapBefore;

    private @Nullable NodeId suspect;
    private long suspectTerm;
    private int ticksSinceSuspected;
    private int calmTicks = CALM_TICKS_MIN;
    private int ticksSinceAlarm = 2 * CALM_TICKS_MAX;

    AdaptiveElectionTimeout(RaftConfig config) {
        this.config = config;
    }

    void tick() {
        ticksInTerm++;
        ticksSinceHeard++;
        ticksSinceSuspected++;
        ticksSinceAlarm = Math.min(ticksSinceAlarm + 1, 2 * CALM_TICKS_MAX);
        ticksInWindow++;
        if (ticksInWindow >= WINDOW_TICKS) {
            ticksInWindow = 0;
            longestGapBefore = longestGap;
            longestGap = 0;
        }
    }

    /** Records a message from the leader of {@code ofTerm}. */
    void heardFromLeader(long ofTerm) {
        if (ofTerm == term) {
            longestGap = Math.max(longestGap, ticksSinceHeard);
        } else {
            term = ofTerm;
            ticksInTerm = 0;
        }
        ticksSinceHeard = 0;
    }

    /** Records that this server is helping to replace its last leader only because that leader timed out. */
    void suspects(NodeId silentLeader) {
        suspect = silentLeader;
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
            boolean again = ticksSinceAlarm < 2 * calmTicks;
            calmTicks = again ? Math.min(2 * calmTicks, CALM_TICKS_MAX) : CALM_TICKS_MIN;
            ticksSinceAlarm = 0;
        }
    }

    /** Returns the current minimum election timeout, in ticks. */
    int electionTicksMin() {
        int most = config.electionTicksMin();
        if (config.readLeases().isOn() || ticksInTerm < SETTLING_TICKS || ticksSinceAlarm < calmTicks) {
            return most;
        }
        int gap = Math.max(longestGap, longestGapBefore);
        int enough = gap + gap / 2 + config.heartbeatTicks();
        return Math.min(most, Math.max(config.electionTicksFloor(), enough));
    }
}
