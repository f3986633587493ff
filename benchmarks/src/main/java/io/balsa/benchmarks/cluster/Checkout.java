package io.balsa.benchmarks.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A built checkout of Balsa, which may be of another release. */
public record Checkout(Path root) {
    private static final String CLIENT_JAR = "kv-client-[\\d.]+(-SNAPSHOT)?\\.jar";

    public Path serverJar() {
        return root.resolve("kv-server/target/kv-server.jar");
    }

    /** Returns the script that runs the {@code balsa} command. */
    public Path launcher() {
        return root.resolve("deploy/local/balsa").toAbsolutePath();
    }

    /**
     * Returns the jar with the Java client and its libraries.
     *
     * @throws IOException unless there is exactly one
     */
    public Path clientJar() throws IOException {
        Path target = root.resolve("kv-client/target");
        try (Stream<Path> files = Files.isDirectory(target) ? Files.list(target) : Stream.empty()) {
            List<Path> jars = files.filter(
                            file -> String.valueOf(file.getFileName()).matches(CLIENT_JAR))
                    .toList();
            if (jars.size() != 1) {
                throw new IOException(target + " has " + jars.size()
                        + " client jars instead of one; run mvn -B -q clean package -DskipTests in " + root);
            }
            return jars.getFirst();
        }
    }

    /** Returns the JVM flags of the checkout's servers. Its script first updates its jar and class archives if necessary. */
    public List<String> serverFlags() throws IOException, InterruptedException {
        Process script = new ProcessBuilder(root.resolve("deploy/local/cluster").toString(), "jvm-flags")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String flags = script.inputReader().readAllAsString().strip();
        if (script.waitFor() != 0) {
            throw new IOException("'deploy/local/cluster jvm-flags' has failed in " + root);
        }
        return List.of(flags.split("\\s+"));
    }
}
