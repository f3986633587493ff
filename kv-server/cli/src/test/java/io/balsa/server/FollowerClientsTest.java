package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.base.json.JsonObject;
import io.balsa.identity.Servers;
import io.balsa.node.write.LeaseHold;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.compatibility.Exchange;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leases and lock waits of clients that use the followers of a real cluster, in which n1 leads. */
@Tag("slow")
final class FollowerClientsTest {
    private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
    private final List<LocalNode> nodes = new ArrayList<>();

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        for (String id : List.of("n1", "n2", "n3")) {
            nodes.add(new LocalNode(directory, id));
        }
        String peers = LocalNode.peers(nodes.toArray(LocalNode[]::new));
        for (LocalNode node : nodes) {
            node.start(peers, LocalNode.STEADY);
        }
        nodes.forEach(LocalNode::awaitReady);
        nodes.getFirst().balsa("leader", "transfer", "n1");
    }

    @AfterEach
    void stop() {
        unblocked.complete(true);
        nodes.forEach(LocalNode::kill);
    }

    private void blockClientPorts(LocalNode node) throws Exception {
        List<Executor> loops = node.eventLoops();
        loops.subList(1, loops.size()).forEach(loop -> loop.execute(unblocked::join)); // The first is Raft's.
        await().atMost(LocalNode.WAIT_MAX).until(node.raftThread().leaseHold()::isLagging);
    }

    private long post(String target, String field) throws Exception {
        String response = Servers.send(nodes.get(1), "POST " + target, "{\"ttl\":\"10m\"}")
                .responseBody();
        long number =
                JsonObject.parse(response.getBytes(StandardCharsets.UTF_8)).number(field, 0);
        assertThat(number).as(response).isPositive();
        return number;
    }

    @Test
    void twoLaggingFollowersHoldTheLeaseClockButOneDoesNot() throws Exception {
        post("/v1/leases", "lease");
        LeaseHold hold = nodes.getFirst().raftThread().leaseHold();
        blockClientPorts(nodes.get(1));
        await().during(Duration.ofSeconds(3)).atMost(LocalNode.WAIT_MAX).until(() -> hold.currentMillis() == 0);

        blockClientPorts(nodes.get(2));
        await().atMost(Duration.ofSeconds(30)).until(() -> hold.currentMillis() > 3_000);

        unblocked.complete(true);
        await().atMost(Duration.ofSeconds(20)).until(() -> hold.currentMillis() == 0);
    }

    @Test
    void lockWaitAtAFollowerOutlastsChangesOfLeader() throws Exception {
        long holder = post("/v1/locks/job", "fence");
        long waiter = post("/v1/locks/job?queue=true", "lease");
        FutureTask<Exchange> wait =
                new FutureTask<>(() -> Servers.send(nodes.get(1), "GET /v1/locks/job?wait=50s&place=" + waiter, ""));
        Thread.startVirtualThread(wait);
        for (String successor : List.of("n3", "n2", "n1")) {
            await().during(Duration.ofMillis(500)).until(() -> !wait.isDone());
            nodes.getFirst().balsa("leader", "transfer", successor);
        }

        Servers.send(nodes.getFirst(), "DELETE /v1/leases/" + holder, "");
        assertThat(wait.get().status()).as(wait.get().responseBody()).isEqualTo(200);
    }
}
