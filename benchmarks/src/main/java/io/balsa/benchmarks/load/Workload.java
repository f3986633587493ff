package io.balsa.benchmarks.load;

import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * The mix of operations that the clients run.
 *
 * @param name the name on the command line and in the tables
 * @param kinds the kinds of operation, each chosen with equal probability
 * @param valueBytes the value size, or 0 to use the size configured for the run
 * @param usesThreads whether each client is a thread with blocking calls, instead of a chain of callbacks
 */
public record Workload(String name, List<Kind> kinds, int valueBytes, boolean usesThreads) {
    private static final int KIB = 1024;
    private static final int UPDATES_PER_LIST = 5_000;
    public static final List<Workload> ALL = List.of(
            new Workload("put", List.of(Kind.PUT), 0),
            new Workload("put-threads", List.of(Kind.PUT), 0, true),
            new Workload("get", List.of(Kind.GET), 0),
            new Workload("mix", List.of(Kind.PUT, Kind.GET), 0),
            new Workload("put-16k", List.of(Kind.PUT), 16 * KIB),
            new Workload("kubernetes", updatesAndOneList(), Pods.MEAN_BYTES));

    /** Limits the total size of all values, so that large ones stay within every system's default quota and heap. */
    private static final long LIVE_BYTES_MAX = 256L * KIB * KIB;

    public Workload(String name, List<Kind> kinds, int valueBytes) {
        this(name, kinds, valueBytes, false);
    }

    private static List<Kind> updatesAndOneList() {
        return Stream.concat(Collections.nCopies(UPDATES_PER_LIST, Kind.UPDATE).stream(), Stream.of(Kind.LIST))
                .toList();
    }

    /** Returns the workload with this name, or throws {@link IllegalArgumentException} listing the valid names. */
    public static Workload named(String name) {
        return ALL.stream()
                .filter(workload -> workload.name.equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no workload is named " + name + "; there are "
                        + ALL.stream().map(Workload::name).toList()));
    }

    Kind pick(SplittableRandom random) {
        return kinds.size() == 1 ? kinds.getFirst() : kinds.get(random.nextInt(kinds.size()));
    }

    /** Returns this workload's value size, or {@code given} if it has none. */
    public int valueBytesOr(int given) {
        return valueBytes == 0 ? given : valueBytes;
    }

    /** Returns the key count {@code given}, reduced if this workload's values would take too much space. */
    public long keysOf(long given) {
        return valueBytes == 0 ? given : Math.min(given, LIVE_BYTES_MAX / valueBytes);
    }
}
