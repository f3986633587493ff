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
    private static final List<String> CONTENTS = List.of("CHANGELOG.md", "docs");

    /** The locations that assembly.xml gives to other linked files. */
    private static final Map<String, String> PACKAGED = Map.of(
            "LICENSE", "LICENSE",
            "README.md", "README.md",
            "deploy/examples", "share/examples",
            "deploy/monitoring", "share/examples/monitoring",
            "deploy/local/jvm.bash", "lib/jvm.bash");

    /** Captures the text, path and fragment of a relative link. */
    private static final Pattern LINK = Pattern.compile("!?\\[([^\\[\\]]*)]\\(([^)#:\\s]+)([^):\\s]*)\\)");

    /** Replaces the repository's README, whose commands need a clone. */
    private static final String README = """
            # Balsa

            Balsa is a Raft-replicated key-value store for leader election, locks and configuration. It is a pre-release, and has never
            run in production.

            You need Java 25 or later and curl, on a [supported platform](docs/operating/requirements.md#platforms). In this directory:

            ```
            bin/cluster up              # start three servers on ports 8081 to 8083
            bin/balsa put color blue
            bin/cluster kill n1         # kill -9 any one server, even the leader
            curl 'http://127.0.0.1:8082/v1/kv/color?raw'
            bin/cluster restart n1
            bin/cluster status
            ```

            The dashboard is at <http://127.0.0.1:8081/ui/>. `bin/cluster down` stops the servers, and keeps their data in
            `~/.local/state/balsa/cluster`. Run `lib/prepare` once to halve the startup time.

            `share/maven` has the Java client and the other libraries, with their sources. [Install them](docs/using/java.md#install) to
            build the Maven examples or your own project.

            | To | Read |
            |---|---|
            | Elect a leader | [Tutorial](docs/tutorial.md), [leader election](docs/using/leader-election.md) |
            | Spread work among workers | [Partitions](docs/using/partitions.md) |
            | Write a program | [HTTP API](docs/using/http.md), [Java client](docs/using/java.md), [examples](share/examples) |
            | Run a cluster | [Install and run](docs/operating/install.md), [security](docs/operating/security.md) |
            | Upgrade | [Changelog](CHANGELOG.md), [upgrade steps](docs/operating/upgrade.md) |

            The [manual](docs/README.md) lists every page. Balsa is licensed under the [Apache License 2.0](LICENSE).
            """;

    public static void main(String[] args) throws IOException {
        Path repository = Path.of(args[0]).toRealPath();
        Path output = Files.createDirectories(Path.of(args[1]));
        for (Path stale : childrenFirst(output)) {
            Files.delete(stale);
        }
        Files.writeString(Files.createDirectories(output).resolve("README.md"), README);
        for (String name : CONTENTS) {
            for (Path source : childrenFirst(repository.resolve(name))) {
                Path page = repository.relativize(source);
                Path copy = output.resolve(page);
                Files.createDirectories(copy.getParent());
                if (page.toString().endsWith(".md")) {
                    Matcher links = LINK.matcher(Files.readString(source));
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
