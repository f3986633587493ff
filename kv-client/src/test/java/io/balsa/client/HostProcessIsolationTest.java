package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.client.FakeServer.Response;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client is a guest in somebody else's program: it keeps its threads apart, says nothing unasked and leaves when it is told to. */
@Timeout(60)
final class HostProcessIsolationTest {
    @Test
    void threadsHaveTheContextClassLoaderOfTheThreadThatBuiltTheClient() throws Exception {
        ClassLoader application = new ClassLoader() {};
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (FakeServer server = new FakeServer(new FakeLocks())) {
            FutureTask<BalsaClient> built = new FutureTask<>(() -> BalsaClient.connect(server.url()));
            Thread builder = new Thread(built);
            builder.setContextClassLoader(application);
            builder.start();
            try (BalsaClient client = built.get();
                    LeaderElection election = client.elect(
                            "job", "", HealthCheck.of(() -> true), held -> new CountDownLatch(1).await())) {
                Await.until(election::isLeader);
                election.leaderAsync().get();
                assertThat(Thread.getAllStackTraces().keySet())
                        .filteredOn(thread ->
                                !before.contains(thread) && thread.getName().startsWith("balsa-"))
                        .hasSizeGreaterThan(6)
                        .allMatch(thread -> application.equals(thread.getContextClassLoader()));
            }
        }
    }

