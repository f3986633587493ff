package io.balsa.sim;

import io.balsa.node.Timeouts;
import io.balsa.node.TurnBudget;
import io.balsa.node.loop.Compaction;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.ReadLeaseConfig;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The cluster size, limits and fault rates of one seed. Each kind of fault is enabled independently (swarm testing),
 * because always combining all faults hides bugs that only one of them exposes.
 */
final class FaultProfile {
    /** The actions of {@link FaultInjector}. */
    enum Action {
        SPLIT,
        ISOLATE_LEADER,
        CUT_ONE_WAY,
        CUT_SOME_LINKS,
        HEAL,
        CRASH,
        CRASH_LEADER,
        CRASH_ALL,
        RESTART,
        PAUSE,
        PAUSE_LEADER,
        ISOLATE_AND_PAUSE_LEADER,
        SLOW_DISK,
        FILL_STATE,
        REPORT_CLOSED_CONNECTIONS,
        TRANSFER,
        WIPE,
        ADD_SERVER,
        REMOVE_SERVER,
        REMOVE_LEADER,
        PROMOTE,
        DISCONNECT_LEADER;

        boolean changesMembership() {
            return compareTo(WIPE) >= 0 && compareTo(PROMOTE) <= 0;
        }
    }

    /** Membership changes, wipes and restarts within one or two elections. This mix has exposed the most bugs. */
    private static final List<Action> MEMBERSHIP_CHURN = List.of(
            Action.ADD_SERVER,
            Action.REMOVE_SERVER,
            Action.REMOVE_LEADER,
            Action.PROMOTE,
            Action.WIPE,
            Action.WIPE,
            Action.CRASH,
            Action.CRASH_LEADER,
            Action.CRASH_ALL,
            Action.RESTART,
            Action.RESTART,
            Action.PAUSE_LEADER,
            Action.ISOLATE_AND_PAUSE_LEADER,
            Action.CUT_SOME_LINKS,
            Action.TRANSFER,
            Action.HEAL,
            Action.HEAL);

    private static final long MILLI = 1_000;

    /** The initial number of voters. */
    final int servers;

    /** The number of extra servers that can be added to the cluster. */
    final int spares;

    final int clients;
    final int keys;
    final Timeouts timeouts;
    final RaftConfig config;
    final int idempotencyRecordsMax;
    final double loss;
    final double duplication;
    final long delayMinMicros;
    final long delayMaxMicros;
    final double straggler;
    final long stragglerMaxMicros;
    final double clientMessageLoss;

    final double crashBeforeWrite;
    final double crashAfterWrite;
    final boolean crashesAreNoticed;
    final long diskMaxMicros;
    final long checkpointMaxMicros;
    final long pauseMaxMicros;
    final long clockDriftPercent;

    final List<Action> actions;
    final long actionIntervalMaxMicros;
    final long thinkMaxMicros;
    final long clientTimeoutMicros;
    final double idempotentShare;
    final double readShare;
    final int valueBytesMax;

    /** The one-way network delay after the faults stop. */
    final long healedDelayMicros;

    /** The time allowed for electing a leader after the faults stop, in maximum election timeouts. */
    final long electionsUntilLeader;

    /** The maximum disk write latency after the faults stop. */
    final long healedDiskMaxMicros;

    final Compaction.Limits compaction;

    final int chunkBytes;
    final long chunkMaxMicros;

    /** The probability that reading or storing a snapshot chunk fails without a crash. */
    final double snapshotFailure;

    final double crashDuringSnapshot;
    final double crashDuringInstall;

    final boolean leaseReads;

    /** The probability that a server starts with the default read lease duration. */
    final double defaultLeaseShare;

    /** Whether every clock runs at the maximum drift, either fast or slow. */
    final boolean extremeClocks;

    /** The fraction of non-stale reads that use the read lease. */
    final double leaseReadShare;

    /** Whether {@link Divergences} corrupts the state of a minority of servers. */
    final boolean diverges;

