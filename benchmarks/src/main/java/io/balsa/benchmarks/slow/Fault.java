package io.balsa.benchmarks.slow;

import java.time.Duration;
import java.util.Locale;

/** The conditions under which the systems are measured. */
enum Fault {
    LEADER_50(Scope.LEADER, 50, "Leader's flush +50 ms"),
    LEADER_150(Scope.LEADER, 150, "Leader's flush +150 ms"),
    LEADER_400(Scope.LEADER, 400, "Leader's flush +400 ms"),
    LEADER_THROTTLED(Scope.LEADER, 0, "Leader stopped for 90 of every 100 ms"),
    FOLLOWER_400(Scope.FOLLOWER, 400, "One follower's flush +400 ms"),
    FOLLOWER_HUNG(Scope.FOLLOWER, 0, "One follower's disk hung"),
    ALL_150(Scope.ALL, 150, "All flushes +150 ms"),
    ALL_400(Scope.ALL, 400, "All flushes +400 ms"),
    RANDOM_STALLS(Scope.RANDOM, 200, "1% of all flushes +200 ms"),
    FULL_LOAD(Scope.NONE, 0, "Full load without a fault");

    /** The faulty servers, which determine the default duration and the targets. */
    enum Scope {
        LEADER(10),
        FOLLOWER(10),
        /** Lasts long enough for a 15 s lock to expire. */
        ALL(16),
        /** Lasts for about 50 stalls of each server. */
        RANDOM(100),
        NONE(600);

        final int seconds;

        Scope(int seconds) {
            this.seconds = seconds;
        }
    }

    final Scope scope;
    final Duration flushDelay;
    final String title;

    Fault(Scope scope, int flushDelayMillis, String title) {
        this.scope = scope;
        this.flushDelay = Duration.ofMillis(flushDelayMillis);
        this.title = title;
    }

    /** Returns the name on the command line and in file names. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
