package io.balsa.cli.bench;

import io.balsa.cli.load.Completion;
import io.balsa.cli.load.LoadEngine;
import io.balsa.cli.load.ScratchKeyspace;
import io.balsa.cli.load.Tally;
import io.balsa.cli.support.ClientOptions;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.Held;
import io.balsa.client.UnknownOutcomeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;

/** Starts the operations of a workload, and counts them by kind. */
final class Traffic implements LoadEngine.Operations, AutoCloseable {
    private static final int KEYS = 1_000;
    private static final int KEYS_BYTES_MAX = 64 << 20;
    private static final Duration LOCK_WAIT = Duration.ofSeconds(10);

    private final BalsaClient client;
    private final ScratchKeyspace keyspace;
    private final Workload workload;
    private final String[] keys;
    private final String value;
    private final Map<Workload.Kind, Tally> tallies = new EnumMap<>(Workload.Kind.class);
    private volatile boolean hasUnknown;

    Traffic(ClientOptions options, ScratchKeyspace keyspace, Workload workload, int valueBytes, int clients) {
        // Starting the next operation does not block, so it needs no thread pool.
        this.client = options.builder()
                .callbackExecutor(Runnable::run)
                .inFlightMax(Math.max(10_000, 4 * clients))
                .build();
        this.keyspace = keyspace;
        this.workload = workload;
        this.keys = new String[Math.min(KEYS, KEYS_BYTES_MAX / valueBytes)];
        for (int i = 0; i < keys.length; i++) {
            keys[i] = keyspace.name("k" + i);
        }
        this.value = printable(valueBytes);
        for (Workload.Kind kind : Workload.Kind.values()) {
            if (workload.has(kind)) {
                tallies.put(kind, new Tally());
            }
        }
    }

    /** Returns random lowercase letters, which need no escaping in JSON and compress poorly. */
    private static String printable(int bytes) {
        SplittableRandom random = new SplittableRandom();
        StringBuilder text = new StringBuilder(bytes);
        for (int i = 0; i < bytes; i++) {
            text.append((char) ('a' + random.nextInt('z' - 'a' + 1)));
        }
        return text.toString();
    }

    /**
     * Writes one key to check that this client may write. If the workload has gets, also writes all the keys that they
     * read.
     */
    void fill() {
        client.put(keys[0], value);
        if (!workload.has(Workload.Kind.GET)) {
            return;
        }
        List<CompletableFuture<?>> inFlight = new ArrayList<>();
        for (String key : keys) {
            inFlight.add(client.putAsync(key, value));
            if (inFlight.size() == 16) {
                inFlight.forEach(CompletableFuture::join);
                inFlight.clear();
            }
        }
        inFlight.forEach(CompletableFuture::join);
    }

    /** Returns the results since the previous call. */
    Map<Workload.Kind, Tally.Summary> endInterval() {
        Map<Workload.Kind, Tally.Summary> results = new EnumMap<>(Workload.Kind.class);
        tallies.forEach((kind, tally) -> results.put(kind, tally.endInterval()));
        return results;
    }

    @Override
    public void start(LoadEngine.Client caller) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        Workload.Kind kind = workload.next(random);
        String key = keys[random.nextInt(keys.length)];
        CompletableFuture<?> end = switch (kind) {
            case PUT -> client.putAsync(key, value);
            case GET -> client.getAsync(key);
            case LOCK ->
                client.lock(keyspace.name("lock" + caller.number()))
                        .acquireAsync(LOCK_WAIT)
                        .thenAccept(Held::close);
        };
        Completion completion = caller.completion(Objects.requireNonNull(tallies.get(kind)));
        var _ = end.whenComplete((response, failure) -> {
            if (failure == null) {
                completion.done();
            } else {
                String reason = reason(failure);
                if (reason.startsWith("unknown")) {
                    hasUnknown = true;
                }
                completion.failed(reason);
            }
        });
    }

    /** Returns the outcome and error code, such as {@code not_applied busy}. */
    static String reason(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        String code = cause instanceof BalsaException known
                ? known.code()
                : cause.getClass().getSimpleName();
        return (cause instanceof UnknownOutcomeException ? "unknown " : "not_applied ") + code;
    }

    String value() {
        return value;
    }

    /** Returns whether an operation had an unknown outcome, so that a write may still be applied. */
    boolean hasUnknown() {
        return hasUnknown;
    }

    @Override
    public void close() {
        client.close();
    }
}
