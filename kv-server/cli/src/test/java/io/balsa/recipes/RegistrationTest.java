package io.balsa.recipes;

import static io.balsa.recipes.RecipeServer.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Change;
import io.balsa.client.KeyValue;
import io.balsa.client.Lease;
import io.balsa.client.PreconditionFailedException;
import io.balsa.client.Registration;
import io.balsa.client.Watched;
import io.balsa.process.Ports;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A registration keeps its key present, and leaves the keys of other writers alone. */
@Timeout(120)
final class RegistrationTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    private static Path directory;

    private static LocalNode node;
    private static BalsaClient client;

    @BeforeAll
    static void start() throws Exception {
        node = new LocalNode(directory, "n1");
        node.start(LocalNode.peers(node));
        client = node.client().build();
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    private static KeyValue awaitKey(String key) {
        eventually(() -> client.get(key).isPresent());
        return client.get(key).orElseThrow();
    }

    private static void awaitOtherWriter(Registration registration) {
        eventually(() -> registration.lastError().orElse(null) instanceof PreconditionFailedException);
        assertThat(registration.isConfirmed()).isFalse();
    }

    @Test
    @Tag("extended")
    void keyReturnsAfterADeleteAndAfterARevocationAndEndsWithItsClient() {
        try (BalsaClient own = node.client().build()) {
            Registration registration = own.register("returns", "10.0.0.7", HOUR);
            long lease = awaitKey("returns").lease();

            client.delete("returns");
            assertThat(awaitKey("returns").valueText()).isEqualTo("10.0.0.7");

            client.endLease(awaitKey("returns").lease());
            assertThat(awaitKey("returns").lease()).isGreaterThan(lease);
            eventually(registration::isConfirmed);
            assertThat(registration.lastError()).isEmpty();
        }
        eventually(() -> client.get("returns").isEmpty());
    }

    @Test
    void keyOfAnotherWriterIsLeftAloneUntilItIsDeleted() {
        long first = client.put("shared", "mine").modRevision();
        Registration registration = client.register("shared", "mine", HOUR);
        awaitOtherWriter(registration);
        client.deleteIf("shared", first);
        eventually(registration::isConfirmed);

        long second = client.put("shared", "theirs").modRevision();
        awaitOtherWriter(registration);
        long leases = client.listLeases(null).items().size();
        registration.close();

        eventually(() -> client.listLeases(null).items().size() < leases);
        assertThat(awaitKey("shared").modRevision()).isEqualTo(second);
    }

    @Test
    void restartedInstanceTakesOverOnceAndWithoutAGap() {
        List<Change> changes = new CopyOnWriteArrayList<>();
        client.watch(Watched.key("restarted"), more -> changes.addAll(more.changes()));
        Registration old = client.register("restarted", "10.0.0.7", HOUR);
        eventually(old::isConfirmed);

        Registration restarted = client.register("restarted", "10.0.0.7", HOUR);
        eventually(restarted::isConfirmed);
        awaitOtherWriter(old);
        assertThat(restarted.isConfirmed()).isTrue();

        restarted.close();
        eventually(() -> old.isConfirmed() && changes.size() >= 4);
        assertThat(changes).map(change -> change.now().isPresent()).containsExactly(true, true, false, true);
    }

    @Test
    void leasedKeyWithAnotherValueIsNotTakenOver() {
        try (Lease lease = client.lease(HOUR)) {
            client.put("taken", "theirs", CallOption.lease(lease));
            awaitOtherWriter(client.register("taken", "mine", HOUR));
        }
        eventually(() -> client.get("taken").map(KeyValue::valueText).orElse("").equals("mine"));
    }

    private static Process startScript(String key, String endpoints, Path log) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("../deploy/examples/registration/register", key, "@a b")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("BALSA_ENDPOINTS", endpoints);
        builder.environment().put("BALSA_TTL", "6");
        builder.environment().put("no_proxy", "127.0.0.1");
        return builder.start();
    }

    @Test
    @Tag("slow")
    void scriptAcceptsBlanksAndAFinalSlashButReportsAWrongPath() throws Exception {
        Path log = directory.resolve("wrong");
        String down = "http://127.0.0.1:" + Ports.free();
        Process untidy = startScript("script/untidy", down + ", " + node.url + "/", directory.resolve("untidy"));
        Process wrong = startScript("script/wrong", node.url + "/wrong", log);
        try {
            assertThat(awaitKey("script/untidy").valueText()).isEqualTo("@a b");
            eventually(() -> Files.readString(log).contains("unexpected response from " + node.url + "/wrong: 404"));
        } finally {
            untidy.destroyForcibly();
            wrong.destroyForcibly();
        }
    }

    @Test
    @Tag("slow")
    void scriptLeavesItsLeaseIdAloneInARebuiltCluster(@TempDir Path parent) throws Exception {
        try (LocalNode old = new LocalNode(parent, "n1");
                LocalNode rebuilt = new LocalNode(parent, "n2")) {
            old.start(LocalNode.peers(old));
            rebuilt.start(LocalNode.peers(rebuilt));
            Process script = startScript("a", old.url + "," + rebuilt.url, parent.resolve("log"));
            try (BalsaClient before = old.client().build();
                    BalsaClient after = rebuilt.client().build();
                    Lease foreign = after.lease(HOUR)) {
                eventually(() -> before.get("a").isPresent());
                assertThat(before.get("a").orElseThrow().lease()).isEqualTo(foreign.id());

                old.stop();

                eventually(() -> after.get("a").isPresent());
                assertThat(after.get("a").orElseThrow().lease()).isNotEqualTo(foreign.id());
            } finally {
                script.destroyForcibly();
            }
        }
    }

    @Test
    @Tag("slow")
    void scriptKeepsItsKeyThroughAnOutageADeleteAndARevocation() throws Exception {
        Path log = directory.resolve("script");
        Process script = startScript("script/a", node.url, log);
        try (Registration java = client.register("script/b", "b", Duration.ofSeconds(12))) {
            KeyValue first = awaitKey("script/a");
            assertThat(first.valueText()).isEqualTo("@a b");
            eventually(java::isConfirmed);
            KeyValue second = awaitKey("script/b");

            node.stop();
            eventually(() -> java.lastError().isPresent());
            node.start(LocalNode.peers(node));
            eventually(java::isConfirmed);
            assertThat(List.of(awaitKey("script/a"), awaitKey("script/b"))).containsExactly(first, second);

            client.delete("script/a");
            assertThat(awaitKey("script/a").lease()).isEqualTo(first.lease());
            client.endLease(first.lease());
            assertThat(awaitKey("script/a").lease()).isGreaterThan(first.lease());
            assertThat(Files.readAllLines(log)).isNotEmpty().allMatch(line -> line.contains("no server is available"));

            long foreign = client.put("script/a", "theirs").modRevision();
            eventually(() -> Files.readString(log).contains("another writer"));
            client.deleteIf("script/a", foreign);
            awaitKey("script/a");

            script.destroy();
            assertThat(script.waitFor()).isZero();
            assertThat(client.get("script/a")).isEmpty();
        } finally {
            script.destroyForcibly();
        }
    }
}
