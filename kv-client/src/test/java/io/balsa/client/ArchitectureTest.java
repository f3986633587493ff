package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The internal packages depend on each other in one direction, and the public API exposes none of them. */
final class ArchitectureTest {
    private static final Path SOURCES = Path.of("src/main/java/io/balsa/client");
    private static final String API = "client";

    /** From the top, by the last part of a package's name. A package may use only those in later rows. */
    private static final List<Set<String>> LAYERS = List.of(
            Set.of("internal"),
            Set.of(API),
            Set.of("partition"),
            Set.of("recipe"),
            Set.of("assembly"),
            Set.of("lock", "cache"),
            Set.of("lease", "watch"),
            Set.of("request"),
            Set.of("call"),
            Set.of("batch"),
            Set.of("routing"),
            Set.of("write"),
            Set.of("protocol"),
            Set.of("net"),
            Set.of("pem", "support"));

    /** The packages that may use each library. */
    private static final Map<String, Set<String>> LIBRARIES =
            Map.of("io.netty.", Set.of("net"), "tools.jackson.", Set.of("protocol"));

    private static final Pattern COMMENT_OR_TEXT =
            Pattern.compile("'\\\\?\"'|\"(?:\\\\.|[^\"\\\\\\n])*+\"|//.*|(?s:/\\*.*?\\*/)");
    private static final Pattern QUALIFIED_NAME = Pattern.compile("io\\.balsa\\.(client(?:\\.[a-z]+)*\\.[A-Z]\\w*)");
    private static final Pattern SIMPLE_NAME = Pattern.compile("(?<![\\w.])[A-Z]\\w*");

    private static List<Path> sources(int depth) throws IOException {
        try (Stream<Path> files = Files.walk(SOURCES, depth)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }

    private static String code(Path source) throws IOException {
        return COMMENT_OR_TEXT.matcher(Files.readString(source)).replaceAll(" ");
    }

    private static String packageOf(Path source) {
        return source.getName(source.getNameCount() - 2).toString();
    }

    private static int layer(String name) {
        return IntStream.range(0, LAYERS.size())
                .filter(row -> LAYERS.get(row).contains(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the package " + name + " has no layer"));
    }

    /** Returns the client's classes that a source names: those of other packages, and a public class's siblings. */
    private static List<Path> namedBy(Path source) throws IOException {
        String code = code(source);
        Stream<Path> imported = QUALIFIED_NAME
                .matcher(code)
                .results()
                .map(name -> SOURCES.resolveSibling(name.group(1).replace('.', '/') + ".java"));
        Stream<Path> siblings = SIMPLE_NAME
                .matcher(packageOf(source).equals(API) ? code : "")
                .results()
                .map(name -> SOURCES.resolve(name.group() + ".java"));
        return Stream.concat(imported, siblings)
                .distinct()
                .filter(Files::exists)
                .toList();
    }

    /** Adds the classes that a source uses, directly or through classes of the public package. */
    private static void collectUsed(Path source, Set<Path> used) throws IOException {
        for (Path named : namedBy(source)) {
            if (used.add(named) && packageOf(named).equals(API)) {
                collectUsed(named, used);
            }
        }
    }

    /** The protocol and the packages above it may use public classes, unless those lead to a higher package. */
    @Test
    void packagesDependOnlyOnLowerLayers() throws IOException {
        List<String> upward = new ArrayList<>();
        for (Path source : sources(Integer.MAX_VALUE)) {
            String own = packageOf(source);
            int layer = layer(own);
            Set<Path> used = new TreeSet<>();
            collectUsed(source, used);
            for (Path target : used) {
                String other = packageOf(target);
                if (other.equals(API) ? layer > layer("protocol") : !other.equals(own) && layer(other) <= layer) {
                    upward.add(SOURCES.relativize(source) + " uses " + SOURCES.relativize(target));
                }
            }
        }
        assertThat(upward).isEmpty();
    }

    @Test
    void librariesStayInTheirPackages() throws IOException {
        for (Path source : sources(Integer.MAX_VALUE)) {
            Stream<String> imports = code(source)
                    .lines()
                    .filter(line -> line.matches("import (?!(static )?(java|org.jspecify|io.balsa.client)).*"));
            assertThat(imports)
                    .as("imports of %s", source)
                    .allMatch(line -> LIBRARIES.entrySet().stream()
                            .anyMatch(library -> line.contains(library.getKey())
                                    && library.getValue().contains(packageOf(source))));
        }
    }

    /** Only the adapters that need hidden members of the public classes may stay with them. */
    @Test
    void publicPackageHoldsNoImplementation() throws IOException {
        List<String> hidden = new ArrayList<>();
        for (Path source : sources(1)) {
            if (!code(source).contains("\npublic ")) {
                hidden.add(source.getFileName().toString());
            }
        }
        assertThat(hidden).containsOnly("DecodingListener.java", "Exceptions.java", "package-info.java");
    }

    @Test
    void publicSignaturesNameNoInternalOrShadedType() throws Exception {
        List<String> signatures = new ArrayList<>();
        for (Path source : sources(1)) {
            collect(
                    Class.forName(
                            "io.balsa.client." + source.getFileName().toString().replace(".java", "")),
                    signatures);
        }
        assertThat(signatures)
                .hasSizeGreaterThan(300)
                .noneMatch(text -> text.matches(".*\\.(internal|netty|jackson)\\..*"));
    }

    private static void collect(Class<?> type, List<String> signatures) {
        if (Modifier.isPublic(type.getModifiers())) {
            signatures.add(type + ": " + type.getGenericSuperclass() + List.of(type.getGenericInterfaces()));
            Stream.of(type.getMethods()).forEach(method -> signatures.add(method.toGenericString()));
            Stream.of(type.getConstructors()).forEach(constructor -> signatures.add(constructor.toGenericString()));
            Stream.of(type.getFields()).forEach(field -> signatures.add(field.toGenericString()));
            Stream.of(type.getDeclaredClasses()).forEach(nested -> collect(nested, signatures));
        }
    }
}
