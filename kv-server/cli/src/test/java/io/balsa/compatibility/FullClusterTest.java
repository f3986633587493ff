package io.balsa.compatibility;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.process.Ports;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.compatibility.Build;
import io.balsa.testkit.compatibility.FullDiskCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three servers fill their disks at the same time. Too slow for Maven's tiers: {@code .ci/run --long damage} runs it. */
@Tag("on-demand")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs tmpfs")
final class FullClusterTest {
    private static final int SIZE = 3;

    private final List<FullDiskCheck> disks = new ArrayList<>();
    private final List<ServerProcess> servers = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Timeout(1_200)
    void clusterRestartedWithFullDisksAcceptsWritesAgainAfterKeysAreDeleted(boolean withHistory, @TempDir Path work)
            throws Exception {
        List<Integer> raftPorts = List.of(Ports.free(), Ports.free(), Ports.free());
        String peers = IntStream.range(0, SIZE)
                .mapToObj(i -> "n" + (i + 1) + "=127.0.0.1:" + raftPorts.get(i))
                .collect(Collectors.joining(","));
        for (int i = 0; i < SIZE; i++) {
            disks.add(new FullDiskCheck(work.resolve("n" + (i + 1))));
            assumeTrue(disks.get(i).mount(), "needs root");
            servers.add(disks.get(i).member("n" + (i + 1), raftPorts.get(i), peers));
        }
        FullDiskCheck client = disks.get(0);
        int keys = client.fill(startAll(), withHistory);
        servers.forEach(ServerProcess::kill);

        ServerProcess leader = startAll();
        int kept = keys / 4;
        client.delete(leader, kept, keys);
        client.awaitWrites(leader);
        client.fillAgain(leader);
        for (ServerProcess server : servers) {
            client.verify(server, 0, kept);
        }
    }

    /** Returns the leader. */
    private ServerProcess startAll() throws IOException, InterruptedException {
        KvHttp http = new KvHttp();
        for (ServerProcess server : servers) {
            server.start();
        }
        Build.await("all servers are ready", () -> servers.stream().allMatch(server -> http.isReady(server.http())));
        return servers.stream()
                .filter(server -> "leader".equals(http.status(server.http()).get("role")))
                .findFirst()
                .orElse(servers.get(0)); // During an election; it redirects writes.
    }

    @AfterEach
    void stop() throws IOException {
        servers.stream().filter(ServerProcess::isAlive).forEach(ServerProcess::kill);
        for (FullDiskCheck disk : disks) {
            disk.close();
        }
    }
}
