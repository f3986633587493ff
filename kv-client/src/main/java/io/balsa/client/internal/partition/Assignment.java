package io.balsa.client.internal.partition;

import io.balsa.client.internal.protocol.JsonFields;
import io.balsa.client.internal.support.JsonBytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The partitions that each worker should own. Only a partition's lock decides who does.
 *
 * @param partitions the number of partitions
 * @param shares the partitions of each active worker, in ascending order
 */
public record Assignment(int partitions, SortedMap<String, List<Integer>> shares) {
    public static final int PARTITIONS_MAX = 16_384;

    /** Creates an assignment without workers. */
    Assignment(int partitions) {
        this(partitions, Collections.emptySortedMap());
    }

    public static boolean isValidCount(long partitions) {
        return partitions >= 1 && partitions <= PARTITIONS_MAX;
    }

    public List<Integer> share(String worker) {
        return shares.getOrDefault(worker, List.of());
    }

    /** Returns the worker of each assigned partition. */
    public Map<Integer, String> workers() {
        Map<Integer, String> workers = new HashMap<>();
        shares.forEach((worker, share) -> share.forEach(partition -> workers.put(partition, worker)));
        return workers;
    }

    /**
     * Returns the even assignment for these workers that moves the fewest partitions. The larger shares go to the workers
     * that already have the most, so no worker both gains and loses.
     */
    Assignment rebalance(Collection<String> workers) {
        List<String> largestFirst = workers.stream()
                .sorted(Comparator.<String>comparingInt(worker -> -share(worker).size())
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
        SortedMap<String, List<Integer>> next = new TreeMap<>();
        BitSet taken = new BitSet();
        for (int rank = 0; rank < workers.size(); rank++) {
            List<Integer> share = share(largestFirst.get(rank));
            List<Integer> kept = share.subList(0, Math.min(share.size(), quota(rank, workers.size())));
            kept.forEach(taken::set);
            next.put(largestFirst.get(rank), new ArrayList<>(kept));
        }
        int free = -1;
        for (int rank = 0; rank < workers.size(); rank++) {
            List<Integer> share = next.getOrDefault(largestFirst.get(rank), List.of());
            while (share.size() < quota(rank, workers.size())) {
                free = taken.nextClearBit(free + 1);
                share.add(free);
            }
            share.sort(null);
        }
        return new Assignment(partitions, next);
    }

    private int quota(int rank, int workers) {
        return partitions / workers + (rank < partitions % workers ? 1 : 0);
    }

    /** Throws IOException unless the value is an assignment that has no partition twice. */
    static Assignment parse(byte[] value) throws IOException {
        JsonFields fields = JsonFields.of(value);
        long partitions = fields.number("partitions");
        if (!isValidCount(partitions)) {
            throw new IOException("invalid number of partitions: " + partitions);
        }
        SortedMap<String, List<Integer>> shares = new TreeMap<>();
        BitSet seen = new BitSet();
        for (var share : fields.objects("members", it -> Map.entry(it.text("name"), it.integers("partitions")))) {
            for (int partition : share.getValue()) {
                if (partition < 0 || partition >= partitions || seen.get(partition)) {
                    throw new IOException("invalid or repeated partition: " + partition);
                }
                seen.set(partition);
            }
            shares.put(share.getKey(), share.getValue());
        }
        return new Assignment((int) partitions, shares);
    }

    byte[] toJson() {
        JsonBytes json = new JsonBytes(6 * partitions).raw("{\"partitions\":" + partitions + ",\"members\":[");
        shares.forEach((worker, share) -> {
            json.raw(worker.equals(shares.firstKey()) ? "{\"name\":" : ",{\"name\":");
            var _ = json.text(worker.getBytes(StandardCharsets.UTF_8), Integer.MAX_VALUE);
            json.raw(share.stream().map(String::valueOf).collect(Collectors.joining(",", ",\"partitions\":[", "]}")));
        });
        return json.raw("]}").toBytes();
    }
}
