package io.balsa.cli.files.push;

import static io.balsa.cli.files.FilesServer.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cli.files.FilesServer;
import io.balsa.cli.files.FilesServer.Run;
import io.balsa.cli.plan.Markers;
import io.balsa.cli.plan.WritePlan;
import io.balsa.client.ListQuery;
import io.balsa.client.SpaceQuotaException;
import io.balsa.testkit.HttpProxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Large changes whose writes a proxy or a full store rejects. */
@Tag("slow")
final class RejectedChangeTest {
    private static final int FILES = 300;

    @TempDir
    Path small;

    @TempDir
    Path large;

    private FilesServer server;
    private long good;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        server = new FilesServer(data);
        server.client.history().enable();
        good = server.put("p/a", "1");
        Files.writeString(small.resolve("a"), "1");
        Files.writeString(large.resolve("a"), "1");
        for (int i = 0; i < FILES; i++) { // More directories than one transaction can mark.
            Files.writeString(Files.createDirectory(large.resolve("d" + i)).resolve("file"), "2");
        }
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private void restart(String option) throws Exception {
        server.node.stop();
        server.node.start(option);
        server.node.awaitReady();
    }

    private List<String> keys() {
        return server.client
                .list(ListQuery.prefix("p/"))
                .map(entry -> entry.key().toString())
                .toList();
    }

    private void fillStore() throws Exception {
        for (int i = 0; i < 4; i++) {
            server.client.put("other/" + i, new byte[1 << 20]);
        }
        restart("--quota-mb=2");
        eventually(() -> assertThatThrownBy(() -> server.put("other", "1")).isInstanceOf(SpaceQuotaException.class));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void pushWhoseFirstFilesDoNotArriveLeavesNoMarker(boolean responds) throws Exception {
        AtomicBoolean rejects = new AtomicBoolean(true);
        try (HttpProxy proxy = new HttpProxy((request, client) -> {
            if (!rejects.get() || !request.body().contains("/file")) {
                client.forward(server.node.httpPort, request);
            } else if (responds) {
                client.reject(413);
            } // Otherwise the outcome stays unknown.
        })) {
            restart("--advertise-http=" + proxy.url());
            Run push = server.start("push", large, "--yes", "--prune", "--endpoints", proxy.url(), "--timeout", "15s")
                    .exits(4)
                    .prints("nothing was pushed");
            assertThat(keys()).containsExactly("p/a");
            rejects.set(false);
            server.follow(push, "push").exits(0);
            assertThat(keys()).hasSize(FILES + 1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"rollback", "push"})
    void changeThatOnlyDeletesCompletesAnInterruptedOneInAFullStore(String command) throws Exception {
        server.confirmAfter(() -> server.put("p/d99/file", "other"), "push", large)
                .exits(3);
        fillStore();
        Run undo =
                command.equals("push") ? server.start("push", small, "--yes", "--prune") : server.rollBack("p/", good);
        undo.exits(0);
        assertThat(keys()).containsExactly("p/a");
    }

    @Test
    void largeDeletionInAFullStoreNeedsANonAtomicRollback() throws Exception {
        server.start("push", large, "--yes").exits(0);
        fillStore();
        server.start("push", small, "--yes", "--prune").exits(4).prints("nothing was pushed; free space");
        server.rollBack("p/", good).exits(4).prints("--non-atomic");
        assertThat(keys()).hasSize(FILES + 1);

        assertThat(server.rollBack("p/", good, "--non-atomic").exits(0).err()).doesNotContain("wait for the last one");
        assertThat(keys()).containsExactly("p/a");
    }

    /** These deletions would fit into one transaction, but not together with the root marker. */
    @Test
    void deletionThatTheMarkerOfAnotherChangeSplitsIsRejectedInAFullStore() throws Exception {
        for (int i = 0; i < WritePlan.KEYS_MAX; i++) {
            server.put("p/old/" + i, "1");
        }
        server.put(Markers.rootOf("p/").toString(), "p/");
        fillStore();
        server.start("push", small, "--yes", "--prune").exits(4).prints("the store is full");
        assertThat(keys()).hasSize(WritePlan.KEYS_MAX + 2);
    }

    @Test
    void changeThatAlsoWritesDeletesNothingInAFullStore() throws Exception {
        server.start("push", large, "--yes").exits(0);
        fillStore();
        Files.writeString(small.resolve("a"), "22");
        server.start("push", small, "--yes", "--prune").exits(4);
        assertThat(keys()).hasSize(FILES + 1);
    }
}