    FaultProfile(SplittableRandom random) {
        int size = random.nextInt(10);
        servers = size == 0 ? 1 : size < 7 ? 3 : 5;
        clients = random.nextInt(1, 6);
        keys = random.nextInt(1, 5);
        timeouts = random.nextInt(3) == 0 ? Timeouts.fixed(20, 60, 120) : Timeouts.LAN;
        RaftConfig fixed = config(random);
        idempotencyRecordsMax = random.nextBoolean() ? 12 : 4_000;
        loss = pick(random, 0, 0, 0.01, 0.1, 0.4);
        duplication = pick(random, 0, 0, 0.05, 0.5);
        delayMinMicros = pick(random, 50, 500, 5_000);
        delayMaxMicros = delayMinMicros + pick(random, 100, 1_000, 10_000, 60_000);
        straggler = pick(random, 0, 0, 0.01, 0.1);
        stragglerMaxMicros = pick(random, 200_000, 2_000_000);
        clientMessageLoss = pick(random, 0, 0, 0.05, 0.3);

        boolean crashes = random.nextBoolean();
        crashBeforeWrite = crashes ? pick(random, 0, 0.001, 0.01) : 0;
        crashAfterWrite = crashes ? pick(random, 0, 0.001, 0.01) : 0;
        crashesAreNoticed = random.nextBoolean();
        diskMaxMicros = pick(random, 200, 2_000, 15_000);
        checkpointMaxMicros = pick(random, 50_000, 1_000_000, 20_000_000);
        pauseMaxMicros = pick(random, 100_000, 1_000_000, 4_000_000);
        clockDriftPercent = pick(random, 0, 0, 10, 30);

        List<Action> faults = actions(random);
        long actionIntervalMicros = pick(random, 100_000, 400_000, 1_500_000);
        thinkMaxMicros = pick(random, 2_000, 20_000, 100_000);
        clientTimeoutMicros = pick(random, 100_000, 400_000, 1_500_000);
        idempotentShare = pick(random, 0, 0.3, 0.8);
        readShare = pick(random, 0.2, 0.5, 0.8);
        valueBytesMax = (int) pick(random, 16, 16, 2_000);
        // At worst, a round trip takes most of the shortest election timeout on the fastest clock.
        long electionMicrosMin = timeouts.electionMillisMin() * MILLI * (100 - clockDriftPercent) / 100;
        healedDelayMicros = Math.min(pick(random, 100, 1_000, 10_000, 1_000_000), electionMicrosMin * 35 / 100);
        // Split votes are common on a slow network: one seed in 10,000 has ten in a row.
        electionsUntilLeader = healedDelayMicros > electionMicrosMin / 5 ? 30 : 10;
        healedDiskMaxMicros = Math.min(diskMaxMicros, electionMicrosMin / 30);
        compaction = compaction(random);
        boolean large = idempotencyRecordsMax > 12 || valueBytesMax > 16;
        chunkBytes = (int) (large ? pick(random, 2_000, 20_000) : pick(random, 200, 2_000));
        chunkMaxMicros = pick(random, 100, 2_000, 20_000);
        snapshotFailure = pick(random, 0, 0, 0.01, 0.05);
        crashDuringSnapshot = crashes ? pick(random, 0, 0.005, 0.02) : 0;
        crashDuringInstall = crashes ? pick(random, 0, 0.1, 0.4) : 0;
        // Add new random choices at the end, so that existing seeds keep their earlier values.
        boolean changes = random.nextInt(3) == 1;
        int waiting = changes ? random.nextInt(1, 3) : 0;
        if (changes) {
            faults.addAll(List.of(Action.ADD_SERVER, Action.REMOVE_SERVER, Action.PROMOTE));
            if (random.nextBoolean()) {
                faults.add(Action.REMOVE_LEADER);
            }
        }
        if (random.nextInt(3) == 1) {
            faults.add(Action.WIPE);
        }
        int kind = random.nextInt(5);
        leaseReads = kind < 2;
        defaultLeaseShare = kind == 0 ? 0.6 : 1;
        leaseReadShare = leaseReads ? pick(random, 0.5, 0.9) : 0;
        extremeClocks = leaseReads && random.nextBoolean();
        if (leaseReads) {
            faults.add(Action.DISCONNECT_LEADER);
        }
        diverges = random.nextInt(4) == 1;
        config = random.nextInt(4) == 1 ? adaptive(fixed) : fixed;
        boolean churn = random.nextInt(4) == 1;
        actions = churn ? MEMBERSHIP_CHURN : List.copyOf(faults);
        actionIntervalMaxMicros = churn ? Math.min(actionIntervalMicros, 400_000) : actionIntervalMicros;
        spares = churn ? Math.max(1, waiting) : waiting;
    }

    /** Returns the maximum time that a message can be in flight during the faults. */
    long stragglerMicros() {
        return delayMaxMicros + (straggler > 0 || duplication > 0 ? stragglerMaxMicros : 0);
    }

