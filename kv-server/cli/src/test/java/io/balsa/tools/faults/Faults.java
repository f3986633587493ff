package io.balsa.tools.faults;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@code kv-server/faults} command. Runs the scenarios on a cluster of the executable jar, and then each one
 * against its planted bug. Exits with 1 if a scenario fails or a planted bug is not caught.
 */
public final class Faults {
    private static final Path JAR = Path.of("target/kv-server.jar");
    private static final int ROUNDS = 10;
    private static final int ROUNDS_SHORT = 2;

    private final Path work;
    private final List<Testbed> opened = Collections.synchronizedList(new ArrayList<>());
    private final Map<String, Integer> eventCounts = new TreeMap<>();
    private final Map<String, List<Double>> gapsMillis = new TreeMap<>();
    private final List<String> failures = new ArrayList<>();
    private long acknowledged;
    private long reads;
    private long lost;
    private long wrong;
    private int caught;

    private record Options(@Nullable String only, int rounds, boolean list, Path work) {}

    private Faults(Path work) {
        this.work = work;
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        Options options = parse(args);
        if (options.list()) {
            for (Scenario scenario : Scenario.all()) {
                System.out.printf(
                        "%-14s %s%n%14s control: %s%n",
                        scenario.name(),
                        scenario.description(),
                        "",
                        scenario.control().description());
            }
            return;
        }
        Faults faults = new Faults(options.work());
        Thread cleanup = new Thread(faults::closeAll, "undo");
        Runtime.getRuntime().addShutdownHook(cleanup);
        int failed = faults.run(options);
        Runtime.getRuntime().removeShutdownHook(cleanup);
        faults.closeAll();
        System.exit(failed == 0 ? 0 : 1);
    }

