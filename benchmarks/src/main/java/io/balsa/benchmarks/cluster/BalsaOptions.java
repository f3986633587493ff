package io.balsa.benchmarks.cluster;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine.Option;

/** The options for running Balsa's servers, shared by the benchmarks that start their own clusters. */
public final class BalsaOptions {
    @Option(names = "--balsa-java-opts", defaultValue = "", description = "JVM flags for the servers.")
    private String javaOptions = "";

    @Option(names = "--jar", defaultValue = "kv-server/target/kv-server.jar", description = "Server jar.")
    private Path jar = Path.of("kv-server/target/kv-server.jar");

    public Path jar() {
        return jar;
    }

    /** Returns the configuration for servers with these additional arguments. */
    public BalsaServers servers(List<String> arguments) {
        List<String> flags = Arrays.stream(javaOptions.split("\\s+"))
                .filter(flag -> !flag.isEmpty())
                .toList();
        return new BalsaServers("balsa", jar, "java", flags, arguments);
    }
}
