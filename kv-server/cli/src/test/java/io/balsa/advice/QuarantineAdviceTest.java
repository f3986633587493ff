package io.balsa.advice;

import static io.balsa.advice.Operator.awaitFinding;
import static io.balsa.advice.Operator.endpoints;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.advice.Operator.PrintedCommand;
import io.balsa.advice.Operator.ReportedFinding;
import io.balsa.raft.NodeId;
import io.balsa.storage.Store;
import io.balsa.storage.datadir.IncompleteMarker;
import io.balsa.testkit.Directories;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.LocalNode;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The cluster needs a store that n1 has quarantined after it lost its log. */
@Tag("slow")
@Timeout(600)
final class QuarantineAdviceTest {
    @RegisterExtension
    private final Operator operator = new Operator();

    @TempDir
    Path directory;

    private LocalNode n1;
    private LocalNode n2;
    private LocalNode n3;
    private String peers;
    private Path quarantined;

    @BeforeEach
    void loseTheLog() throws Exception {
        n1 = operator.node(directory, "n1");
        n2 = operator.node(directory, "n2");
        n3 = operator.node(directory, "n3");
        peers = LocalNode.peers(n1, n2, n3);
        for (LocalNode node : List.of(n1, n2, n3)) {
            node.start(peers);
        }
        n1.balsa("put", "key", "last");
        await().atMost(LocalNode.WAIT_MAX)
                .ignoreExceptions()
                .until(() -> new KvHttp().read(URI.create(n1.url), "/v1/kv/key").status() == 200);
        List.of(n1, n2, n3).forEach(LocalNode::stop);

        Files.move(n1.data.resolve("log"), directory.resolve("misplaced"));
        assertThat(awaitFinding("store-damaged", "Delete nothing", "--data-dir=" + n1.data)
                        .finding()
                        .what())
                .contains("log/data.mdb is missing");
        quarantined = n1.data.resolve(Store.quarantine(n1.data, null, NodeId.parse(n1.id), "a test.", Instant.now())
                .stores()
                .get(0)
                .name());
    }

    @Test
    @Follows("StoreCheck: balsa recover")
    void wipedPeersFormNoEmptyClusterAndTheQuarantinedStoreIsRecovered() throws Exception {
        n1.start(peers);
        for (LocalNode wiped : List.of(n2, n3)) {
            Directories.delete(wiped.data);
            wiped.startUntilLogged("n1 already belongs to a cluster that does not include " + wiped.id, peers);
        }
        awaitFinding("store-set-aside", "Keep set-aside", endpoints(n3, n2, n1));
        List.of(n1, n2, n3).forEach(LocalNode::kill);

        ReportedFinding found = awaitFinding("store-set-aside", "Delete nothing", "--data-dir=" + n1.data);
        assertThat(found.finding().what()).contains("The newest copy, " + quarantined);
        byte[] state = Files.readAllBytes(quarantined.resolve("state/data.mdb"));
        // An earlier attempt was interrupted while it copied the state.
        IncompleteMarker.RECOVER.set(n1.data);
        Files.write(n1.data.resolve("state/data.mdb"), Arrays.copyOf(state, 10_000));
        PrintedCommand recover = found.command("balsa recover").with("HOST:PORT", n1.raft);
        assertThat(operator.follow(recover)).contains("Nothing was changed", "even the last leader may lack");
        operator.follow(recover, "--yes");

        n1.start();
        assertThat(n1.balsa("get", "key", "-o", "json")).contains("last");
        assertThat(quarantined.resolve("state/data.mdb")).hasBinaryContent(state);
        awaitFinding("store-set-aside", "Then delete", endpoints(n1));
    }

    @Test
    void quarantineCanBeUndoneAsTheManualDescribes() throws Exception {
        for (String part : List.of("identity", "log", "state")) {
            Files.move(n1.data.resolve(part), directory.resolve(part));
            Files.move(
                    part.equals("log") ? directory.resolve("misplaced") : quarantined.resolve(part),
                    n1.data.resolve(part));
        }
        n1.start(peers);
        n3.start(peers);
        assertThat(n3.balsa("get", "key", "-o", "json")).contains("last");
    }
}
