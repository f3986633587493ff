package io.balsa.testkit;

import io.balsa.client.internal.support.DaemonThreads;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/** An HTTP/1.1 reverse proxy whose handler decides what becomes of each request. Thread-safe. */
public final class HttpProxy implements AutoCloseable {
    /** Handles one request, and may block. If it throws, the client's connection is closed. */
    public interface Handler {
        void handle(Request request, Link client) throws IOException, InterruptedException;
    }

    /** Delays a part of a response. */
    public interface Pause {
        void await() throws InterruptedException;
    }

    /** A request, whose body has one character per byte. */
    public record Request(String method, String target, List<String> headers, String body) {
        public String header(String name) {
            return HttpProxy.header(headers, name);
        }

        public String path() {
            return target.replaceFirst("\\?.*", "");
        }

        public Request withPath(String path) {
            return new Request(method, path + target.substring(path().length()), headers, body);
        }
    }

    /** A server's response, whose body is still unread. */
    public record Response(List<String> head, InputStream body) implements AutoCloseable {
        public int status() {
            return Integer.parseInt(head.get(0).split(" ", -1)[1]);
        }

        public String header(String name) {
            return HttpProxy.header(head, name);
        }

        @Override
        public void close() throws IOException {
            body.close();
        }
    }

    private final ServerSocket listener = new ServerSocket();
    private final Supplier<Handler> handlers;
    private final CompletableFuture<Void> accepting;
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newCachedThreadPool(new DaemonThreads("http-proxy"));

    public HttpProxy(Handler handler) throws IOException {
        this(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), () -> handler);
    }

    /** Starts a proxy that takes a handler for each connection. */
    public HttpProxy(InetSocketAddress address, Supplier<Handler> handlers) throws IOException {
        this.handlers = handlers;
        listener.setReuseAddress(true);
        listener.bind(address, 512);
        accepting = CompletableFuture.runAsync(this::accept, threads);
    }

    public String url() {
        return "http://" + listener.getInetAddress().getHostAddress() + ":" + listener.getLocalPort();
    }

    public int connections() {
        return links.size();
    }

    public void closeConnections() {
        links.forEach(Link::close);
    }

    @Override
    public void close() {
        closeQuietly(listener);
        accepting.join(); // The port is free only once this has returned.
        threads.shutdownNow();
        closeConnections();
    }

    private void accept() {
        try {
            while (true) {
                Link link = new Link(listener.accept());
                links.add(link);
                threads.execute(link::read);
            }
        } catch (IOException | RejectedExecutionException closed) {
            closeConnections();
        }
    }

    /** A client's connection. Closing it also closes its connection to a server. */
    public final class Link {
        private final Socket socket;
        private volatile Closeable upstream = () -> {};

        private Link(Socket socket) {
            this.socket = socket;
        }

        private void read() {
            try {
                Handler handler = handlers.get();
                socket.setTcpNoDelay(true);
                InputStream in = new BufferedInputStream(socket.getInputStream());
                while (true) {
                    Request request = readRequest(in);
                    threads.execute(() -> handle(handler, request));
                }
            } catch (IOException | RejectedExecutionException ended) {
                close();
            }
        }

        private void handle(Handler handler, Request request) {
            try {
                handler.handle(request, this);
            } catch (IOException | InterruptedException failed) {
                close();
            }
        }

        /** Sends a request to a server on the loopback address, and waits for the head of its response. */
        public Response send(int port, Request request) throws IOException {
            Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
            upstream = server;
            List<String> head = new ArrayList<>(withoutConnectionHeader(request.headers()));
            head.add(0, request.method() + " " + request.target() + " HTTP/1.1");
            head.add("Connection: close");
            write(server, head, request.body());
            InputStream in = new BufferedInputStream(server.getInputStream());
            return new Response(readHead(in), in);
        }

        /** Passes a response to the client, and returns when it has ended. */
        public void relay(Response response, Pause beforeData) throws IOException, InterruptedException {
            try (response) {
                write(socket, withoutConnectionHeader(response.head()), "");
                byte[] data = new byte[8 << 10];
                for (int count = response.body().read(data);
                        count >= 0;
                        count = response.body().read(data)) {
                    beforeData.await();
                    socket.getOutputStream().write(data, 0, count);
                }
            }
            if (!response.header("Transfer-Encoding").isEmpty()) {
                close(); // The stream may have broken off.
            }
        }

        public void forward(int port, Request request) throws IOException, InterruptedException {
            relay(send(port, request), () -> {});
        }

        /** Responds in the proxy's own name. */
        public void reject(int status) throws IOException {
            respond(status, "");
        }

        /** Responds with this text, encoded as UTF-8. */
        public void respond(int status, String text) throws IOException {
            String body = new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
            write(socket, List.of("HTTP/1.1 " + status + " Proxy", "Content-Length: " + body.length()), body);
        }

        public boolean isOpen() {
            return !socket.isClosed();
        }

        public void close() {
            closeQuietly(socket);
            closeQuietly(upstream);
            links.remove(this);
        }
    }

    private static Request readRequest(InputStream in) throws IOException {
        List<String> head = readHead(in);
        String[] line = head.remove(0).split(" ", -1);
        byte[] body = in.readNBytes(Integer.parseInt("0" + header(head, "Content-Length")));
        return new Request(line[0], line[1], head, new String(body, StandardCharsets.ISO_8859_1));
    }

    private static List<String> readHead(InputStream in) throws IOException {
        StringBuilder text = new StringBuilder();
        while (text.indexOf("\r\n\r\n", text.length() - 4) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException();
            }
            text.append((char) next);
        }
        return new ArrayList<>(text.toString().strip().lines().toList());
    }

    private static void write(Socket to, List<String> head, String body) throws IOException {
        to.getOutputStream()
                .write((String.join("\r\n", head) + "\r\n\r\n" + body).getBytes(StandardCharsets.ISO_8859_1));
    }

    private static List<String> withoutConnectionHeader(List<String> head) {
        return head.stream().filter(line -> !isHeader(line, "Connection")).toList();
    }

    private static String header(List<String> head, String name) {
        return head.stream()
                .filter(line -> isHeader(line, name))
                .map(line -> line.substring(name.length() + 1).strip())
                .findFirst()
                .orElse("");
    }

    private static boolean isHeader(String line, String name) {
        return line.regionMatches(true, 0, name + ":", 0, name.length() + 1);
    }

    private static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException ignored) {
            // The socket is not used again.
        }
    }
}
