package io.balsa.cli.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.Balsa;
import io.balsa.client.BalsaClient;
import io.balsa.client.Key;
import io.balsa.client.PartitionTask;
import io.balsa.client.PartitionWorker;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.LocalNode.Run;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code balsa partitions}, {@code drain} and {@code undrain}, with real workers. */
@Tag("extended")
final class PartitionCommandsTest {
    private static final PartitionTask IDLE = partition -> partition.awaitStop(LocalNode.WAIT_MAX);

    private final LocalNode node;
    private final BalsaClient client;

    PartitionCommandsTest(@TempDir Path directory) throws Exception {
        node = new LocalNode(directory, "n1");
        node.start(LocalNode.peers(node), LocalNode.SOLE_VOTER);
        node.awaitReady();
        client = node.client().build();
    }

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private Run balsa(String command) {
        String[] arguments = Stream.concat(
                        Arrays.stream(command.split(" ")), Stream.of("--timeout=2m", "--endpoints=" + node.url))
                .toArray(String[]::new);
        return LocalNode.run(Balsa.commandLine(Map.of(), arguments), arguments);
    }

    /** Waits until the output has exactly these lines, whatever the widths of its columns. */
    private void awaitOutput(String command, String... lines) {
        await().atMost(LocalNode.WAIT_MAX)
                .untilAsserted(() -> assertThat(
                                balsa(command).output().replaceAll("  +", " | ").lines())
                        .containsExactly(lines));
    }

    private void awaitWorkers(String... rows) {
        await().atMost(LocalNode.WAIT_MAX)
                .untilAsserted(() -> assertThat(balsa("partitions orders")
                                .output()
                                .replaceAll("  +", " | ")
                                .lines())
                        .containsSequence(rows));
    }

    private PartitionWorker join(String name, PartitionTask task, int share) {
        PartitionWorker worker =
                client.partitions("orders", 4).gracePeriod(Duration.ofHours(1)).join(name, task);
        await().atMost(LocalNode.WAIT_MAX).until(() -> worker.owned().size() == share);
        return worker;
    }

    @Test
    void drainOutlivesTheWorkerUntilItIsEnded() {
        join("a", IDLE, 4);
        PartitionWorker worker = join("b/1:80", IDLE, 2);
        awaitOutput(
                "partitions orders",
                "WORKER | STATE | ASSIGNED | HELD | HELD PARTITIONS",
                "a | active | 2 | 2 | 0-1",
                "b/1:80 | active | 2 | 2 | 2-3",
                "",
                "Every partition is held by its assigned worker.");

        assertThat(balsa("drain orders b/1:80")).isEqualTo(new Run(0, "b/1:80 is drained, and holds no partitions\n"));
        assertThat(client.locks("partitions/orders/"))
                .allMatch(holder -> holder.value().equals("a"));
        awaitWorkers("a | active | 4 | 4 | 0-3", "b/1:80 | drained | 0 | 0 | -");
        assertThat(balsa("locks --prefix partitions/orders/ --history").output())
                .containsPattern("partitions/orders/3 .* b/1:80 .*the worker is drained");

        worker.close();
        awaitWorkers("b/1:80 | absent, drained | 0 | 0 | -");
        assertThat(balsa("drain orders b/1:80 -o json").output().strip()).isEqualTo("""
                {"name":"b/1:80","state":"absent","drained":true,"assigned":[],"held":[]}""");
        assertThat(balsa("undrain orders b/1:80").exit()).isZero();
        assertThat(balsa("undrain orders b/1:80").exit()).isOne();
        assertThat(balsa("drain orders b/1:80").exit()).isOne();
        assertThat(balsa("partitions orders").output()).doesNotContain("b/1:80");
    }

    @Test
    void drainAndUndrainWriteOnlyWhileTheirLockIsHeld() {
        join("a", IDLE, 4);
        try (var held = client.lock("deploy").ttl(Duration.ofHours(1)).acquire(LocalNode.WAIT_MAX)) {
            String current = " --fence deploy=" + held.fence();
            String stale = " --fence deploy=" + (held.fence() + 1);
            assertThat(balsa("drain orders a --force" + stale).exit()).isEqualTo(3);
            assertThat(balsa("undrain orders a" + current).exit()).isOne();
            assertThat(balsa("drain orders a --force" + current).exit()).isZero();
            assertThat(balsa("undrain orders a" + stale).exit()).isEqualTo(3);
            assertThat(balsa("undrain orders a" + current).exit()).isZero();
        }
    }

