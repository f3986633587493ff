package io.balsa.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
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

/** Runs {@code balsa} against a scripted server: what goes out, what is printed, and the exit code. */
public final class Terminal implements BeforeEachCallback, AfterEachCallback {
    /** What a server tells of a key, but for its value. */
    public static final String GREETING = "\"key\":\"greeting\",\"version\":3,\"createRevision\":42,\"modRevision\":57";

    private final HttpServer server;
    private volatile int status = 200;
    private volatile byte[] answer = new byte[0];
    private final Deque<Answer> first = new ConcurrentLinkedDeque<>();

    private final List<String> seen = new CopyOnWriteArrayList<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private String typed = "";

    private record Answer(int status, String body) {}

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

    /** What every request is answered from now on. */
    public void answer(int newStatus, byte[] body) {
        status = newStatus;
        answer = body;
    }

    /** The same for a text. */
    public void answer(int newStatus, String body) {
        status = newStatus;
        answer = body.getBytes(StandardCharsets.UTF_8);
    }

    public void problem(int newStatus, String code, String outcome) {
        answer(
                newStatus,
                "{\"code\":\"" + code + "\",\"detail\":\"why\\nnot\",\"outcome\":\"" + outcome
                        + "\",\"retryable\":false,\"modRevision\":57}");
    }

    /** One of the next requests is answered this, in the order of the calls, before {@link #answer} holds again. */
    public void answerOnce(String body) {
        answerOnce(0, body);
    }

    /** The same with a status of its own. With 0, the status is that of {@link #answer}. */
    public void answerOnce(int onceStatus, String body) {
        first.add(new Answer(onceStatus, body));
    }

    /** What standard input has. */
    public void type(String text) {
        typed = text;
    }

    /** Returns the exit code. */
    public int run(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        if (!all.isEmpty() && !all.get(0).equals("nonsense")) {
            all.addAll(List.of("--endpoints", url()));
            if (!all.contains("--timeout")) {
                all.addAll(List.of("--timeout", "2m")); // However busy the machine is.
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
                        arguments)
                .execute(arguments);
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** The requests so far: method, target, body and the headers that matter. */
    public List<String> seen() {
        return seen;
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

    /** Forgets what was printed. */
    public void clear() {
        out.reset();
        err.reset();
    }

    private void handle(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        String target = exchange.getRequestURI().toString().replaceAll("timeout=[0-9]+ms&|[?&]timeout=[0-9]+ms", "");
        StringBuilder request = new StringBuilder(exchange.getRequestMethod() + " " + target + " " + body);
        for (String name : List.of("If-Match", "If-None-Match", "Authorization")) {
            String value = exchange.getRequestHeaders().getFirst(name);
            if (value != null) {
                request.append(' ').append(name).append('=').append(value);
            }
        }
        if (exchange.getRequestHeaders().containsKey("Idempotency-Key")) {
            request.append(" Idempotency-Key");
        }
        seen.add(request.toString());
        Answer once = first.poll();
        byte[] bytes = once == null ? answer : once.body().getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(once == null || once.status() == 0 ? status : once.status(), bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }
}
