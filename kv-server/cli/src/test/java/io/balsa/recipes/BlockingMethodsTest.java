package io.balsa.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.CachedPrefix;
import io.balsa.client.CallInfo;
import io.balsa.client.CallObserver;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ClientObserver;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.process.TcpProxy;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Disturbs every public blocking method of the client while a proxy holds back the server's response, and checks that
 * nothing remains on the server. {@link RecipeContractTest} covers the later steps of each recipe.
 */
@Tag("slow")
@Timeout(300)
final class BlockingMethodsTest {
    /** The results of an undisturbed call. The user may not administer the cluster, and most samples do not exist. */
    private static final String ANSWERED = "ok|forbidden|precondition_failed|history_off|[a-z]+_not_found|bad_request";

    private static final AtomicInteger NAMES = new AtomicInteger();

    private static RecipeServer server;
    private static BalsaClient peer;
    private static BalsaClient leaseOwner;
    private static String token;
    private static long lease;

    private final CallCount calls = new CallCount();
    private final Semaphore blocker = new Semaphore(0);

    enum Disturbance {
        INTERRUPT,
        /** The caller is a worker of a pool that cannot replace a blocked thread. */
        FULL_POOL,
        /** The caller is a worker of the common pool. JDK 17 would run its queued tasks only with three processors. */
        QUEUED_TASKS,
        BUSY_EXECUTOR,
        BLOCKING_EXECUTOR,
        REJECTING_EXECUTOR,
        DIRECT_EXECUTOR,
        CLOSE
    }

    @AfterEach
    void unblock() {
        blocker.release();
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = new RecipeServer(directory);
        peer = server.operator();
        peer.access().putRole(Role.named("app").with("", Right.READ, Right.WRITE, Right.WATCH, Right.LOCK));
        peer.access().putUser("app", List.of("app"));
        token = peer.access().newToken("app").secret();
        peer.put("sample", "");
        leaseOwner = server.client().token(token).build();
        lease = leaseOwner.lease(Caller.LONG_TTL).id();
    }

    @AfterAll
    static void stop() {
        leaseOwner.close();
        peer.close();
        server.close();
    }

    static Stream<Arguments> table() throws Exception {
        List<Method> methods = BlockingMethods.all();
        assertThat(methods).hasSizeGreaterThan(100);
        return methods.stream()
                .flatMap(method -> Stream.of(Disturbance.values())
                        .map(disturbance ->
                                Arguments.of(Named.of(BlockingMethods.nameOf(method), method), disturbance)));
    }

    @ParameterizedTest
    @MethodSource("table")
    void disturbedCallLeavesNothingBehind(Method method, Disturbance disturbance) throws Exception {
        String name = "name" + NAMES.incrementAndGet();
        ExecutorService thread = disturbance == Disturbance.FULL_POOL
                ? new ForkJoinPool(
                        1,
                        ForkJoinPool.defaultForkJoinWorkerThreadFactory,
                        null,
                        false,
                        1,
                        1,
                        1,
                        null,
                        1,
                        TimeUnit.MINUTES)
                : Executors.newSingleThreadExecutor();
        Set<Long> leasesBefore = leases();
        try (TcpProxy proxy = new TcpProxy(0, server.port);
                BalsaClient client = client(proxy, disturbance)) {
            if (disturbance.name().matches("(BLOCKING|REJECTING|DIRECT)_EXECUTOR")) {
                blockADelivery(client, proxy, disturbance);
            }
            BlockingMethods methods = new BlockingMethods(client, peer, url(proxy), name, lease);
            Callable<String> call = methods.prepare(method);
            proxy.cut(TcpProxy.Direction.BACK);
            Running running = disturbance == Disturbance.QUEUED_TASKS
                    ? Running.untilItWaits(ForkJoinPool.commonPool(), () -> withQueuedTasks(call))
                    : Running.untilItWaits(thread, call);
            boolean sendsRequest = !BlockingMethods.nameOf(method).matches(".*close|CachedPrefix.await");
            soon().until(() ->
                    !sendsRequest || proxy.heldBack() > 0 || running.result().isDone());
            Future<?> closed = CompletableFuture.completedFuture(true);
            if (disturbance == Disturbance.INTERRUPT) {
                running.thread().interrupt();
                running.result().get();
            } else if (disturbance == Disturbance.CLOSE) {
                closed = CompletableFuture.runAsync(client::close, task -> new Thread(task).start());
                running.result().get();
            }
            proxy.heal();
            if (method.getDeclaringClass() == CachedPrefix.class) {
                peer.put(name, "the awaited revision");
            }

            assertThat(running.result().get()).matches(expected(BlockingMethods.nameOf(method), disturbance));
            closed.get();
            methods.closeReceivers();
            assertNothingRemains(name, leasesBefore);
        } finally {
            thread.shutdownNow();
        }
    }

