package io.balsa.bugs;

import static io.balsa.bugs.Bug.simulated;
import static io.balsa.bugs.Bug.tested;

import java.util.List;

/** Planted bugs in recording, trimming and reading history. */
final class HistoryBugs {
    private static final String BLOCKS = "kv/machine/HistoryBlocks.java";
    private static final String HISTORY = "kv/machine/History.java";
    private static final String TEST = "kv.machine.HistoryLimitsTest.";
    private static final long FIRST_SEED = 11_001;
    private static final long FIRST_SEED_WITH_TIMES = 14_001;
    private static final long FIRST_SEED_WITH_LARGE_VALUES = 15_011;
    private static final String OMITTED = "kv/machine/OmittedValues.java";
    private static final String OMITTED_TEST = "kv.machine.OmittedValuesTest.";
    private static final String LARGE_MODEL_TEST =
            "kv.machine.HistoryModelTest.largeValuesAreReplayedAlthoughTheirChangesOmitThem";
    private static final String STAMPER = "node/write/HistoryStamper.java";
    private static final String TIMES_TEST = "node.loop.HistoryStamperTest.";

    private HistoryBugs() {}

    static List<Bug> all() {
        return List.of(
                Bug.tested(
                                "lists at a past revision fall ever further behind the writes",
                                "history",
                                "node.loop.ReadShareTest.readsAndWritesEachGetTheirShare")
                        .by("node/read/ReadyReads.java", "historyCredit > 0", "false"),
                simulated("a delete leaves no tombstone", "history", "PastReadsFollowTheLog", "OutcomesFollowTheLog")
                        .from(FIRST_SEED)
                        .by(BLOCKS, "if (kind == ChangeLog.REMOVED || kind == ChangeLog.EXPIRED) {", "if (false) {"),
                tested(
                                "dropping a delete removes a newer tombstone",
                                "history",
                                TEST + "keyDeletedTwiceStaysReadableInHistoryAfterTheFirstDeleteIsCompacted")
                        .by(BLOCKS, "Arrays.equals(tombstone, change.after())", "tombstone != null"),
                tested(
                                "the oldest revision is one too low after a block is dropped",
                                "history",
                                TEST + "changesExpireAfterTheAgeLimitAndNotBefore")
                        .by(
                                BLOCKS,
                                "discardThrough(block.lastRevision());",
                                "discardThrough(block.lastRevision() - 1);"),
                tested(
                                "compaction drops the changes of its own revision",
                                "history",
                                TEST + "compactionKeepsTheChangesAtTheCompactionRevision")
                        .by(HISTORY, "compacted - 1", "compacted"),
                tested(
                                "a restart ends the freeze of history",
                                "history",
                                TEST + "freezeCommandCapsTheHistorySizeUntilTheNextPut")
                        .by(HISTORY, "freeze == null ? NOT_FROZEN : Tables.number(freeze, 0)", "NOT_FROZEN"),
                tested(
                                "a large delete counts a key twice between two slices",
                                "history",
                                "kv.machine.LongEntriesTest.largeRangeDeleteIsOneRevisionInHistoryAndHasLinearCost")
                        .by("kv/machine/DeletedKeys.java", "record.length + 1", "record.length"),
                simulated(
                                "a restart loses the partly filled history block",
                                "history",
                                "EqualStates",
                                "NoDivergence",
                                "HistoryIsKept")
                        .from(FIRST_SEED)
                        .by(BLOCKS, "while (slotsUsed < slots.size() &&", "while (slotsUsed < 0 &&"),
                simulated(
                                "a new leader continues the stamp of its predecessor",
                                "history",
                                "LeadersStampTheirOwnChanges")
                        .from(FIRST_SEED_WITH_TIMES)
                        .by(STAMPER, "stampedMillis = 0;", "stampedMillis = wallClock.getAsLong();"),
                tested("times run backwards with the clock", "history", TIMES_TEST + "timesNeverRunBackwards")
                        .by("kv/machine/HistoryTimes.java", "time > stamped", "time != stamped"),
                tested("an expiry gets the time of the last write", "history", TIMES_TEST + "leaseExpiryHasItsOwnTime")
                        .by("node/write/LeaseClock.java", "stamper.stampIfDue() != null", "false"),
                tested(
                                "a revision is published before its deletes are recorded",
                                "history",
                                "node.loop.HistoryTurnsTest.historyOfALargeRangeDeleteIsWrittenAndPurgedIncrementally")
                        .by("node/loop/RaftLoop.java", "!stateMachine.isApplying()", "true"),
                simulated(
                                "a replay takes an omitted value from a newer record",
                                "history",
                                "PastReadsFollowTheLog",
                                "WatchesFollowTheLog")
                        .from(FIRST_SEED_WITH_LARGE_VALUES)
                        .by(OMITTED, "record != null && Tables.modRevision(record) == revision", "record != null"),
                tested("a large put does not take over the tombstone", "history", LARGE_MODEL_TEST)
                        .by(BLOCKS, " || kind == RecordedChange.PUT_WITHOUT_VALUE", ""),
                tested("a page of versions begins without its omitted value", "history", LARGE_MODEL_TEST)
                        .by("kv/machine/HistoryQueries.java", "exact.omitsValue() && !query.keysOnly()", "false"),
                tested(
                                "an omitted value is taken from another key",
                                "history",
                                OMITTED_TEST + "replayFindsEachValueOfALargeTransaction")
                        .by(OMITTED, " && change.isChangeOf(key)", ""),
                tested(
                                "values are omitted before command version 7",
                                "history",
                                OMITTED_TEST + "largeValuesAreStoredOnceFromTheFirstCommandOfVersion7")
                        .by(HISTORY, "times.hasBegun() && ", ""),
                tested(
                                "omitting a value does not mark the state",
                                "history",
                                OMITTED_TEST + "largeValuesAreStoredOnceFromTheFirstCommandOfVersion7")
                        .by(HISTORY, "rules.markVersion7Data();", ""),
                tested(
                                "a restart forgets that large writes keep the history",
                                "history",
                                TEST + "largeWriteDoesNotFillASmallHistory")
                        .by(HISTORY, "hasBeenEnabled && records.get(Tables.HISTORY_RULES) != null", "false"),
                tested(
                                "values are left unrecorded before command version 12",
                                "history",
                                TEST + "beforeCommandVersion12ARangeDeleteTooLargeToRecordDiscardsEarlierHistory")
                        .by(HISTORY, "!fits && !hasVersion12Rules", "false"),
                tested(
                                "a read returns a placeholder for an unrecorded value",
                                "history",
                                "kv.machine.HistoryModelTest.onlyReadsThatNeedAnUnrecordedValueFail")
                        .by("kv/machine/Tables.java", "withValue && isUnrecorded(record, 0)", "false"),
                tested(
                                "a past count misses the creations in the open block",
                                "history",
                                "kv.machine.RecordReadsTest.countAtARecentRevisionReadsOnlyTheKeysCreatedSince")
                        .by("kv/machine/CreatedKeys.java", "collect(blocks.read(nextBlock));", ""));
    }
}
