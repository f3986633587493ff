package io.balsa.cli.files.pull;

import static io.balsa.cli.files.FilesServer.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.balsa.cli.files.FilePrefix;
import io.balsa.cli.files.FilesServer.Run;
import io.balsa.cli.files.SharedServer;
import io.balsa.cli.support.CommandText;
import io.balsa.client.BalsaClient;
import io.balsa.client.Held;
import io.balsa.testkit.HttpProxy;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Several hosts that pull with {@code --lock}. */
@Tag("extended")
final class RolloutTest extends SharedServer {
    /** Logs the host and its value, and fails for a bad value or if two hosts overlap. */
    private static final String RELOAD = "cd $BALSA_DIR && mkdir ../busy && echo ${PWD##*/} $(cat a) >>../log"
            + " && sleep 0.05 && rmdir ../busy && ! grep -q bad a";

    @BeforeEach
    void install() {
        server.put("p/a", "good");
        for (String host : List.of("first", "second")) {
            server.start("pull", directory.resolve(host)).exits(0);
        }
    }

    private Run pull(String host, String... options) {
        return server.start(
                "pull",
                directory.resolve(host),
                Stream.concat(Stream.of("--lock", "web", "--reload", RELOAD), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static Reporter reporter(Consumer<String> output) {
        return new Reporter(server.client, new CommandText("pull", List.of(), Map.of()), output);
    }

    private Run failOnFirstHost() {
        server.put("p/a", "bad");
        return pull("first", "--watch").prints("failed: exit code 1");
    }

    private void assertReloads(String... lines) throws IOException {
        eventually(() -> assertThat(server.client.locks("")).isEmpty());
        assertThat(Files.readAllLines(directory.resolve("log"))).containsExactlyInAnyOrder(lines);
    }

    @Test
    void hostsReloadOneAtATime() throws IOException {
        List<Run> hosts = List.of(pull("first", "--watch"), pull("second", "--watch"));
        hosts.forEach(host -> host.prints("up to date"));
        server.put("p/a", "next");
        hosts.forEach(host -> host.prints("switched"));
        assertReloads("first next", "second next");
    }

    @Test
    void hostsThatRequestTheLockSimultaneouslyReportItsHolder() {
        List<String> messages = new CopyOnWriteArrayList<>();
        List<RolloutLock> locks = Stream.of("a", "b", "c", "d")
                .map(host -> new RolloutLock(
                        server.client, "web", host, RolloutLock.YEAR, () -> {}, reporter(messages::add)))
                .toList();
        try {
            locks.stream()
                    .map(lock -> CompletableFuture.runAsync(
                            () -> assertThatNoException()
                                    .isThrownBy(() -> lock.poll(new FileSet("p/", 1, new TreeMap<>()))),
                            task -> new Thread(task).start()))
                    .toList()
                    .forEach(CompletableFuture::join);
            assertThat(messages).hasSize(3).allMatch(message -> message.startsWith("waiting for the lock web"));
        } finally {
            locks.forEach(RolloutLock::close);
        }
        eventually(() -> assertThat(server.client.locks("")).isEmpty());
    }

    @Test
    void badChangesStopAtTheFirstHostUntilARollback() throws IOException {
        Run first = failOnFirstHost();
        long fence = server.client.lock("web").holder().orElseThrow().fence();
        Run second = pull("second", "--watch").prints("waiting for the lock web");
        server.put("p/a", "bad again");
        eventually(() -> assertThat(first.err()).containsSubsequence("exit code 1", "exit code 1"));
        assertThat(server.client.lock("web").holder().orElseThrow().fence()).isEqualTo(fence);
        server.put("p/a", "good");
        first.prints("switched");
        second.prints("up to date");
        assertReloads("first bad", "first bad again", "first good");
    }

    @Test
    void badChangeStaysHeldBackWhileTheFirstHostRestarts() throws IOException {
        failOnFirstHost().stop();
        assertThat(pull("second").exits(3).err()).contains("held back", "first");
        pull("first").exits(7);
        pull("second").exits(3);
        server.put("p/a", "fixed");
        pull("second").exits(0); // The absent host does not block the fix.
        assertThat(server.client.locks("web/")).hasSize(1); // A host releases only its own trials.
        pull("first").exits(0);
        assertReloads("first bad", "first bad", "second fixed", "first fixed");
    }

    @Test
    void writingTheSameContentAgainIsANewChange() {
        failOnFirstHost().stop();
        server.put("p/a", "bad");
        pull("second").exits(7);
    }

    @Test
    void operatorCanOverrideATrial() throws IOException {
        failOnFirstHost().stop();
        server.follow(pull("second").exits(3), "lease").exits(0);
        pull("second").exits(7);
    }

    @Test
    void stoppedPullBeginsNoSwitch() throws Exception {
        server.put("p/a", "next");
        Semaphore lockEvents = new Semaphore(0);
        try (BalsaClient client = server.node.client().build();
                TargetDirectory target = TargetDirectory.open(directory.resolve("first"), Duration.ZERO);
                Puller puller = new Puller(
                        new PrefixSource(client, new FilePrefix("p/"), () -> {}, reporter(message -> {})),
                        target,
                        new Hooks(),
                        new RolloutLock(
                                client, "web", "first", RolloutLock.YEAR, lockEvents::release, reporter(message -> {})),
                        reporter(message -> {}))) {
            assertThat(puller.step()).isNull();
            lockEvents.acquire();
            puller.stop();
            assertThat(puller.step()).isNull();
        }
        assertThat(directory.resolve("first/a")).hasContent("good");
    }

    @Test
    void hostWithoutFilesDoesNotWait() {
        try (Held held = server.client.lock("web").acquire(LocalNode.WAIT_MAX)) {
            pull("new").exits(0);
            assertThat(held.isAlive()).isTrue();
        }
        assertThat(directory.resolve("new/a")).hasContent("good");
    }

    @Test
    void badChangeStaysHeldBackAfterTheLockIsLost() throws IOException {
        Run first = failOnFirstHost();
        Run second = pull("second", "--watch").prints("waiting");
        server.client.endLease(server.client.lock("web").holder().orElseThrow().fence());
        second.prints("held back");
        first.prints("lost the lock");
        eventually(() -> assertThat(
                        server.client.lock("web").holder().orElseThrow().value())
                .endsWith("first"));
        server.put("p/a", "fixed");
        second.prints("switched");
        assertReloads("first bad", "first fixed", "second fixed");
    }

    /** Starts a proxy that, once {@code stalled} is set, delivers nothing more to the watches that are already open. */
    private HttpProxy stallingProxy(AtomicBoolean stalled) throws IOException {
        return new HttpProxy((request, client) -> {
            boolean isEarlierWatch = request.path().startsWith("/v1/watch") && !stalled.get();
            client.relay(client.send(server.node.httpPort, request), () -> {
                if (isEarlierWatch && stalled.get()) {
                    Thread.sleep(Long.MAX_VALUE); // Closing the proxy interrupts this.
                }
            });
        });
    }

    @Test
    void hostWithALaggingWatchSkipsAReplacedChange() throws Exception {
        server.put("p/a", "bad");
        Semaphore lockEvents = new Semaphore(0);
        AtomicBoolean stalled = new AtomicBoolean();
        try (HttpProxy proxy = stallingProxy(stalled);
                BalsaClient lagging = server.node
                        .client()
                        .endpoints(proxy.url())
                        .discovery(false)
                        .build();
                TargetDirectory target = TargetDirectory.open(directory.resolve("second"), Duration.ZERO);
                Puller puller = new Puller(
                        new PrefixSource(lagging, new FilePrefix("p/"), () -> {}, reporter(message -> {})),
                        target,
                        new Hooks(),
                        new RolloutLock(
                                server.client,
                                "web",
                                "second",
                                RolloutLock.YEAR,
                                lockEvents::release,
                                reporter(message -> {})),
                        reporter(message -> {}))) {
            assertThat(puller.step()).isNull();
            stalled.set(true);
            server.put("p/a", "fixed");
            lockEvents.acquire();
            assertThat(puller.step()).isNotNull();
        }
        assertThat(directory.resolve("second/a")).hasContent("fixed");
    }

    @Test
    void waitForTheLockCanBeLimited() {
        long revision = server.put("p/a", "next");
        try (Held held = server.client.lock("web").acquire(LocalNode.WAIT_MAX)) {
            assertThat(pull("first", "--lock-timeout", "100ms").exits(3).err())
                    .contains(
                            "restart its pull", "--to " + (revision - 1), "revision " + revision + " was not applied");
            assertThat(held.isAlive()).isTrue();
        }
        assertThat(directory.resolve("first/a")).hasContent("good");
    }

    @Test
    void waitingAndHeldBackHostsHaveOnlyTheirCurrentFiles() throws IOException {
        Run first = failOnFirstHost();
        Run second = pull("second", "--watch", "--check", "true").prints("waiting for the lock");
        assertThat(Walk.contents(directory.resolve("second"))).isEqualTo(Map.of("a", "good"));
        first.stop();
        second.prints("held back");
        assertThat(Walk.contents(directory.resolve("second"))).isEqualTo(Map.of("a", "good"));
    }

    @Test
    void switchThatFailsLocallyHoldsNothingBack() throws IOException {
        server.put("p/a", "next", "p/b", "new");
        pull("first", "--check", "touch " + directory.resolve("first/b"))
                .exits(4)
                .prints("did not create");
        assertThat(Walk.contents(directory.resolve("first"))).isEqualTo(Map.of("a", "good", "b", ""));
        pull("second").exits(0);
        assertReloads("second next");
    }
}
