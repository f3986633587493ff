package io.balsa.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Traces every class and native library in the shaded jars to an artifact, and checks that artifact's notice, license and Maven metadata.
 * The test is in this module because its class path has the libraries of all those jars.
 */
class BundledLicensesIT {
    private static final String RELOCATED = "io/balsa/client/shaded/";
    private static final Set<String> CODE_EXTENSIONS = Set.of("class", "so", "dll", "dylib", "jnilib", "a");

    @ParameterizedTest
    @ValueSource(strings = {"client.jar", "server.jar", "benchmarks.jar"})
    void everyBundledArtifactIsDeclared(String property) throws IOException {
        try (ZipFile bundle = new ZipFile(System.getProperty(property))) {
            assertThat(text(bundle, "META-INF/LICENSE")).contains("Apache License");
            assertThat(text(bundle, "META-INF/NOTICE")).matches("(?s)Balsa\nCopyright [0-9-]+ The Balsa authors\n.*");
            List<String> metaFiles =
                    names(bundle).filter(name -> name.startsWith("META-INF/")).toList();
            Set<String> untraced = foreignCode(bundle);
            assertThat(untraced).isNotEmpty();
            for (Path path : libraries()) {
                try (ZipFile library = new ZipFile(path.toFile())) {
                    if (untraced.removeAll(foreignCode(library))) {
                        assertDeclared(bundle, metaFiles, library, path);
                    }
                }
            }
            assertThat(untraced).as("code of unknown origin").isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "org.lmdbjava/LICENSE.lmdb.txt, The OpenLDAP Public License",
        "com.github.jnr/LICENSE.libffi.txt, Anthony Green",
        "io.netty/NOTICE.txt, The Netty Project"
    })
    void nativeLibrariesHaveTheirLicenses(String file, String phrase) throws IOException {
        try (ZipFile server = new ZipFile(System.getProperty("server.jar"))) {
            assertThat(text(server, "META-INF/licenses/" + file)).contains(phrase);
        }
    }

    private static void assertDeclared(ZipFile bundle, List<String> metaFiles, ZipFile library, Path path)
            throws IOException {
        String version = path.getName(path.getNameCount() - 2).toString();
        String artifact = path.getName(path.getNameCount() - 3).toString();
        List<String> descriptors = metaFiles.stream()
                .filter(name -> name.startsWith("META-INF/maven/") && name.endsWith("/" + artifact + "/pom.properties"))
                .toList();
        assertThat(descriptors).as("the Maven metadata of %s", artifact).hasSize(1);
        Properties metadata = new Properties();
        metadata.load(new StringReader(text(bundle, descriptors.get(0))));
        assertThat(metadata).containsEntry("version", version);

        String group = metadata.getProperty("groupId");
        List<String> paragraphs = Stream.of(text(bundle, "META-INF/NOTICE").split("\n\n", -1))
                .filter(paragraph -> paragraph.contains(" " + group + ":" + artifact + ":" + version))
                .toList();
        assertThat(paragraphs).as("the notice of %s", artifact).hasSize(1);

        List<String> texts = texts(bundle, metaFiles.stream(), "META-INF/licenses/" + group + "/.*[^/]");
        assertThat(texts(library, names(library), "(META-INF/)?[^/]*(LICENSE|NOTICE)[^/]*"))
                .allMatch(texts::contains);
        if (Stream.of("Apache License 2.0", "public domain", "No Attribution").noneMatch(paragraphs.get(0)::contains)) {
            assertThat(texts).as("the license text of %s", artifact).isNotEmpty();
        }
    }

    private static List<Path> libraries() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(Path::of)
                .filter(path -> path.getFileName().toString().matches("(?!kv-|balsa-|benchmarks).*\\.jar"))
                .toList();
    }

    private static Set<String> foreignCode(ZipFile jar) {
        return new HashSet<>(names(jar)
                .filter(name -> CODE_EXTENSIONS.contains(name.substring(name.lastIndexOf('.') + 1)))
                .map(name -> name.replace(RELOCATED, ""))
                .filter(name -> !name.startsWith("io/balsa/") && !name.endsWith("module-info.class"))
                .toList());
    }

    private static Stream<String> names(ZipFile jar) {
        return jar.stream().map(ZipEntry::getName);
    }

    private static List<String> texts(ZipFile jar, Stream<String> names, String regex) throws IOException {
        List<String> texts = new ArrayList<>();
        for (String name :
                names.filter(Pattern.compile(regex).asMatchPredicate()).toList()) {
            texts.add(text(jar, name));
        }
        return texts;
    }

    private static String text(ZipFile jar, String name) throws IOException {
        ZipEntry entry = jar.getEntry(name);
        assertThat(entry).as("%s in %s", name, jar.getName()).isNotNull();
        return new String(jar.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8);
    }
}
