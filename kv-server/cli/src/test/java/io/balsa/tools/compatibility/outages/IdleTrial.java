package io.balsa.tools.compatibility.outages;

import static io.balsa.tools.compatibility.outages.Figures.NO_LIMIT;

import io.balsa.client.BalsaClient;
import io.balsa.client.Holder;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.LockInfo;
import io.balsa.testkit.Terms;
import io.balsa.testkit.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Ten idle instances, each with a cache, a registration and a candidacy in their shared election. A further client,
 * whose requests are not counted, tries to acquire locks during the fault.
 */
final class IdleTrial {
    /** The default of registrations and elections. */
    static final Duration TTL = Duration.ofSeconds(15);

    private static final int INSTANCES = 10;
    private static final int ATTEMPTS = 20;
    private static final long POLL_MILLIS = 50;
    private static final double CONFIRMED_SECONDS_MAX = 5;

    /** Outlasts the trial, so that no expiry hides an abandoned entry. */
    private static final Duration ATTEMPT_TTL = Duration.ofMinutes(30);

    private final Row row;
    private final String prefix;
    private final Proxies proxies;
    private final List<Application> instances = new ArrayList<>();
    private final Application impatient;
    private final List<CompletableFuture<Boolean>> attempts = new ArrayList<>();
    private final Terms terms = new Terms();
    private final Figures figures = new Figures();
    private List<Long> registrations = List.of();

    /** The leases of the election's holder and waiters before the fault. */
    private List<Long> candidates = List.of();

    private double confirmedSeconds = NO_LIMIT;

    private IdleTrial(Row row, FaultInjector faults) throws IOException {
        this.row = row;
        prefix = row.name() + "/";
        proxies = faults.newProxies();
        // The deadline ends before a slow leader's response arrives.
        impatient = new Application(faults.newProxies().urls(), Duration.ofMillis(1_500));
        for (int i = 0; i < INSTANCES; i++) {
            instances.add(new Application(proxies.urls(), null));
        }
    }

    static Figures run(Row row, FaultInjector faults) throws Exception {
        IdleTrial trial = new IdleTrial(row, faults);
        try {
            trial.start(faults);
            faults.begin(row.fault());
            trial.endure();
            faults.end();
            trial.recover(faults);
            return trial.figures;
        } finally {
            trial.impatient.close();
            trial.instances.forEach(Application::close);
        }
    }

    private void start(FaultInjector faults) throws IOException, InterruptedException {
        for (int i = 0; i < INSTANCES; i++) {
            instances.get(i).becomeInstance(prefix, "instance" + i, terms::begin);
            // Spreads the renewals, so that the fault meets them in every phase.
            TimeUnit.MILLISECONDS.sleep(TTL.toMillis() / 3 / INSTANCES);
        }
        try (BalsaClient operator = faults.operator()) {
            prepare(operator);
        }
    }

    private void prepare(BalsaClient operator) throws IOException, InterruptedException {
        operator.put(prefix + "config/before", "");
        Wait.until(prefix + " has started", () -> isConfirmed(operator, "before"));
        Wait.until(prefix + " can acquire a lock", () -> impatient.attempt(prefix + "first", TTL, false));
        operator.lock(prefix + "held").ttl(ATTEMPT_TTL).acquire(TTL);
        registrations = registrations(operator);
        candidates = entries(operator, "leader");
    }

