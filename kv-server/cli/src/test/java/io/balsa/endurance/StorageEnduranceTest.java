package io.balsa.endurance;

import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.HistoryLimits;
import io.balsa.fuzz.RandomInputs;
import io.balsa.testkit.FailureMonitor;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.RaftNetwork;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fills, frees, kills and damages three servers on small disks for {@code -Dbalsa.minutes}. The seed determines each round's
 * load and fault, but not the timing. {@code .ci/run damage} runs it.
 */
@Tag("on-demand")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs tmpfs")
final class StorageEnduranceTest {
    /** The proxy delays each block of up to 64 KiB, which limits the link to about 50 Mbit/s. */
    private static final long SLOW_LINK_MILLIS = 10;

    private enum Fault {
        KILL_UNDER_LOAD,
        KILL_ALL,
        DOWN_DURING_LOAD,
        WIPED_DISK,
        FLIPPED_BIT,
        DAMAGED_LAST_ENTRY,
        OLDER_COPY,
        DELETED_DIRECTORY
    }

    private final List<SmallDiskServer> servers = new ArrayList<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private final KvHttp http = new KvHttp();

    @TempDir
    Path work;

    private ProcessCluster cluster;

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void everyServerBecomesCurrentAfterEachRound() throws Exception {
        long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(Long.getLong("balsa.minutes", 1));
        SplittableRandom random = new SplittableRandom(RandomInputs.seed());
        try (BalsaClient client = BalsaClient.connect(cluster.urls().toArray(String[]::new))) {
            RandomData data = new RandomData(client);
            do {
                changeHistory(client, random.split());
                round(data, random.split());
                for (SmallDiskServer server : servers) {
                    data.verify(server.process.http());
                    server.assertNoUnexpectedFailure();
                }
                count("round passed");
            } while (System.nanoTime() - endNanos < 0);
        } finally {
            System.out.println("seed " + RandomInputs.seed() + ": " + counts);
        }
    }

    @BeforeEach
    void start() throws IOException {
        cluster = ProcessCluster.builder("endurance")
                .layout(RaftNetwork.Layout.PROXY_PER_SERVER)
                .data(id -> work.resolve(id).resolve("data"))
                .waitAtMost(LocalNode.WAIT_MAX)
                .build();
        for (ServerProcess server : cluster.servers()) {
            servers.add(new SmallDiskServer(server, cluster.dataOf(server.id())));
        }
        cluster.startAll();
    }

    private void changeHistory(BalsaClient client, SplittableRandom random) {
        try {
            if (random.nextBoolean()) {
                client.history().enable(HistoryLimits.unchanged().withMaxBytes(random.nextLong(1, 17) << 20));
                count("history on");
            } else {
                client.history().disable();
            }
        } catch (BalsaException fullOrElecting) {
            count("history unchanged");
        }
    }

    private void round(RandomData data, SplittableRandom random) throws IOException {
        Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
        SmallDiskServer victim = servers.get(random.nextInt(servers.size()));
        boolean hasSlowLink = random.nextInt(3) == 0;
        long bytes = random.nextBoolean() ? Long.MAX_VALUE : random.nextLong(32 << 20);
        SplittableRandom load = random.split();
        count(fault.name());
        System.out.println("at " + victim.process.id() + (hasSlowLink ? ", with a slow link" : ""));

        if (fault == Fault.DOWN_DURING_LOAD) {
            victim.process.kill();
        }
        CompletableFuture<?> kill = fault == Fault.KILL_UNDER_LOAD
                ? CompletableFuture.runAsync(
                        victim.process::kill,
                        CompletableFuture.delayedExecutor(random.nextLong(3_000), TimeUnit.MILLISECONDS))
                : CompletableFuture.completedFuture(true);
        System.out.println("wrote " + data.write(load, bytes));
        kill.join();
        cluster.network().delay(victim.process, hasSlowLink ? SLOW_LINK_MILLIS : 0);
        switch (fault) {
            case KILL_UNDER_LOAD, DOWN_DURING_LOAD -> {}
            case KILL_ALL -> {
                cluster.kill(cluster.servers());
                cluster.launch(cluster.servers());
            }
            default -> {
                // Raft survives the loss of a disk only if the other servers have everything.
                new Repair(servers, data, random.split(), this::count).run();
                damage(victim, fault, random.split());
            }
        }
        new Repair(servers, data, random.split(), this::count).run();
        cluster.network().delay(victim.process, 0);
    }

    private void damage(SmallDiskServer victim, Fault fault, SplittableRandom random) throws IOException {
        victim.expectFailures(FailureMonitor.CORRUPTION);
        if (fault == Fault.DELETED_DIRECTORY) {
            victim.expectFailures(List.of(" was deleted, moved or replaced"));
            SmallDiskServer.delete(victim.data);
            await().atMost(LocalNode.WAIT_MAX)
                    .until(() ->
                            "missing".equals(http.status(victim.process.http()).get("data")));
            return;
        }
        if (fault == Fault.OLDER_COPY) {
            victim.process.kill();
            SmallDiskServer.copy(victim.data, work.resolve("copy"));
            victim.process.start();
        }
        String lastKey = "last-" + random.nextLong();
        await().atMost(LocalNode.WAIT_MAX)
                .until(() -> http.delete(victim.process.http(), lastKey) == KvHttp.Outcome.APPLIED);
        await().atMost(LocalNode.WAIT_MAX)
                .ignoreExceptions()
                .until(() -> servers.stream()
                        .allMatch(server -> http.get(server.process.http(), lastKey, "linearizable")
                                        .join()
                                        .status()
                                == 404));
        victim.process.kill();
        switch (fault) {
            case FLIPPED_BIT -> victim.flipBit(random);
            case DAMAGED_LAST_ENTRY -> victim.damageEntry(lastKey);
            case OLDER_COPY -> SmallDiskServer.copy(work.resolve("copy"), victim.data);
            default -> SmallDiskServer.delete(victim.data);
        }
        victim.process.start();
    }

    private void count(String event) {
        System.out.println(Instant.now() + " " + event);
        counts.merge(event, 1, Integer::sum);
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
        for (SmallDiskServer server : servers) {
            server.close();
        }
    }
}
