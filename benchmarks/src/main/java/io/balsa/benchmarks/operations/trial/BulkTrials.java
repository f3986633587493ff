package io.balsa.benchmarks.operations.trial;

import static io.balsa.benchmarks.operations.trial.WrongResultException.expect;

import io.balsa.benchmarks.client.Store;
import io.balsa.benchmarks.load.Values;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Measures operations on all keys of a directory, and checks the number of keys or events. Each deletes its keys. */
final class BulkTrials {
    private static final int VALUE_BYTES = 100;
    private static final Values VALUES = new Values(VALUE_BYTES);
    private static final int KEYS_PER_TRANSACTION = 100;
    private static final int TRANSACTIONS_IN_FLIGHT = 8;

    private BulkTrials() {}

    /** Returns the complete lists per second of one caller. */
    static double lists(Trial trial, boolean hasLargePages) throws Exception {
        fill(trial);
        Store client = trial.client(0);
        long begin = System.nanoTime();
        List<Long> lists = trial.repeat(
                () -> hasLargePages ? client.listInLargePages(trial.directory()) : client.list(trial.directory()));
        double rate = lists.size() * 1e9 / (System.nanoTime() - begin);
        lists.forEach(bytes -> expect("listed bytes", (long) trial.size() * VALUE_BYTES, bytes));
        empty(trial);
        return rate;
    }

    /** Returns the milliseconds for loading a cache. */
    static double cache(Trial trial) throws Exception {
        fill(trial);
        long begin = System.nanoTime();
        expect("cached keys", trial.size(), trial.client(0).loadCache(trial.directory()));
        double millis = (System.nanoTime() - begin) / 1e6;
        empty(trial);
        return millis;
    }

    /** Returns the events per second that a second client receives while the first creates the keys. */
    static double events(Trial trial) throws Exception {
        AtomicLong events = new AtomicLong();
        double seconds;
        try (AutoCloseable _ = trial.client(1).watch(trial.directory(), events::addAndGet)) {
            long begin = System.nanoTime();
            fill(trial);
            trial.awaitCount("events", trial.size(), events::get);
            seconds = (System.nanoTime() - begin) / 1e9;
        }
        empty(trial);
        return trial.size() / seconds;
    }

    /** Returns the milliseconds for deleting the keys. */
    static double delete(Trial trial) throws Exception {
        fill(trial);
        return empty(trial);
    }

    private static void fill(Trial trial) throws Exception {
        Deque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        for (int first = 0; first < trial.size(); first += KEYS_PER_TRANSACTION) {
            if (inFlight.size() == TRANSACTIONS_IN_FLIGHT) {
                Store.await(inFlight.remove());
            }
            List<String> keys = IntStream.range(first, Math.min(first + KEYS_PER_TRANSACTION, trial.size()))
                    .mapToObj(trial::key)
                    .toList();
            inFlight.add(trial.client(0).createAll(keys, VALUES.next()));
        }
        Store.await(CompletableFuture.allOf(inFlight.toArray(CompletableFuture<?>[]::new)));
    }

    /** Deletes the keys, and returns the milliseconds that it took. */
    private static double empty(Trial trial) throws Exception {
        long begin = System.nanoTime();
        expect("deleted keys", trial.size(), trial.client(0).deleteAll(trial.directory(), trial.size()));
        double millis = (System.nanoTime() - begin) / 1e6;
        expect("remaining keys", 0, trial.client(0).count(trial.directory()));
        return millis;
    }
}
