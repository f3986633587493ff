package io.balsa.recipes;

import static io.balsa.recipes.RecipeServer.LONG;
import static io.balsa.recipes.RecipeServer.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cli.Balsa;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.DistributedLock;
import io.balsa.client.ForbiddenException;
import io.balsa.client.HealthCheck;
import io.balsa.client.Held;
import io.balsa.client.LeaderElection;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Planned moves and the reasons in the lock history, on a real server with authentication. */
@Tag("extended")
final class StepDownTest {
    private static final Duration TTL = Duration.ofSeconds(12);

    private final Path directory;
    private final RecipeServer server;
    private final BalsaClient operator;
    private final DistributedLock lock;
    private final BlockingQueue<Held> terms = new LinkedBlockingQueue<>();

    StepDownTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        server = new RecipeServer(directory);
        operator = server.operator();
        lock = operator.lock("job").ttl(TTL);
        Files.writeString(directory.resolve("token"), server.operatorToken);
    }

    @AfterEach
    void close() {
        operator.close();
        server.close();
    }

    private LocalNode.Run balsa(String command) {
        return balsa(command, server.url);
    }

    private LocalNode.Run balsa(String command, String endpoint) {
        String[] arguments = Stream.concat(
                        Arrays.stream(command.split(" ")),
                        Stream.of(
                                "--timeout=2m",
                                "--endpoints=" + endpoint,
                                "--token-file=" + directory.resolve("token")))
                .toArray(String[]::new);
        return LocalNode.run(Balsa.commandLine(Map.of(), arguments), arguments);
    }

    private void awaitHistory(String text) {
        eventually(() -> balsa("locks job --history").output().contains(text));
    }

    private void awaitWaiter() {
        eventually(() -> !lock.info().orElseThrow().queue().isEmpty());
    }

    private void lead(Held held) throws InterruptedException {
        terms.add(held);
        new CountDownLatch(1).await();
    }

    @Test
    void leaderFinishesItsWorkAndQueuesAgain() throws Exception {
        assertThat(balsa("step-down job").exit()).isOne();
        lock.elect(held -> {
            try {
                lead(held);
            } finally {
                operator.put("last", "written", CallOption.fence(held));
            }
        });
        long fence = terms.take().fence();
        assertThat(balsa("step-down job").output()).contains("no_waiter");
        assertThat(balsa("step-down job --fence " + (fence + 1)).exit()).isEqualTo(3);
        lock.value("second").elect(this::lead);
        awaitWaiter();

        assertThat(balsa("step-down job").output()).contains("the new leader is second");

        assertThat(operator.get("last")).isPresent();
        awaitWaiter();
        assertThat(balsa("step-down job --fence " + fence).exit()).isEqualTo(3);
        server.stop();
        server.start();
        awaitHistory("asked to step down by operator; holder reports resigned");
        assertThat(directory.resolve("n1/audit.log")).content().containsOnlyOnce("\"what\":\"step down\"");
    }

    @Test
    void requestNeedsThePermissionOfAForcedRelease() throws IOException {
        operator.access().putRole(Role.named("app").with("job", Right.READ));
        operator.access().putUser("app", List.of("app"));
        try (Held held = lock.acquire(LONG);
                BalsaClient app = server.client()
                        .token(operator.access().newToken("app").secret())
                        .build()) {
            lock.elect(this::lead);
            awaitWaiter();
            assertThatThrownBy(() -> app.lock("job").requestStepDown(held.fence(), LONG))
                    .isInstanceOf(ForbiddenException.class);
            operator.access().putRole(Role.named("app").with("job", Right.READ, Right.LOCK));
            assertThatThrownBy(() -> app.lock("job").requestStepDown(held.fence(), LONG))
                    .isInstanceOf(ForbiddenException.class);
        }
    }

    @Test
    @Tag("slow")
    void requestSurvivesARestartAndBindsAHolderThatIgnoresIt() throws Exception {
        Held ignoring = lock.acquire(LONG);
        lock.elect(this::lead);
        awaitWaiter();
        assertThat(balsa("step-down job --wait 0s").exit()).isEqualTo(5);
        server.stop();
        server.start();

        assertThat(terms.take().fence()).isGreaterThan(ignoring.fence());
        assertThat(ignoring.lost()).isDone();
        awaitHistory("expired");
    }

    @Test
    void historyHasTheHoldersReasons() throws Exception {
        AtomicBoolean isHealthy = new AtomicBoolean(true);
        try (LeaderElection election = lock.elect(
                HealthCheck.of(() -> isHealthy.get() || Integer.parseInt("secret") > 0)
                        .interval(Duration.ofMillis(20)),
                this::lead)) {
            terms.take();
            election.stepDown("größe\n\"" + "😀".repeat(1_000));
            awaitHistory("holder reports resigned: größe");
            terms.take();
            isHealthy.set(false);
            awaitHistory("holder reports check_failed: it threw java.lang.NumberFormatException");
        }
        lock.elect(held -> {
            throw new IOException("secret");
        });
        awaitHistory("holder reports failed: the task threw java.io.IOException");
        assertThat(balsa("locks job --history").output()).doesNotContain("secret");
    }
}
