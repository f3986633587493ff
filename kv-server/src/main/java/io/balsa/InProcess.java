package io.balsa;

import io.balsa.launch.ServerCommand;
import io.balsa.server.Server;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine;

/**
 * Runs a server inside a test's process. What loads it is a class loader of its own, so all that is seen of it are
 * types of the JDK; its callers reach it by reflection.
 */
public final class InProcess implements AutoCloseable {
    private final Server server;
    private CountDownLatch pause = new CountDownLatch(0);

    private InProcess(Server server) {
        this.server = server;
    }

    /** Takes what {@code balsa server} takes. */
    public static InProcess start(String... arguments) throws IOException, InterruptedException {
        ServerCommand command = new ServerCommand();
        new CommandLine(command).parseArgs(arguments);
        return new InProcess(Server.start(command.config(), 0));
    }

    /** As kill -9 does: nothing is handed over, and nothing more is written. */
    public void kill() {
        resume();
        server.abandon();
    }

    /** As SIGSTOP does: its sockets stay open, and nothing comes out of them. */
    public synchronized void pause() {
        if (pause.getCount() > 0) {
            return;
        }
        CountDownLatch end = new CountDownLatch(1);
        pause = end;
        server.eventLoops().forEach(loop -> loop.execute(() -> awaitQuietly(end)));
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

    /** In good order, as on SIGTERM. */
    @Override
    public void close() {
        resume();
        server.close();
    }
}
