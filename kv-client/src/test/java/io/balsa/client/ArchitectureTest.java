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
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The internal packages depend on each other in one direction, and the public API exposes none of them. */
@Tag("extended")
final class ArchitectureTest {
    private static final Path SOURCES = Path.of("src/main/java/io/balsa/client");
    private static final Pattern IMPORT =
            Pattern.compile("(?m)^import (?:static )?(?!java|org.jspecify)([a-z.]+)\\.[A-Z]");

    /** By the last part of a package's name, so {@code client} is the public API. */
    private static final Map<String, Set<String>> ALLOWED = Map.of(
            "internal",
            Set.of(),
            "support",
            Set.of("jackson"),
            "pem",
            Set.of(),
            "net",
            Set.of("support", "pem", "netty"),
            "protocol",
            Set.of("support", "net", "client", "jackson"),
            "write",
            Set.of("support", "net", "protocol", "write", "client"),
            "routing",
            Set.of("support", "net", "protocol", "write", "client"),
            "call",
            Set.of("support", "net", "protocol", "write", "routing", "client", "jackson"),
            "client",
            Set.of("support", "net", "protocol", "write", "routing", "call", "jackson"));

    private static List<Path> sources(int depth) throws IOException {
        try (Stream<Path> files = Files.walk(SOURCES, depth)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }

    @Test
    void clientPackagesImportOnlyTheirAllowedDependencies() throws IOException {
        for (Path source : sources(Integer.MAX_VALUE)) {
            String own = source.getName(source.getNameCount() - 2).toString();
            Stream<String> used = IMPORT.matcher(Files.readString(source))
                    .results()
                    .map(found -> found.group(1)
                            .replaceFirst("(netty|jackson).*", "$1")
                            .replaceFirst(".*\\.", ""));
            assertThat(ALLOWED).containsKey(own);
            assertThat(used).as("imports of %s", source).isSubsetOf(ALLOWED.getOrDefault(own, Set.of()));
        }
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
