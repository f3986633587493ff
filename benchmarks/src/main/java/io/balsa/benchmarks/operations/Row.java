package io.balsa.benchmarks.operations;

import io.balsa.benchmarks.operations.trial.Operation;
import io.balsa.benchmarks.operations.trial.Operation.Scale;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A row of the report, whose name is {@code [cold-]OPERATION[:SIZE]}.
 *
 * @param isCold whether it gets new servers and a new client JVM
 */
record Row(Operation operation, int size, boolean isCold) {
    private static final String COLD = "cold-";
    private static final int WARM_UP_SIZE_MAX = 30_000;

    private static final String TARGETS = """
            lock:1 lock:16 lock:256 one-lock:16 txn:16 txn:256 append:256 fenced-put:256 leased-put:256
            semaphore:16 read-lock:16 read-write-lock:16 clients-put:64 clients-get:64 list:10000 cache:100000
            command-lock-beyond-get cold-lock:256 cold-one-lock:16
            """;

    private static final String PLAIN = "put:1 put:256 get:1 get:256 ";

    private static final String REST = """
            same-lock:1 confirmed-lock:1 txn:1 counter:16 cas-counter:16 append:1 lease:1 lease:256 ttl-put:256
            free-semaphore:1 free-read-lock:1 free-write-lock:1 list:100 paged-list:10000 watch:100000 delete:100000
            command-put command-get command-lock
            """;

    private static final Map<String, String> GROUPS =
            Map.of("targets", TARGETS, "plain", PLAIN, "all", PLAIN + TARGETS + REST);

    /** Returns the rows with these names or in these groups, each once. Throws for an invalid name. */
    static List<Row> select(List<String> names) {
        return names.stream()
                .flatMap(name -> Stream.of(GROUPS.getOrDefault(name, name).split("\\s+")))
                .map(Row::named)
                .distinct()
                .toList();
    }

    static Row named(String name) {
        boolean isCold = name.startsWith(COLD);
        String[] parts = name.substring(isCold ? COLD.length() : 0).split(":", 2);
        Operation operation = Stream.of(Operation.values())
                .filter(each -> each.toString().equals(parts[0]))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown row '" + name
                        + "'; use targets, plain, all, or one of " + Arrays.toString(Operation.values())));
        if (operation.scale == Scale.NONE) {
            if (parts.length > 1) {
                throw new IllegalArgumentException("the row " + operation + " has no size");
            }
            return new Row(operation, 1, isCold);
        }
        if (parts.length == 1
                || !parts[1].matches("[1-9]\\d{0,8}")
                || Integer.parseInt(parts[1]) > operation.scale.max) {
            throw new IllegalArgumentException("the row '" + name + "' needs a size from 1 to " + operation.scale.max
                    + ", as in " + operation + ":16");
        }
        return new Row(operation, Integer.parseInt(parts[1]), isCold);
    }

    /** Returns the row that warms this one up, which has fewer keys if this one has very many. */
    Row forWarmUp() {
        return new Row(operation, Math.min(size, WARM_UP_SIZE_MAX), isCold);
    }

    String title() {
        return operation.title(size) + (isCold ? ", on new JVMs" : "");
    }

    @Override
    public String toString() {
        return (isCold ? COLD : "") + operation + (operation.scale == Scale.NONE ? "" : ":" + size);
    }
}
