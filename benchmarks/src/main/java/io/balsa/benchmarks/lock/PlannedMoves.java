package io.balsa.benchmarks.lock;

import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.report.Markdown;
import io.balsa.benchmarks.report.Spread;
import io.balsa.benchmarks.store.Session;
import io.balsa.client.BalsaClient;
import io.balsa.client.DistributedLock;
import io.balsa.client.Held;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Measures the gap between two leaders' work, alternately after a step-down and after a resignation. */
final class PlannedMoves {
    private static final int WARM_UP_ROUNDS = 10;
    private static final int ROUNDS = 40;
    private static final long SETTLE_MILLIS = 300;

    private record Term(long fence, double gapMillis) {}

    private final BlockingQueue<Term> terms = new LinkedBlockingQueue<>();
    private final Semaphore resignations = new Semaphore(0);
    private volatile long stoppedAtNanos;

    private PlannedMoves() {}

    static void measure(Cluster cluster, Duration ttl, BiConsumer<String, String> results) throws InterruptedException {
        String[] urls = cluster.addresses().stream()
                .map(server -> "http://" + server.clientHostAndPort())
                .toArray(String[]::new);
        PlannedMoves moves = new PlannedMoves();
        try (BalsaClient first = BalsaClient.connect(urls);
                BalsaClient second = BalsaClient.connect(urls);
                BalsaClient operator = BalsaClient.connect(urls)) {
            List.of(first, second)
                    .forEach(client -> client.lock("moved").ttl(ttl).elect(moves::lead));
            moves.alternate(operator.lock("moved"), results);
        }
    }

    private void lead(Held held) throws InterruptedException {
        terms.add(new Term(held.fence(), (System.nanoTime() - stoppedAtNanos) / 1e6));
        try {
            resignations.acquire();
        } finally {
            stoppedAtNanos = System.nanoTime();
        }
    }

    private void alternate(DistributedLock lock, BiConsumer<String, String> results) throws InterruptedException {
        List<Double> asked = new ArrayList<>();
        List<Double> resigned = new ArrayList<>();
        Term term = nextTerm();
        for (int round = 0; round < WARM_UP_ROUNDS + ROUNDS; round++) {
            while (lock.info().orElseThrow().queue().isEmpty()) {
                Thread.sleep(SETTLE_MILLIS);
            }
            lock.requestStepDown(term.fence, Duration.ofSeconds(Session.TIMEOUT_SECONDS));
            asked.add(nextTerm().gapMillis);
            resignations.release();
            term = nextTerm();
            resigned.add(term.gapMillis);
        }
        results.accept("Gap after a step-down, ms", summary(asked));
        results.accept("Gap after a resignation, ms", summary(resigned));
    }

    /** Waits for a new leader, and gives its predecessor time to queue again. */
    private Term nextTerm() throws InterruptedException {
        Term term = Objects.requireNonNull(terms.poll(Session.TIMEOUT_SECONDS, TimeUnit.SECONDS), "no new leader");
        Thread.sleep(SETTLE_MILLIS);
        return term;
    }

    private static String summary(List<Double> gaps) {
        return Markdown.spread(Spread.of(gaps.subList(WARM_UP_ROUNDS, gaps.size())));
    }
}