    private static String expected(String method, Disturbance disturbance) {
        if (method.endsWith(".close")) {
            return Caller.OK;
        }
        boolean isWatch = method.endsWith(".watch");
        boolean isCache = method.equals("CachedPrefix.await");
        return switch (disturbance) {
            case INTERRUPT -> "interrupted|InterruptedException";
            case CLOSE -> isWatch || isCache ? "ok|closed" : "closed";
            case FULL_POOL ->
                isCache || method.matches("(Semaphore(?!.holders)|Barrier|DistributedReadWriteLock).*")
                        ? Caller.OK
                        : expected(method, Disturbance.QUEUED_TASKS);
            case QUEUED_TASKS, BUSY_EXECUTOR, BLOCKING_EXECUTOR, REJECTING_EXECUTOR, DIRECT_EXECUTOR ->
                method.endsWith(".requestStepDown") ? ANSWERED + "|fence_lost" : ANSWERED;
        };
    }

    private record Running(Thread thread, Future<String> result) {
        static Running untilItWaits(ExecutorService executor, Callable<String> call) throws Exception {
            CompletableFuture<Thread> started = new CompletableFuture<>();
            FutureTask<String> result = new FutureTask<>(call);
            executor.execute(() -> {
                started.complete(Thread.currentThread());
                result.run();
            });
            Thread thread = started.get();
            soon().until(() -> result.isDone() || thread.getState().name().endsWith("WAITING"));
            return new Running(thread, result);
        }
    }

    private BalsaClient client(TcpProxy proxy, Disturbance disturbance) {
        ClientBuilder builder = server.client()
                .endpoints(url(proxy))
                .discovery(false)
                .token(token)
                .observer(calls);
        Executor executor = switch (disturbance) {
            case BUSY_EXECUTOR -> neverRun -> {};
            case BLOCKING_EXECUTOR -> neverRun -> blocker.acquireUninterruptibly();
            case REJECTING_EXECUTOR ->
                neverRun -> {
                    throw new RejectedExecutionException();
                };
            case DIRECT_EXECUTOR -> Runnable::run;
            default -> null;
        };
        // The long deadline keeps the client from delivering a result itself that the executor has not run.
        return (executor == null ? builder : builder.deadline(Caller.LONG_TTL).callbackExecutor(executor)).build();
    }

    /** Blocks the thread that delivers a result, in the executor or in a callback. */
    private void blockADelivery(BalsaClient client, TcpProxy proxy, Disturbance disturbance) {
        proxy.cut(TcpProxy.Direction.BACK);
        CompletableFuture<?> call = client.getAsync("sample");
        if (disturbance != Disturbance.BLOCKING_EXECUTOR) {
            var _ = call.thenRun(blocker::acquireUninterruptibly);
        }
        proxy.heal();
        soon().until(blocker::hasQueuedThreads);
    }

    private static String withQueuedTasks(Callable<String> call) throws Exception {
        Thread caller = Thread.currentThread();
        AtomicBoolean nested = new AtomicBoolean();
        CountDownLatch returned = new CountDownLatch(1);
        // Each other worker can steal only one task, so some remain in the caller's queue.
        for (int i = 0; i < ForkJoinPool.getCommonPoolParallelism() + 8; i++) {
            var _ = CompletableFuture.runAsync(
                    new FutureTask<>(() -> Thread.currentThread().equals(caller)
                            ? nested.getAndSet(true)
                            : returned.await(1, TimeUnit.HOURS)));
        }
        try {
            String result = call.call();
            return nested.get() ? "ran another task" : result;
        } finally {
            returned.countDown();
        }
    }

    private static String url(TcpProxy proxy) {
        return "http://127.0.0.1:" + proxy.port();
    }

    private void assertNothingRemains(String name, Set<Long> leasesBefore) {
        // An open barrier keeps one key and its lease by design.
        peer.get("barriers/" + name + "/open").ifPresent(open -> peer.endLease(open.lease()));
        soon().untilAsserted(() -> {
            assertThat(calls.running)
                    .as("requests that could still create something")
                    .hasValue(0);
            assertThat(leases())
                    .as("leases, including locks, permits and queue entries")
                    .isEqualTo(leasesBefore);
            assertThat(server.waiters()).as("watches and lock waits").isZero();
        });
    }

    private static Set<Long> leases() {
        return peer.listLeases(null).items().stream()
                .map(item -> item.lease().id())
                .collect(Collectors.toSet());
    }

    private static ConditionFactory soon() {
        return await().atMost(RecipeServer.LONG)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2));
    }

    private static final class CallCount implements ClientObserver, CallObserver {
        final AtomicInteger running = new AtomicInteger();

        @Override
        public CallObserver called(CallInfo call) {
            running.incrementAndGet();
            return this;
        }

        @Override
        public void ended(@Nullable RuntimeException failure) {
            running.decrementAndGet();
        }
    }
}
