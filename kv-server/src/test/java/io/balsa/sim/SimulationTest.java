package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whole servers under faults, one seed after the other; {@code -Pfull -Dbalsa.seeds=N} runs more of them. */
class SimulationTest {
    private static final long FAST_SEEDS = 60;
    private static final long SEEDS = Long.getLong("balsa.seeds", 1_000);
    private static final int TRACED_LINES = 60;

    @Test
    void firstSeedsKeepTheInvariantsHealAndAreLinearizable() throws InterruptedException {
        assertThat(run(1, 4)).containsKeys("write", "read", "LEADER_CHANGED");
    }

    @Test
    @Tag("extended")
    void everySeedKeepsTheInvariantsHealsAndIsLinearizable() throws InterruptedException {
        assertThat(run(1, FAST_SEEDS))
                .containsKeys(
                        "write",
                        "read",
                        "LEADER_CHANGED",
                        "lease expired",
                        "lease denied",
                        "history Disable",
                        "history Compact",
                        "history Freeze",
                        "history Advance",
                        "history COMPACTED",
                        "list and changes equal a later list",
                        "watch event replayed from history",
                        "version with a time",
                        "omitted value replayed",
                        "etcd Txn Transacted",
                        "etcd GrantEtcd Granted",
                        "etcd Revoke Ended",
                        "operator user removed",
                        "read overtaken by a write",
                        "lost log repaired",
                        "renewal completed early",
                        "lease renewed with others",
                        "permit taken with one commit",
                        "permit taken from the queue",
                        "write lock taken",
                        "commit notice",
                        "leader slept",
                        "follower slept",
                        "turn during a flush",
                        "flush awaited",
                        "applied ahead of the disk",
                        "checkpoint waited for the log",
                        "flush lost in a crash",
                        "flush survived a crash",
                        "long key");
    }

    /** These events occur about once in 50 seeds, so the range above would cover them only by chance. */
    @Test
    @Tag("extended")
    void userWithAPasswordIsAllowedAndDenied() {
        assertThat(FrozenRuns.run(12_194).counts())
                .containsKeys("user with a password allowed", "user with a password denied");
    }

    @Test
    @Tag("extended")
    void oneCommandWithALongKeyMayExceedTheLimitOnUnappliedBytes() {
        assertThat(FrozenRuns.run(128_000_016).counts()).containsKeys("write", "read");
    }

    @Test
    @Tag("extended")
    void operatorResolvesADivergenceThatWasReportedBeforeTheFaultsEnded() {
        assertThat(FrozenRuns.run(128_001_436).counts()).containsKeys("divergence detected", "write", "read");
    }

    @Test
    @Tag("extended")
    void aDivergedMemberIsDetectedOnceItHasSlowlyCaughtUp() {
        assertThat(FrozenRuns.run(13_000_100_061L).counts())
                .containsKeys("divergence detection waited for a slow member", "divergence detected", "write", "read");
    }

    @Test
    @Tag("extended")
    void simulationPassesWhenASlowVoterDelaysAMemberRemoval() {
        assertThat(FrozenRuns.run(122_602_301).counts()).containsKeys("write", "read");
    }

    @Test
    @Tag("extended")
    void lastCallsCompleteBehindALongReplicationBacklog() {
        assertThat(FrozenRuns.run(160_013_698).counts()).containsKeys("write", "read");
    }

    @Test
    @Tag("extended")
    void writesResumeOnceTheMajorityHasCaughtUp() {
        assertThat(FrozenRuns.run(13_000_100_025L).counts())
                .containsKeys("recovery waited for replication", "chunk stored");
    }

    @Test
    @Tag("extended")
    void leaderHandsOverWhenItsRemovalCommitsAfterTheFaults() {
        assertThat(FrozenRuns.run(950_002_096).counts()).containsKeys("write", "read");
        assertThat(FrozenRuns.run(970_007_232).counts()).containsKeys("write", "read");
    }

    @Test
    @Tag("extended")
    void candidateMayFollowALeaderBeforeItsVoteRequestIsSent() {
        assertThat(FrozenRuns.run(950_002_875).counts()).containsKeys("write", "read");
    }

    @Test
    void leaderCrashesWithAppliedEntriesThatItsDiskLacks() {
        assertThat(FrozenRuns.run(1_200_000_021).counts()).containsKey("crash ahead of the disk");
    }

    @Test
    @Tag("extended")
    void twoServersNeverLoseTheSameWrite() {
        assertThat(FrozenRuns.run(1_300_002_301).counts()).containsKeys("state diverged", "write", "read");
    }

    @Test
    @Tag("extended")
    void slowSnapshotMayRestartAfterTheLastWrites() {
        assertThat(FrozenRuns.run(1_300_003_209).counts()).containsKeys("snapshot installed", "write", "read");
    }

    @Test
    @Tag("extended")
    void slowSnapshotMayTrailAnotherThatHasFinished() {
        Simulation.Result result = Simulation.run(9_207_174, FrozenRuns.features(13_000_000_000L));
        assertThat(result.counts()).containsKeys("snapshot installed", "write", "read");
    }

