package io.balsa.testkit.compatibility;

import io.balsa.process.Ports;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A released or current build of the server.
 *
 * @param java the command that runs {@code balsa}
 */
public record Build(String name, List<String> java) {
    private static final String[] MAP_SIZES = {"--log-map-gb", "1", "--state-map-gb", "1"};

    /** Returns the build in a {@code kv-server.jar}. */
    public static Build of(String name, Path jar) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return new Build(
                name, List.of(java, "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-jar", jar.toString()));
    }

    /** Configures a server on free ports without starting it. */
    public ServerProcess server(String id, Path data, Path log, String... more) throws IOException {
        return server(id, data, log, Ports.free(), Ports.free(), more);
    }

    public ServerProcess server(String id, Path data, Path log, int httpPort, int raftPort, String... more) {
        ServerProcess server = ServerProcess.of(java, id, data, httpPort, "127.0.0.1:" + raftPort, log);
        server.addArguments(MAP_SIZES);
        server.addArguments(more);
        return server;
    }

    /** Returns the settings for three servers of this build, with their data directories and logs in {@code work}. */
    public ProcessCluster.Builder cluster(Path work) {
        return ProcessCluster.builder(name)
                .java(java)
                .in(work)
                .options(MAP_SIZES)
                .waitAtMost(Wait.DEFAULT_MAX);
    }

    /** Runs a {@code balsa} command, which must succeed. */
    public void run(Path log, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(java);
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            if (!process.waitFor(Wait.DEFAULT_MAX) || process.exitValue() != 0) {
                throw new AssertionError("balsa " + arguments[0] + " failed: " + Files.readString(log));
            }
        } finally {
            process.destroyForcibly();
        }
    }

    /** Restores a backup into a new directory under {@code work} and returns its server, not started yet. */
    public ServerProcess restore(Path backup, Path work, String... options) throws IOException, InterruptedException {
        return restore(backup, work, List.of(), options);
    }

    public ServerProcess restore(Path backup, Path work, List<String> serverOptions, String... options)
            throws IOException, InterruptedException {
        Path data = Files.createTempDirectory(work, "restored");
        Path log = work.resolve("restored.log");
        int raftPort = Ports.free();
        List<String> arguments = new ArrayList<>(List.of(
                "restore",
                backup.toString(),
                "--data-dir=" + data,
                "--id=n1",
                "--raft=127.0.0.1:" + raftPort,
                "--new-cluster-id=restored"));
        arguments.addAll(List.of(options));
        run(log, arguments.toArray(String[]::new));
        List<String> more = new ArrayList<>(serverOptions);
        more.add("--cluster-id=restored");
        return server("n1", data, log, Ports.free(), raftPort, more.toArray(String[]::new));
    }

    /** Kills all child processes when this JVM exits, even after a failure. */
    public static void killServersOnExit() {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
    }

    /** Starts a server and waits until it is ready. */
    public static void start(ServerProcess server) throws IOException {
        server.start();
        server.awaitReady(new KvHttp(), Wait.DEFAULT_MAX);
    }

    /** Overwrites one key until every server has compacted its log, which can take a few MiB of writes. */
    public static void compactLogs(List<ServerProcess> servers) {
        KvHttp http = new KvHttp();
        String filler = "x".repeat(64 << 10);
        Wait.until("the logs are compacted", () -> {
            servers.forEach(server -> http.put(server.http(), "filler", filler));
            return servers.stream()
                    .noneMatch(server -> http.status(server.http())
                            .getOrDefault("firstLogIndex", "1")
                            .equals("1"));
        });
        servers.forEach(server -> http.delete(server.http(), "filler"));
    }
}
