package io.balsa.process;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;

/**
 * A TCP proxy that simulates partitions and latency. Like TCP over a network that drops packets, a cut direction loses
 * no data and reports no error: bytes, new connections and closes are delayed until it is healed. Thread-safe.
 */
public final class TcpProxy implements Closeable {
    /** The direction of traffic; {@code FORWARD} is from the connecting side to the target. */
    public enum Direction {
        FORWARD,
        BACK
    }

    private static final int CHUNK_BYTES = 64 << 10;

    private final IntSupplier targetPort;
    private final ServerSocket listening;
    private final Set<Direction> cut = EnumSet.noneOf(Direction.class);
    private final Set<Socket> open = new HashSet<>();
    private volatile long latencyNanos;
    private long delayMillis;
    private long heldBack;
    private long delayed;
    private boolean closed;

    public TcpProxy(int port, int targetPort) throws IOException {
        this(port, () -> targetPort);
    }

    /** A load balancer, which picks the target for each connection. */
    TcpProxy(int port, IntSupplier targetPort) throws IOException {
        this.targetPort = targetPort;
        listening = new ServerSocket();
        listening.setReuseAddress(true);
        listening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 64);
        daemon("accept", this::accept).start();
    }

    public int port() {
        return listening.getLocalPort();
    }

    public synchronized void cut(Direction direction) {
        cut.add(direction);
    }

    /** Unblocks both directions, delivering the delayed data first. */
    public synchronized void heal() {
        cut.clear();
        notifyAll();
    }

    /** Returns how often a cut has blocked traffic, so that a test can verify that the cut had an effect. */
    public synchronized long heldBack() {
        return heldBack;
    }

    /** Returns the number of chunks that {@link #delay} has delayed. */
    public synchronized long delayed() {
        return delayed;
    }

    /** Delivers all further data this much later in each direction, without limiting the amount in transit. */
    public void latency(Duration oneWay) {
        latencyNanos = oneWay.toNanos();
    }

    /** Delays each further chunk of up to 64 KiB by this time before reading the next, which limits the bandwidth. */
    public synchronized void delay(long millis) {
        delayMillis = millis;
    }

    /** Closes all current connections, but keeps accepting new ones. */
    synchronized void closeConnections() {
        for (Socket socket : open) {
            closeQuietly(socket);
        }
        open.clear();
    }

    @Override
    public void close() {
        closeQuietly(listening);
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        closeConnections();
    }

    private Thread daemon(String name, Runnable task) {
        Thread thread = new Thread(task, "proxy-" + name + "-" + port());
        thread.setDaemon(true);
        return thread;
    }

    private void accept() {
        while (true) {
            try {
                Socket client = listening.accept();
                remember(client);
                awaitOpen(Direction.FORWARD);
                connect(client);
            } catch (IOException ended) {
                return;
            }
        }
    }

    private void connect(Socket client) {
        Socket target = new Socket();
        remember(target);
        try {
            target.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort.getAsInt()), 1000);
            client.setTcpNoDelay(true);
            target.setTcpNoDelay(true);
            daemon("forward", () -> pump(client, target, Direction.FORWARD)).start();
            daemon("back", () -> pump(target, client, Direction.BACK)).start();
        } catch (IOException refused) {
            forget(client);
            forget(target);
        }
    }

    private void pump(Socket from, Socket to, Direction direction) {
        byte[] chunk = new byte[CHUNK_BYTES];
        ExecutorService deliveries = Executors.newSingleThreadExecutor(task -> daemon("latency", task));
        CompletableFuture<?> lastDelivery = CompletableFuture.completedFuture(null);
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
                awaitDelay(System.nanoTime());
                awaitOpen(direction);
                if (latencyNanos == 0) {
                    lastDelivery.join();
                    out.write(chunk, 0, count);
                } else {
                    long dueNanos = System.nanoTime() + latencyNanos;
                    byte[] data = Arrays.copyOf(chunk, count);
                    lastDelivery = CompletableFuture.runAsync(() -> deliver(data, to, dueNanos), deliveries);
                }
            }
        } catch (IOException broken) {
            // Treated as the end of the stream: both sockets are closed below.
        }
        lastDelivery.join();
        deliveries.shutdown();
        try {
            awaitOpen(direction);
        } catch (IOException proxyClosed) {
            // Close the sockets immediately.
        }
        forget(from);
        forget(to);
    }

    private void deliver(byte[] data, Socket to, long dueNanos) {
        while (dueNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(dueNanos - System.nanoTime());
        }
        try {
            to.getOutputStream().write(data);
        } catch (IOException broken) {
            forget(to); // The opposite direction then closes the other socket.
        }
    }

    private synchronized void awaitDelay(long sinceNanos) throws IOException {
        long left = delayMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos);
        delayed += left > 0 ? 1 : 0;
        while (left > 0 && !closed) {
            waitFor(left);
            left = delayMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos);
        }
    }

    private synchronized void awaitOpen(Direction direction) throws IOException {
        heldBack += cut.contains(direction) ? 1 : 0;
        while (cut.contains(direction) && !closed) {
            waitFor(0);
        }
        if (closed) {
            throw new IOException("the proxy is closed");
        }
    }

    @SuppressWarnings("WaitNotInLoop") // Both callers loop.
    private synchronized void waitFor(long millis) throws IOException {
        try {
            wait(millis);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException(interrupted);
        }
    }

    private synchronized void remember(Socket socket) {
        open.add(socket);
    }

    private void forget(Socket socket) {
        synchronized (this) {
            open.remove(socket);
        }
        closeQuietly(socket);
    }

    private static void closeQuietly(Closeable closeable) {
        try {
            closeable.close();
        } catch (IOException ignored) {
            // The socket is no longer used.
        }
    }
}
