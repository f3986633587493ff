package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.testkit.KvHttp;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses names from a private hosts file, which only the JVM's resolver knows. */
@Tag("slow")
final class HostNamesTest {
    private final KvHttp kv = new KvHttp();

    @Test
    void aServerListensOnANameAndImmediatelyFindsOneThatIsAddedLater(@TempDir Path directory) throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 db1.test\n");
        List<String> java = new ArrayList<>(ServerProcess.java());
        java.add(1, "-Djdk.net.hosts.file=" + hosts);
        LocalNode n1 = new LocalNode(directory, "n1");
        List<String> arguments = List.of(
                "--config=" + n1.file,
                "--http=db1.test:" + n1.httpPort,
                "--raft=db1.test:" + n1.raftPort,
                "--allow-unauthenticated", // A name can come to mean an address beyond loopback.
                "--advertise-raft=" + n1.raft,
                LocalNode.peers(n1),
                "--etcd-port=" + Ports.free(),
                LocalNode.STEADY);
        ServerProcess leader = new ServerProcess("n1", n1.httpPort, java, arguments, directory.resolve("n1.log"));
        leader.start();
        try (LocalNode n2 = new LocalNode(directory, "n2")) {
            String address = "db2.test:" + n2.raftPort;
            n2.start("--join", "--advertise-raft=" + address);
            await().atMost(LocalNode.WAIT_MAX).until(() -> !leader.isAlive() || kv.isReady(leader.http()));
            assertThat(leader.isAlive()).as(leader.logged()).isTrue();

            String member = "{\"id\":\"n2\",\"raftAddress\":\"" + address + "\"}";
            assertThat(kv.post(leader.http(), "/v1/cluster/members", member).body())
                    .contains("cannot resolve");

            Files.writeString(hosts, "127.0.0.1 db1.test db2.test\n");
            KvHttp.Response added = kv.post(leader.http(), "/v1/cluster/members", member);
            assertThat(added.status()).as(added.body()).isBetween(200, 202);
            n2.awaitReady();
        } finally {
            leader.kill();
        }
    }
}
