package io.balsa.tools.compatibility.calls;

import io.balsa.client.BalsaClient;
import io.balsa.testkit.HttpProxy;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.compatibility.Build;
import io.balsa.testkit.compatibility.ClientLoader;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.logging.LogManager;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The entry point of {@code kv-server/compatibility calls}. The current client must never return a wrong result, and must return
 * the expected one wherever a release does. The releases therefore run only the rows in which it has no result.
 */
public final class CallComparison {
    /** One is shared, and two take the calls that need a cluster to themselves. */
    private static final int SERVERS = 3;

    private final Map<URI, String> tokens = new LinkedHashMap<>();
    private final List<String> violations = new ArrayList<>();

    private CallComparison() {}

    /**
     * Prints each violation, and exits with 1 if there is one.
     *
     * @param arguments a pattern for the rows' names, a working directory, the current jar, and each release's name and jar
     */
    public static void main(String[] arguments) throws Exception {
        List<String> all = Row.generate(Scenarios.all()).stream().map(Row::name).toList();
        List<String> rows =
                all.stream().filter(Pattern.compile(arguments[0]).asPredicate()).toList();
        if (rows.isEmpty()) {
            System.err.println("no row matches '" + arguments[0] + "'; a row has a name such as " + all.get(0));
            System.exit(2);
        }
        Map<String, Path> releases = new LinkedHashMap<>();
        for (int i = 3; i < arguments.length; i += 2) {
            releases.put(arguments[i], Path.of(arguments[i + 1]));
        }
        LogManager.getLogManager().reset(); // The faults cause warnings.
        Build.killServersOnExit();
        Path jar = Path.of(arguments[2]);
        CallComparison comparison = new CallComparison();
        try (HttpProxy unrelated = new HttpProxy((request, client) -> client.reject(404))) {
            for (int i = 0; i < SERVERS; i++) {
                comparison.startServer(jar, Path.of(arguments[1], "calls-" + i), unrelated.url());
            }
            comparison.compare(rows, jar, releases);
        }
        comparison.violations.forEach(System.out::println);
        System.out.println(rows.size() + " rows, " + comparison.violations.size() + " failed");
        System.exit(comparison.violations.isEmpty() ? 0 : 1);
    }

    /** Starts a server that advertises another service's address, so that no client can bypass its proxy. */
    private void startServer(Path jar, Path data, String advertised) throws Exception {
        ServerProcess server = Build.of("this build", jar)
                .server(
                        "n1",
                        data,
                        Path.of(data + ".log"),
                        "--advertise-http=" + advertised,
                        "--preset=wan",
                        "--allowed-hosts=balsa.test");
        Build.start(server);
        try (BalsaClient client = BalsaClient.builder()
                .endpoints(server.http().toString())
                .deadline(Duration.ofMinutes(1))
                .build()) {
            client.history().enable();
            client.access().putUser("admin", List.of("operator"));
            tokens.put(server.http(), client.access().newToken("admin").secret());
            client.access().enable();
        }
    }

    private void compare(List<String> rows, Path jar, Map<String, Path> releases) throws Exception {
        Map<String, Result> current = run(jar, rows);
        List<String> open = new ArrayList<>();
        current.forEach((row, result) -> {
            switch (result.kind()) {
                case WRONG -> violations.add("FAILED " + row + " has a wrong result: " + result.detail());
                case NONE -> open.add(row);
                default -> {}
            }
        });
        printCounts("this build", current);
        Map<String, String> lost = new LinkedHashMap<>();
        open.stream().filter(row -> row.contains("/none/")).forEach(row -> lost.put(row, "without a fault"));
        for (var release : releases.entrySet()) {
            Map<String, Result> earlier = run(release.getValue(), open);
            printCounts(release.getKey(), earlier);
            earlier.forEach((row, result) -> {
                if (result.kind() == Result.Kind.EXPECTED) {
                    lost.putIfAbsent(row, "unlike " + release.getKey());
                }
            });
        }
        // The releases ran far fewer rows at once. This build gets the same load before a timeout counts against it.
        run(jar, List.copyOf(lost.keySet())).forEach((row, result) -> {
            if (result.kind() == Result.Kind.EXPECTED) {
                System.out.println(row + " had no result only under the full load: " + current.get(row));
            } else {
                violations.add("FAILED " + row + " has no result, " + lost.get(row) + ": " + result.detail());
            }
        });
    }

    @SuppressWarnings("unchecked")
    private Map<String, Result> run(Path jar, List<String> rows) throws Exception {
        Object trials = ClientLoader.of(jar, Result.class, Result.Kind.class)
                .loadClass(Trials.class.getName())
                .getConstructor(List.class, Map.class)
                .newInstance(List.copyOf(rows), Collections.unmodifiableMap(tokens));
        return ((Callable<Map<String, Result>>) trials).call();
    }

    private static void printCounts(String build, Map<String, Result> results) {
        System.out.println(build + ": "
                + results.values().stream()
                        .collect(Collectors.groupingBy(Result::kind, TreeMap::new, Collectors.counting())));
    }
}
