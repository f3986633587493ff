package io.balsa.tools.limits;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Many connections that each send one request at the same moment. One thread drives them, to leave the processors to the servers. */
final class Crowd {
    /** How clients read during the first seconds. Afterwards all read as fast as they can, so that every response is checked. */
    enum Pace {
        FAST,
        SLOW,
        STALLED
    }

    private static final Duration PACED = Duration.ofSeconds(3);
    private static final Duration TRIGGER_AFTER = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int SLOW_READ_BYTES = 8 << 10;
    private static final Pattern CODE = Pattern.compile("\"code\":\"(\\w+)\"");
    private static final Pattern ETCD_ERROR = Pattern.compile("\"message\":\"((?:etcdserver|balsa): [^\"]*)\"");
    private static final int ENDING_CHARS = 500;
    private static final Pattern LENGTH = Pattern.compile("(?i)content-length: (\\d+)");

    private final Case request;
    private final Map<String, ByteBuffer> bodies = new HashMap<>();
    private final ByteBuffer scratch = ByteBuffer.allocateDirect(256 << 10);
    private final Map<String, Integer> outcomes = new TreeMap<>();
    private final boolean isUntimed;
    private int open;
    private long deadlineNanos;

    private Crowd(Case request, boolean isUntimed) {
        this.request = request;
        this.isUntimed = isUntimed;
    }

    private ByteBuffer encode(String body) {
        byte[] bytes =
                body.getBytes(request.binaryType().isEmpty() ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1);
        return ByteBuffer.allocateDirect(bytes.length).put(bytes).flip();
    }

    /**
     * Returns how often each outcome occurred, such as {@code 200} or {@code 429 busy}.
     *
     * @param isUntimed whether the timeout limits the time between two responses, instead of that of all responses
     */
    static Map<String, Integer> send(
            Case request, int clients, Pace pace, int port, boolean isUntimed, Runnable trigger) throws IOException {
        Crowd crowd = new Crowd(request, isUntimed);
        try (Selector selector = Selector.open()) {
            List<Connection> connections = new ArrayList<>();
            for (int client = 0; client < clients; client++) {
                connections.add(crowd.new Connection(selector, port, client));
            }
            crowd.drive(selector, pace, trigger);
            connections.forEach(connection -> connection.end("no response in time"));
        }
        return crowd.outcomes;
    }

    private void drive(Selector selector, Pace pace, Runnable trigger) throws IOException {
        long start = System.nanoTime();
        long triggerAt = start + TRIGGER_AFTER.toNanos();
        CompletableFuture<Void> triggered = CompletableFuture.completedFuture(null);
        deadlineNanos = start + TIMEOUT.toNanos();
        while (open > 0 && System.nanoTime() - deadlineNanos < 0) {
            if (System.nanoTime() - triggerAt > 0 && triggered.isDone()) {
                triggered = CompletableFuture.runAsync(trigger);
                triggerAt += 2 * PACED.toNanos(); // Repeat it for watches that started late.
            }
            boolean paced = pace != Pace.FAST && System.nanoTime() - start < PACED.toNanos();
            int readBytes = !paced ? scratch.capacity() : pace == Pace.SLOW ? SLOW_READ_BYTES : 0;
            selector.select(key -> ((Connection) key.attachment()).proceed(readBytes), 50);
            if (paced) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }
        }
        triggered.join();
    }

    private final class Connection {
        private final SocketChannel socket = SocketChannel.open();
        private final SelectionKey key;
        private final ByteBuffer[] unsent;
        private final StringBuilder beginning = new StringBuilder();
        private final StringBuilder ending = new StringBuilder();
        private long received;

        Connection(Selector selector, int port, int client) throws IOException {
            // A small window keeps responses in the server's memory, as a real network does.
            socket.setOption(StandardSocketOptions.SO_RCVBUF, 32 << 10);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            key = socket.configureBlocking(false)
                    .register(selector, SelectionKey.OP_READ | SelectionKey.OP_WRITE, this);
            ByteBuffer body = bodies.computeIfAbsent(request.body().apply(client), Crowd.this::encode);
            String head = request.method() + " " + request.target().apply(client)
                    + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: " + body.remaining()
                    + (request.binaryType().isEmpty() ? "" : "\r\nContent-Type: " + request.binaryType())
                    + "\r\n\r\n";
            unsent = new ByteBuffer[] {StandardCharsets.UTF_8.encode(head), body.duplicate()};
            open++;
        }

        void proceed(int readBytes) {
            if (key.isWritable() && !write()) {
                key.interestOps(SelectionKey.OP_READ);
            }
            if (key.isReadable() && readBytes > 0 && !read(readBytes)) {
                end(outcome());
            }
        }

        /** Returns whether there is more to write. */
        private boolean write() {
            try {
                socket.write(unsent);
                return unsent[0].hasRemaining() || unsent[1].hasRemaining();
            } catch (IOException rejectedEarly) {
                return false;
            }
        }

        /** Returns whether there is more to read. */
        private boolean read(int bytes) {
            try {
                if (socket.read(scratch.clear().limit(bytes)) < 0) {
                    return false;
                }
            } catch (IOException reset) {
                return false;
            }
            received += scratch.flip().remaining();
            while (scratch.hasRemaining() && beginning.length() < 2_000) {
                beginning.append((char) scratch.get());
            }
            for (int at = Math.max(0, scratch.limit() - ENDING_CHARS); at < scratch.limit(); at++) {
                ending.append((char) scratch.get(at));
            }
            ending.delete(0, Math.max(0, ending.length() - ENDING_CHARS));
            return request.kind() != Case.Kind.STREAM || received < Cases.VALUE_BYTES;
        }

        private String outcome() {
            int headEnd = beginning.indexOf("\r\n\r\n");
            if (headEnd < 0) {
                return "disconnected";
            }
            String status = beginning.substring(9, 12);
            Matcher etcdError = ETCD_ERROR.matcher(ending); // A stream reports errors after status 200.
            if (etcdError.find()) {
                return status + " " + etcdError.group(1);
            }
            if (request.kind() == Case.Kind.FINITE_STREAM) {
                return ending.toString().endsWith("\r\n0\r\n\r\n") ? status : status + " disconnected";
            }
            Matcher length = LENGTH.matcher(beginning);
            if (received < (length.find() ? headEnd + 4 + Long.parseLong(length.group(1)) : Cases.VALUE_BYTES)) {
                return status + " disconnected";
            }
            Matcher code = CODE.matcher(beginning);
            return !status.startsWith("2") && code.find() ? status + " " + code.group(1) : status;
        }

        void end(String outcome) {
            if (!socket.isOpen()) {
                return;
            }
            open--;
            if (isUntimed) {
                deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
            }
            outcomes.merge(outcome, 1, Integer::sum);
            try {
                socket.close();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }
}
