package io.balsa.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Tests that never saw a bug prove little: every planted one is caught, by what is meant to catch it. */
class BugZooTest {
    @TestFactory
    @Tag("slow")
    @Tag("planted-bugs")
    Stream<DynamicTest> everyPlantedBugIsCaught() {
        Pattern selected = Pattern.compile(System.getProperty("balsa.bugs", ""));
        return BugZoo.all().stream()
                .filter(bug -> selected.matcher(bug.name()).find())
                .map(bug -> DynamicTest.dynamicTest(bug.name(), () -> hunt(bug)));
    }

    private static void hunt(Bug bug) throws Exception {
        BugRunner.Detection caught = new BugRunner(bug, Runtime.getRuntime().availableProcessors()).run();
        if (caught == null) {
            throw new AssertionError("'" + bug + "' got away: not caught by " + bug.properties() + " within "
                    + bug.seedsMax() + " seeds");
        }
        assertThat(bug.properties())
                .as("'%s' was caught, but by %s: %s", bug, caught.by(), caught.message())
                .contains(caught.by());
        System.out.println("'" + bug + "' was caught by " + caught.by() + ", seed " + caught.seed());
    }

    /** Finds within a second the patches that a refactoring has left behind. */
    @Test
    void everyPlantedBugPatchAppliesToTheCurrentSources() {
        assertThat(BugZoo.all())
                .allSatisfy(bug -> assertThat(Mutant.patchedSources(bug)).isNotEmpty());
    }

    @Test
    void plantedBugsHaveUniqueNames() {
        assertThat(BugZoo.all().stream().map(Bug::name)).doesNotHaveDuplicates();
    }
}
