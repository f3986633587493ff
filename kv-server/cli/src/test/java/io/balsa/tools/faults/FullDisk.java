package io.balsa.tools.faults;

import io.balsa.testkit.KvHttp.Outcome;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;

/**
 * Fills the disk of the leader or a follower. Puts must be rejected, reads and deletes must work, and recovery must be
 * automatic.
 */
final class FullDisk implements Scenario {
    /** Large, because the log file's 16 MiB of preallocated space must be used up first. */
    private static final int VALUE_BYTES = 32 << 10;

    private static final int ENTRIES_MAX = 3 * (16 << 20) / VALUE_BYTES;

    /** Longer than the checkpoint interval. */
    private static final Duration CHECKPOINT_MAX = Duration.ofSeconds(7);

    private static final String WAITS_FOR_SPACE = "Retrying until disk space is available";

    @Override
    public String name() {
        return "full-disk";
    }

    @Override
    public String description() {
        return "the leader's or a follower's disk is full: puts fail with space_quota, reads and deletes work, and recovery is automatic";
    }

    @Override
    public PlantedBug control() {
        return PlantedBug.IGNORES_FULL_DISK;
    }

    @Override
    public String expectedControlFailure() {
        return "fault ignored: ";
    }

    @Override
    public void round(Trial trial, int number) throws IOException, InterruptedException {
        ProcessCluster cluster = trial.cluster();
        trial.load().awaitAcknowledged(50);
        ServerProcess leader = cluster.awaitLeader();
        ServerProcess victim =
                number % 2 == 0 ? leader : cluster.othersThan(leader).get(0);
        String deleted = "deleted/" + number;
        Testbed.await("a key to delete", () -> cluster.kv().put(leader.http(), deleted, "x") == Outcome.APPLIED);
        trial.load(VALUE_BYTES);
        FaultyServer faulty = new FaultyServer(trial, victim);
        int rejectedBefore = cluster.kv().rejections("space_quota");
        trial.testbed().disk(victim).fill();
        boolean nothingLeft = number % 2 == 1 && !trial.isControl();
        if (nothingLeft) {
            consumeReserve(trial.testbed().disk(victim));
        }
        faulty.awaitReaction(true, ENTRIES_MAX);
        if (nothingLeft) {
            boolean waited =
                    Wait.becomesTrue(CHECKPOINT_MAX, () -> faulty.newOutput().contains(WAITS_FOR_SPACE));
            trial.count("disk faults: a checkpoint " + (waited ? "waited for disk space" : "reused freed pages"));
        }
        if (!trial.isControl()) {
            Testbed.await(
                    victim + " is full, and writes are rejected",
                    () -> !victim.isAlive() || cluster.kv().rejections("space_quota") > rejectedBefore);
            Testbed.await(
                    "a delete on a full disk",
                    () -> !victim.isAlive() || cluster.kv().delete(leader.http(), deleted) == Outcome.APPLIED);
            Testbed.await(
                    "a read from the full server",
                    () -> !victim.isAlive()
                            || cluster.kv()
                                            .get(victim.http(), deleted, "linearizable")
                                            .get()
                                            .status()
                                    == 404);
            if (!victim.isAlive()) {
                trial.history().violation("a full disk stopped " + victim + " with exit code " + victim.awaitExit());
            }
        }
        trial.load(Trial.SMALL_VALUE_BYTES);
        trial.testbed().disk(victim).drain();
        if (trial.isControl()) {
            cluster.startAll();
        }
        trial.load().awaitAcknowledged(50);
    }

    /** Fills the reserve that the server releases for deletes, and any space that the file system frees late. */
    private static void consumeReserve(LoopDisk disk) throws InterruptedException, IOException {
        Testbed.await("the reserve is released", () -> {
            disk.fill();
            return Files.notExists(disk.data().resolve("reserve"));
        });
        disk.fill();
    }
}
