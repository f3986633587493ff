package io.balsa.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Consistency;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.NotAppliedException;
import io.balsa.client.SpaceQuotaException;
import io.balsa.testkit.LocalNode;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Writes and deletes random keys, and remembers what the store must contain. */
final class RandomData {
    private static final String PREFIX = "k/";
    private static final int[] KEY_BYTES = {0, 200, 200, 4_000};
    private static final int[] VALUE_BYTES = {40, 2_000, 40_000, 1 << 20};
    private static final int BATCH_BYTES = 2 << 20;
    private static final int BATCH_CALLS_MAX = 500;
    private static final int BATCHES_MAX = 200;

    private final BalsaClient client;

    /** The hash of each value that must be present. */
    private final Map<String, Integer> expected = new ConcurrentSkipListMap<>();

    /** The keys of writes with an unknown outcome. They may be present, and are never written again. */
    private final Set<String> uncertain = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean isFull = new AtomicBoolean();
    private final AtomicInteger failures = new AtomicInteger();

    RandomData(BalsaClient client) {
        this.client = client;
    }

    /** Writes about this many bytes, or until a disk is full. Returns a description of what it did. */
    String write(SplittableRandom random, long bytes) {
        int keyBytes = KEY_BYTES[random.nextInt(KEY_BYTES.length)];
        int valueBytes = VALUE_BYTES[random.nextInt(VALUE_BYTES.length)];
        int calls = Math.min(BATCH_CALLS_MAX, 1 + BATCH_BYTES / (keyBytes + valueBytes));
        Iterator<String> existing = List.copyOf(expected.keySet()).iterator();
        isFull.set(false);
        failures.set(0);
        long written = 0;
        for (int batch = 0;
                batch < BATCHES_MAX && written < bytes && !isFull.get() && failures.get() < 3 * calls;
                batch++) {
            List<CompletableFuture<?>> pending = new ArrayList<>();
            for (int call = 0; call < calls; call++) {
                String name = Long.toHexString(random.nextLong()) + "_".repeat(random.nextInt(keyBytes + 1));
                byte[] value = new byte[random.nextInt(valueBytes + 1)];
                random.nextBytes(value);
                written += name.length() + value.length;
                int kind = random.nextInt(20);
                pending.add(
                        kind == 0
                                ? client.putAsync(
                                        "leased/" + name,
                                        value,
                                        CallOption.ttl(Duration.ofSeconds(random.nextInt(1, 20))))
                                : put(kind < 4 && existing.hasNext() ? existing.next() : PREFIX + name, value));
            }
            awaitAll(pending);
        }
        return (written >> 20) + " MiB in keys up to " + keyBytes + " and values up to " + valueBytes + " bytes"
                + (isFull.get() ? ", until full" : "");
    }

    private CompletableFuture<?> put(String key, byte[] value) {
        return track(key, client.putAsync(key, value).thenRun(() -> expected.put(key, Arrays.hashCode(value))));
    }

    /** Deletes a random half of the keys, which leaves the free space fragmented. */
    void deleteHalf(SplittableRandom random) {
        List<CompletableFuture<?>> pending = new ArrayList<>();
        failures.set(0);
        for (String key :
                Stream.concat(expected.keySet().stream(), uncertain.stream()).toList()) {
            if (random.nextBoolean() && failures.get() < BATCH_CALLS_MAX) {
                pending.add(track(key, client.deleteAsync(key).thenRun(() -> expected.remove(key))));
            }
            if (pending.size() == BATCH_CALLS_MAX) {
                awaitAll(pending);
                pending.clear();
            }
        }
        awaitAll(pending);
    }

    private CompletableFuture<?> track(String key, CompletableFuture<?> call) {
        return call.whenComplete((result, wrapped) -> {
            if (wrapped == null) {
                return;
            }
            failures.incrementAndGet();
            if (wrapped.getCause() instanceof SpaceQuotaException) {
                isFull.set(true);
            } else if (!(wrapped.getCause() instanceof NotAppliedException)) {
                uncertain.add(key);
                expected.remove(key);
            }
        });
    }

    private static void awaitAll(List<CompletableFuture<?>> calls) {
        calls.forEach(call -> call.handle((result, failure) -> true).join());
    }

    /** Compares one server's own copy with the acknowledged writes. */
    void verify(URI server) {
        Map<String, Integer> found = new HashMap<>();
        try (BalsaClient reader = BalsaClient.builder()
                        .endpoints(server.toString())
                        .discovery(false)
                        .deadline(LocalNode.WAIT_MAX)
                        .build();
                Stream<KeyValue> all = reader.list(
                        ListQuery.prefix(PREFIX).withPageSize(1_000), CallOption.consistency(Consistency.STALE))) {
            all.forEach(
                    item -> found.put(Objects.requireNonNull(item.key().text()), Arrays.hashCode(item.valueBytes())));
        }
        found.keySet().removeAll(uncertain);
        assertThat(Stream.concat(found.keySet().stream(), expected.keySet().stream())
                        .filter(key -> !Objects.equals(found.get(key), expected.get(key)))
                        .limit(3))
                .as("wrong keys at %s", server)
                .isEmpty();
    }
}
