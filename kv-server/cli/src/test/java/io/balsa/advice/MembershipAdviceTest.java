package io.balsa.advice;

import static io.balsa.advice.Operator.STEADY;
import static io.balsa.advice.Operator.awaitFinding;
import static io.balsa.advice.Operator.balsa;
import static io.balsa.advice.Operator.endpoints;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.advice.Operator.PrintedCommand;
import io.balsa.advice.Operator.ReportedFinding;
import io.balsa.process.Ports;
import io.balsa.process.SlowDisk;
import io.balsa.report.health.Finding;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Follows the advice about members and leaders. {@code doctor} relays the findings of {@code /v1/cluster} unchanged. */
@Tag("slow")
@Timeout(600)
final class MembershipAdviceTest {
    private static final String ADD = "balsa member add";
    private static final String PROMOTE = "balsa member promote";
    private static final String REMOVE = "balsa member remove";

    @RegisterExtension
    private final Operator operator = new Operator();

    @TempDir
    Path directory;

    private void restartEmptyWithJoin(LocalNode node) throws IOException, InterruptedException {
        node.stop();
        Files.move(node.data, Files.createTempDirectory(directory, "old").resolve(node.id));
        node.start(STEADY, "--join");
    }

    @Test
    @Follows({
        "MembershipCheck: balsa member add",
        "MembershipCheck: balsa member promote",
        "HealthCheck: balsa member add",
        "Survey: balsa member add",
        "ClusterCheck: balsa member remove",
        "HealthCheck: balsa member remove"
    })
    void standaloneServerGrowsIntoAClusterAndLosesAMember() throws Exception {
        LocalNode n1 = operator.cluster(directory, 1).get(0);
        LocalNode n2 = operator.node(directory, "n2");
        LocalNode n3 = operator.node(directory, "n3");
        LocalNode n4 = operator.node(directory, "n4");

        ReportedFinding standalone =
                awaitFinding("standalone-directory", ADD, "--config=" + n1.file, "--", LocalNode.peers(n1, n2));
        n2.start(STEADY, "--join");
        operator.follow(standalone.command(ADD), endpoints(n1));
        n1.stop();
        n1.start(STEADY, "--join");
        // A promotion is rejected until the learner has caught up with the restarted leader.
        await().atMost(LocalNode.WAIT_MAX)
                .untilAsserted(() -> operator.follow(standalone.command(PROMOTE), endpoints(n1)));
        n1.awaitVoters(2);
        standalone.awaitGone();

        n3.start(STEADY, "--join");
        ReportedFinding waiting = awaitFinding("no-leader", ADD, endpoints(n3));
        operator.follow(waiting.command(ADD), endpoints(n3, n1));
        waiting.awaitGone();
        n1.awaitVoters(3);

        n4.start(STEADY, "--join", "--quota-mb=100", "--read-leases", "--etcd-port=0");
        ReportedFinding outsider = awaitFinding("not-a-member", ADD, endpoints(n1, n4));
        operator.follow(outsider.command(ADD), endpoints(n4, n1));
        outsider.awaitGone();
        n1.awaitVoters(4);

        awaitFinding("settings-differ", "--read-leases", endpoints(n1));
        awaitFinding("settings-differ", "--etcd-port", endpoints(n1));
        ReportedFinding quota = awaitFinding("settings-differ", "--quota-mb", endpoints(n1));
        assertThat(quota.finding().what()).endsWith("n3 4096, n4 100");
        n4.stop();
        n4.start(STEADY, "--join");
        Operator.awaitFindings(
                List.of(endpoints(n1)),
                findings -> findings.stream().allMatch(finding -> finding.name().matches("even-voters|one-host")));

        ReportedFinding even = awaitFinding("even-voters", REMOVE, endpoints(n1));
        operator.follow(even.command(REMOVE).with("ID", "n3"), endpoints(n1));
        even.awaitGone();

        n4.stop();
        ReportedFinding down = awaitFinding("member-down", REMOVE, endpoints(n1));
        operator.follow(down.command(REMOVE), endpoints(n1));
        down.awaitGone();
    }

    @Test
    @Follows({
        "IdentityCheck: balsa member add",
        "MembershipCheck: balsa member add",
        "MembershipCheck: balsa member add",
        "MembershipCheck: balsa member remove"
    })
    void twoClustersAreMergedAndTheirMembersChanged() throws Exception {
        LocalNode n1 = operator.node(directory, "n1");
        LocalNode n2 = operator.node(directory, "n2");
        n1.start(STEADY, LocalNode.peers(n1));
        n2.start(STEADY);
        ReportedFinding split = awaitFinding("two-clusters", ADD, endpoints(n1, n2));
        restartEmptyWithJoin(n2);
        operator.follow(split.command(ADD).with("ID=HOST:PORT", "n2=" + n2.raft), endpoints(n1));
        split.awaitGone();
        n2.awaitVoters(2);

        List<Finding> findings = Operator.awaitFindings(
                List.of(endpoints(n1, n2)),
                all -> all.stream().anyMatch(finding -> finding.name().equals("two-voters")));
        assertThat(findings).extracting(Finding::name).doesNotContain("even-voters");

        // The leader is removed, because only its directory is certain to record its own removal.
        balsa("member remove n1", endpoints(n1, n2));

        ReportedFinding removed = awaitFinding("removed-member", ADD, "--config=" + n1.file);
        restartEmptyWithJoin(n1);
        operator.follow(removed.command(ADD), endpoints(n2));
        n1.awaitVoters(2);
        removed.awaitGone();

        LocalNode n3 = operator.node(directory, "n3");
        ReportedFinding outdated =
                awaitFinding("setting-ignored", ADD, "--config=" + n2.file, "--", LocalNode.peers(n2, n3));
        n3.start(STEADY, "--join");
        operator.follow(outdated.command(ADD).with("ID=HOST:PORT", "n3=" + n3.raft), endpoints(n2));
        n2.awaitVoters(3);
        operator.follow(outdated.command(REMOVE).with("ID", "n1"), endpoints(n2));
        outdated.awaitGone();
    }

