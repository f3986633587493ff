package io.balsa.process;

import static org.awaitility.Awaitility.await;

import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ServerProcess;
import io.balsa.tools.faults.PlantedBug;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Three servers that appear to be on separate hosts, because each uses a different loopback address for Raft. */
final class MultiHostCluster implements AutoCloseable {
    private static final int SIZE = 3;

    private final KvHttp kv = new KvHttp();
    private final List<ServerProcess> servers = new ArrayList<>();
    private final List<List<String>> arguments = new ArrayList<>();
    private final Thread killer = new Thread(this::killAll, "kill-servers");

    /**
     * Starts the servers without waiting until they are ready.
     *
     * @param directory the parent of their data directories and logs
     * @param bug the bug to plant, or null
     */
    MultiHostCluster(Path directory, @Nullable PlantedBug bug) throws IOException {
        int raftPort = Ports.free();
        String peers = IntStream.rangeClosed(1, SIZE)
                .mapToObj(i -> "n" + i + "=127.0.0." + i + ":" + raftPort)
                .collect(Collectors.joining(","));
        List<String> java = bug == null ? ServerProcess.java() : commandWithBug(bug, directory.resolve("classes"));
        Runtime.getRuntime().addShutdownHook(killer);
        for (int i = 1; i <= SIZE; i++) {
            int httpPort = Ports.free();
            List<String> serverArguments = List.of(
                    "--id=n" + i,
                    "--data-dir=" + directory.resolve("n" + i),
                    "--http=127.0.0.1:" + httpPort,
                    "--raft=127.0.0." + i + ":" + raftPort,
                    "--peers=" + peers,
                    "--log-map-gb=2",
                    "--state-map-gb=2");
            arguments.add(serverArguments);
            ServerProcess server =
                    new ServerProcess("n" + i, httpPort, java, serverArguments, directory.resolve("n" + i + ".log"));
            servers.add(server);
            server.start();
        }
    }

    private static List<String> commandWithBug(PlantedBug bug, Path classes) throws IOException {
        List<String> java = new ArrayList<>(ServerProcess.java());
        int classPath = java.indexOf("-cp") + 1;
        bug.compile(java.get(classPath), Files.createDirectories(classes));
        java.set(classPath, classes + File.pathSeparator + java.get(classPath));
        return java;
    }

    MultiHostCluster awaitReady() {
        for (ServerProcess server : servers) {
            await("ready: " + server).atMost(Duration.ofMinutes(3)).until(() -> kv.isReady(server.http()));
        }
        return this;
    }

    ServerProcess server(int number) {
        return servers.get(number - 1);
    }

    List<String> arguments(int number) {
        return arguments.get(number - 1);
    }

    String endpoints() {
        return servers.stream().map(server -> server.http().toString()).collect(Collectors.joining(","));
    }

    private void killAll() {
        servers.stream().filter(ServerProcess::isAlive).forEach(ServerProcess::killAsync);
    }

    @Override
    public void close() {
        killAll();
        servers.stream().filter(ServerProcess::isAlive).forEach(ServerProcess::awaitExit);
        Runtime.getRuntime().removeShutdownHook(killer);
    }
}
