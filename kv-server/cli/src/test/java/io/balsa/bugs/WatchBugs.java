package io.balsa.bugs;

import static io.balsa.bugs.Bug.simulated;
import static io.balsa.bugs.Bug.tested;

import io.balsa.bugs.Bug.Patch;
import java.util.List;

/** Planted bugs that make a watch miss events or report false progress. */
final class WatchBugs {
    private static final String LOOP = "port/watch/WatchLoop.java";
    private static final String WATCH = "port/watch/Watch.java";
    private static final String LISTINGS = "port/watch/InitialListings.java";
    private static final String NOTIFIER = "port/watch/ProgressNotifier.java";
    private static final String REPLAY = "port.watch.HistoryReplayTest.";
    private static final String WATCHES_FOLLOW_THE_LOG = "WatchesFollowTheLog";

    private WatchBugs() {}

    static List<Bug> all() {
        return List.of(
                simulated("a watch skips events that its client did not accept", "50", WATCHES_FOLLOW_THE_LOG)
                        .by(
                                WATCH,
                                "            catchUpFrom(change.revision() - 1, change.position);\n            return false;",
                                "            return true;"),
                simulated("a watch ignores backpressure", "50", WATCHES_FOLLOW_THE_LOG)
                        .by(WATCH, "if (!watcher.isReady()) {", "if (false) {"),
                simulated("a slow watch does not resume when its client reads again", "50", "WatchesCatchUp")
                        .by(LOOP, "            catchingUp.add(watch);\n", ""),
                simulated("progress reports the store's revision instead of the watch's", "51", WATCHES_FOLLOW_THE_LOG)
                        .by(
                                new Patch(
                                        LOOP,
                                        "watch.notifyProgress(synced.revision());",
                                        "watch.notifyProgress(watches.log().revision());"),
                                new Patch(
                                        NOTIFIER,
                                        "watch.notifyProgress(watch.loop.liveRevision());",
                                        "watch.notifyProgress(node.status().state().revision());")),
                simulated("a watch resumes from a compacted revision", "52", WATCHES_FOLLOW_THE_LOG)
                        .by(
                                "kv/machine/ChangeReader.java",
                                "while (revision >= log.evictedRevision()) {",
                                "while (revision >= 0) {\n            if (revision < log.evictedRevision()) {\n"
                                        + "                moveTo(log.positionNear(revision));\n                return true;\n            }"),
                simulated("an up-to-date watch misses a snapshot installation", "52", WATCHES_FOLLOW_THE_LOG)
                        .from(100)
                        .by("kv/machine/ChangeLog.java", "written = ((written >> blockShift) + 1) << blockShift;", ""),
                simulated("changes during the initial listing are skipped", "53", WATCHES_FOLLOW_THE_LOG)
                        .by(LISTINGS, "if (watch.revision < 0) {", "if (true) {"),
                tested(
                                "a watch reports that it is synchronized too early",
                                "53",
                                "port.watch.WatchLoopTest.randomWatchesDeliverExactlyTheLoggedChanges")
                        .by(LISTINGS, "watch.consistentFrom = page.revision();", "watch.consistentFrom = 0;"),
                simulated("a watch can resume in the middle of a revision", "54", WATCHES_FOLLOW_THE_LOG)
                        .by(WATCH, "before.revision() == next.revision()", "false"),
                simulated("a watch can resume in the middle of the initial listing", "54", WATCHES_FOLLOW_THE_LOG)
                        .by(WATCH, "more || consistentFrom >= 0", "more"),
                tested(
                                "a replay from history repeats a part of a revision",
                                "54",
                                REPLAY + "watchStalledMidRevisionResumesFromHistoryWithoutLosingEvents")
                        .by(WATCH, "if (duplicates > 0) {", "if (false) {"),
                tested(
                                "a replay from history continues after its permission is revoked",
                                "74",
                                REPLAY + "watchReplayingMvccHistoryIsDeniedWhenItLosesPermission")
                        .by("port/watch/HistoryReplays.java", " && allowed.test(watch)", ""),
                simulated("a change to another prefix ends a long poll", "56", WATCHES_FOLLOW_THE_LOG)
                        .by(
                                "port/watch/Selection.java",
                                "&& Arrays.equals(source, from, from + bytes.length, bytes, 0, bytes.length)",
                                ""),
                simulated("a watch is not notified that its server has no leader", "55", "LeaderLossIsReported")
                        .by(
                                NOTIFIER,
                                "isLeaderless = nowMillis - leaderSeenMillis >= leaderlessMillis;",
                                "isLeaderless = false;"));
    }
}
