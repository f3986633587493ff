package io.balsa.bugs;

import java.util.List;

/**
 * A planted bug: a patch to the production sources, and the checks that must catch it.
 *
 * @param category failure mode numbers from {@code docs/internals/planted-bugs.md}, a section of the Raft paper or
 *     thesis, or a short description
 * @param detector the kind of test to run against the patched code
 * @param properties the properties, scripts or tests, one of which must fail
 * @param firstSeed the first seed to simulate
 * @param seedsMax the number of seeds within which the bug must be caught
 */
public record Bug(
        String name,
        String category,
        Detector detector,
        List<String> properties,
        long firstSeed,
        int seedsMax,
        List<Patch> patches) {
    /** The kind of test that must catch a bug. {@code HISTORIES} is a simulation without its internal invariants. */
    public enum Detector {
        SIMULATION,
        HISTORIES,
        SCRIPTS,
        PARTIAL_PARTITIONS,
        TESTS
    }

    /**
     * Replaces a snippet that must occur exactly once in the file.
     *
     * @param file the path relative to {@code src/main/java/io/balsa} in the server or the client
     */
    public record Patch(String file, String snippet, String replacement) {}

    static Builder simulated(String name, String category, String... properties) {
        return new Builder(name, category, Detector.SIMULATION, List.of(properties), 1, 100);
    }

    /** Defines a bug that the linearizability check must catch without the simulation's internal invariants. */
    static Builder seenByClients(String name, String category) {
        return seenByClients(name, category, "Linearizability");
    }

    static Builder seenByClients(String name, String category, String... properties) {
        return new Builder(name, category, Detector.HISTORIES, List.of(properties), 1, 100);
    }

    /** Defines a bug that the servers' own state comparison must catch. */
    static Builder foundByServers(String name, String category) {
        return new Builder(name, category, Detector.HISTORIES, List.of("NoDivergence"), 1, 100);
    }

    /** Defines a bug that a script in {@code src/test/resources/raft} must catch. */
    static Builder scripted(String name, String category, String script) {
        return new Builder(name, category, Detector.SCRIPTS, List.of(script), 0, 0);
    }

    /**
     * Defines a bug that one of these tests must catch, named like {@code
     * client.LockTest.retriedAcquireDoesNotQueueTwice}.
     */
    static Builder tested(String name, String category, String... tests) {
        return new Builder(name, category, Detector.TESTS, List.of(tests), 0, 0);
    }

    static Builder partitioned(String name, String category) {
        return new Builder(name, category, Detector.PARTIAL_PARTITIONS, List.of("PartialPartition"), 0, 0);
    }

    /** A bug definition that {@code by} completes with its patches. */
    record Builder(
            String name, String category, Detector detector, List<String> properties, long firstSeed, int seedsMax) {
        Builder within(int seeds) {
            return new Builder(name, category, detector, properties, 1, seeds);
        }

        /** Skips the earlier seeds, which miss the bug or catch it with an unintended check. */
        Builder from(long seed) {
            return new Builder(name, category, detector, properties, seed, seedsMax);
        }

        Bug by(String file, String snippet, String replacement) {
            return by(new Patch(file, snippet, replacement));
        }

        Bug by(Patch... patches) {
            return new Bug(name, category, detector, properties, firstSeed, seedsMax, List.of(patches));
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