    private void endure() throws InterruptedException {
        proxies.requests.clear();
        proxies.connections.set(0);
        long begin = System.nanoTime();
        while (Figures.secondsSince(begin) < row.seconds()) {
            step(Figures.secondsSince(begin));
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        recordFault(Figures.secondsSince(begin));
    }

    /** Starts half of the attempts in the first second, while a leader may still accept them, and spreads the others. */
    private void step(double seconds) {
        terms.poll();
        int number = attempts.size();
        if (number < ATTEMPTS / 2 * (Math.min(1, seconds) + seconds / row.seconds())) {
            String lock = prefix + (number % 3 == 2 ? "held" : "free/" + number);
            attempts.add(CompletableFuture.supplyAsync(
                    () -> impatient.attempt(lock, ATTEMPT_TTL, number % 3 > 0), task -> new Thread(task).start()));
        }
    }

    private void recordFault(double seconds) {
        Map<String, Long> requests = new TreeMap<>(proxies.requests);
        long total = requests.values().stream().mapToLong(Long::longValue).sum();
        figures.count("requests per second and instance", total / seconds / INSTANCES, requestsMax(), requests);
        figures.count(
                "connection attempts per second and instance",
                proxies.connections.get() / seconds / INSTANCES,
                row.fault() == Fault.DOWN && row.outlastsTtl() ? 3 : NO_LIMIT,
                requests);
        if (row.fault().stopsTheCluster() && row.outlastsTtl()) {
            figures.count("holders that outlast their TTL", terms.poll() ? 1 : 0, 0, "");
        }
    }

    private double requestsMax() {
        return switch (row.fault()) {
            case HEALTHY -> 0.8;
            case SLOW -> row.outlastsTtl() ? 1 : NO_LIMIT;
            case NO_QUORUM -> row.seconds() >= 60 ? 2 : NO_LIMIT;
            default -> NO_LIMIT;
        };
    }

    /** Watches for more than a TTL, so that every lease that is no longer renewed expires. */
    private void recover(FaultInjector faults) throws IOException, InterruptedException {
        try (BalsaClient operator = faults.operator()) {
            operator.put(prefix + "config/after", "");
            long back = System.nanoTime(); // A leader is back once it commits writes.
            Wait.until("the instances are confirmed again", () -> {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                terms.poll();
                if (confirmedSeconds == NO_LIMIT && isConfirmed(operator, "after")) {
                    confirmedSeconds = Figures.secondsSince(back);
                }
                double seconds = Figures.secondsSince(back);
                return seconds > 4 * TTL.toSeconds()
                        || (seconds > TTL.toSeconds() + 1
                                && confirmedSeconds != NO_LIMIT
                                && abandoned(operator).isEmpty());
            });
            recordRecovery(operator, Figures.secondsSince(back));
        }
    }

    private boolean isConfirmed(BalsaClient operator, String marker) {
        return instances.stream().allMatch(instance -> instance.isConfirmed(prefix + "config/" + marker))
                && terms.poll()
                && registrations(operator).size() == INSTANCES
                && entries(operator, "leader").size() == INSTANCES;
    }

    private void recordRecovery(BalsaClient operator, double seconds) {
        List<Long> entries = entries(operator, "leader");
        figures.none("registrations deleted", missing(registrations, registrations(operator)));
        figures.none("waiters' queue entries lost", missing(candidates.subList(1, candidates.size()), entries));
        figures.count("terms lost", terms.lost().size(), row.fault().stopsTheCluster() ? 1 : 0, terms.lost());
        List<String> violations = terms.violations();
        terms.lost().stream().filter(entries::contains).forEach(token -> violations.add(token + " is still in use"));
        figures.none("terms resumed, overlapping or out of order", violations);

        long failed = attempts.stream().filter(attempt -> !attempt.join()).count();
        figures.count("acquisitions that failed", (double) failed, NO_LIMIT, "");
        figures.none("holders and waiters left by them", abandoned(operator));
        figures.none(
                "addresses that bypass the proxies",
                missing(
                        instances.stream()
                                .flatMap(instance -> instance.contacted().stream())
                                .toList(),
                        proxies.urls()));
        figures.count("not confirmed in the end", isConfirmed(operator, "after") ? 0 : 1, 0, "");
        figures.time("seconds until confirmed again", Math.min(confirmedSeconds, seconds), CONFIRMED_SECONDS_MAX, "");
    }

    private List<Object> abandoned(BalsaClient operator) {
        return Stream.<Object>concat(
                        operator.locks(prefix + "free/").stream().map(Holder::name),
                        entries(operator, "held").stream().skip(1))
                .toList();
    }

    /** Returns the revisions at which the keys were created. */
    private List<Long> registrations(BalsaClient operator) {
        return operator.list(ListQuery.prefix(prefix + "services/"))
                .map(KeyValue::createRevision)
                .toList();
    }

    /** Returns the leases of a lock's holder and waiters. */
    private List<Long> entries(BalsaClient operator, String lock) {
        return operator.lock(prefix + lock).info().stream()
                .flatMap(info -> Stream.concat(
                        Stream.of(info.holder().fence()), info.queue().stream().map(LockInfo.QueueEntry::lease)))
                .toList();
    }

    private static <T> List<T> missing(List<T> expected, List<T> found) {
        return expected.stream().filter(item -> !found.contains(item)).toList();
    }
}
