package io.balsa.bugs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs a planted bug's detector against the patched code. */
final class BugRunner {
    private static final Path SCRIPTS = Path.of("src/test/resources/raft");

    /**
     * The failure that caught a bug.
     *
     * @param by the property, script or test that failed
     * @param seed the first failing seed, or 0 if the detector is not a simulation
     */
    record Detection(String by, long seed, String message) {}

    private final Bug bug;
    private final Mutant mutant;
    private final int threads;

    BugRunner(Bug bug, int threads) throws IOException {
        this.bug = bug;
        this.mutant = new Mutant(bug);
        this.threads = threads;
    }

    /** Returns the failure that caught the bug, or null if it was not caught. */
    @Nullable
    Detection run() throws IOException, InterruptedException {
        return switch (bug.detector()) {
            case SIMULATION -> simulate("run");
            case HISTORIES -> simulate("runBlackBox");
            case SCRIPTS -> runScripts();
            case PARTIAL_PARTITIONS -> partition();
            case TESTS -> MutantTestRunner.run(mutant, bug.properties());
        };
    }

    /** Runs seeds in parallel, and returns the failure with the lowest seed, regardless of thread timing. */
    private @Nullable Detection simulate(String method) throws InterruptedException {
        AtomicLong next = new AtomicLong(bug.firstSeed());
        NavigableMap<Long, Detection> detections = new TreeMap<>();
        Thread[] workers = new Thread[threads];
        for (int i = 0; i < threads; i++) {
            workers[i] = new Thread(() -> runSeeds(method, next, detections), "bug-hunt-" + i);
            workers[i].start();
        }
        for (Thread worker : workers) {
            worker.join();
        }
        return detections.isEmpty() ? null : detections.firstEntry().getValue();
    }

    private void runSeeds(String method, AtomicLong next, NavigableMap<Long, Detection> detections) {
        while (true) {
            long seed = next.getAndIncrement();
            synchronized (detections) {
                if (seed >= bug.firstSeed() + bug.seedsMax() || !detections.isEmpty()) {
                    return;
                }
            }
            try {
                mutant.call("io.balsa.sim.FrozenRuns", method, long.class, seed);
            } catch (AssertionError failure) {
                String message = String.valueOf(failure.getMessage());
                Detection caught = new Detection(property(message), seed, message);
                synchronized (detections) {
                    if (isRelevant(caught)) {
                        detections.put(seed, caught);
                    }
                }
            }
        }
    }

    /**
     * Ignores other failures in a black-box run: a server's own assertion may fire before clients can observe the bug.
     */
    private boolean isRelevant(Detection caught) {
        return bug.detector() != Bug.Detector.HISTORIES || bug.properties().contains(caught.by());
    }

    private @Nullable Detection runScripts() throws IOException {
        List<Path> scripts;
        try (Stream<Path> files = Files.list(SCRIPTS)) {
            scripts = files.sorted().toList();
        }
        for (Path script : scripts) {
            List<String> expected = Files.readAllLines(script);
            String name = script.getFileName().toString();
            try {
                Object actual = mutant.call("io.balsa.raft.RaftScript", "run", List.class, expected);
                if (!expected.equals(actual) && bug.properties().contains(name)) {
                    return new Detection(name, 0, "the output differs from the script");
                }
            } catch (AssertionError failure) {
                return new Detection(name, 0, String.valueOf(failure.getMessage()));
            }
        }
        return null;
    }

    private @Nullable Detection partition() {
        try {
            mutant.call("io.balsa.raft.PartialPartitions", "check", int.class, 100);
        } catch (AssertionError failure) {
            String message = String.valueOf(failure.getMessage());
            return new Detection(property(message), 0, message);
        }
        return null;
    }

    private static String property(String message) {
        int colon = message.indexOf(':');
        return colon < 0 ? "Check" : message.substring(0, colon);
    }
}
