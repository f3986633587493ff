import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Copies the manual for the tar.gz archive and adapts its links to the archive's layout. A link to a file that is not in the archive
 * is replaced by the file's path in the repository. Usage: {@code java Manual.java REPOSITORY OUTPUT-DIRECTORY}
 */
public final class Manual {
    private static final List<String> CONTENTS =
            List.of("README.md", "CHANGELOG.md", "docs", "benchmarks/results/data/puts.svg");

    /** The locations that assembly.xml gives to other linked files. */
    private static final Map<String, String> PACKAGED = Map.of(
            "LICENSE", "LICENSE",
            "deploy/examples", "share/examples",
            "deploy/monitoring", "share/examples/monitoring",
            "deploy/local/jvm.bash", "lib/jvm.bash");

    /** Captures the text, path and fragment of a relative link. */
    private static final Pattern LINK = Pattern.compile("!?\\[([^\\[\\]]*)]\\(([^)#:\\s]+)([^):\\s]*)\\)");

    /** Becomes the README's first section, because the others use scripts that are not in the archive. */
    private static final String QUICK_START = """
            ## Run from this archive

            You need Linux and Java 17 or later. In this directory:

            ```
            bin/balsa server --id n1 --data-dir ../data   # a single server on port 8081, until Ctrl-C
            bin/balsa put color blue                      # in a second terminal
            bin/balsa get color
            ```

            Continue with [Install and run](docs/operating/install.md). The commands below need a clone of the source repository.
            To try the Java examples without one, use `java -cp lib/balsa.jar Hello.java`.

            """;

    public static void main(String[] args) throws IOException {
        Path repository = Path.of(args[0]).toRealPath();
        Path output = Files.createDirectories(Path.of(args[1]));
        for (Path stale : childrenFirst(output)) {
            Files.delete(stale);
        }
        for (String name : CONTENTS) {
            for (Path source : childrenFirst(repository.resolve(name))) {
                Path page = repository.relativize(source);
                Path copy = output.resolve(page);
                Files.createDirectories(copy.getParent());
                if (page.toString().endsWith(".md")) {
                    String text = Files.readString(source);
                    if (name.equals("README.md")) {
                        text = text.replaceFirst("(?m)^(?=## )", QUICK_START);
                    }
                    Matcher links = LINK.matcher(text);
                    Files.writeString(copy, links.replaceAll(link -> Matcher.quoteReplacement(adapt(page, link))));
                } else if (Files.isRegularFile(source)) {
                    Files.copy(source, copy);
                }
            }
        }
    }

    private static String adapt(Path page, MatchResult link) {
        Path target = page.resolveSibling(link.group(2)).normalize();
        if (CONTENTS.stream().anyMatch(target::startsWith)) {
            return link.group();
        }
        for (Map.Entry<String, String> packaged : PACKAGED.entrySet()) {
            if (target.startsWith(packaged.getKey())) {
                String path = packaged.getValue()
                        + target.toString().substring(packaged.getKey().length());
                return "[" + link.group(1) + "](" + "../".repeat(page.getNameCount() - 1) + path + link.group(3) + ")";
            }
        }
        String location = "`" + target + "` in the source repository";
        boolean textIsFileName = ("/" + target).endsWith("/" + link.group(1).replace("`", ""));
        return textIsFileName ? location : link.group(1) + " (" + location + ")";
    }

    private static List<Path> childrenFirst(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.sorted(Comparator.reverseOrder()).toList();
        }
    }
}
