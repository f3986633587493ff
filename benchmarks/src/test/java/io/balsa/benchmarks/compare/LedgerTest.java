package io.balsa.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.benchmarks.driver.Reader;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.Kind;
import io.balsa.benchmarks.load.Values;
import io.balsa.cli.load.Completion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class LedgerTest {
    private static final int CLIENTS = 2;

    private final Store store = new Store();
    private final Ledger ledger = new Ledger(store, CLIENTS);

    /** Keeps values in memory; answers when it is told to. */
    private static final class Store implements Driver, Reader {
        final Values values = new Values(32);
        final Map<Long, String> kept = new ConcurrentHashMap<>();
        final List<Completion> waiting = new ArrayList<>();
        final AtomicInteger failingReads = new AtomicInteger();

        @Override
        public boolean supports(Kind kind) {
            return true;
        }

        @Override
        public void start(int client, Kind kind, long key, Completion completion) {
            kept.put(key, new String(values.next(), StandardCharsets.US_ASCII));
            waiting.add(completion);
        }

        @Override
        public CompletableFuture<String> read(long key) {
            return failingReads.getAndDecrement() > 0
                    ? CompletableFuture.failedFuture(new IOException("busy"))
                    : CompletableFuture.completedFuture(kept.getOrDefault(key, ""));
        }

        @Override
        public void close() {}
    }

    private static final Completion IGNORED = new Completion() {
        @Override
        public void done() {}

        @Override
        public void conflict() {}

        @Override
        public void failed(String why) {}
    };

    /** Both clients put the same key as often, if the ledger lets them. */
    private void put(int timesEach) {
        for (int i = 0; i < timesEach; i++) {
            ledger.start(0, Kind.PUT, 7, IGNORED);
            ledger.start(1, Kind.PUT, 7, IGNORED);
        }
    }

    private int lost(String beginning) throws IOException, InterruptedException {
        return Ledger.lost(ledger.acknowledged(), store, beginning);
    }

    @Test
    void everyPutUsesAUniqueKeySoEachLostWriteIsCounted() throws IOException, InterruptedException {
        store.values.beginWith("a-");
        put(50);
        store.waiting.forEach(Completion::done);
        assertThat(ledger.acknowledged()).hasSize(100).doesNotHaveDuplicates();
        assertThat(lost("a-")).isZero();
        ledger.acknowledged().subList(48, 53).forEach(store.kept::remove);
        assertThat(lost("a-")).isEqualTo(5);
    }

    @Test
    void unacknowledgedWritesAreNotCountedAsLost() throws IOException, InterruptedException {
        put(3);
        store.waiting.get(0).failed("no answer");
        store.waiting.get(1).done();
        store.kept.clear();
        assertThat(lost("")).isZero();
        assertThat(lost("a-")).isEqualTo(1);
    }

    @Test
    void valueFromThePreviousRoundCountsAsALostWrite() throws IOException, InterruptedException {
        store.values.beginWith("a-");
        put(4);
        store.waiting.forEach(Completion::done);
        Map<Long, String> before = Map.copyOf(store.kept);
        ledger.clear();
        assertThat(ledger.acknowledged()).isEmpty();
        store.waiting.clear();
        store.values.beginWith("b-");
        put(4);
        store.waiting.forEach(Completion::done);
        assertThat(store.kept).hasSize(8);
        assertThat(lost("b-")).isZero();
        store.kept.putAll(before);
        assertThat(lost("b-")).isEqualTo(8);
    }

    @Test
    void failedVerificationReadIsRetried() throws IOException, InterruptedException {
        store.values.beginWith("a-");
        put(4);
        store.waiting.forEach(Completion::done);
        store.failingReads.set(3);
        assertThat(lost("a-")).isZero();
    }
}
