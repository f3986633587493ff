package io.balsa.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.balsa.client.RequestLine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs {@code balsa} against a scripted server, and captures its requests, output and exit code. */
public final class Terminal implements BeforeEachCallback, AfterEachCallback {
    /** The JSON fields of a sample key, without its value. */
    public static final String GREETING = "\"key\":\"greeting\",\"version\":3,\"createRevision\":42,\"modRevision\":57";

    /** It offers no write sessions, so that requests contain no random ID. */
    private static final byte[] STATUS = """
            {"id":"n1","role":"leader","term":1,"commitIndex":1,"lastApplied":1,"revision":0}""".getBytes(StandardCharsets.UTF_8);

    private final HttpServer server;
    private volatile boolean isStatusScripted;
    private volatile int status = 200;
    private volatile byte[] responseBody = new byte[0];
    private final Deque<Response> queuedResponses = new ConcurrentLinkedDeque<>();

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private String typed = "";
    private boolean interactive;

    private record Response(int status, String body) {}

    public Terminal() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 16);
        } catch (IOException noPort) {
            throw new UncheckedIOException(noPort);
        }
        server.createContext("/", this::handle);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        server.start();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        server.stop(0);
    }

    /** Treats requests for the status like all others. By default, they get a fixed response and are not recorded. */
    public void scriptStatus() {
        isStatusScripted = true;
    }

    /** Sets the default response to all further requests. */
    public void respond(int newStatus, byte[] body) {
        status = newStatus;
        responseBody = body;
    }

    public void respond(int newStatus, String body) {
        status = newStatus;
        responseBody = body.getBytes(StandardCharsets.UTF_8);
    }

    public void problem(int newStatus, String code, String outcome) {
        respond(
                newStatus,
                "{\"code\":\"" + code + "\",\"detail\":\"why\\nnot\",\"outcome\":\"" + outcome
                        + "\",\"retryable\":false,\"modRevision\":57}");
    }

    /** Queues a response body for one request. Queued responses are sent in order, before the default response. */
    public void respondOnce(String body) {
        respondOnce(0, body);
    }

    /** Queues a response for one request. Status 0 means the status of the default response. */
    public void respondOnce(int onceStatus, String body) {
        queuedResponses.add(new Response(onceStatus, body));
    }

    /** Sets the command's standard input. */
    public void type(String text) {
        typed = text;
    }

    /** Sets whether the command sees a terminal instead of pipes. */
    public void interactive(boolean on) {
        interactive = on;
    }

    /** Runs a command against the scripted server, and returns its exit code. */
    public int run(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        if (!all.isEmpty() && !all.get(0).equals("nonsense")) {
            all.addAll(List.of("--endpoints", url()));
            if (!all.contains("--timeout")) {
                all.addAll(List.of("--timeout", "2m")); // Long enough for a busy machine.
            }
        }
        return execute(all.toArray(String[]::new));
    }

    /** Like {@link #run}, but adds no arguments. */
    public int execute(String... arguments) {
        return Balsa.commandLine(
                        new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)),
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        () -> interactive,
                        arguments)
                .execute(arguments);
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Returns the requests so far, each with its method, target, body and selected headers. */
    public List<String> requests() {
        return requests;
    }

    public String out() {
        return out.toString(StandardCharsets.UTF_8);
    }

    public byte[] outBytes() {
        return out.toByteArray();
    }

    public String err() {
        return err.toString(StandardCharsets.UTF_8);
    }

    /** Discards the captured output. */
    public void clear() {
        out.reset();
        err.reset();
    }

    private void handle(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        RequestLine line = RequestLine.of(exchange);
        if (!isStatusScripted && line.target().startsWith("/v1/status")) {
            exchange.sendResponseHeaders(200, STATUS.length);
            exchange.getResponseBody().write(STATUS);
            exchange.close();
            return;
        }
        String target = line.target().replaceAll("timeout=[0-9]+ms&|[?&]timeout=[0-9]+ms", "");
        StringBuilder request = new StringBuilder(line.method() + " " + target + " " + body);
        for (String name : List.of("If-Match", "If-None-Match", "Authorization")) {
            String value = exchange.getRequestHeaders().getFirst(name);
            if (value != null) {
                request.append(' ').append(name).append('=').append(value);
            }
        }
        if (exchange.getRequestHeaders().containsKey("Idempotency-Key")) {
            request.append(" Idempotency-Key");
        }
        requests.add(request.toString());
        Response once = queuedResponses.poll();
        byte[] bytes = once == null ? responseBody : once.body().getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(once == null || once.status() == 0 ? status : once.status(), bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }
}
