package io.balsa.port.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoopPacerTest {
    private final Queue<Runnable> passes = new ArrayDeque<>();
    private final List<Integer> resumed = new ArrayList<>();
    private long nanos;
    private final LoopPacer pacer = new LoopPacer(passes::add, () -> nanos);

    @Test
    void uploadsPauseWhenTheEventLoopTimeBudgetIsSpentAndResumeInOrder() {
        assertThat(pacer.pauses(() -> resumed.add(-1))).isFalse();
        nanos += LoopPacer.ROUND_NANOS;
        assertThat(pacer.pauses(() -> nanos += LoopPacer.ROUND_NANOS)).isTrue();
        IntStream.range(0, 100)
                .forEach(i -> assertThat(pacer.pauses(() -> resumed.add(i))).isTrue());

        passes.remove().run();
        assertThat(resumed).as("after an upload that took a whole round").isEmpty();
        passes.remove().run();
        assertThat(resumed).hasSize(LoopPacer.RESUMES_PER_ROUND);
        assertThat(pacer.pauses(() -> resumed.add(100))).as("a newcomer").isTrue();
        while (!passes.isEmpty()) {
            passes.remove().run();
        }

        assertThat(resumed).hasSize(101).isSorted();
        nanos += LoopPacer.ROUND_NANOS;
        assertThat(pacer.pauses(() -> {})).isFalse();
    }

    @Test
    void taskRunsAtOnceWithoutAQueue() {
        pacer.runAfterQueue(() -> resumed.add(1), 1_000);

        assertThat(resumed).containsExactly(1);
        assertThat(passes).as("timers, which would wake an idle loop").isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"300, 1000, 284, 300", "10000, 1000, 1000, 1064"})
    void taskWaitsForTheBacklogThatRefillsTheQueue(int backlog, int aheadMax, int servedMin, int servedMax) {
        assertThat(pacer.pauses(() -> {})).isFalse();
        nanos += LoopPacer.ROUND_NANOS;
        Iterator<Integer> waiting = IntStream.range(0, backlog).iterator();
        IntStream.range(0, 64).forEach(_ -> accept(waiting));
        List<Integer> servedAhead = new ArrayList<>();

        pacer.runAfterQueue(() -> servedAhead.add(resumed.size()), aheadMax);
        while (!passes.isEmpty()) {
            passes.remove().run();
        }

        assertThat(servedAhead).singleElement().matches(count -> count >= servedMin && count <= servedMax);
    }

    /** Queues the next connection of a backlog, whose turn makes room for another. */
    private void accept(Iterator<Integer> backlog) {
        if (backlog.hasNext()) {
            int next = backlog.next();
            assertThat(pacer.pauses(() -> {
                        resumed.add(next);
                        accept(backlog);
                    }))
                    .isTrue();
        }
    }

    @Test
    void pausedUploadIsNotResumedAfterBeingCancelled() {
        assertThat(pacer.pauses(() -> {})).isFalse();
        nanos += LoopPacer.ROUND_NANOS;
        Runnable cancelled = () -> resumed.add(1);
        assertThat(pacer.pauses(cancelled)).isTrue();
        assertThat(pacer.pauses(() -> resumed.add(2))).isTrue();
        pacer.cancel(cancelled);
        passes.remove().run();
        assertThat(resumed).containsExactly(2);
    }
}
