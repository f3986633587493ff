package io.balsa.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/** The jar contains the server's module, and nothing of the command line's. */
class ContentsIT {
    @Test
    void jarHasNoCommands() throws Exception {
        File jar = new File(BalsaNode.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        try (ZipFile embedded = new ZipFile(jar)) {
            List<String> names = embedded.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.startsWith("META-INF/balsa-server/"))
                    .map(name -> name.substring("META-INF/balsa-server/".length()))
                    .toList();
            assertThat(names)
                    .filteredOn(name -> name.matches("io/balsa/[^/$]+"))
                    .containsExactlyInAnyOrder("io/balsa/InProcess.classdata", "io/balsa/package-info.classdata");
            assertThat(names).noneMatch(name -> name.startsWith("io/balsa/cli/") || name.contains("difflib"));
        }
    }
}