    /** Picks the read lease settings for one start of a server, given the longest lease that it granted before. */
    ReadLeaseConfig readLeases(SplittableRandom random, long formerGrantNanos) {
        if (!leaseReads) {
            return ReadLeaseConfig.OFF;
        }
        long grantNanos = timeouts.electionMillisMin() * MILLI * 1_000;
        if (random.nextDouble() >= defaultLeaseShare) {
            grantNanos = random.nextBoolean() ? 0 : grantNanos * random.nextInt(1, 20) / 10;
        }
        return new ReadLeaseConfig(grantNanos, formerGrantNanos, (int) clockDriftPercent);
    }

    /** Picks compaction limits, usually so low that followers often need snapshots. */
    private static Compaction.Limits compaction(SplittableRandom random) {
        long never = Long.MAX_VALUE;
        if (random.nextInt(4) == 0) {
            return new Compaction.Limits(never, never, never, never, 0, never);
        }
        long bytesMax = pick(random, 500, 500, 5_000, never);
        return new Compaction.Limits(
                pick(random, 5, 5, 20, 100),
                bytesMax,
                bytesMax,
                pick(random, 100, never),
                pick(random, 0, 0, 3, 30),
                random.nextInt(4) > 0 ? bytesMax : never);
    }

    /** Lets the election timeout adapt down to two heartbeat intervals. */
    private static RaftConfig adaptive(RaftConfig fixed) {
        return new RaftConfig(
                2 * fixed.heartbeatTicks(),
                fixed.electionTicksMin(),
                fixed.electionTicksMax(),
                fixed.heartbeatTicks(),
                fixed.staggerTicks(),
                fixed.messageBytesMax(),
                fixed.windowMessagesMax(),
                fixed.windowBytesMax(),
                fixed.unappliedBytesMax(),
                fixed.cacheBytesMax(),
                fixed.snapshotWindowMax(),
                fixed.readLeases());
    }

    private RaftConfig config(SplittableRandom random) {
        RaftConfig defaults = timeouts.toConfig();
        if (random.nextInt(3) == 0) {
            return defaults;
        }
        int staggerTicks = random.nextInt(1, 4);
        long messageBytesMax = pick(random, 1, 300, 2_000);
        int windowMessagesMax = random.nextInt(1, 5);
        return new RaftConfig(
                defaults.electionTicksFloor(),
                defaults.electionTicksMin(),
                defaults.electionTicksMax(),
                defaults.heartbeatTicks(),
                staggerTicks,
                messageBytesMax,
                windowMessagesMax,
                pick(random, 1, 1_000, 10_000),
                pick(random, 200, 1_000, 20_000),
                pick(random, 0, 500, 5_000),
                windowMessagesMax,
                ReadLeaseConfig.OFF);
    }

    private static List<Action> actions(SplittableRandom random) {
        List<Action> actions = new ArrayList<>();
        for (Action action : EnumSet.range(Action.SPLIT, Action.TRANSFER)) {
            if (random.nextInt(5) < 2) {
                actions.add(action);
            }
        }
        // Always allow repairs, or the cluster would be unavailable for most of the run.
        actions.add(Action.HEAL);
        actions.add(Action.RESTART);
        return actions;
    }

    private static double pick(SplittableRandom random, double... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static long pick(SplittableRandom random, long... choices) {
        return choices[random.nextInt(choices.length)];
    }

    @Override
    public String toString() {
        return servers + " servers, " + spares + " spares, " + clients + " clients, loss " + loss + ", duplication "
                + duplication + ", delay "
                + delayMinMicros + ".." + delayMaxMicros + " us, stragglers " + straggler + " up to "
                + stragglerMaxMicros + " us, disk up to " + diskMaxMicros + " us, delay after healing "
                + healedDelayMicros
                + " us, " + timeouts + ", " + config + ", " + actions + ", " + compaction + ", chunks of " + chunkBytes
                + " bytes up to " + chunkMaxMicros + " us, leases " + leaseReads + " " + defaultLeaseShare
                + (diverges ? ", states that diverge" : "");
    }

    /** Returns a tiny budget for odd seeds. Simulated values are small, so entries would otherwise never span turns. */
    static TurnBudget turnBudget(long seed) {
        return seed % 2 == 0 ? TurnBudget.DEFAULT : TurnBudget.of(256L << (seed / 2 % 6));
    }
}
