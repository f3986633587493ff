package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.CommandVersions;
import io.balsa.testkit.Directories;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Wait;
import io.balsa.testkit.compatibility.Build;
import io.balsa.testkit.compatibility.Exchange;
import io.balsa.testkit.compatibility.Releases;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A cluster that was killed with unequal logs starts with this build on all servers at once, and loses nothing. */
@Tag("slow")
final class ReleasedClusterTest {
    static Stream<Arguments> clusters() throws IOException {
        return Releases.with("cluster.http").stream()
                .flatMap(commit -> Stream.of(Arguments.of(commit, "n1"), Arguments.of(commit, "n2")));
    }

    /** Only n1 has the uncommitted write, which therefore survives unless n1 starts last. */
    @ParameterizedTest
    @MethodSource("clusters")
    void acknowledgedWritesSurviveWhicheverServerStartsLast(String commit, String last, @TempDir Path work)
            throws Exception {
        Path folder = Releases.folder(commit);
        try (ProcessCluster cluster =
                new Build("today", ServerProcess.java()).cluster(work).build()) {
            List<ServerProcess> servers = cluster.servers();
            for (ServerProcess server : servers) {
                Directories.unpack(folder.resolve("cluster-" + server.id() + ".zip"), cluster.dataOf(server.id()));
            }
            cluster.launch(cluster.othersThan(cluster.server(last)));
            cluster.awaitReady(cluster.server("n3"));
            cluster.start(List.of(cluster.server(last)));

            List<Exchange> reads = Exchange.read(folder.resolve("cluster.http"));
            for (ServerProcess server : servers) {
                for (Exchange read : reads) {
                    assertThat(read.missingIn(read.sendTo(server)))
                            .allMatch(difference ->
                                    difference.matches("(?i).*: (the header \\S+|\\$\\.revision) was .*"));
                }
                assertThat(Exchange.of("GET /v1/kv/uncommitted", "")
                                .sendTo(server)
                                .status())
                        .isEqualTo(last.equals("n1") ? 404 : 200);
                Wait.until(
                        server + " has compared its state",
                        () -> !"0".equals(cluster.status(server).get("comparedIndex")));
                assertThat(cluster.status(server))
                        .containsAllEntriesOf(
                                Map.of("setAsideStores", "0", "commandVersion", String.valueOf(CommandVersions.FLOOR)));
            }
        }
    }
}
