package io.balsa.port.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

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
