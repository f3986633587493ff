package io.balsa.benchmarks.elections;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/** Runs election simulations for tests. Failure messages include the command-line options that reproduce the run. */
final class Worlds {
    private static final int SEEDS = 25;

    private Worlds() {}

    static Tally of(Algorithm algorithm, Scenario scenario) {
        return of(algorithm, scenario, 5);
    }

    static Tally of(Algorithm algorithm, Scenario scenario, int nodes) {
        return Tally.of(algorithm, scenario, nodes, 1, SEEDS);
    }

    static Recording record(Algorithm algorithm, Scenario scenario, int nodes, long seed) {
        Recording recording = new Recording();
        new World(algorithm, scenario, nodes, seed, recording).run();
        return recording;
    }

    /** Returns the labels of the messages sent before the cluster agreed on a leader again. */
    static List<String> labels(Recording recording) {
        return recording.arrows().stream()
                .filter(arrow -> arrow.sentMicros() <= recording.recoveredMicros())
                .map(Recording.Arrow::label)
                .toList();
    }

    static void assertAtMost(Tally tally, Measure measure, long most) {
        assertThat(tally.worst(measure)).as(name(tally, measure)).isLessThanOrEqualTo(most);
    }

    static void assertMedianAtLeast(Tally tally, Measure measure, long least) {
        assertThat(tally.median(measure)).as(name(tally, measure)).isGreaterThanOrEqualTo(least);
    }

    private static String name(Tally tally, Measure measure) {
        return measure + " of --algorithm " + tally.algorithm() + " --scenario " + tally.scenario() + " --seed "
                + tally.seedOfWorst(measure);
    }
}
