package io.balsa.kv.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.RandomInputs;
import io.balsa.fuzz.Randomized;
import io.balsa.kv.RandomCommands;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Against the JDK's own heap. */
class DeadlineHeapTest {
    private record Pair(long deadline, long lease) {}

    @Test
    @Randomized
    void heapMatchesAPriorityQueueUnderRandomOperations() {
        Random random = new Random(RandomCommands.seed("DeadlineHeapTest"));
        DeadlineHeap deadlines = new DeadlineHeap();
        PriorityQueue<Pair> expected =
                new PriorityQueue<>(Comparator.comparingLong(Pair::deadline).thenComparingLong(Pair::lease));
        for (int i = 0; i < RandomInputs.count(10_000, 100_000); i++) {
            int action = random.nextInt(100);
            if (action < 50 || expected.isEmpty()) {
                Pair pair = new Pair(random.nextInt(1_000), random.nextInt(100));
                deadlines.add(pair.deadline, pair.lease);
                expected.add(pair);
            } else if (action < 75) {
                Pair first = expected.remove();
                long later = first.deadline + random.nextInt(500);
                deadlines.postponeFirst(later);
                expected.add(new Pair(later, first.lease));
            } else if (action < 99) {
                deadlines.removeFirst();
                expected.remove();
            } else {
                // Removals move pairs past the sweep, so it takes several rounds to see all.
                deadlines.sweep(20 * deadlines.size(), lease -> lease % 7 != 0);
                expected.removeIf(pair -> pair.lease % 7 == 0);
            }
            assertThat(deadlines.size()).isEqualTo(expected.size());
            Pair first = expected.peek();
            if (first != null) {
                assertThat(new Pair(deadlines.firstDeadline(), deadlines.firstLease()))
                        .isEqualTo(first);
            }
        }
    }
}
