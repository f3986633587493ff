package io.balsa.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Accepts TCP connections at once, but passes each to a local server only after a delay, like a server that is busy. */
final class DelayingRelay implements AutoCloseable {
    private final ServerSocket listening = new ServerSocket(0, 128, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    DelayingRelay(String serverUrl, Duration delay) throws IOException {
        int serverPort = URI.create(serverUrl).getPort();
        start(() -> {
            while (true) {
                Socket client = listening.accept();
                start(() -> relay(client, serverPort, delay));
            }
        });
    }

    private long relay(Socket client, int serverPort, Duration delay) throws IOException, InterruptedException {
        try (client) {
            Thread.sleep(delay);
            try (Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
                start(() -> server.getInputStream().transferTo(client.getOutputStream()));
                return client.getInputStream().transferTo(server.getOutputStream());
            }
        }
    }

    private void start(Callable<Long> task) {
        var _ = threads.submit(task);
    }

    int port() {
        return listening.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        listening.close();
        threads.shutdownNow();
    }
}
