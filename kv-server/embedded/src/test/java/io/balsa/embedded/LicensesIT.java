package io.balsa.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/** The jar declares the server's libraries where scanners look for them. */
class LicensesIT {
    private static final Predicate<String> OMITTED =
            Pattern.compile("logback-classic|java-diff-utils|balsa-cli").asPredicate();

    @Test
    void jarHasTheServersNoticeLicensesAndMavenMetadata() throws Exception {
        File jar = new File(BalsaNode.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        try (ZipFile embedded = new ZipFile(jar);
                ZipFile server = new ZipFile(System.getProperty("server.jar"))) {
            assertThat(legalFiles(embedded))
                    .containsAll(bundled(legalFiles(server)))
                    .noneMatch(OMITTED);
            assertThat(notice(embedded)).isEqualTo(bundled(notice(server)));
        }
    }

    private static List<String> bundled(List<String> lines) {
        return lines.stream().filter(OMITTED.negate()).toList();
    }

    private static List<String> legalFiles(ZipFile jar) {
        return jar.stream()
                .map(ZipEntry::getName)
                .filter(name ->
                        name.startsWith("META-INF/") && name.matches("META-INF/(LICENSE|(licenses|maven)/.*[^/])"))
                .toList();
    }

    private static List<String> notice(ZipFile jar) throws IOException {
        byte[] bytes = jar.getInputStream(jar.getEntry("META-INF/NOTICE")).readAllBytes();
        return new String(bytes, StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.isEmpty())
                .toList();
    }
}
