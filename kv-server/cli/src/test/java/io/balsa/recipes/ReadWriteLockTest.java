package io.balsa.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallInfo;
import io.balsa.client.CallObserver;
import io.balsa.client.CallOption;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ClientObserver;
import io.balsa.client.DistributedReadWriteLock;
import io.balsa.client.FenceLostException;
import io.balsa.client.ForbiddenException;
import io.balsa.client.Held;
import io.balsa.client.ListQuery;
import io.balsa.client.Permit;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.process.TcpProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a read-write lock guarantees beyond {@link RecipeContractTest}. */
@Timeout(300)
final class ReadWriteLockTest {
    private static final Duration LONG = RecipeServer.LONG;
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static RecipeServer server;
    private static BalsaClient client;

    private final String name = "lock" + NAMES.incrementAndGet();
    private final String path = "rwlocks/" + name;
    private final DistributedReadWriteLock lock = lockOf(client);

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = new RecipeServer(directory);
        client = server.operator();
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
    }

    @AfterEach
    void nothingRemains() {
        RecipeServer.eventually(() -> server.leases() == 0 && server.waiters() == 0);
    }

    @Test
    void readersDoNotExcludeEachOtherEvenWithoutWaiting() {
        List<CompletableFuture<Permit>> started = IntStream.range(0, 8)
                .mapToObj(i -> RecipeServer.inThread(() -> lock.acquireRead(Duration.ZERO)))
                .toList();
        List<Permit> readers = started.stream().map(CompletableFuture::join).toList();
        for (Permit reader : readers) {
            assertThatThrownBy(() -> lock.acquireWrite(Duration.ZERO)).hasMessageContaining("readers hold it");
            reader.close();
        }
        lock.acquireWrite(Duration.ZERO).close();
        lock.acquireRead(Duration.ZERO).close();
    }

    @Test
    void callersAcquireInTheOrderOfTheirArrivalAndWritersAreFenced() {
        Permit first = lock.acquireRead(LONG);
        awaitQueue(0);
        CompletableFuture<Held> second = RecipeServer.inThread(() -> lock.acquireWrite(LONG));
        awaitQueue(1);
        CompletableFuture<Permit> third = RecipeServer.inThread(() -> lock.acquireRead(LONG));
        awaitQueue(2);
        CompletableFuture<Held> fourth = RecipeServer.inThread(() -> lock.acquireWrite(LONG));
        awaitQueue(3);
        assertThatThrownBy(() -> lock.acquireRead(Duration.ZERO)).hasMessageContaining("a writer");
        assertThat(second).isNotDone();

        first.close();
        Held writer = second.join();
        CallOption fence = CallOption.fence(writer.name(), writer.fence());
        client.put(name, "in time", fence);
        assertThat(third).isNotDone();

        writer.close();
        Permit reader = third.join();
        assertThatThrownBy(() -> client.put(name, "late", fence)).isInstanceOf(FenceLostException.class);
        assertThat(fourth).isNotDone();

        reader.close();
        try (Held last = fourth.join()) {
            assertThat(last.fence()).isGreaterThan(writer.fence());
        }
    }

    @Test
    void readerThatLosesItsTurnJustBeforeRegisteringWaitsForTheNextWriter() {
        CompletableFuture<Held> writer = new CompletableFuture<>();
        Held earlier = lock.acquireWrite(LONG);
        try (BalsaClient paused = beforeAttempt(2, () -> {
                    revokeHead();
                    writer.complete(lock.acquireWrite(LONG));
                })
                .build()) {
            CompletableFuture<Permit> reader =
                    RecipeServer.inThread(() -> lockOf(paused).acquireRead(LONG));
            awaitQueue(2);
            earlier.close();
            Held held = writer.join();
            RecipeServer.eventually(() -> reader.isDone() || queueLength() == 2);
            assertThat(readerKeys()).isZero();
            held.close();
            reader.join().close();
        }
    }

    @Test
    void readersProceedPastAnEarlierReaderThatHasStalledInTheQueue() {
        Held writer = lock.acquireWrite(LONG);
        CompletableFuture<Held> stalled = client.lock(path).value("reader").acquireAsync(LONG);
        awaitQueue(2);
        writer.close();
        try (Held head = stalled.join()) {
            lock.acquireRead(Duration.ZERO).close();
            assertThat(head.isAlive()).isTrue();
        }
    }

    @Test
    void writerWhoseLeaseIsRevokedWhileItWaitsForReadersQueuesAgain() {
        Permit reader = lock.acquireRead(LONG);
        awaitQueue(0);
        CompletableFuture<Held> writer = RecipeServer.inThread(() -> lock.acquireWrite(LONG));
        RecipeServer.eventually(() -> server.waiters() == 1);
        long revoked = revokeHead();
        reader.close();
        try (Held held = writer.join()) {
            assertThat(held.fence()).isGreaterThan(revoked);
        }
    }

    @Test
    @Tag("slow")
    void registrationWithAnUnknownOutcomeIsRemoved() throws IOException {
        try (TcpProxy proxy = new TcpProxy(0, server.port);
                BalsaClient deaf = beforeAttempt(1, () -> proxy.cut(TcpProxy.Direction.BACK))
                        .endpoints("http://127.0.0.1:" + proxy.port())
                        .discovery(false)
                        .deadline(Duration.ofSeconds(5))
                        .build()) {
            CompletableFuture<Permit> reader =
                    RecipeServer.inThread(() -> lockOf(deaf).acquireRead(Duration.ZERO));
            RecipeServer.eventually(() -> readerKeys() == 1);
            assertThatThrownBy(reader::join).cause().hasFieldOrPropertyWithValue("code", "deadline");
            proxy.heal();
            lock.acquireWrite(LONG).close();
        }
    }

    @Test
    @Tag("slow")
    void writerFindsItsReaderBehindPagesOfANestedName() {
        List<Permit> nested = IntStream.range(0, 110)
                .mapToObj(i -> client.readWriteLock(name + "/0").acquireRead(LONG))
                .toList();
        lock.acquireWrite(Duration.ZERO).close();
        Permit reader = lock.acquireRead(LONG);
        assertThatThrownBy(() -> lock.acquireWrite(Duration.ZERO)).hasMessageContaining("readers hold it");
        assertThatThrownBy(() -> client.readWriteLock(name + "/0").acquireWrite(Duration.ZERO))
                .hasMessageContaining("readers hold it");
        reader.close();
        nested.forEach(Permit::close);
    }

    @Test
    void callerWithTooFewPermissionsFailsAndLeavesTheQueue() {
        client.access().putRole(Role.named(name).with(path, Right.LOCK, Right.READ));
        client.access().putUser(name, List.of(name));
        Permit reader = lock.acquireRead(LONG);
        try (reader;
                BalsaClient user = server.client()
                        .token(client.access().newToken(name).secret())
                        .build()) {
            assertThatThrownBy(() -> lockOf(user).acquireRead(LONG)).isInstanceOf(ForbiddenException.class);
            assertThatThrownBy(() -> lockOf(user).acquireWrite(LONG)).isInstanceOf(ForbiddenException.class);
            awaitQueue(0);
        }
    }

    private DistributedReadWriteLock lockOf(BalsaClient owner) {
        return owner.readWriteLock(name).ttl(Caller.LONG_TTL);
    }

    /** Builds a client that runs {@code fault} before a reader's attempt with this number to store its key. */
    private static ClientBuilder beforeAttempt(int number, Runnable fault) {
        AtomicInteger attempts = new AtomicInteger();
        return server.client().token(server.operatorToken).observer(new ClientObserver() {
            @Override
            public CallObserver called(CallInfo call) {
                if (call.kind().equals("permit") && attempts.incrementAndGet() == number) {
                    fault.run();
                }
                return new CallObserver() {};
            }
        });
    }

    private long revokeHead() {
        long lease = client.lock(path).holder().orElseThrow().fence();
        client.endLeaseAsync(lease).join();
        return lease;
    }

    private long readerKeys() {
        return client.count(ListQuery.prefix(path + "/")).keys();
    }

    private int queueLength() {
        return client.lock(path).info().map(info -> 1 + info.queue().size()).orElse(0);
    }

    private void awaitQueue(int length) {
        RecipeServer.eventually(() -> queueLength() == length);
    }
}