    private static Options parse(String[] args) {
        String only = null;
        int rounds = ROUNDS;
        boolean list = false;
        Path work = null;
        try {
            for (int i = 0; i < args.length; i++) {
                switch (args[i]) {
                    case "--list" -> list = true;
                    case "--short" -> rounds = ROUNDS_SHORT;
                    case "--only" -> only = args[++i];
                    case "--rounds" -> rounds = Integer.parseInt(args[++i]);
                    case "--work" -> work = Path.of(args[++i]);
                    default -> throw new IllegalArgumentException("unknown option " + args[i]);
                }
            }
            String name = only;
            if (name != null
                    && Scenario.all().stream().noneMatch(each -> each.name().equals(name))) {
                throw new IllegalArgumentException("unknown scenario " + name + "; see --list");
            }
            if (rounds < 1) {
                throw new IllegalArgumentException("--rounds must be at least 1");
            }
            return new Options(only, rounds, list, work == null ? Files.createTempDirectory("balsa-faults") : work);
        } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException | IOException wrong) {
            System.err.println("faults: " + wrong.getMessage()
                    + "\nusage: kv-server/faults [--list] [--only NAME] [--rounds N] [--short]");
            System.exit(2);
            throw new AssertionError(wrong);
        }
    }

    private int run(Options options) throws InterruptedException {
        List<Scenario> scenarios = new ArrayList<>();
        for (Scenario scenario : Scenario.all()) {
            List<String> missing = scenario.requiredTools().stream()
                    .filter(tool -> !Shell.isInstalled(tool))
                    .toList();
            if (options.only() != null && !options.only().equals(scenario.name())) {
                continue;
            }
            if (!missing.isEmpty()) {
                print("SKIPPED: %s, which requires %s", scenario.name(), String.join(", ", missing));
                continue;
            }
            scenarios.add(scenario);
        }
        runOnOneCluster(scenarios, options.rounds());
        for (Scenario scenario : scenarios) {
            runControl(scenario);
        }
        summarize(scenarios.size());
        return failures.size();
    }

    /** Runs the scenarios in sequence, replacing the cluster only after a failure. */
    private void runOnOneCluster(List<Scenario> scenarios, int rounds) throws InterruptedException {
        Testbed testbed = null;
        for (Scenario scenario : scenarios) {
            long start = System.nanoTime();
            List<String> violations = new ArrayList<>();
            try {
                if (testbed == null) {
                    testbed = start("faults", null);
                }
                try (Trial trial = new Trial(testbed, false)) {
                    for (int round = 0; round < rounds; round++) {
                        scenario.round(trial, round);
                    }
                    trial.verify();
                    collectResults(scenario, trial);
                }
            } catch (IOException | AssertionError failure) {
                violations.add(String.valueOf(failure.getMessage()));
            }
            if (testbed != null) {
                violations.addAll(testbed.history().violations());
            }
            print(
                    "%s %s: %d rounds, %.0f s",
                    violations.isEmpty() ? "ok    " : "FAILED",
                    scenario.name(),
                    rounds,
                    (System.nanoTime() - start) / 1e9);
            violations.forEach(violation -> failures.add(scenario.name() + ": " + violation));
            violations.forEach(violation -> print("       %s", violation));
            if (!violations.isEmpty()) {
                finish(testbed);
                testbed = null;
            }
        }
        finish(testbed);
    }

    private void collectResults(Scenario scenario, Trial trial) {
        trial.eventCounts().forEach((what, count) -> eventCounts.merge(what, count, Integer::sum));
        trial.eventCounts().forEach((what, count) -> print("       %s: %d", what, count));
        if (!trial.gapsMillis().isEmpty()) {
            gapsMillis.put(scenario.name(), trial.gapsMillis());
        }
    }

    /** Adds the cluster's counters to the totals, and shuts it down. */
    private void finish(@Nullable Testbed testbed) {
        if (testbed != null) {
            acknowledged += testbed.history().acknowledged();
            reads += testbed.history().reads();
            lost += testbed.history().lost();
            wrong += testbed.history().wrong();
        }
        closeAll();
    }

    private void runControl(Scenario scenario) throws InterruptedException {
        long start = System.nanoTime();
        List<String> violations = new ArrayList<>();
        Map<String, Integer> controlEvents = Map.of();
        PlantedBug plant = scenario.control();
        try {
            Testbed testbed = start("control-" + scenario.name(), plant);
            try (Trial trial = new Trial(testbed, true)) {
                controlEvents = trial.eventCounts();
                scenario.round(trial, 0);
                trial.verify();
            } catch (IOException | AssertionError failure) {
                violations.add(String.valueOf(failure.getMessage()));
            }
            violations.addAll(testbed.history().violations());
        } catch (IOException | AssertionError failure) {
            violations.add(String.valueOf(failure.getMessage()));
        }
        closeAll();
        List<String> expected = violations.stream()
                .filter(violation -> violation.contains(scenario.expectedControlFailure()))
                .toList();
        print(
                "%s control of %s (%s), %.0f s: %s",
                expected.isEmpty() ? "FAILED" : "caught",
                scenario.name(),
                plant.description(),
                (System.nanoTime() - start) / 1e9,
                expected.isEmpty()
                        ? "not detected; observed " + controlEvents + " and " + violations
                        : expected.get(0));
        if (expected.isEmpty()) {
            failures.add(scenario.name() + ": the planted bug was not caught: " + plant.description());
        } else {
            caught++;
        }
    }

    private Testbed start(String name, @Nullable PlantedBug plant) throws IOException, InterruptedException {
        List<String> java = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1"));
        if (plant == null) {
            String archive = System.getProperty("balsa.classArchive");
            if (archive != null) {
                java.addAll(List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds=off", "-Xlog:cds+dynamic=off"));
            }
            java.addAll(List.of("-jar", JAR.toString()));
        } else {
            Path classes = Files.createDirectories(work.resolve(plant.name()));
            plant.compile(JAR.toString(), classes);
            java.addAll(List.of("-cp", classes + File.pathSeparator + JAR, "io.balsa.Main"));
        }
        Testbed testbed = new Testbed(name, work, java);
        opened.add(testbed); // First, so that a partial start is cleaned up too.
        testbed.start();
        return testbed;
    }

    private void closeAll() {
        for (Testbed testbed : List.copyOf(opened)) {
            try {
                testbed.close();
                opened.remove(testbed);
            } catch (IOException | AssertionError failure) {
                System.err.println("faults: " + failure.getMessage());
            }
        }
    }

    private void summarize(int scenarios) {
        print("");
        eventCounts.forEach((what, count) -> print("%5d  %s", count, what));
        gapsMillis.forEach((name, gaps) -> {
            List<Double> sorted = gaps.stream().sorted().toList();
            int size = sorted.size();
            print(
                    "%s: from the fault to the next acknowledged write: median %.0f ms, worst %.0f ms of %d",
                    name, (sorted.get(size / 2) + sorted.get((size - 1) / 2)) / 2, sorted.get(size - 1), size);
        });
        print(
                "acknowledged writes checked: %d, lost: %d; reads checked: %d, wrong: %d",
                acknowledged, lost, reads, wrong);
        print("controls caught: %d of %d", caught, scenarios);
        failures.forEach(failure -> print("FAILED %s", failure));
    }

    private static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }
}
