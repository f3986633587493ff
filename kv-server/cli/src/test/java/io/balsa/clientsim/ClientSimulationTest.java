package io.balsa.clientsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.internal.support.TimeLimit;
import io.balsa.fuzz.RandomInputs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs seeds of the client's simulation, starting at {@code -Dbalsa.seed}: {@code -Dbalsa.seeds} of them, or as many as
 * fit in {@code -Dbalsa.minutes}.
 */
final class ClientSimulationTest {
    /** Keeps the servers' data, and so each backup, small. */
    private static final int SEEDS_PER_CLUSTER = 40;

    private final List<String> failures = new ArrayList<>();

    @TempDir
    Path directory;

    /** A seed takes minutes on a slow disk, so each has its own time limit. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    @Tag("extended")
    void seedPasses(long seed) throws Exception {
        run(LongStream.of(seed));
    }

    @Test
    @Tag("on-demand")
    void clientKeepsItsGuarantees() throws Exception {
        TimeLimit limit = new TimeLimit(Duration.ofMinutes(Long.getLong("balsa.minutes", 0)));
        long first = RandomInputs.seed();
        long end = first + Long.getLong("balsa.seeds", 2);

        run(LongStream.iterate(first, seed -> seed < end || !limit.isExpired(), seed -> seed + 1));
    }

    @Test
    @Tag("slow")
    void secondClusterThatOnlyOneClientMayHaveMetIsExempt() throws Exception {
        run(LongStream.of(50_064, 240_489_500, 240_489_532));
    }

    @Test
    @Tag("slow")
    void probeOfAHungAddressCostsOnlyTheConnectTimeout() throws Exception {
        run(LongStream.of(8_100_023));
    }

    @Test
    @Tag("slow")
    void getThroughAHostNameMeetsATightDeadlineOnASlowLink() throws Exception {
        run(LongStream.of(38_223_383));
    }

    /** Ends at the first failure, because planted bugs use this test. */
    @Test
    @Tag("on-demand")
    void firstSeedsPass() throws Exception {
        run(LongStream.rangeClosed(1, 100).takeWhile(seed -> failures.isEmpty()));
    }

    private void run(LongStream selected) throws Exception {
        Iterator<Long> seeds = selected.iterator();
        int count = 0;
        while (seeds.hasNext()) {
            try (Clusters clusters = new Clusters(directory.resolve("from" + count))) {
                clusters.startHome();
                do {
                    Scenario.run(seeds.next(), clusters).ifPresent(steps -> {
                        System.out.println(steps);
                        failures.add(steps);
                    });
                } while (++count % SEEDS_PER_CLUSTER != 0 && seeds.hasNext());
            }
        }
        System.out.println("client simulation: " + count + " seeds, " + failures.size() + " failed");
        assertThat(failures)
                .withFailMessage(
                        () -> String.join("\n", failures) + "\nRepeat a seed with -Dbalsa.seed=SEED -Dbalsa.seeds=1")
                .isEmpty();
    }
}
