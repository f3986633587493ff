package io.balsa;

import io.balsa.base.logging.LogQueue;
import io.balsa.server.Host;
import io.balsa.server.NativeHeap;
import io.balsa.server.ServerRunner;
import io.balsa.server.config.ServerConfig;
import io.balsa.server.options.ServerOptions;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;

/**
 * Runs a server inside another program. {@code balsa-embedded} loads this class in an isolated class loader and calls
 * it by reflection, so its methods use only types of the JDK. The server starts and stops on dedicated threads, which
 * keeps the caller's interrupts, thread locals and context class loader away from it.
 */
public final class InProcess implements AutoCloseable {
    private static final long READY_POLL_MILLIS = 10;

    private final ServerConfig config;
    private final ServerRunner runner;
    private final CompletableFuture<Boolean> started = new CompletableFuture<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private final CountDownLatch ending = new CountDownLatch(1);
    private CountDownLatch pause = new CountDownLatch(0);

    private InProcess(ServerConfig config, long memoryBytes) {
        this.config = config;
        this.runner = new ServerRunner(config, Host.embedded(memoryBytes));
    }

    /** Starts a server with the arguments of {@code balsa server}, and with the heap's size as its memory budget. */
    public static InProcess start(String... arguments) throws IOException {
        return start(parse(arguments), Runtime.getRuntime().maxMemory());
    }

    /**
     * Starts a server with the arguments of {@code balsa server}.
     *
     * @throws IllegalArgumentException if an argument is invalid
     */
    public static InProcess start(long memoryBytes, String... arguments) throws IOException {
        try {
            return start(parse(arguments), memoryBytes);
        } catch (CommandLine.ParameterException invalid) {
            throw new IllegalArgumentException(invalid.getMessage(), invalid);
        }
    }

    private static ServerConfig parse(String... arguments) {
        ServerOptions options = new ServerOptions();
        new CommandLine(options).parseArgs(arguments);
        return options.config();
    }

    private static InProcess start(ServerConfig config, long memoryBytes) throws IOException {
        InProcess server = new InProcess(config, memoryBytes);
        server.spawn("balsa-node", server::run);
        try {
            await(server.started);
            server.spawn("balsa-trim", () -> NativeHeap.trimDuringStartup(server.ending));
            return server;
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof IOException io) {
                throw io;
            }
            throw failed.getCause() instanceof RuntimeException unchecked ? unchecked : failed;
        }
    }

    /** Like {@code join}, which would throw in a full {@code ForkJoinPool} and leave the server running. */
    private static void await(CompletableFuture<?> future) {
        Semaphore done = new Semaphore(0);
        var _ = future.whenComplete((result, failure) -> done.release());
        done.acquireUninterruptibly();
        future.join();
    }

    private void spawn(String name, Runnable task) {
        Thread thread = new Thread(null, task, name + "-" + config.id(), 0, false);
        thread.setContextClassLoader(InProcess.class.getClassLoader()); // Inherited by the server's threads.
        thread.setDaemon(false);
        thread.start();
    }

    private void run() {
        Throwable failure;
        try {
            runner.start();
            LogQueue.SERVER.flush();
            started.complete(true);
            failure = runner.awaitEnd();
        } catch (Throwable thrown) {
            failure = thrown;
        }
        ending.countDown();
        LogQueue.SERVER.release();
        if (failure == null) {
            ended.complete(true);
        } else {
            started.completeExceptionally(failure);
            ended.completeExceptionally(failure);
        }
    }

    /** Returns the URL for a client in this process. */
    public String url() {
        return runner.server().localUrl();
    }

    /** Returns the token for a client in this process that has none of its own, or an empty string if it needs none. */
    public String token() {
        return runner.server().localToken();
    }

    /** Returns the advertised URL of the etcd port, or an empty string if it is off. */
    public String etcdUrl() {
        return runner.server().etcdUrl();
    }

    /** Returns whether {@code /readyz} would succeed. */
    public boolean isReady() {
        return ending.getCount() > 0 && runner.server().isReady();
    }

    /** Blocks until the server is ready, or returns false if it stops first. */
    public boolean awaitReady() throws InterruptedException {
        do {
            if (isReady()) {
                return true;
            }
        } while (!ending.await(READY_POLL_MILLIS, TimeUnit.MILLISECONDS));
        return false;
    }

    /** Returns a future that completes when the server has closed, exceptionally after a fatal error. */
    public CompletableFuture<Boolean> ended() {
        return ended;
    }

    /** Simulates {@code kill -9}: stops without transferring leadership, and writes and sends nothing more. */
    public void kill() {
        stop(() -> {
            runner.server().crash();
            resume();
            runner.abandon();
        });
    }

    /** Simulates SIGSTOP: blocks the event loops until {@link #resume}, while the sockets stay open. */
    public synchronized void pause() {
        if (pause.getCount() > 0 || ended.isDone()) {
            return;
        }
        CountDownLatch end = new CountDownLatch(1);
        pause = end;
        runner.server().eventLoops().forEach(loop -> loop.execute(() -> awaitQuietly(end)));
    }

    private static void awaitQuietly(CountDownLatch end) {
        try {
            end.await();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    public synchronized void resume() {
        pause.countDown();
    }

    /** Shuts the server down gracefully, as SIGTERM does. */
    @Override
    public void close() {
        resume();
        stop(runner::stop);
    }

    private void stop(Runnable how) {
        if (!ended.isDone()) {
            spawn("balsa-stop", how);
            await(ended.exceptionally(failure -> false));
        }
    }
}