    @Test
    void stuckTaskIsShownAsMovingAndFailsTheWait() {
        CompletableFuture<Boolean> unstuck = new CompletableFuture<>();
        try {
            join(
                    "a",
                    partition -> {
                        if (partition.number() == 0) {
                            unstuck.join();
                        }
                        IDLE.run(partition);
                    },
                    4);
            join("b", IDLE, 2);
            assertThat(balsa("drain orders a --wait 0s")).isEqualTo(new Run(0, "a is drained\n"));
            awaitWorkers(
                    "a | drained | 0 | 1 | 0",
                    "b | active | 4 | 3 | 1-3",
                    "",
                    "PROBLEM | HELD BY | ASSIGNED TO | PARTITIONS",
                    "moving | a | b | 0");
            Run late = balsa("drain orders a --wait 1ms");
            assertThat(late.exit()).isEqualTo(5);
            assertThat(late.output()).contains("Held partitions: 0.");
            assertThat(balsa("partitions orders -o json").output())
                    .contains("\"unsettled\":[{\"partition\":0,\"assignedTo\":\"b\",\"heldBy\":\"a\"}]");
        } finally {
            unstuck.complete(true);
        }
        assertThat(balsa("drain orders a").exit()).isZero();
    }

    @Test
    void lastActiveWorkerIsDrainedOnlyByForce() {
        join("a", IDLE, 4);
        client.partitions("orders", 8).join("other", IDLE);
        awaitWorkers("other | rejected (expects 8 partitions, not 4) | 0 | 0 | -");
        Run refused = balsa("drain orders a");
        assertThat(refused.exit()).isEqualTo(4);
        assertThat(refused.output()).contains("last active worker");
        assertThat(client.get("partitions/orders/group/drained/a")).isEmpty();

        assertThat(balsa("drain orders a --force").exit()).isZero();
        awaitWorkers("unowned | - | - | 0-3");
        awaitOutput(
                "partitions",
                "GROUP | PARTITIONS | WORKERS | DRAINED | UNOWNED | MOVING",
                "orders | 4 | 2 | 1 | 4 | 0");
    }

    @Test
    void concurrentDrainsLeaveOneWorkerActive() throws Exception {
        join("a", IDLE, 4);
        join("b", IDLE, 2);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int round = 0; round < 10; round++) {
                var first =
                        threads.submit(() -> balsa("drain orders a --wait 0s").exit());
                var second =
                        threads.submit(() -> balsa("drain orders b --wait 0s").exit());
                assertThat(List.of(first.get(), second.get())).containsExactlyInAnyOrder(0, 4);
                client.deletePrefix("partitions/orders/group/drained/");
            }
        }
    }

    @Test
    void listFindsGroupsAmongTheKeysOfApplications() {
        IntStream.range(0, 250)
                .mapToObj(i -> List.of("partitions/" + i, "partitions/orders/" + i, "partitions/plain/" + i))
                .flatMap(List::stream)
                .map(key -> client.putAsync(key, "progress"))
                .toList()
                .forEach(CompletableFuture::join);
        client.put("partitions//a", "");
        client.put(Key.of("partitions/\u00ff/a".getBytes(StandardCharsets.ISO_8859_1)), "");
        client.put("partitions/orders0/group/drained/a", "");
        join("a", IDLE, 4);

        assertThat(balsa("partitions").output().lines().map(line -> line.split(" ", 2)[0]))
                .containsExactly("GROUP", "orders", "orders0");
        assertThat(balsa("partitions plain").exit()).isOne();
        assertThat(balsa("partitions orders/0").exit()).isEqualTo(2);
    }

    @Test
    void stepDownOfAPartitionPointsToDrain() throws Exception {
        join("a b", IDLE, 4);
        Run partition = balsa("step-down partitions/orders/0");
        assertThat(partition.exit()).isEqualTo(4);
        assertThat(partition.output()).contains("balsa drain orders 'a b' ", "--endpoints " + node.url);
        try (var _ = client.lock("partitions/orders/cleanup").acquire(LocalNode.WAIT_MAX)) {
            assertThat(balsa("step-down partitions/orders/cleanup").output())
                    .contains("no_waiter")
                    .doesNotContain("drain");
        }
    }
}
