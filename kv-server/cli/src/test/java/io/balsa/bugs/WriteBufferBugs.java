package io.balsa.bugs;

import static io.balsa.bugs.Bug.tested;

import java.util.List;

/** Planted bugs in buffering large values and deferring their checkpoint. */
final class WriteBufferBugs {
    private static final String TABLE = "storage/state/MemTable.java";
    private static final String VALUES = "storage/state/BufferedValues.java";
    private static final String DEFERRAL = "storage/state/CheckpointDeferral.java";
    private static final String MODEL =
            "storage.state.BufferedStateTest.stateMatchesAMapWithLargeValuesInASmallWriteBuffer";
    private static final String LIMITS = "storage.state.WriteBufferTest.";

    private WriteBufferBugs() {}

    static List<Bug> all() {
        return List.of(
                tested("a removed value is still read from the write buffer", "stale data", MODEL)
                        .by(TABLE, "buffered.clear(change);", "if (value.length > 0) { buffered.clear(change); }"),
                tested(
                                "a checkpoint stores the handle of a buffered value",
                                "1",
                                "storage.CrashTest.overwritesOfLargeValuesSurviveAKill")
                        .by(
                                TABLE,
                                "ByteBuffer.wrap(value(change, Integer.MAX_VALUE))",
                                "records.valueView(addresses[change])"),
                tested(
                                "the memory of an overwritten value is not reused",
                                "a limit",
                                LIMITS + "memoryOfOverwrittenValuesIsReusedForOtherSizes")
                        .by(VALUES, "free(firstBlock(handle), last, blocks);", ""),
                tested(
                                "growing values escape the quota",
                                "a limit",
                                LIMITS + "growingValuesAreCheckpointedAsEarlyAsNewOnes")
                        .by(TABLE, "bytes + Math.max(0, growthBytes)", "bytes"),
                tested(
                                "overwrites let the log grow without a checkpoint",
                                "a limit",
                                LIMITS + "overwritesAreCheckpointedOnceTheLogIsSeveralTimesTheirSize")
                        .by(DEFERRAL, "changedBytes < factor * CHANGED_TIMES_MAX * values.heldBytes()", "true"));
    }
}
