import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Writes the NOTICE, the license texts and the missing Maven metadata for the libraries that a jar bundles. Fails if
 * {@code libraries.properties} lacks one of them.
 *
 * <p>Usage: {@code java Notices.java THIS_DIRECTORY CLASS_PATH CLASSES_DIRECTORY NOTICE_FILE [UNBUNDLED_GROUP...]}
 */
public final class Notices {
    private static final String HEADER = """
            Balsa
            Copyright 2026 The Balsa authors

            Balsa is licensed under the Apache License 2.0, whose text is in META-INF/LICENSE.

            This jar contains all or parts of the following libraries. Their packages may have been renamed, and their class files
            adapted for loading. Their own notices and other license texts are in META-INF/licenses, by Maven group.
            """;
    private static final Pattern OWN_JAR = Pattern.compile("(kv|balsa)-.*");
    private static final Pattern LEGAL_FILE = Pattern.compile("(META-INF/)?[\\w-]*(LICENSE|NOTICE|THIRD-PARTY)[\\w.-]*");

    private record Library(String group, String artifact, String version, Path jar) {}

    private Notices() {}

    public static void main(String... arguments) throws IOException {
        Path home = Path.of(arguments[0]);
        Path classes = Path.of(arguments[2]);
        Path licenses = classes.resolve("META-INF/licenses");
        List<String> unbundled = List.of(arguments).subList(4, arguments.length);
        Properties paragraphs = new Properties();
        try (Reader reader = Files.newBufferedReader(home.resolve("libraries.properties"))) {
            paragraphs.load(reader);
        }
        delete(licenses);
        delete(classes.resolve("META-INF/maven"));

        List<Library> libraries = Stream.of(arguments[1].split(File.pathSeparator))
                .map(Path::of)
                .filter(path -> Files.isRegularFile(path) && !OWN_JAR.matcher(name(path)).matches())
                .map(jar -> identify(jar, paragraphs.stringPropertyNames()))
                .filter(library -> !unbundled.contains(library.group))
                .toList();
        Map<String, Set<String>> lines = new TreeMap<>();
        for (Library library : libraries) {
            extract(library, classes, licenses.resolve(library.group).resolve(library.artifact));
            lines.computeIfAbsent(library.group, group -> new TreeSet<>())
                    .add("  " + library.group + ":" + library.artifact + ":" + library.version + "\n");
        }
        StringBuilder notice = new StringBuilder(HEADER);
        for (String group : lines.keySet()) {
            notice.append('\n').append(paragraphs.getProperty(group)).append('\n');
            lines.get(group).forEach(notice::append);
            copy(home.resolve("texts").resolve(group), licenses.resolve(group));
        }
        Files.writeString(Path.of(arguments[3]), notice);
    }

    /** Reads a jar's coordinates from its path in Maven's local repository. */
    private static Library identify(Path jar, Set<String> groups) {
        Path version = jar.getParent();
        Path artifact = version.getParent();
        String group = groups.stream()
                .filter(known -> artifact.getParent().endsWith(known.replace('.', '/')))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "add the license of " + jar + " to deploy/licenses/libraries.properties"));
        return new Library(group, name(artifact), name(version), jar);
    }

    /** Copies the library's legal files, and writes the metadata that scanners need if the library has none. */
    private static void extract(Library library, Path classes, Path licenses) throws IOException {
        try (ZipFile jar = new ZipFile(library.jar.toFile())) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                if (LEGAL_FILE.matcher(entry.getName()).matches()) {
                    write(licenses.resolve(name(Path.of(entry.getName()))), jar.getInputStream(entry).readAllBytes());
                }
            }
            String metadata = "META-INF/maven/" + library.group + "/" + library.artifact + "/pom.properties";
            boolean isMainArtifact = library.jar.endsWith(library.artifact + "-" + library.version + ".jar");
            if (isMainArtifact && jar.getEntry(metadata) == null) {
                Path file = classes.resolve(metadata);
                Files.createDirectories(file.getParent());
                Files.writeString(
                        file,
                        "artifactId=%s\ngroupId=%s\nversion=%s\n".formatted(library.artifact, library.group, library.version));
            }
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Path file : deepestFirst(from)) {
            if (Files.isRegularFile(file)) {
                write(to.resolve(from.relativize(file)), Files.readAllBytes(file));
            }
        }
    }

    private static void write(Path file, byte[] content) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, content);
    }

    private static void delete(Path directory) throws IOException {
        for (Path file : deepestFirst(directory)) {
            Files.delete(file);
        }
    }

    private static List<Path> deepestFirst(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.sorted(Comparator.reverseOrder()).toList();
        }
    }

    private static String name(Path path) {
        return path.getFileName().toString();
    }
}
