package io.balsa.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import io.balsa.client.internal.support.DaemonThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP server that sends scripted responses and records its requests. By default, it responds to status queries and
 * empty batches itself, offers write sessions, and does not record those requests.
 */
public final class FakeServer implements AutoCloseable {
    static final String BINARY_BATCH = "application/vnd.balsa.batch";

    private static final List<Socket> REFUSING = new CopyOnWriteArrayList<>();

    static {
        // Otherwise Nagle's algorithm and delayed ACKs add 40 ms to each response.
        System.setProperty("sun.net.httpserver.nodelay", "true");
    }

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool(new DaemonThreads("fake-server"));
    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private volatile Script script;
    private volatile boolean scriptsEverything;
    private volatile String role = "follower";

    /** Computes the response to a request. It may block. */
    public interface Script {
        Response respond(Request request) throws Exception;
    }

    /**
     * A received request.
     *
     * @param target the raw path and query
     * @param body the text, or one character per byte of a binary batch
     */
    public record Request(String method, String target, String writeId, Map<String, String> headers, String body) {
        public boolean isStatus() {
            return target.startsWith("/v1/status");
        }

        /** Returns whether this is the request that examines a slow or failed status query. */
        boolean isProbe() {
            return target.endsWith("?probe");
        }

        boolean isEmptyBatch() {
            return body.equals("#BB1\0\0\0\0") || body.equals("{\"operations\":[]}");
        }

        public String header(String name) {
            return headers.getOrDefault(name.toLowerCase(Locale.ROOT), "");
        }
    }

    /** A scripted response. Status 0 closes the connection without responding. */
    public record Response(int status, Map<String, String> headers, String body) {
        public static Response json(int status, String body) {
            return new Response(status, Map.of("Content-Type", "application/json"), body);
        }

        /** Returns an HTML page, as a server other than Balsa might. */
        public static Response html(int status) {
            return new Response(status, Map.of("Content-Type", "text/html"), "<html>odd</html>");
        }

        /** Returns the status of a follower without a leader, which offers write sessions. */
        public static Response status(long since, String member) {
            return status("follower", since, member);
        }

        private static Response status(String role, long since, String member) {
            return json(200, """
                    {"id":"n1","role":"%s","term":1,"commitIndex":1,"lastApplied":1,"revision":0,
                     "memberUrls":["%s"]}""".formatted(role, member)).with("Kv-Write-Since", String.valueOf(since));
        }

        public static Response written(long revision) {
            return json(200, "{\"key\":\"k\",\"version\":2,\"createRevision\":1,\"modRevision\":" + revision + "}");
        }

        public static Response found(String key, String value, long revision) {
            return json(
                    200,
                    "{\"key\":\"" + key + "\",\"value\":\"" + value
                            + "\",\"encoding\":\"utf8\",\"version\":1,\"createRevision\":1,\"modRevision\":" + revision
                            + "}");
        }

        public static Response redirect(String url) {
            return problem(307, "not_leader", "not_applied", true).with("Location", url);
        }

        public static Response problem(int status, String code, String outcome, boolean retryable) {
            return new Response(
                    status,
                    Map.of("Content-Type", "application/problem+json"),
                    "{\"type\":\"x\",\"title\":\"x\",\"status\":" + status + ",\"detail\":\"why\",\"code\":\"" + code
                            + "\",\"retryable\":" + retryable + ",\"outcome\":\"" + outcome + "\",\"modRevision\":57}");
        }

        public static Response drop() {
            return new Response(0, Map.of(), "");
        }

        public Response with(String name, String value) {
            Map<String, String> more = new LinkedHashMap<>(headers);
            more.put(name, value);
            return new Response(status, more, body);
        }
    }

    public FakeServer(Script script) throws IOException {
        this(script, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    public FakeServer(Script script, InetSocketAddress address) throws IOException {
        this(script, address, null);
    }

    FakeServer(Script script, FakeTls tls) throws IOException {
        this(script, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), tls);
    }

    private FakeServer(Script script, InetSocketAddress address, @Nullable FakeTls tls) throws IOException {
        this.script = script;
        server = FakeTls.create(address, tls);
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    /** Passes status queries and empty batches to the script too. */
    public FakeServer scriptingEverything() {
        scriptsEverything = true;
        return this;
    }

    /** Reports that it is the leader. A client that finds none writes to whichever server's status arrived last. */
    FakeServer leading() {
        role = "leader";
        return this;
    }

    public void script(Script next) {
        script = next;
    }

    public List<Request> requests() {
        return List.copyOf(requests);
    }

    /** Returns the requests except status queries, which the client sends whenever a call happens to be slow. */
    public List<Request> calls() {
        return requests.stream()
                .filter(request -> !request.isStatus() && !request.isProbe() && !request.isEmptyBatch())
                .toList();
    }

    public String url() {
        return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:" + port();
    }

    public int port() {
        return server.getAddress().getPort();
    }

    private Response respond(Request request) throws Exception {
        if (!scriptsEverything && request.isStatus()) {
            return Response.status(role, 7, url());
        }
        if (!scriptsEverything && request.isEmptyBatch()) {
            return Response.json(200, "{\"results\":[]}");
        }
        if (!scriptsEverything && request.isProbe()) {
            return Response.problem(400, "bad_request", "not_applied", false);
        }
        requests.add(request);
        return script.respond(request);
    }

    private void handle(HttpExchange exchange) throws IOException {
        Map<String, String> headers = new LinkedHashMap<>();
        exchange.getRequestHeaders()
                .forEach((name, values) -> headers.put(name.toLowerCase(Locale.ROOT), values.get(0)));
        boolean isBinary = BINARY_BATCH.equals(headers.get("content-type"));
        String body = new String(
                exchange.getRequestBody().readAllBytes(),
                isBinary ? StandardCharsets.ISO_8859_1 : StandardCharsets.UTF_8);
        RequestLine line = RequestLine.of(exchange);
        Request request = new Request(line.method(), line.target(), line.writeId(), headers, body);
        Response response;
        try {
            response = respond(request);
        } catch (Exception interrupted) {
            response = Response.drop();
        }
        if (response.status() != 0) {
            response.headers()
                    .forEach((name, value) -> exchange.getResponseHeaders().set(name, value));
            byte[] bytes = response.body().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(response.status(), bytes.length == 0 ? -1 : bytes.length);
            exchange.getResponseBody().write(bytes);
        }
        exchange.close();
    }

    /**
     * Returns a URL that refuses connections. An open connection holds its port, so that no server of a concurrent test gets
     * it. If the port were only bound, macOS would ignore connections instead.
     */
    public static String refusedUrl() throws IOException {
        Socket socket = new Socket();
        REFUSING.add(socket);
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        try (ServerSocket peer = blackHole()) {
            socket.connect(peer.getLocalSocketAddress());
            REFUSING.add(peer.accept());
        }
        return "http://127.0.0.1:" + socket.getLocalPort();
    }

    /** Returns a socket whose connections succeed but never get a response. */
    public static ServerSocket blackHole() throws IOException {
        return new ServerSocket(0, 128, InetAddress.getLoopbackAddress());
    }

    public static String url(ServerSocket socket) {
        return "http://127.0.0.1:" + socket.getLocalPort();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