    @Test
    @Tag("extended")
    void voterThatHasConfirmedARemovalIsNotWipedBeforeItIsAppended() {
        assertThat(Simulation.run(840, FrozenRuns.features(13_000_000_000L)).counts())
                .containsKeys("write", "read");
    }

    @Test
    @Tag("extended")
    void divergedLeaderMayOmitItsStamps() {
        assertThat(Simulation.run(9_614_124, FrozenRuns.features(15_000_000_000L))
                        .counts())
                .containsKeys("state diverged", "write", "read");
    }

    @Test
    @Tag("extended")
    void renewalDoesNotWaitAtTheBoundaryOfTheLogsCache() {
        assertThat(Simulation.run(172_117_367, FrozenRuns.features(16_000_000_000L))
                        .counts())
                .containsKey("renewal completed early");
    }

    /** Its tag gives it a JVM with the optimizing compiler. */
    @Test
    @Tag("simulation")
    void extendedSeedRangeKeepsTheInvariantsAndCoversEveryFaultType() throws InterruptedException {
        Map<String, Long> counts = run(FAST_SEEDS + 1, SEEDS);
        if (SEEDS - FAST_SEEDS >= 500) {
            everythingHappened(counts);
        }
    }

    /** Returns how often each kind of event occurred. */
    private static Map<String, Long> run(long first, long last) throws InterruptedException {
        System.out.println("SimulationTest: seeds " + first + " to " + last);
        SeedRunner seeds = new SeedRunner(
                first,
                last - first + 1,
                seed -> Feature.ALL,
                Runtime.getRuntime().availableProcessors(),
                false);
        for (SeedRunner.Failure failure : seeds.run()) {
            fail(story(failure.seed(), failure.cause()), failure.cause());
        }
        System.out.println(seeds.progressReport());
        return seeds.counts();
    }

    private static String story(long seed, SimulationFailure failure) {
        List<String> trace = Simulation.trace(seed, Feature.ALL);
        List<String> end = trace.subList(Math.max(0, trace.size() - TRACED_LINES), trace.size());
        return "seed " + seed + ": " + failure.getMessage() + "\nreplay it: kv-server/simulate --seeds 1 --from " + seed
                + " --trace\n" + String.join("\n", end);
    }

    /** A simulation in which nothing goes wrong, or nothing right, would pass as well. */
    private static void everythingHappened(Map<String, Long> counts) {
        for (FaultProfile.Action act : FaultProfile.Action.values()) {
            assertThat(counts.getOrDefault(act.name(), 0L))
                    .as("%s happened", act)
                    .isGreaterThan(100);
        }
        List<String> outcomes = List.of(
                "BUSY",
                "COMMIT_TIMEOUT",
                "LEADER_CHANGED",
                "NOT_LEADER",
                "NO_LEADER",
                "READ_NO_LEADER",
                "READ_TIMEOUT",
                "retried write",
                "entries replaced",
                "transfer begun",
                "lease released",
                "lease expired",
                "watch position compacted");
        for (String outcome : outcomes) {
            assertThat(counts.getOrDefault(outcome, 0L))
                    .as("%s happened", outcome)
                    .isGreaterThan(100);
        }
        assertThat(counts.getOrDefault("TRANSFERRING", 0L))
                .as("a client had less patience than a hand-over took")
                .isPositive();
        assertThat(counts.getOrDefault("divergence resolved by the operator", 0L))
                .as("nobody could say whose state is wrong")
                .isPositive();
        for (String much : List.of(
                "write", "read", "stale read", "lease read", "entries read from disk", "watch event delivered")) {
            assertThat(counts.getOrDefault(much, 0L)).as("%s happened", much).isGreaterThan(20_000);
        }
        assertThat(counts).containsKeys("handover for SLOW_DISK", "handover for PRIORITY", "placement checked");
        assertThat(counts.getOrDefault("histories too hard to check", 0L)).isLessThan(5);
    }

    @Test
    @Tag("extended")
    void simulationOfAPinnedSeedReproducesItsRecordedRunHashOnEveryJdk() {
        assertThat(PinnedHashes.BY_SEED)
                .allSatisfy((seed, hash) -> assertThat(PinnedHashes.compute(seed))
                        .as("the run of seed %d; when the simulation or the server changed, so may the hash", seed)
                        .isEqualTo(hash));
    }

    /** Confirming a read took longer than asking for it again, and only the last attempt's answer was taken. */
    @Test
    @Tag("extended")
    void readsCompleteWhenNetworkLatencyExceedsTheRetryInterval() {
        FrozenRuns.run(8);
    }

    @Test
    @Tag("extended")
    void checkpointsAndRangeReadsWaitUntilAPartlyAppliedLogEntryIsComplete() {
        FrozenRuns.run(122_500_449);
        FrozenRuns.run(122_502_421);
    }
}
