package io.balsa.tools.compatibility.clients;

import io.balsa.testkit.compatibility.Build;
import io.balsa.tools.compatibility.clients.Condition.Age;
import io.balsa.tools.compatibility.clients.Condition.Environment;
import io.balsa.tools.compatibility.clients.Condition.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.logging.LogManager;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The entry point of {@code kv-server/compatibility clients}. It runs released Java clients and the current one under each
 * {@link Condition}. What succeeds with a release must succeed now, and the current client must pass the checks of {@link Trial}.
 */
public final class ClientComparison {
    /** Trials mostly wait, so many can share two cores. */
    private static final int CONCURRENT_TRIALS = 24;

    /** The current build is the last. */
    private final List<ClientBuild> builds;

    private final List<String> violations = new ArrayList<>();

    private ClientComparison(List<ClientBuild> builds) {
        this.builds = builds;
    }

    /**
     * Prints a row for each condition, and exits with 1 if the current client has failed.
     *
     * @param arguments a pattern for the conditions' names, a working directory, the current jar, and each release's name and jar
     */
    public static void main(String[] arguments) throws Exception {
        Pattern pattern = Pattern.compile(arguments[0]);
        List<Condition> selected = Condition.all().stream()
                .filter(row -> pattern.matcher(row.name()).find())
                .toList();
        if (selected.isEmpty()) {
            System.err.println("no condition matches '" + pattern + "'; the conditions are:");
            Condition.all().forEach(row -> System.err.println(row.name()));
            System.exit(2);
        }
        Path jar = Path.of(arguments[2]);
        List<ClientBuild> builds = new ArrayList<>();
        for (int i = 3; i < arguments.length; i += 2) {
            builds.add(ClientBuild.load(arguments[i], Path.of(arguments[i + 1])));
        }
        builds.add(ClientBuild.load("this build", jar));
        LogManager.getLogManager().reset(); // The clients' warnings would break up the table.
        Build.killServersOnExit();
        ClientComparison comparison = new ClientComparison(builds);
        try (ComparisonServers servers =
                new ComparisonServers(Build.of("this build", jar), Files.createDirectories(Path.of(arguments[1])))) {
            comparison.run(selected, servers);
        }
        comparison.violations.forEach(System.out::println);
        System.out.println(selected.size() + " conditions, " + comparison.violations.size() + " failed");
        System.exit(comparison.violations.isEmpty() ? 0 : 1);
    }

    private void run(List<Condition> selected, ComparisonServers servers) throws Exception {
        Map<Condition, List<Callable<Trial.Result>>> together = new LinkedHashMap<>();
        Map<Condition, List<Callable<Trial.Result>>> alone = new LinkedHashMap<>();
        Map<Condition, List<Callable<Trial.Result>>> idle = new LinkedHashMap<>();
        for (ClientBuild build : builds) {
            // Loads the classes, which would otherwise count against the first deadlines.
            new Trial(new Condition(Environment.HEALTHY, Age.WARM, Program.PUTS), build, servers).run();
            for (Condition row : selected) {
                if (row.age() == Age.IDLE) {
                    Trial aging = new Trial(row, build, servers);
                    idle.computeIfAbsent(row, unused -> new ArrayList<>()).add(aging::run);
                } else {
                    (row.runsAlone() ? alone : together)
                            .computeIfAbsent(row, unused -> new ArrayList<>())
                            .add(() -> new Trial(row, build, servers).run());
                }
            }
        }
        servers.evictSessions(); // As in any long-lived cluster.
        print("condition", builds.stream().map(build -> build.name() + " (requests)"));
        compare(together, CONCURRENT_TRIALS);
        compare(alone, 1);
        compare(idle, CONCURRENT_TRIALS);
    }

    private void compare(Map<Condition, List<Callable<Trial.Result>>> rows, int concurrency) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(concurrency);
        try {
            Map<Condition, List<Future<Trial.Result>>> started = new LinkedHashMap<>();
            rows.forEach((row, trials) -> started.put(
                    row, trials.stream().map(trial -> threads.submit(trial)).toList()));
            for (var row : started.entrySet()) {
                List<Trial.Result> results = new ArrayList<>();
                for (Future<Trial.Result> trial : row.getValue()) {
                    results.add(trial.get());
                }
                check(row.getKey(), results);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private void check(Condition row, List<Trial.Result> results) {
        print(row.name(), results.stream().map(Trial.Result::summary));
        Trial.Result current = results.get(results.size() - 1);
        boolean mustSucceed = row.mustSucceed()
                || results.stream()
                        .anyMatch(result ->
                                result.failures().isEmpty() && !result.faults().contains(Trial.APPLIED_TWICE));
        if (!current.faults().isEmpty() || (mustSucceed && !row.mayTimeOut() && !current.isSuccess())) {
            String example = current.failures().isEmpty()
                    ? ""
                    : ": " + current.failures().get(0);
            violations.add("FAILED " + row.name() + ": " + current.summary() + example);
        }
    }

    private static void print(String name, Stream<String> cells) {
        String line = "%-40s".formatted(name)
                + cells.map(cell -> "%-34s".formatted(cell)).collect(Collectors.joining(" "));
        System.out.println(line.stripTrailing());
    }
}
