package io.balsa.testkit.compatibility;

import io.balsa.process.Ports;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A released or current build of the server.
 *
 * @param java the command that runs {@code balsa}
 */
public record Build(String name, List<String> java) {
    private static final long READY_NANOS_MAX = 120_000_000_000L;
    private static final long POLL_NANOS = 20_000_000;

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
        List<String> arguments = new ArrayList<>(List.of(
                "--id",
                id,
                "--data-dir",
                data.toString(),
                "--http",
                "127.0.0.1:" + httpPort,
                "--raft",
                "127.0.0.1:" + raftPort,
                "--log-map-gb",
                "1",
                "--state-map-gb",
                "1"));
        arguments.addAll(List.of(more));
        return new ServerProcess(id, httpPort, java, arguments, log);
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
            if (!process.waitFor(READY_NANOS_MAX, TimeUnit.NANOSECONDS) || process.exitValue() != 0) {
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
    public static void start(ServerProcess server) throws IOException, InterruptedException {
        KvHttp http = new KvHttp();
        server.start();
        await(server + " is ready", () -> {
            if (!server.isAlive()) {
                throw new AssertionError(server + " exited with code " + server.awaitExit());
            }
            return http.isReady(server.http());
        });
    }

    /** Overwrites one key until every server has compacted its log, which can take a few MiB of writes. */
    public static void compactLogs(List<ServerProcess> servers) throws IOException, InterruptedException {
        KvHttp http = new KvHttp();
        String filler = "x".repeat(64 << 10);
        await("the logs are compacted", () -> {
            servers.forEach(server -> http.put(server.http(), "filler", filler));
            return servers.stream()
                    .noneMatch(server -> http.status(server.http())
                            .getOrDefault("firstLogIndex", "1")
                            .equals("1"));
        });
        servers.forEach(server -> http.delete(server.http(), "filler"));
    }

    /** A condition to wait for. It may throw {@link AssertionError} to fail early. */
    public interface Condition {
        boolean isTrue() throws IOException, InterruptedException;
    }

    public static void await(String what, Condition condition) throws IOException, InterruptedException {
        long end = System.nanoTime() + READY_NANOS_MAX;
        while (!condition.isTrue()) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("timed out waiting for: " + what);
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }
}
