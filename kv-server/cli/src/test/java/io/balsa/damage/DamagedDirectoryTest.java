package io.balsa.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.RandomInputs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies each kind of {@link Damage} to each file and folder of a real data directory, and to pairs of the log and the state.
 * No case may lose a write that has an intact copy, or lose one without a diagnosis, unless the manual lists it as an exception.
 *
 * <p>{@code -Dbalsa.damage=REGEX} selects the cases by name, and {@code -Dbalsa.damage.minutes=N} starts none after that time.
 * Their order follows from {@code -Dbalsa.seed}.
 */
@Tag("extended")
final class DamagedDirectoryTest {
    private static final String FEW = String.join(
            "|",
            "crashed n2: /log/ deleted, /state/data.mdb deleted",
            "crashed n2: /log/data.mdb another",
            "crashed n1 n2 n3: /state/ deleted",
            "stopped n1 n2: /state/ deleted",
            "stopped n1 n2 n3: /log/ deleted",
            "stopped single: /log/tail deleted, /state/data.mdb older",
            "crashed single: /log/ another, /state/data.mdb another",
            "crashed single: /identity another",
            "crashed single: /identity zeroed");
    private static final Path MANUAL = Path.of("../docs/concepts/guarantees.md");
    private static final Map<String, Integer> TALLY = new TreeMap<>();

    private static Recording single;
    private static Recording cluster;

    @BeforeAll
    static void record(@TempDir Path directory) throws Exception {
        single = Recording.make(directory.resolve("single"), 1);
        cluster = Recording.make(directory.resolve("cluster"), 3);
    }

    @AfterAll
    static void report() {
        TALLY.forEach((result, count) -> System.out.println(count + " cases: " + result));
    }

    @TestFactory
    Stream<DynamicTest> oneIntactCopyIsEnough() {
        List<Case> cases = new ArrayList<>(cases("single", single));
        for (String victims : List.of("n2", "n1 n2", "n2 n3", "n1 n2 n3")) {
            cases.addAll(cases(victims, cluster));
        }
        System.out.println(cases.size() + " cases exist");
        cases.removeIf(each -> !each.name().matches(System.getProperty("balsa.damage", FEW)));
        assertThat(cases).isNotEmpty();
        Collections.shuffle(cases, new Random(RandomInputs.seed()));
        Instant end =
                Instant.now().plus(Duration.ofMinutes(Integer.getInteger("balsa.damage.minutes", Integer.MAX_VALUE)));
        return cases.stream()
                .takeWhile(each -> Instant.now().isBefore(end))
                .map(each -> DynamicTest.dynamicTest(each.name(), () -> check(each)));
    }

    private static List<List<Damage>> damages(Image image) {
        List<List<Damage>> all = new ArrayList<>();
        image.entries().keySet().forEach(path -> Damage.allOf(path).forEach(damage -> all.add(List.of(damage))));
        for (String path : List.of("/log/", Image.LOG, Image.TAIL)) {
            for (Damage log : Damage.allOf(path)) {
                Damage.allOf(Image.STATE).forEach(state -> all.add(List.of(log, state)));
            }
        }
        return all;
    }

    /** Omits damage that changes nothing, or has the same result as an earlier one. */
    private static List<Case> cases(String victims, Recording recording) {
        List<Case> cases = new ArrayList<>();
        for (boolean isCrashed : List.of(true, false)) {
            List<Image> intact = isCrashed ? recording.crashed() : recording.stopped();
            List<Image> donors = isCrashed ? cluster.crashed() : cluster.stopped();
            boolean isSingle = intact.size() == 1;
            Set<List<Image>> seen = new HashSet<>(Set.of(intact));
            for (List<Damage> damages : damages(intact.get(0))) {
                List<Image> damaged = new ArrayList<>(intact);
                for (int i = 0; i < intact.size(); i++) {
                    if (isSingle || victims.contains(recording.nodes().get(i).id)) {
                        for (Damage damage :
                                damages) { // The outdated server gets n1's files, and the others get its files.
                            damaged.set(
                                    i,
                                    damage.applyTo(
                                            damaged.get(i), recording.older().get(i), donors.get(i == 2 ? 0 : 2)));
                        }
                    }
                }
                if (seen.add(damaged)) {
                    String name = (isCrashed ? "crashed " : "stopped ")
                            + victims
                            + damages.stream().map(Damage::toString).collect(Collectors.joining(", ", ": ", ""));
                    cases.add(new Case(name, recording, intact, damaged));
                }
            }
        }
        return cases;
    }

    private static void check(Case given) throws Exception {
        try (Trial trial = new Trial(given)) {
            Trial.Outcome outcome = trial.run();
            boolean isKept =
                    outcome != Trial.Outcome.LOST && !(outcome == Trial.Outcome.DIAGNOSED && given.hasIntactCopy());
            String result = outcome + (isKept ? "" : " (" + given.exception().orElse("FAILED") + ")");
            System.out.println("case " + given.name() + " -> " + result);
            TALLY.merge(result, 1, Integer::sum);
            if (!isKept) {
                assertThat(given.exception())
                        .as("%s is %s:%n%s", given.name(), outcome, trial.transcript())
                        .isPresent();
                assertThat(MANUAL)
                        .content(StandardCharsets.UTF_8)
                        .contains(given.exception().orElseThrow());
            }
        }
    }
}