    @Test
    void clientThreadsAreNamedDaemonThreads() throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        Set<Thread> ofTheClient = ConcurrentHashMap.newKeySet();
        try (FakeServer server = new FakeServer(request -> {
                    // The server's own threads exist by now.
                    Thread.getAllStackTraces().keySet().stream()
                            .filter(thread -> !before.contains(thread))
                            .forEach(ofTheClient::add);
                    return Response.written(57);
                });
                BalsaClient client = BalsaClient.connect(server.url().replace("127.0.0.1", "localhost"))) {
            client.put("k", "v");
            client.put("k", "v");
        }
        Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread))
                .forEach(ofTheClient::add);
        ofTheClient.removeIf(thread -> thread.getName().matches("fake-server.*|HTTP-Dispatcher|.*-timeout-task"));
        assertThat(ofTheClient).isNotEmpty().allSatisfy(thread -> {
            assertThat(thread.getName()).startsWith("balsa-client");
            assertThat(thread.isDaemon()).isTrue();
        });
    }

    /** Whoever calls is told, by an exception; nobody else wants to know. */
    @Test
    void connectionResetByTheServerLogsNothingAtInfoLevelOrAbove() throws Exception {
        List<String> logged = new CopyOnWriteArrayList<>();
        Handler listener = new Handler() {
            @Override
            public void publish(LogRecord event) {
                if (event.getLevel().intValue() >= Level.INFO.intValue()) {
                    logged.add(event.getLoggerName() + ": " + event.getMessage());
                }
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        Logger root = Logger.getLogger("");
        root.addHandler(listener);
        try (ServerSocket server = FakeServer.blackHole();
                BalsaClient client = BalsaClient.builder()
                        .endpoints(FakeServer.url(server))
                        .deadline(Duration.ofMinutes(1))
                        .writeSessions(false)
                        .build()) {
            server.setSoTimeout(60_000);
            CompletableFuture<PutResult> write = client.putAsync("k", "v");
            try (Socket connection = server.accept()) {
                assertThat(connection.getInputStream().read()).isPositive();
                reset(connection);
            }
            assertThatThrownBy(write::join).hasCauseInstanceOf(UnknownOutcomeException.class);
            CompletableFuture<PutResult> answered = client.putAsync("k", "v");
            Socket idle = server.accept();
            byte[] request = new byte[1_024];
            assertThat(idle.getInputStream().read(request)).isPositive();
            idle.getOutputStream()
                    .write("HTTP/1.1 500 X\r\nContent-Length: 0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThatThrownBy(answered::join).hasCauseInstanceOf(UnknownOutcomeException.class);
            reset(idle);
            // Once a call needs a new connection the end of the old one was seen.
            CompletableFuture<Socket> another = CompletableFuture.supplyAsync(() -> accept(server));
            while (!another.isDone()) {
                assertThatThrownBy(() -> client.put("k", "v", CallOption.deadline(Duration.ofMillis(100))))
                        .isInstanceOf(BalsaException.class);
            }
            another.get().close();
        } finally {
            root.removeHandler(listener);
        }
        assertThat(logged).isEmpty();
    }

    /** It is the timer's thread that tells of a deadline. */
    @Test
    void closingInACallbackDoesNotInterruptItsThread() throws Exception {
        try (ServerSocket hole = FakeServer.blackHole()) {
            BalsaClient client = BalsaClient.connect(FakeServer.url(hole));
            CompletableFuture<Boolean> interrupted = client.putAsync(
                            "k", "v", CallOption.deadline(Duration.ofMillis(200)))
                    .handle((value, failure) -> {
                        client.close();
                        return Thread.currentThread().isInterrupted();
                    });
            assertThat(interrupted.get(30, TimeUnit.SECONDS)).isFalse();
        }
    }

    @Test
    void exceptionsSurviveSerialization() throws Exception {
        try (FakeServer server =
                        new FakeServer(request -> Response.problem(412, "precondition_failed", "not_applied", false));
                ServerSocket hole = FakeServer.blackHole();
                BalsaClient client = BalsaClient.connect(server.url());
                BalsaClient lost = BalsaClient.connect(FakeServer.url(hole), FakeServer.refusedUrl())) {
            var refused =
                    catchThrowableOfType(PreconditionFailedException.class, () -> client.compareAndSet("k", "v", 3));
            var copy = (PreconditionFailedException) sent(refused);
            assertThat(copy).hasMessage(refused.getMessage());
            assertThat(copy.code()).isEqualTo(refused.code());
            assertThat(copy.modRevision()).isEqualTo(57);
            assertThat(copy.attempts()).isEqualTo(refused.attempts()).hasSize(1);
            var unreachable = catchThrowableOfType(
                    NotAppliedException.class, () -> lost.get("k", CallOption.deadline(Duration.ofMillis(400))));
            assertThat(((BalsaException) sent(unreachable)).attempts())
                    .isEqualTo(unreachable.attempts())
                    .isNotEmpty();
        }
    }

    private static Object sent(Object original) throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(original);
        }
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            return in.readObject();
        }
    }

    private static Socket accept(ServerSocket server) {
        try {
            return server.accept();
        } catch (IOException closed) {
            throw new UncheckedIOException(closed);
        }
    }

    /** With RST instead of FIN, as the kernel does for a killed process that had something left to read. */
    private static void reset(Socket connection) throws Exception {
        connection.setSoLinger(true, 0);
        connection.close();
    }

    @Test
    void clientCanBeClosedFromADirectCallback() throws Exception {
        try (FakeServer server = new FakeServer(request -> Response.written(57))) {
            BalsaClient client = BalsaClient.builder()
                    .endpoints(server.url())
                    .callbackExecutor(Runnable::run)
                    .build();
            CompletableFuture<Void> closed = client.putAsync("k", "v").thenRunAsync(client::close, Runnable::run);
            closed.get(30, TimeUnit.SECONDS);
            assertThatThrownBy(() -> client.put("k", "v")).hasMessageContaining("closed");
        }
    }

    @Test
    void electionsAndRegistrationsAdvanceWhileAllCarrierThreadsAreBusy() throws Exception {
        FakeLocks locks = new FakeLocks();
        int carriers = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class)
                .getParallelism();
        CountDownLatch busy = new CountDownLatch(carriers);
        AtomicBoolean hasEnded = new AtomicBoolean();
        try (FakeServer server = new FakeServer(request -> {
                    if (request.target().matches("/v1/leases(\\?.*)?")) {
                        return Response.json(201, "{\"lease\":1,\"ttlMillis\":3600000}");
                    }
                    return request.target().startsWith("/v1/kv") ? Response.written(57) : locks.respond(request);
                });
                BalsaClient client = BalsaClient.connect(server.url())) {
            for (int i = 0; i < carriers; i++) {
                Thread.startVirtualThread(() -> {
                    busy.countDown();
                    while (!hasEnded.get()) {
                        Thread.onSpinWait();
                    }
                });
            }
            busy.await();

            for (int i = 0; i < 20; i++) { // More than can have a platform thread at the same time.
                try (LeaderElection election = client.lock("job").elect(_ -> new CountDownLatch(1).await())) {
                    Await.until(election::isLeader);
                }
            }
            Registration registration = client.register("k", "up", Duration.ofHours(1));
            Await.until(registration::isConfirmed);
        } finally {
            hasEnded.set(true);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void blockingCallReturnsItsResultInAPoolThatCannotAddAThread(boolean isLock) throws Exception {
        FakeLocks locks = new FakeLocks();
        CompletableFuture<Thread> caller = new CompletableFuture<>();
        try (FakeServer server = new FakeServer(request -> {
                    Await.until(() -> caller.join().getState().name().endsWith("WAITING"));
                    return isLock ? locks.respond(request) : Response.written(101);
                });
                BalsaClient client = BalsaClient.builder()
                        .endpoints(server.url())
                        .deadline(Duration.ofMinutes(1))
                        .build();
                ForkJoinPool full = new ForkJoinPool(
                        1,
                        ForkJoinPool.defaultForkJoinWorkerThreadFactory,
                        null,
                        false,
                        1,
                        1,
                        1,
                        null,
                        1,
                        TimeUnit.MINUTES)) {
            FutureTask<Long> call = new FutureTask<>(() -> {
                caller.complete(Thread.currentThread());
                return isLock
                        ? client.lock("job").tryAcquire().orElseThrow().fence()
                        : client.put("k", "v").modRevision();
            });
            full.execute(call);

            assertThat(call.get()).isEqualTo(101);
        }
    }
}
