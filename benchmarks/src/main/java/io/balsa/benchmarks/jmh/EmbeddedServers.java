package io.balsa.benchmarks.jmh;

import io.balsa.InProcess;
import io.balsa.process.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A cluster of real servers in this process, with their data in a temporary directory. */
final class EmbeddedServers implements AutoCloseable {
    private final Path directory = TemporaryDirectory.create();
    private final List<InProcess> servers = new ArrayList<>();

    /** Starts the servers, and waits until they are ready. */
    EmbeddedServers(int count) throws IOException, InterruptedException {
        try {
            start(count);
        } catch (IOException | InterruptedException | RuntimeException failure) {
            close();
            throw failure;
        }
    }

    private void start(int count) throws IOException, InterruptedException {
        List<String> addresses = new ArrayList<>();
        List<String> peers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            addresses.add("127.0.0.1:" + Ports.free());
            peers.add("n" + (i + 1) + "=" + addresses.get(i));
        }
        for (int i = 0; i < count; i++) {
            servers.add(InProcess.start(
                    Runtime.getRuntime().maxMemory() / count,
                    "--id=n" + (i + 1),
                    "--data-dir=" + directory.resolve("n" + (i + 1)),
                    "--http=127.0.0.1:" + Ports.free(),
                    "--raft=" + addresses.get(i),
                    "--peers=" + String.join(",", peers)));
        }
        for (InProcess server : servers) {
            if (!server.awaitReady()) {
                throw new IOException("a server stopped before it was ready");
            }
        }
    }

    List<String> urls() {
        return servers.stream().map(InProcess::url).toList();
    }

    @Override
    public void close() throws IOException {
        servers.forEach(InProcess::kill);
        TemporaryDirectory.delete(directory);
    }
}