    @Test
    @Follows({"HealthCheck: balsa elections", "HealthCheck: balsa recover"})
    void clusterWithoutALeaderIsRestartedOrRecovered() throws Exception {
        List<LocalNode> cluster = operator.cluster(directory, 2);
        LocalNode n1 = cluster.get(0);
        LocalNode n2 = cluster.get(1);
        balsa("put greeting hello", endpoints(n1));

        cluster.forEach(LocalNode::stop);
        for (LocalNode node : cluster) {
            node.start("--election-ms=590000-600000", "--join");
        }
        ReportedFinding electing = awaitFinding("no-leader", "balsa elections", endpoints(n1));
        assertThat(operator.follow(electing.command("balsa elections"), endpoints(n1)))
                .contains("n1");

        cluster.forEach(LocalNode::stop);
        n1.start("--join");
        ReportedFinding stopped = awaitFinding("no-leader", "Restart the servers that are down", endpoints(n1));
        n2.start("--join");
        stopped.awaitGone();
        electing.awaitGone();

        n2.stop();
        ReportedFinding lost = awaitFinding("no-leader", "balsa recover", endpoints(n1, n2));
        assertThat(Operator.awaitFindings(lost.doctorArguments(), findings -> true))
                .noneMatch(finding -> finding.mend().contains("balsa member"));
        n1.stop();
        PrintedCommand recover = lost.command("balsa recover").with("DIR", n1.data);
        assertThat(operator.follow(recover)).contains("Nothing was changed. Run again with --yes");
        operator.follow(recover, "--yes");
        n1.start();
        lost.awaitGone();
        assertThat(balsa("get greeting --output=json", endpoints(n1))).contains("hello");
        awaitFinding("not-checked", "expected if you have yet to add a server", endpoints(n1, n2));
    }

    @Test
    @Follows({"HealthCheck: balsa backup", "HealthCheck: balsa restore"})
    void copyOfADataDirectoryIsReplacedByAClone() throws Exception {
        List<LocalNode> cluster = operator.cluster(directory, 2);
        LocalNode n1 = cluster.get(0);
        LocalNode n2 = cluster.get(1);
        balsa("put greeting hello", endpoints(n1));
        LocalNode copy = operator.node(directory.resolve("copy"), "n2");
        n2.stop();
        // Unlike Files.copy, cp keeps the store's files sparse.
        assertThat(new ProcessBuilder("cp", "-a", n2.data.toString(), copy.data.toString())
                        .start()
                        .waitFor())
                .isZero();
        n2.start(STEADY, "--join");
        balsa("put after restart", endpoints(n1));
        copy.start(STEADY, "--join");

        ReportedFinding duplicate = awaitFinding("duplicate-server", "balsa backup", endpoints(n1));
        copy.stop();
        Path file = directory.resolve("all.backup");
        LocalNode clone = operator.node(directory.resolve("clone"), "n1");
        operator.follow(duplicate.command("balsa backup").with("FILE", file), endpoints(n1));
        operator.follow(duplicate
                .command("balsa restore")
                .with("HOST:PORT", clone.raft)
                .with("DIR", clone.data)
                .with("FILE", file));
        clone.start();
        assertThat(balsa("get greeting --output=json", endpoints(clone))).contains("hello");
        duplicate.awaitGone();
    }

    /** One faster voter of two is no majority, so the leader does not hand over by itself. */
    @Test
    @Follows("DelayChecks: balsa leader transfer")
    void slowLeaderThatStaysIsMovedByHand() throws Exception {
        SlowDisk.unavailable().ifPresent(Assumptions::abort);
        int port = Ports.free();
        String raft = "127.0.0.1:" + Ports.free();
        List<String> arguments = List.of(
                "--id=n1",
                "--data-dir=" + directory.resolve("n1"),
                "--http=127.0.0.1:" + port,
                "--raft=" + raft,
                "--peers=n1=" + raft,
                STEADY);
        ServerProcess n1 = new ServerProcess("n1", port, ServerProcess.java(), arguments, directory.resolve("n1.log"));
        String endpoint = "--endpoints=" + n1.http();
        n1.useDisk(new SlowDisk(directory.resolve("delay")));
        n1.start();
        try {
            LocalNode n2 = operator.node(directory, "n2");
            n2.start(STEADY, "--join");
            Operator.balsa("put key value", endpoint);
            Operator.balsa("member add n2=" + n2.raft, endpoint);
            n2.awaitVoters(2);
            n1.disk().delay(Duration.ofMillis(400));
            for (int i = 0; i < 6; i++) {
                Operator.balsa("put key value", endpoint);
            }
            operator.follow(
                    awaitFinding("member-slow", "transfer", endpoint).command("balsa leader transfer"), endpoint);
            assertThat(new KvHttp().status(n1.http())).containsEntry("leader", "n2");
        } finally {
            n1.kill();
        }
    }
}
