package io.balsa.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Keeps the table in {@code docs/internals/planted-bugs.md} equal to {@link BugZoo}; {@code -Drewrite} updates it. */
class PlantedBugsPageTest {
    private static final Path PAGE = Path.of("../docs/internals/planted-bugs.md");
    private static final String BEGIN = "<!-- Written by PlantedBugsPageTest: do not edit. -->\n\n";
    private static final String END = "\n<!-- End of the table. -->";

    @Test
    void thePageListsEveryPlantedBug() throws IOException {
        String page = Files.readString(PAGE);
        assertThat(page).contains(BEGIN).contains(END);
        String updated = page.substring(0, page.indexOf(BEGIN)) + BEGIN + table() + page.substring(page.indexOf(END));
        if (System.getProperty("rewrite") != null) {
            Files.writeString(PAGE, updated);
        } else {
            assertThat(page).as("-Drewrite updates %s", PAGE).isEqualTo(updated);
        }
    }

    private static String table() {
        return BugZoo.all().stream()
                .map(bug -> String.join(" | ", bug.name(), bug.category(), catchers(bug), seeds(bug)))
                .map(row -> "| " + row + " |\n")
                .collect(Collectors.joining(
                        "", "| planted bug | category | caught by | seeds |\n|---|---|---|---|\n", ""));
    }

    private static String catchers(Bug bug) {
        return bug.properties().stream().map(name -> "`" + name + "`").collect(Collectors.joining(", "));
    }

    private static String seeds(Bug bug) {
        return switch (bug.seedsMax()) {
            case 0 -> "";
            case 1 -> Long.toString(bug.firstSeed());
            default -> bug.firstSeed() + "–" + (bug.firstSeed() + bug.seedsMax() - 1);
        };
    }
}
