package io.balsa.cli.partition;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Holder;
import io.balsa.client.internal.partition.Assignment;
import io.balsa.client.internal.partition.Group;
import io.balsa.client.internal.partition.GroupKeys;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A group's keys, compared with its locks.
 *
 * @param assigned the worker that should own each partition
 * @param holders the worker that holds each partition's lock
 */
record GroupStatus(GroupKeys keys, Group group, Map<Integer, String> assigned, Map<Integer, String> holders) {
    static final String ABSENT = "absent";

    /**
     * A worker that is registered, drained, assigned partitions or holding some.
     *
     * @param state the name of a {@link Group.State} in lower case, or {@link #ABSENT} if it is not registered
     */
    record Worker(String name, String state, boolean isDrained, List<Integer> assigned, List<Integer> held) {}

    /** A partition without an owner, or whose owner is not the assigned worker. */
    record Unsettled(
            int partition,
            @Nullable String assigned,
            @Nullable String holder) {}

    /** Reads the locks of a group whose keys have been read. */
    static GroupStatus read(BalsaClient client, GroupKeys keys, Group group, CallOption... options) {
        SortedMap<Integer, String> holders = new TreeMap<>();
        for (Holder holder : client.locks(keys.lockPrefix(), options)) {
            keys.partition(holder.name()).ifPresent(partition -> holders.put(partition, holder.value()));
        }
        Assignment assignment = group.assignment();
        return new GroupStatus(keys, group, assignment == null ? Map.of() : assignment.workers(), holders);
    }

    List<Worker> workers() {
        SortedSet<String> names = new TreeSet<>(group.members().keySet());
        names.addAll(group.drained());
        names.addAll(assigned.values());
        names.addAll(holders.values());
        return names.stream().map(this::worker).toList();
    }

    Worker worker(String name) {
        Group.Member member = group.members().get(name);
        String state = member == null ? ABSENT : group.state(member).name().toLowerCase(Locale.ROOT);
        return new Worker(name, state, group.drained().contains(name), shareOf(name, assigned), shareOf(name, holders));
    }

    private static List<Integer> shareOf(String name, Map<Integer, String> workers) {
        return workers.entrySet().stream()
                .filter(entry -> entry.getValue().equals(name))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    List<Unsettled> unsettled() {
        // A lock beyond the number of partitions remains from before that number changed.
        return IntStream.concat(
                        IntStream.range(0, group.partitions()),
                        holders.keySet().stream().mapToInt(n -> n))
                .distinct()
                .mapToObj(partition -> new Unsettled(partition, assigned.get(partition), holders.get(partition)))
                .filter(it -> it.holder == null || !it.holder.equals(it.assigned))
                .toList();
    }
}
