package io.balsa.testkit.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The recordings of releases: stored data, in a folder for the first commit of each format, and the last release's responses. */
public final class Releases {
    public static final String NEWEST = "032aaaaa";

    /** The first revision after a restore. It is ahead of the clock, which would otherwise determine it. */
    public static final String RESTORED_REVISION = "7000000000000000";

    /** Requests with the responses of {@link #NEWEST}. */
    public static final Path REQUESTS = Path.of("src/test/resources/requests");

    /** The files in {@link #REQUESTS} that each run against a new single server. */
    public static final List<String> SCENARIOS = List.of("keys.http", "coordination.http", "history.http");

    private static final Path DATA = Path.of("src/test/resources/released");

    private Releases() {}

    /** Returns the commits whose folder has this file. */
    public static List<String> with(String file) throws IOException {
        try (Stream<Path> folders = Files.list(DATA)) {
            return folders.filter(folder -> Files.exists(folder.resolve(file)))
                    .map(folder -> folder.getFileName().toString())
                    .sorted()
                    .toList();
        }
    }

    public static Path folder(String commit) {
        return DATA.resolve(commit);
    }
}
