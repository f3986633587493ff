package io.balsa.tools.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Finds the controls that a refactoring has left behind, long before the fault scenarios would. */
final class PlantedBugTest {
    @ParameterizedTest
    @EnumSource(PlantedBug.class)
    @Tag("extended")
    void patchesCompile(PlantedBug bug, @TempDir Path classes) throws IOException {
        bug.compile(System.getProperty("java.class.path"), classes);
        assertThat(classes).isDirectoryRecursivelyContaining("glob:**.class");
    }
}
