package io.balsa.tools.limits;

import io.balsa.client.BalsaClient;
import io.balsa.client.CachedPrefix;
import io.balsa.client.CallOption;
import io.balsa.client.ElectionInfo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the cases and prints a Markdown table. Arguments: the cluster's directory, its first port, a filter, and the paces. If the
 * system property {@code balsa.etcdPort} names the first etcd port, {@link EtcdCases} run instead of {@link Cases}.
 */
public final class LimitsSuite {
    private static final int CLIENTS = 1_000;
    private static final long BYSTANDER_MILLIS_MAX = 10_000;
    private static final int ETCD_PORT = Integer.getInteger("balsa.etcdPort", 0);
    private static final int ATTEMPTS_MAX = 3;

    /** Whether delays, lost locks and handovers are only printed. They depend on the machine's speed. */
    private static final boolean UNTIMED = Boolean.getBoolean("balsa.untimed");

    private static final String OVERWRITES = "overwrites of all sizes under a watch";
    private static final String BY_A_BUDGET = "429 busy|503 response_dropped|" + EtcdCases.BY_A_BUDGET;

    /** Outcomes that are allowed only if the leader has changed. */
    private static final String BY_AN_ELECTION =
            "307 not_leader|503 (no_leader|leader_changed)|" + EtcdCases.BY_AN_ELECTION;

    private final LocalCluster cluster;
    private final BalsaClient client;
    private final AtomicLong peakMebibytes = new AtomicLong();
    private final List<String> failures = new ArrayList<>();
    private int passed;

    private LimitsSuite(LocalCluster cluster) {
        this.cluster = cluster;
        this.client = cluster.connect();
    }

    public static void main(String[] arguments) throws Exception {
        LimitsSuite suite = new LimitsSuite(new LocalCluster(Path.of(arguments[0]), Integer.parseInt(arguments[1])));
        ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();
        try {
            var _ = sampler.scheduleAtFixedRate(suite::sampleMemory, 0, 50, TimeUnit.MILLISECONDS);
            suite.run(
                    Pattern.compile(arguments[2]),
                    Stream.of(arguments).skip(3).map(Crowd.Pace::valueOf).toList());
        } finally {
            sampler.shutdownNow();
            suite.client.close();
        }
        suite.failures.forEach(failure -> System.out.println("FAILED: " + failure));
        System.out.println("limits: " + suite.passed + " passed, " + suite.failures.size() + " failed");
        System.exit(suite.failures.isEmpty() && suite.passed > 0 ? 0 : 1);
    }

    private void sampleMemory() {
        peakMebibytes.accumulateAndGet(cluster.residentMebibytes(), Math::max);
    }

    private void run(Pattern filter, List<Crowd.Pace> paces) throws Exception {
        if (filter.matcher(OVERWRITES).find()) {
            overwriteUnderWatch();
        }
        long lease = fill();
        System.out.println(
                "| request | readers | outcomes | elections | longest turn, CPU ms | bystander's longest wait, ms | peak MiB |");
        System.out.println("|---|---|---|---|---|---|---|");
        if (ETCD_PORT != 0) {
            EtcdCases.fill(cluster, ETCD_PORT);
            run(selected(EtcdCases.all(), filter), paces);
            return;
        }
        run(selected(Cases.all(lease), filter), paces);
        AtomicLong historyStart = new AtomicLong();
        List<Case> withHistory = selected(Cases.withHistory(historyStart::get), filter);
        if (!withHistory.isEmpty()) {
            historyStart.set(fillHistory());
            run(withHistory, paces);
        }
    }

    /** Runs first, because the full collections that other cases cause would hide off-heap memory that waits for one. */
    private void overwriteUnderWatch() throws Exception {
        CachedPrefix watch = client.cached("watched");
        try (watch) {
            for (int kibibytes : new int[] {0, 1, 3, 33, 200, 257, 400, 600, 800, 1_024}) {
                byte[] value = new byte[kibibytes << 10];
                for (int i = 0; i < 300; i++) {
                    client.put("overwritten", value, CallOption.exactlyOnce());
                }
            }
        }
        sampleMemory();
        long peak = peakMebibytes.getAndSet(0);
        System.out.printf("Peak during %s: %d MiB%n%n", OVERWRITES, peak);
        if (peak <= LocalCluster.STEADY_MEBIBYTES_MAX) {
            passed++;
        } else {
            failures.add(OVERWRITES + ": a server used " + peak + " MiB");
        }
    }

    private static List<Case> selected(List<Case> cases, Pattern filter) {
        return cases.stream()
                .filter(request -> filter.matcher(request.toString()).find())
                .toList();
    }

    private void run(List<Case> cases, List<Crowd.Pace> paces) throws Exception {
        Bystander bystander = new Bystander(cluster.connect());
        try {
            for (Case request : cases) {
                for (Crowd.Pace pace : request.kind() == Case.Kind.SMALL_RESPONSE ? List.of(Crowd.Pace.FAST) : paces) {
                    if (!measure(request, pace, bystander)) {
                        bystander.close();
                        bystander = new Bystander(cluster.connect());
                    }
                }
            }
        } finally {
            bystander.close();
        }
    }

