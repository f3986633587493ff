package io.balsa.client.internal.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Assignments are even and sticky, and their stored form stays readable. */
final class AssignmentTest {
    private static final GroupKeys KEYS = new GroupKeys("orders");

    private static KeyValue entry(String suffix, String value, long lease) {
        ByteBuffer bytes = ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8));
        return new KeyValue(Key.of("partitions/orders/group/" + suffix), bytes, 1, 5, 5, lease);
    }

    private static KeyValue member(String name, int partitions, boolean isLeaving, long lease) {
        String value = "{\"partitions\":" + partitions + ",\"instance\":\"x\",\"leaving\":" + isLeaving + "}";
        return entry("members/" + name, value, lease);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 12, 64, 1_000})
    void aJoinOrADepartureMovesOnlyThatWorkersPartitions(int partitions) {
        Random random = new Random(partitions);
        Set<String> workers = new TreeSet<>(Set.of("first"));
        Assignment before = new Assignment(partitions).rebalance(workers);
        for (int step = 0; step < 300; step++) {
            String changed = "w" + random.nextInt(20);
            if (!workers.remove(changed)) {
                workers.add(changed);
            }
            Assignment after = before.rebalance(workers);

            Map<Integer, String> old = before.workers();
            assertThat(after.workers())
                    .hasSize(partitions)
                    .allSatisfy((partition, worker) -> assertThat(worker)
                            .isIn(old.get(partition), changed.equals(old.get(partition)) ? worker : changed));
            IntSummaryStatistics sizes =
                    workers.stream().map(after::share).mapToInt(List::size).summaryStatistics();
            assertThat(sizes.getMax() - sizes.getMin()).isLessThanOrEqualTo(1);
            assertThat(sizes.getSum()).isEqualTo(partitions);
            assertThat(after.rebalance(workers)).isEqualTo(after);
            before = after;
        }
    }

    @Test
    void aReplacementGetsExactlyThePartitionsOfItsPredecessor() {
        Assignment before = new Assignment(63).rebalance(List.of("b", "c", "d"));

        assertThat(before.rebalance(List.of("c", "d", "e")).share("e")).isEqualTo(before.share("b"));
    }

    @Test
    void storedFormKeepsAnyName() throws Exception {
        String stored = "{\"partitions\":3,\"members\":[{\"name\":\"a\\\"/é\",\"partitions\":[0,1]},"
                + "{\"name\":\"b\",\"partitions\":[2]}]}";
        Assignment assignment = new Assignment(3).rebalance(List.of("a\"/é", "b"));

        assertThat(assignment.toJson()).asString(StandardCharsets.UTF_8).isEqualTo(stored);
        assertThat(Assignment.parse(stored.getBytes(StandardCharsets.UTF_8))).isEqualTo(assignment);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "{\"partitions\":0}",
                "{\"partitions\":2,\"members\":[{\"name\":\"a\",\"partitions\":[2]}]}",
                "{\"partitions\":2,\"members\":[{\"name\":\"a\",\"partitions\":[1,1]}]}",
                "{\"partitions\":2,\"members\":[{\"name\":\"a\",\"partitions\":[\"x\"]}]}"
            })
    void malformedAssignmentIsReplaced(String value) {
        Group group = Group.of(KEYS, List.of(entry("assignment", value, 0), member("a", 2, false, 1)));

        assertThat(group.assignment()).isNull();
        assertThat(group.assignmentRevision()).isEqualTo(5);
        assertThat(group.rebalanced().shares()).isEqualTo(Map.of("a", List.of(0, 1)));
    }

    @Test
    void onlyActiveWorkersWithTheOldestOnesNumberGetPartitions() {
        Group group = Group.of(
                KEYS,
                List.of(
                        member("a", 8, false, 4),
                        member("drained", 2, false, 1),
                        entry("drained/drained", "", 0),
                        member("leaving", 2, true, 2),
                        member("permanent", 2, false, 0),
                        entry("members/malformed", "x", 5),
                        member("z", 2, false, 3)));

        assertThat(group.members().values())
                .map(group::state)
                .containsExactly(Group.State.REJECTED, Group.State.DRAINED, Group.State.LEAVING, Group.State.ACTIVE);
        assertThat(group.rebalanced().shares()).isEqualTo(Map.of("z", List.of(0, 1)));
    }
}
