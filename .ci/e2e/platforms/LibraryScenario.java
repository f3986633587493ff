import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.SpaceQuotaException;
import io.balsa.embedded.BalsaNode;
import io.balsa.embedded.NodeBuilder;
import io.balsa.embedded.NodeFailedException;
import io.balsa.junit.TestCluster;
import java.io.File;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.logging.Logger;
import java.util.stream.Stream;

/** The embedded node, and the cluster of the JUnit extension. */
final class LibraryScenario {
    private static final Logger PLATFORM_LOG = Logger.getLogger("io.balsa.platform.Platform");
    private static final byte[] LARGE = new byte[512 << 10];

    private final Path work;

    LibraryScenario(Path work) {
        this.work = work;
    }

    void run() throws Exception {
        AtomicInteger warnings = new AtomicInteger();
        PLATFORM_LOG.setFilter(
                record -> record.getMessage().contains(Scenario.WARNING) && warnings.incrementAndGet() > 0);
        faults();
        embeddedNode();
        if (Scenario.IS_WINDOWS) {
            for (int nodes : new int[] {1, 3, 9}) {
                smallMaps(nodes);
            }
            fullMap();
            armRefusal();
        }
        Scenario.checkEqual(
                "the libraries warn once on Windows, and nowhere else", Scenario.IS_WINDOWS ? 1 : 0, warnings.get());
    }

    private static void faults() {
        try (TestCluster cluster = TestCluster.start(3, Duration.ofSeconds(4))) {
            cluster.client().put("k", "v", CallOption.deadline(Scenario.WAIT_MAX));
            for (Consumer<String> fault :
                    List.<Consumer<String>>of(cluster::kill, cluster::pause, cluster::partition, cluster::restart)) {
                fault.accept(cluster.leader());
                Scenario.checkEqual("a test cluster survives a fault of its leader", "v", value(cluster.client()));
                cluster.heal();
            }
        }
    }

    private void embeddedNode() {
        try (BalsaNode node = node("embedded").etcdPort(0).start()) {
            node.client().put("k", "v", CallOption.deadline(Scenario.WAIT_MAX));
        }
        try (BalsaNode node = node("embedded").start()) {
            Scenario.checkEqual("an embedded node on port 0 keeps its data", "v", value(node.client()));
        }
    }

    private static void smallMaps(int nodes) throws Exception {
        List<File> earlier = clusterDirectories();
        try (TestCluster cluster = TestCluster.start(nodes, Duration.ofSeconds(4))) {
            List<File> created = clusterDirectories();
            created.removeAll(earlier);
            cluster.client().put("k", "v");
            if (nodes == 3) {
                snapshotAndQuota(cluster);
            }
            try (Stream<Path> files = Files.walk(created.get(0).toPath())) {
                long bytes = files.mapToLong(file -> file.toFile().length() * (file.endsWith("state/data.mdb") ? 2 : 1))
                        .sum();
                Scenario.check(
                        "a cluster of " + nodes + " fits in 1 GiB, even if all receive snapshots",
                        bytes <= 1 << 30,
                        bytes);
            }
        }
        Scenario.checkEqual("it deletes its files", earlier, clusterDirectories());
    }

    private static void snapshotAndQuota(TestCluster cluster) throws Exception {
        String follower = cluster.leader().equals("n1") ? "n2" : "n1";
        cluster.kill(follower);
        Random random = new Random(1);
        for (int i = 0; i < 500; i++) {
            cluster.client().put("overwritten" + random.nextInt(48), LARGE); // Nearly the quota.
        }
        cluster.heal();
        Scenario.check(
                "after more overwrites than a map holds, a follower installs a snapshot",
                Scenario.await(() -> hasInstalledSnapshot(cluster.url(follower))),
                "none");
        BalsaException full = fill(cluster.client());
        Scenario.check("the quota protects the map", full instanceof SpaceQuotaException, full);
        Scenario.check("a full cluster accepts deletes", cluster.client().deletePrefix("filler") > 0, "no key");
    }

    private static boolean hasInstalledSnapshot(String url) throws Exception {
        try (var metrics = URI.create(url + "/metrics").toURL().openStream()) {
            return new String(metrics.readAllBytes())
                    .lines()
                    .anyMatch(line -> line.matches("balsa_snapshots_installed_seconds_count\\S* [1-9].*"));
        }
    }

    private void fullMap() throws Exception {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        try (BalsaNode node = node("full")
                .setting("test-disk-mb", "100")
                .setting("quota-mb", "1000")
                .onFailure(failure::complete)
                .start()) {
            node.client().put("k", "v", CallOption.deadline(Scenario.WAIT_MAX));
            fill(node.client());
            String message = failure.get(1, TimeUnit.MINUTES).getMessage();
            Scenario.check("without a quota, a full map is named", message.contains("map is full"), message);
        }
        try (BalsaNode node = node("full").start()) {
            Scenario.checkEqual("the node restarts with a larger map", "v", value(node.client()));
        }
    }

    private void armRefusal() {
        String architecture = System.setProperty("os.arch", "aarch64");
        try (BalsaNode node = node("arm").start()) {
            throw new AssertionError("a node started at " + node.url());
        } catch (NodeFailedException refusal) {
            Scenario.check("a JDK for ARM64 is refused", refusal.getMessage().contains("use a JDK for x64"), refusal);
        } finally {
            System.setProperty("os.arch", architecture);
        }
    }

    private static BalsaException fill(BalsaClient client) {
        for (int i = 0; i < 1_000; i++) {
            try {
                client.put("filler" + i, LARGE);
            } catch (BalsaException full) {
                return full;
            }
        }
        throw new AssertionError("the store never filled up");
    }

    private static List<File> clusterDirectories() {
        File temporary = new File(System.getProperty("java.io.tmpdir"));
        return new ArrayList<>(List.of(temporary.listFiles((parent, name) -> name.startsWith("balsa-junit"))));
    }

    private NodeBuilder node(String directory) {
        return BalsaNode.builder().dataDir(work.resolve(directory)).http("127.0.0.1:0");
    }

    private static String value(BalsaClient client) {
        return client.get("k", CallOption.deadline(Scenario.WAIT_MAX))
                .orElseThrow()
                .valueText();
    }
}
