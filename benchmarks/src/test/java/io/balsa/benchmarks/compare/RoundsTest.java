package io.balsa.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.ServerKind;
import io.balsa.benchmarks.cluster.Tuning;
import io.balsa.benchmarks.driver.DriverKind;
import io.balsa.benchmarks.load.Workload;
import io.balsa.benchmarks.report.Results;
import io.balsa.benchmarks.report.Run;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Of a system that answers everything at once. */
@Timeout(60)
@EnabledOnOs(OS.LINUX)
@Tag("extended")
final class RoundsTest {
    private static final Duration SETTLE = Duration.ofMillis(1_500);
    private static final Duration WARM_UP = Duration.ofMillis(100);
    private static final Duration MEASURED = Duration.ofMillis(200);
    private static final String ENTRY = """
            {"key":"k","value":"v","encoding":"utf8","version":1,"createRevision":1,"modRevision":1}""";

    @TempDir
    Path work;

    private final List<HttpServer> servers = new ArrayList<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    /** When the first request for a key arrived, by HTTP method. */
    private final Map<String, Long> firstNanos = new ConcurrentHashMap<>();

    private final Set<InetSocketAddress> readers = ConcurrentHashMap.newKeySet();

    /** A process that does nothing, beside a server of this one. */
    private final class Idle implements ServerKind {
        @Override
        public String name() {
            return "idle";
        }

        @Override
        public @Nullable String missing() {
            return null;
        }

        @Override
        public String version() {
            return "0";
        }

        @Override
        public String options(Tuning tuning) {
            return "";
        }

        @Override
        public List<String> prepare(Address self, List<Address> all, Tuning tuning) throws IOException {
            HttpServer created = HttpServer.create(self.client(), 0);
            created.createContext("/", exchange -> {
                String target = exchange.getRequestURI().toString();
                // This server has no valid status, so the client probes the path of its first write with a GET.
                if (target.startsWith("/v1/kv") && !target.contains("?probe")) {
                    firstNanos.putIfAbsent(exchange.getRequestMethod(), System.nanoTime());
                    if (exchange.getRequestMethod().equals("GET")) {
                        readers.add(exchange.getRemoteAddress());
                    }
                }
                exchange.getRequestBody().readAllBytes();
                byte[] body = ENTRY.getBytes(StandardCharsets.US_ASCII);
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
                exchange.close();
            });
            created.start();
            servers.add(created);
            return List.of("sleep", "60");
        }

        @Override
        public boolean isLeader(Address member) {
            return true;
        }

        @Override
        public boolean write(Address member) {
            return true;
        }
    }

    @AfterEach
    void end() {
        servers.forEach(server -> server.stop(0));
    }

    private Settings settings(List<Workload> workloads, int rounds, Duration settle, String... systems) {
        return settings(workloads, List.of(1), rounds, settle, systems);
    }

    private Settings settings(
            List<Workload> workloads, List<Integer> clients, int rounds, Duration settle, String... systems) {
        return new Settings(
                Stream.of(systems)
                        .map(name -> new MeasuredSystem(name, new Idle(), DriverKind.BALSA_CLIENT))
                        .toList(),
                workloads,
                clients,
                List.of(),
                false,
                false,
                16,
                1,
                List.of(1),
                settle,
                WARM_UP,
                MEASURED,
                rounds,
                work,
                System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
    }

    private Rounds rounds(Settings settings, Results results) {
        return new Rounds(settings, results, new PrintStream(out, true, StandardCharsets.UTF_8));
    }

    private Stream<String> settlingPeriods() {
        return out.toString(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.contains("settled"))
                .map(String::strip);
    }

    @Test
    void onlyTheFirstSupportedWorkloadGetsASettlingPeriod() throws IOException, InterruptedException {
        List<Workload> workloads = List.of(Workload.named("kubernetes"), Workload.named("put"), Workload.named("get"));
        Results results = new Results();
        rounds(settings(workloads, 1, SETTLE, "idle"), results).run(() -> {});
        long end = System.nanoTime();
        assertThat(results.runs()).extracting(Run::workload).containsExactly("put", "get");
        assertThat(results.notes()).containsExactly("idle does not support the workload kubernetes");
        long put = firstNanos.getOrDefault("POST", end);
        long get = firstNanos.getOrDefault("GET", end);
        Duration oneLoad = WARM_UP.plus(MEASURED);
        assertThat(Duration.ofNanos(get - put)).isGreaterThan(SETTLE.plus(oneLoad));
        assertThat(Duration.ofNanos(end - get)).isGreaterThanOrEqualTo(oneLoad);
        assertThat(settlingPeriods()).containsExactly("idle settled for 1.5 s");
    }

    @Test
    void runTogetherKeepsTheClientBetweenRounds() throws IOException, InterruptedException {
        rounds(settings(List.of(Workload.named("get")), 5, Duration.ZERO, "a"), new Results())
                .runTogether(() -> {});
        // The client's status requests can add connections to its pool.
        assertThat(readers).hasSizeBetween(1, 4);
    }

    @Test
    void runTogetherSettlesAgainForASingleCaller() throws IOException, InterruptedException {
        rounds(settings(List.of(Workload.named("put")), List.of(2, 1), 2, WARM_UP, "a"), new Results())
                .runTogether(() -> {});
        assertThat(settlingPeriods()).containsExactly("a settled for 0.1 s", "a settled for 0.1 s");
    }

    @Test
    void runTogetherAlternatesSystemsBetweenRounds() throws IOException, InterruptedException {
        Results results = new Results();
        Settings settings = settings(List.of(Workload.named("put"), Workload.named("get")), 2, SETTLE, "a", "b");
        long begin = System.nanoTime();
        rounds(settings, results).runTogether(() -> assertThat(servers).hasSize(2));
        long end = System.nanoTime();
        assertThat(results.runs().stream().map(run -> run.workload() + " " + run.system() + run.round()))
                .containsExactly("put a1", "put b1", "put b2", "put a2", "get a1", "get b1", "get b2", "get a2");
        assertThat(results.runs()).allMatch(run -> run.result().failures().isEmpty());
        assertThat(firstNanos).containsKeys("POST", "GET");
        assertThat(results.coldStarts()).isEmpty();
        Duration loads = WARM_UP.plus(MEASURED).multipliedBy(8);
        assertThat(Duration.ofNanos(end - begin)).isGreaterThanOrEqualTo(loads.plus(SETTLE.multipliedBy(2)));
        assertThat(settlingPeriods()).containsExactly("a settled for 1.5 s", "b settled for 1.5 s");
    }
}
