package io.balsa.tools.compatibility.outages;

import io.balsa.client.BalsaClient;
import io.balsa.testkit.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Ten clients wait with a long TTL, each for its own lock. The locks are released when the fault has begun. */
final class WaiterTrial {
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final int WAITERS = 10;
    private static final double LEARNED_SECONDS_MAX = 5;

    /** Waiters have become idle by then, and the fault meets their renewals in every phase. */
    private static final Duration STAGGER = Duration.ofMillis(3_200);

    private WaiterTrial() {}

    static Figures run(Row row, FaultInjector faults) throws Exception {
        List<String> endpoints = faults.newProxies().urls();
        List<Application> clients = new ArrayList<>();
        List<Long> holders = new ArrayList<>();
        List<CompletableFuture<Long>> learned = new ArrayList<>();
        try {
            try (BalsaClient operator = faults.operator()) {
                for (int i = 0; i < WAITERS; i++) {
                    String name = row.name() + "/" + i;
                    var lock = operator.lock(name).ttl(TTL.multipliedBy(10));
                    holders.add(lock.acquire(TTL).fence());
                    Application waiter = new Application(endpoints, null);
                    clients.add(waiter);
                    learned.add(waiter.acquire(name, TTL).thenApply(held -> System.nanoTime()));
                    Wait.until(
                            name + " has a waiter",
                            () -> !lock.info().orElseThrow().queue().isEmpty());
                    TimeUnit.MILLISECONDS.sleep(STAGGER.toMillis());
                }
            }
            faults.begin(row.fault());
            long begin = System.nanoTime();
            try (BalsaClient operator = faults.operator()) {
                holders.stream().map(operator::endLeaseAsync).toList().forEach(CompletableFuture::join);
            }
            Wait.until("every waiter has its lock", () -> learned.stream().allMatch(CompletableFuture::isDone));
            faults.end();
            return figures(learned.stream()
                    .map(nanos -> (nanos.join() - begin) / 1e9)
                    .sorted()
                    .toList());
        } finally {
            clients.forEach(Application::close);
        }
    }

    private static Figures figures(List<Double> seconds) {
        Figures figures = new Figures();
        figures.time("seconds until half have their lock", seconds.get(WAITERS / 2), Figures.NO_LIMIT, "");
        figures.time(
                "seconds until all have their lock",
                seconds.get(WAITERS - 1),
                LEARNED_SECONDS_MAX,
                seconds.stream().map(Figures::format).toList());
        return figures;
    }
}
