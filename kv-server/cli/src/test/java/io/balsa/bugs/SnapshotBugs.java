package io.balsa.bugs;

import static io.balsa.bugs.Bug.scripted;
import static io.balsa.bugs.Bug.simulated;
import static io.balsa.bugs.Bug.tested;

import io.balsa.bugs.Bug.Patch;
import java.util.List;

/** Planted bugs in log compaction and snapshots. */
final class SnapshotBugs {
    private static final Patch NO_CHECKSUM = new Patch(
            "storage/snapshot/SnapshotDecoder.java",
            "if (checksum != SnapshotEncoder.checksum(previousChecksum, data.duplicate())) {",
            "if (false) {");
    private static final Patch NO_OFFSET_CHECK = new Patch(
            "storage/snapshot/SnapshotDecoder.java", "if (chunk.getLong() != offset) {", "if (chunk.getLong() < 0) {");
    private static final Patch NO_COUNT_CHECK =
            new Patch("storage/snapshot/SnapshotDecoder.java", "if (declared != records) {", "if (declared < 0) {");

    private SnapshotBugs() {}

    static List<Bug> all() {
        return List.of(
                tested(
                                "a backup does not wait for the index",
                                "16",
                                "storage.state.LmdbSnapshotsTest.backupWaitsUntilTheIndexHasItsCheckpoint")
                        .by("storage/state/LmdbSnapshots.java", "reader.awaitIndexed();", ""),
                simulated("a snapshot is installed without its term", "28", "MemoryMatchesDisk", "LogMatching", "Check")
                        .by(
                                "raft/RaftLog.java",
                                "        last = lastIncluded;",
                                "        last = new EntryId(lastIncluded.index(), last.term());"),
                simulated("a snapshot is labeled with the leader's current term", "28", "LogMatching")
                        .by(
                                "raft/SnapshotTransfers.java",
                                "transfer.read(chunk, raft.log().idAt(chunk.index()));",
                                "transfer.read(chunk, new EntryId(chunk.index(), raft.currentTerm()));"),
                simulated("a snapshot from before commitIndex is installed", "17", "Monotonicity", "Check")
                        .within(300)
                        .by(
                                new Patch(
                                        "raft/Follower.java",
                                        "if (lastIncluded.index() > raft.commitIndex() && !raft.log().contains(lastIncluded)) {",
                                        "if (!raft.log().last().equals(lastIncluded)) {"),
                                new Patch("raft/Raft.java", "reception.lastIncluded.index() > commitIndex,", "true,")),
                scripted(
                                "matching entries after a snapshot are discarded",
                                "16, 17",
                                "37-entries-after-a-snapshot-are-kept.txt")
                        .by(
                                "raft/Follower.java",
                                "if (lastIncluded.index() > raft.commitIndex() && !raft.log().contains(lastIncluded)) {",
                                "if (lastIncluded.index() > raft.commitIndex()) {"),
                simulated(
                                "chunks of two snapshots are mixed",
                                "30",
                                "EqualServers",
                                "EqualStates",
                                "DivergenceIsDetected", // A diverged server never gets a complete snapshot.
                                "Check",
                                "NoException")
                        .within(300)
                        .from(28)
                        .by(
                                new Patch(
                                        "raft/Follower.java",
                                        "reception == null ? 1 : request.transferId().compareTo(reception.id);",
                                        "reception == null ? 1 : 0;"),
                                new Patch(
                                        "raft/Follower.java",
                                        "raft.startSnapshotTask(new SnapshotTask.Store(request));",
                                        "raft.startSnapshotTask(new SnapshotTask.Store(new Message.InstallSnapshot(reception.id.term(),"
                                                + " reception.id.number(), reception.lastIncluded, request.offset(),"
                                                + " request.data(), request.done())));"),
                                NO_CHECKSUM,
                                NO_OFFSET_CHECK,
                                NO_COUNT_CHECK),
                simulated(
                                "a missing chunk is not detected",
                                "30",
                                "SnapshotContract",
                                "EqualStates",
                                "Check",
                                "NoException")
                        .within(300)
                        .by(
                                new Patch(
                                        "raft/SnapshotReception.java",
                                        "if (allArrived || chunk.offset() != arrivedOffset) {",
                                        "if (allArrived || chunk.offset() < arrivedOffset) {"),
                                NO_CHECKSUM,
                                NO_OFFSET_CHECK,
                                NO_COUNT_CHECK),
                simulated("a partial snapshot is treated as complete", "30", "SnapshotContract")
                        .by(
                                "raft/SnapshotResults.java",
                                "follower.snapshotStored(stored, complete);",
                                "follower.snapshotStored(stored, true);"),
                simulated("a snapshot is acknowledged before it is complete", "2, 30", "DurableBeforeSend")
                        .by(
                                "raft/Follower.java",
                                "        if (!complete) {\n            replyToSnapshot(reception.id, true, reception.storedOffset(), 0);",
                                "        if (!complete) {\n            replyToSnapshot(reception.id, true, reception.storedOffset(),"
                                        + " reception.lastIncluded.index());"),
                simulated("the log is compacted beyond the checkpoint", "28", "NoHoleInTheLog", "Check")
                        .by(
                                "node/loop/Compaction.java",
                                "Math.min(log.lastIndex() - retained, log.checkpointIndex());",
                                "log.lastIndex() - retained;"),
                simulated("nextIndex is not advanced after a snapshot", "16", "SnapshotOnlyWhereNeeded")
                        .by(
                                new Patch(
                                        "raft/Leader.java",
                                        "        if (reply.matchIndex() > 0) {\n"
                                                + "            matched(from, progress, reply.matchIndex());",
                                        "        if (reply.matchIndex() > 0) {\n            progress.matchIndex ="
                                                + " Math.max(progress.matchIndex, reply.matchIndex());"),
                                new Patch(
                                        "raft/Leader.java",
                                        "return progress.matchIndex() >= lastCompacted.index() ? progress.matchIndex() : 0;",
                                        "return 0;"),
                                new Patch("raft/Progress.java", "private long matchIndex;", "long matchIndex;")),
                simulated(
                                "an installed snapshot's revision and idempotency keys are not read",
                                "17",
                                "EqualStates",
                                "OutcomesFollowTheLog",
                                "ReadsFollowTheLog",
                                "ReadsAreFresh",
                                "NoDivergence",
                                "Monotonicity",
                                "Check")
                        .by("node/loop/RaftLoop.java", "        stateMachine.reload();\n", ""),
                simulated(
                                "old entries stay in memory after a snapshot",
                                "29",
                                "Check",
                                "MemoryMatchesDisk",
                                "NoException",
                                "StoredLogContract",
                                "NoHoleInTheLog")
                        .by("raft/RaftLog.java", "        cached.clear();\n        cachedBytes = 0;\n", ""),
                simulated("a crash during snapshot installation is not repaired", "28, 31", "Check")
                        .within(300)
                        .by(
                                "node/Storage.java",
                                "if (installed.index() > lastCompacted().index()) {",
                                "if (installed.index() < 0) {"),
                simulated(
                                "the log is reset before the snapshot is installed",
                                "28, 31",
                                "Check",
                                "NoHoleInTheLog",
                                "InstallOnlyWhatIsMissing")
                        .within(300)
                        .by(
                                "node/loop/RaftLoop.java",
                                "snapshots.install(snapshot.transfer(), snapshot.lastIncluded());",
                                "storage.reset(snapshot.lastIncluded());"
                                        + " snapshots.install(snapshot.transfer(), snapshot.lastIncluded());"),
                simulated("a deposed leader's snapshots stay open", "LMDB's pages", "NoOpenSnapshot")
                        .within(300)
                        .by("raft/Raft.java", "            leading.snapshots().endAll();\n", ""),
                tested(
                                "a truncated backup is saved as complete",
                                "75",
                                "cli.admin.BackupCommandTest.truncatedBackupLeavesNoFile")
                        .by(
                                "cli/admin/VerifiedBackup.java",
                                "BackupReader.check(file)",
                                "java.nio.file.Files.size(file)"),
                tested(
                                "a reverse scan skips the long keys that share a chunk with its end",
                                "76",
                                "storage.state.BufferedStateTest.stateMatchesAMapWithKeysAroundChunkBoundaries")
                        .by("storage/state/KeyNode.java", "row[LINK_BYTES - 1]++;", ""));
    }
}