    /** Writes the data of the cases, and returns a lease that has 10,000 of the keys. */
    private long fill() throws Exception {
        for (int i = 0; i < Cases.LARGE_VALUES; i++) {
            client.put("large/" + i, Cases.VALUE, CallOption.exactlyOnce());
        }
        client.put("zeros", "\0".repeat(Cases.VALUE_BYTES), CallOption.exactlyOnce());
        long lease = LocalCluster.number(
                cluster.request(cluster.leaderPort(), "POST", "/v1/leases", "{\"ttl\":\"1h\"}"), "\"lease\":");
        for (int thousand = 0; thousand < 100; thousand++) {
            String put = "{\"op\":\"put\",\"value\":\"v\"," + (thousand < 10 ? "\"lease\":" + lease + "," : "")
                    + "\"key\":\"small/%02d".formatted(thousand);
            String response = cluster.request(
                    cluster.leaderPort(), "POST", "/v1/batch", Cases.batch(1_000, i -> put + i + "\"}"));
            if (response.contains("\"status\":400")) {
                throw new IllegalStateException(response);
            }
        }
        return lease;
    }

    /** Turns history on, makes the changes that {@link Cases#withHistory} describes, and returns the revision before them. */
    private long fillHistory() throws Exception {
        client.put("edited", Cases.VALUE, CallOption.exactlyOnce());
        putThousands(1, i -> "busy");
        putThousands(10, i -> "gone/" + i);
        long start = LocalCluster.number(
                cluster.request(cluster.leaderPort(), "PUT", "/v1/history", "{\"enabled\":true}"), "\"revision\":");
        client.deletePrefix("gone/", CallOption.exactlyOnce());
        for (int i = 0; i < 70; i++) { // More than the watches' memory buffer holds.
            client.put("edited", Cases.VALUE, CallOption.exactlyOnce());
        }
        putThousands(50, i -> "busy");
        return start;
    }

    private void putThousands(int thousands, IntFunction<String> key) throws Exception {
        for (int thousand = 0; thousand < thousands; thousand++) {
            int first = thousand * 1_000;
            String puts = Cases.batch(
                    1_000, i -> "{\"op\":\"put\",\"value\":\"v\",\"key\":\"" + key.apply(first + i) + "\"}");
            cluster.request(cluster.leaderPort(), "POST", "/v1/batch", puts);
        }
    }

    /** Returns whether the bystander still holds its lock. */
    private boolean measure(Case request, Crowd.Pace pace, Bystander bystander) throws Exception {
        long term = cluster.term();
        List<String> violations = new ArrayList<>();
        List<String> delays = new ArrayList<>();
        // An election can fail every request. Each attempt ends with a successful write, so the next one has a leader.
        for (int attempt = 1; !serves(request, pace, bystander, violations, delays); attempt++) {
            if (attempt == ATTEMPTS_MAX || cluster.term() == term) {
                violations.add("no request was served");
                break;
            }
        }
        delays.addAll(handoversAfter(term));
        boolean holdsLock = bystander.holdsLock();
        if (!holdsLock) {
            delays.add("the bystander lost its lock: " + bystander.lossReason());
        }
        if (UNTIMED) {
            delays.forEach(delay -> System.out.println("Not judged: " + delay));
        } else {
            violations.addAll(delays);
        }
        if (violations.isEmpty()) {
            passed++;
        } else {
            failures.add(request + ", " + pace + ": " + violations);
        }
        return holdsLock;
    }

    /** Sends the requests once, adds to the two lists, and returns whether any request was served. */
    private boolean serves(
            Case request, Crowd.Pace pace, Bystander bystander, List<String> violations, List<String> delays)
            throws Exception {
        long term = cluster.term();
        int port = cluster.leaderPort();
        Map<Double, Long> turnsBefore = cluster.turns(port);
        int target = ETCD_PORT == 0 ? port : cluster.port(ETCD_PORT, request.atFollower());
        Map<String, Integer> outcomes = Crowd.send(
                request, CLIENTS, pace, target, UNTIMED, () -> request.trigger().accept(client));
        sampleMemory();
        client.put("drained", "", CallOption.exactlyOnce());
        long elections = cluster.term() - term;
        long waitMillis = bystander.takeLongestGapMillis();
        long peak = peakMebibytes.getAndSet(0);
        System.out.printf(
                "| `%s` %s | %s | %s | %d | <= %.0f | %d | %d |%n",
                request.route(),
                request.name(),
                pace.name().toLowerCase(Locale.ROOT),
                outcomes.entrySet().stream()
                        .map(outcome -> outcome.getValue() + " x " + outcome.getKey())
                        .collect(Collectors.joining(", ")),
                elections,
                longestTurn(turnsBefore, cluster.turns(port)),
                waitMillis,
                peak);
        String allowed = request.expected() + "|" + BY_A_BUDGET + (elections > 0 ? "|" + BY_AN_ELECTION : "");
        outcomes.keySet().stream().filter(outcome -> !outcome.matches(allowed)).forEach(violations::add);
        if (peak > LocalCluster.MEMORY_MEBIBYTES) {
            violations.add("a server used " + peak + " MiB");
        }
        if (waitMillis > BYSTANDER_MILLIS_MAX) {
            delays.add("the bystander could not write for " + waitMillis + " ms");
        }
        return outcomes.keySet().stream().anyMatch(outcome -> outcome.matches(request.expected()));
    }

    /** Returns the explanations of the transfers since that term. A leader that is merely busy must not hand over. */
    private List<String> handoversAfter(long term) {
        return client.elections(100).elections().stream()
                .filter(election -> election.term() > term && election.trigger().equals("transfer"))
                .map(ElectionInfo::explanation)
                .toList();
    }

    /** Returns the upper bound of the highest histogram bucket that has grown. */
    private static double longestTurn(Map<Double, Long> before, Map<Double, Long> after) {
        double longest = 5; // Faster turns are not recorded.
        long below = 0;
        for (Map.Entry<Double, Long> bucket : after.entrySet()) {
            long added = bucket.getValue() - before.getOrDefault(bucket.getKey(), 0L);
            longest = added > below ? bucket.getKey() : longest;
            below = added;
        }
        return longest;
    }
}
