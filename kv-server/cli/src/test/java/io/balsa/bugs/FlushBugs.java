package io.balsa.bugs;

import java.util.List;

/** Planted bugs in flushing the log beside the Raft loop. */
final class FlushBugs {
    private static final String CATEGORY = "background flushes";
    private static final long FIRST_SEED = 1_100_000_000;
    private static final String RAFT = "raft/Raft.java";
    private static final String LOG = "raft/RaftLog.java";
    private static final String ACKNOWLEDGEMENT = "raft/DeferredAcknowledgement.java";
    private static final String WRITER = "node/loop/LogWriter.java";
    private static final String LOOP_TEST = "node.loop.BackgroundFlushTest.";
    private static final String STORAGE_TEST = "storage.log.BackgroundAppendTest.";
    private static final String REAL_LOG_TEST = "node.loop.TurnSchedulingTest.writeToARealLogWaitsForNoTick";
    private static final String DURABLE = "DurableBeforeSend";
    private static final String ONE_FLUSH = "OneFlushAtATime";

    private FlushBugs() {}

    static List<Bug> all() {
        return List.of(
                simulated("an early response acknowledges entries that are being flushed", DURABLE)
                        .by(ACKNOWLEDGEMENT, "reply.upTo(durableIndex)", "reply"),
                simulated("a flush acknowledges entries that arrived after it began", DURABLE)
                        .by(ACKNOWLEDGEMENT, "held.reply().upTo(durableIndex)", "held.reply()"),
                simulated("the leader counts entries that it is still flushing", "CommittedIsOnAMajority")
                        .by(
                                "raft/Leader.java",
                                "majorityReached(raft.log().writtenIndex(),",
                                "majorityReached(raft.log().lastIndex(),"),
                Bug.tested(
                                "a flush covers the entries that replaced its own",
                                CATEGORY,
                                LOOP_TEST + "entryThatReplacesAFlushingOneIsWrittenAfterIt")
                        .by(LOG, "submittedIndex = Math.min(submittedIndex, index - 1);", ""),
                simulated("a snapshot is installed during a flush", ONE_FLUSH)
                        .by("node/loop/RaftLoop.java", "writer.awaitFlush();", ""),
                simulated("a response leaves before its term or vote is durable", DURABLE, "MemoryMatchesDisk")
                        .by(
                                RAFT,
                                "boolean mayDeferWrite =",
                                "boolean mayDeferWrite = log.isFlushing() && !log.needsBlockingWrite() ||"),
                simulated("a blocking write overtakes a flush", ONE_FLUSH)
                        .from(1_100_000_001L)
                        .by(WRITER, "awaitFlush();\n        if (ready.needsWrite())", "if (ready.needsWrite())"),
                simulated("a second block is written before the first is durable", ONE_FLUSH)
                        .by(RAFT, "mayDeferWrite && log.isFlushing()", "false"),
                simulated("an early response looks like a lost log", "NoFalseLogLoss")
                        .by(
                                ACKNOWLEDGEMENT,
                                "reply.upTo(durableIndex)",
                                "new Message.AppendEntriesReply(reply.term(), false, 0, durableIndex, EntryId.NONE, reply.round())"),
                simulated("a server with a hung disk keeps sending heartbeats", "HungDiskSilencesServer")
                        .by("node/loop/RaftLoop.java", "writer.isOverdue()", "false"),
                Bug.tested(
                                "a flush is acknowledged before the voters are recorded",
                                CATEGORY,
                                LOOP_TEST + "followerAcknowledgesOnlyWhatEachFlushCovers")
                        .by(WRITER, "written(flush.finish());", "flush.finish();"),
                Bug.tested("no flush runs in the background", CATEGORY, REAL_LOG_TEST)
                        .by("storage/log/LmdbLog.java", "!flusher.usesBackground()", "true"),
                Bug.tested("a finished flush does not wake the loop", CATEGORY, REAL_LOG_TEST)
                        .by("node/loop/RaftThread.java", "inbox.report(woken -> {})", "{}"),
                Bug.tested(
                                "the flusher's thread writes without flushing",
                                CATEGORY,
                                "storage.FlushTest.backgroundAppendIsFlushedBeforeItIsReported")
                        .by(
                                "storage/log/WriteAheadLog.java",
                                "file.force(false);",
                                "if (!Thread.currentThread().getName().equals(\"balsa-flusher\")) { file.force(false); }"),
                Bug.tested(
                                "the ticks missed during a blocking write are replayed",
                                CATEGORY,
                                "node.loop.TurnSchedulingTest.missedTicksStartNoElection")
                        .by("node/loop/Ticker.java", "Math.min(due - slept, lateTicksMax)", "due - slept"),
                Bug.tested("the log is closed during a flush", CATEGORY, STORAGE_TEST + "closeCompletesTheFlush")
                        .by("storage/log/LmdbLog.java", "appending.finish();", ""),
                Bug.tested(
                                "a failed background flush counts as durable",
                                CATEGORY,
                                STORAGE_TEST + "failedFlushWakesTheCallerAndThrows")
                        .by("storage/log/Flusher.java", "nanos.join()", "nanos.exceptionally(_ -> 0L).join()"));
    }

    private static Bug.Builder simulated(String name, String... properties) {
        return Bug.simulated(name, CATEGORY, properties).from(FIRST_SEED);
    }
}
