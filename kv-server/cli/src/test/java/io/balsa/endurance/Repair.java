package io.balsa.endurance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.base.json.JsonObject;
import io.balsa.cli.Balsa;
import io.balsa.cli.launch.DoctorCommand;
import io.balsa.cli.launch.ShrinkCommand;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Repairs the cluster using only the advice of {@code balsa doctor}, and verifies the reported failure tolerance. */
final class Repair {
    private static final Duration REPAIR_MAX = Duration.ofMinutes(5);
    private static final Duration FAILOVER_MAX = Duration.ofSeconds(30);
    private static final Map<String, Class<?>> LOCAL_COMMANDS =
            Map.of("doctor", DoctorCommand.class, "shrink", ShrinkCommand.class);

    private final KvHttp http = new KvHttp();
    private final List<SmallDiskServer> servers;
    private final RandomData data;
    private final SplittableRandom random;
    private final Consumer<String> events;
    private final Set<String> shrunk = new HashSet<>();
    private boolean isClaimTested;

    Repair(List<SmallDiskServer> servers, RandomData data, SplittableRandom random, Consumer<String> events) {
        this.servers = servers;
        this.data = data;
        this.random = random;
        this.events = events;
    }

    void run() {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(500))
                .atMost(REPAIR_MAX)
                .until(this::step, String::isEmpty);
    }

    /** Returns what is still wrong, or an empty string. */
    private String step() throws IOException {
        JsonObject cluster = runJson("member", "list", "-o", "json");
        boolean claimsTolerance = cluster.number("currentFailureTolerance", 0) > 0;
        if (claimsTolerance && !isClaimTested) {
            isClaimTested = true;
            killOneAndWrite();
            return "a server is restarting";
        }
        List<JsonObject> findings = runJson("doctor", "--json").objects("findings");
        for (JsonObject finding : findings) {
            if (follow(finding, claimsTolerance)) {
                events.accept("followed " + finding.text("name"));
                return findings.toString();
            }
        }
        if (findings.stream()
                .anyMatch(
                        finding -> finding.text("mend").toLowerCase(Locale.ROOT).contains("delete keys"))) {
            events.accept("deleted keys");
            data.deleteHalf(random.split());
        }
        return cluster.text("health").equals("healthy") && isCurrent() ? "" : "not current: " + findings;
    }

    /** The write is a delete, because a full disk may reject a put. */
    private void killOneAndWrite() throws IOException {
        ServerProcess victim = servers.get(random.nextInt(servers.size())).process;
        victim.kill();
        await("a write without " + victim + ", as the cluster has claimed")
                .atMost(FAILOVER_MAX)
                .until(() -> servers.stream()
                        .anyMatch(server -> http.delete(server.process.http(), "probe") == KvHttp.Outcome.APPLIED));
        events.accept("tolerated a kill");
        victim.start();
    }

    /** Follows advice about one server, and returns whether that restarted it. */
    private boolean follow(JsonObject finding, boolean mayStopOne) throws IOException {
        String advice = finding.text("mend");
        for (SmallDiskServer server : servers) {
            ServerProcess process = server.process;
            if (!process.id().equals(finding.text("where"))) {
                continue;
            }
            if (advice.contains("empty its data directory")
                    && !finding.text("name").equals("log-lost")) {
                process.terminate();
                SmallDiskServer.delete(server.data);
            } else if (advice.contains("delete set-aside-") && Files.exists(server.data)) {
                server.deleteQuarantinedStores();
                return false;
            } else if (advice.contains("balsa shrink") && mayStopOne && shrunk.add(process.id())) {
                process.terminate();
                LocalNode.Run run = balsa("shrink", "--data-dir=" + server.data);
                assertThat(run.exit()).as(run.output()).isZero();
            } else if (!finding.text("name").equals("member-down") || process.isAlive()) {
                return false;
            } else {
                assertThat(process.awaitExit())
                        .as("%s was killed, and did not halt", process)
                        .isEqualTo(128 + 9);
            }
            process.start();
            return true;
        }
        return false;
    }

    private boolean isCurrent() {
        String value = Long.toString(random.nextLong());
        return http.put(servers.get(0).process.http(), "probe", value) == KvHttp.Outcome.APPLIED
                && servers.stream()
                        .map(server -> server.process.http())
                        .allMatch(server -> http.isReady(server)
                                && http.get(server, "probe", "linearizable")
                                        .thenApply(response -> response.body().contains(value))
                                        .exceptionally(failure -> false)
                                        .join());
    }

    private JsonObject runJson(String... command) {
        String endpoints = servers.stream()
                .map(server -> server.process.http().toString())
                .collect(Collectors.joining(",", "--endpoints=", ""));
        String output = balsa(
                        Stream.concat(Stream.of(command), Stream.of(endpoints)).toArray(String[]::new))
                .output();
        return JsonObject.parse(
                output.substring(Math.max(0, output.indexOf('{'))).getBytes(StandardCharsets.UTF_8));
    }

    private static LocalNode.Run balsa(String... arguments) {
        return LocalNode.run(Balsa.commandLine(LOCAL_COMMANDS, arguments), arguments);
    }
}
