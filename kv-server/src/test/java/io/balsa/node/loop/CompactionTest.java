package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class CompactionTest {
    private static final long NONE = Long.MAX_VALUE;
    private final Compaction compaction = new Compaction(new Compaction.Limits(100, 10_000, 40_000, 1_600, 20, 50_000));

    private long through(long tick, long anchor, long last, long bytes, long checkpoint, long needed) {
        return compaction.compactUpTo(tick, new Compaction.Log(anchor, last, bytes, 0, checkpoint, needed, NONE));
    }

    @Test
    void smallRecentLogIsNotCompacted() {
        assertThat(through(0, 0, 100, 10_000, 100, NONE)).isZero();
        assertThat(through(1_599, 0, 100, 10_000, 100, NONE)).isZero();
    }

    @Test
    void logAboveTheEntryLimitIsCompactedToTheRetainedTail() {
        assertThat(through(0, 0, 101, 1_000, 101, NONE)).isEqualTo(81);
        assertThat(through(0, 500, 601, 1_000, 601, NONE)).isEqualTo(581);
    }

    @Test
    void retainedTailIsCappedWhenItExceedsTheEntryLimit() {
        Compaction.Limits limits = new Compaction.Limits(50, 10_000, 40_000, 1_600, 50_000, 50_000);
        assertThat(new Compaction(limits).compactUpTo(0, new Compaction.Log(0, 51, 1_000, 0, 51, NONE, NONE)))
                .isEqualTo(26);
    }

    @Test
    void logAboveTheByteLimitIsCompactedToAtMostHalfOfIt() {
        assertThat(through(0, 0, 50, 10_001, 50, NONE)).isEqualTo(30);
        assertThat(through(0, 0, 50, 40_000, 50, NONE)).isEqualTo(44);
    }

    @Test
    void logIsCompactedWhenItIsLargerThanTheState() {
        assertThat(throughBeside(20_000, 20_000)).isZero();
        assertThat(throughBeside(20_000, 19_999)).isEqualTo(30);
        assertThat(throughBeside(39_000, 12_000)).as("half of 12,000 bytes").isEqualTo(43);
        assertThat(throughBeside(40_000, Long.MAX_VALUE)).isZero();
        assertThat(throughBeside(40_001, Long.MAX_VALUE)).isEqualTo(30);
    }

    /** How much is cut of 50 entries that take {@code bytes}. */
    private long throughBeside(long bytes, long stateBytes) {
        return compaction.compactUpTo(0, new Compaction.Log(0, 50, bytes, stateBytes, 50, NONE, NONE));
    }

    @Test
    void compactionNeverPassesTheCheckpoint() {
        assertThat(through(0, 10, 1_000, 20_000, 60, NONE)).isEqualTo(60);
        assertThat(through(0, 60, 1_000, 20_000, 60, NONE)).isEqualTo(60);
    }

    @Test
    void oldEntriesAreCompactedExceptForTheRetainedTail() {
        assertThat(through(0, 0, 50, 100, 90, NONE)).isZero();
        assertThat(through(800, 0, 70, 100, 90, NONE)).isZero();
        assertThat(through(1_600, 0, 90, 100, 90, NONE)).isEqualTo(50);
        assertThat(through(2_400, 50, 90, 100, 90, NONE)).isEqualTo(70);
        assertThat(through(9_999, 70, 90, 100, 90, NONE)).as("the tail stays").isEqualTo(70);
    }

    @Test
    void responsiveFollowerDelaysCompactionUpToALimit() {
        assertThat(through(0, 0, 400, 50_000, 400, 7)).isEqualTo(7);
        assertThat(through(0, 0, 400, 50_001, 400, 7)).isGreaterThan(300);
    }

    @Test
    void inconsistentLimitsAreRejected() {
        assertThatThrownBy(() -> new Compaction.Limits(0, 1, 1, 100, 0, 1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("need 1 ≤ entriesMax");
        assertThatThrownBy(() -> new Compaction.Limits(1, 10, 10, 100, 0, 9))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Compaction.Limits(1, 10, 9, 100, 0, 10))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void theLogForALaggingFollowerIsBoundedByTheFreeSpace() {
        assertThat(compaction.compactUpTo(0, new Compaction.Log(0, 50, 25_000, 0, 50, 3, 25_000)))
                .isEqualTo(3);
        assertThat(compaction.compactUpTo(0, new Compaction.Log(0, 50, 25_000, 0, 50, 3, 24_999)))
                .isEqualTo(40);
    }

    @Test
    void logIsCompactedBeforeItFillsItsMap() {
        Compaction.Limits limits = new Compaction.Limits(1_000_000, 1 << 20, 1L << 40, 1_000_000, 0, 1L << 40);
        Compaction.Log log = new Compaction.Log(0, 100, 300 << 20, 1L << 40, 100, 100, 1L << 40);

        assertThat(new Compaction(limits.within(64L << 30)).compactUpTo(0, log)).isZero();
        assertThat(new Compaction(limits.within(1L << 30)).compactUpTo(0, log)).isEqualTo(100);
    }
}
