package io.balsa.cli.files.pull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads a pulled directory as {@code find} or Traefik do: into hidden directories, but not through links. */
final class Walk {
    private Walk() {}

    /** Returns the contents of all versions' files by name. Those of a name that occurs twice are joined with a plus sign. */
    static Map<String, String> contents(Path root) throws IOException {
        Map<String, String> found = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path path : paths.sorted().toList()) {
                String name = root.relativize(path).toString();
                if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
                        && !name.matches("\\.\\.balsa/(lock|reload-pending|\\d+/manifest)")) {
                    found.merge(
                            name.replaceFirst("^\\.\\.balsa/\\d+/files/", ""),
                            Files.readString(path),
                            (first, second) -> first + "+" + second);
                }
            }
        }
        return found;
    }
}
