package io.balsa.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.balsa.cli.Balsa;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.StandardOutput;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code balsa watch}: one line a change, whatever is in it, and an end when nobody reads. */
@Timeout(60)
final class WatchCommandTest {
    private static final String EVENTS = """
            {"type":"put","revision":40,"key":"app/a","value":"1\\n2\\u001b[31m","encoding":"utf8","version":1,"createRevision":40,"modRevision":40,"more":true}
            {"type":"progress","revision":57}
            {"type":"put","revision":58,"key":"app/\\r\\nb","value":"/w==","encoding":"base64","version":2,"createRevision":50,"modRevision":58}
            {"type":"delete","revision":59,"key":"app/a"}
            """;

    private static final String STARTED = "{\"type\":\"progress\",\"revision\":57}\n";
    private static final String COMPACTED = "{\"type\":\"compacted\",\"oldest\":50}\n";

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<String> seen = new CopyOnWriteArrayList<>();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private HttpServer server;
    private volatile String events = EVENTS;
    private boolean isTerminal;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 16);
        server.setExecutor(threads);
        server.createContext("/v1/watch", exchange -> {
            seen.add(exchange.getRequestURI().toString());
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(events.getBytes(StandardCharsets.UTF_8));
            exchange.getResponseBody().flush(); // And goes on.
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
        threads.shutdownNow();
    }

    @Test
    void textOutputPrintsOneLinePerChange() {
        assertThat(linesOf(3, "app/", "--initial"))
                .containsExactly(
                        "40  put     app/a  1\\n2\\u001b[31m",
                        "58  put     app/\\r\\nb  (binary, 1 byte: ff)",
                        "59  delete  app/a");
        assertThat(seen).containsExactly("/v1/watch?prefix=app%2F&initial");
    }

    @Test
    void jsonOutputPrintsOneDocumentPerEvent() {
        assertThat(linesOf(4, "app/", "--initial", "-o", "json"))
                .containsExactly(
                        "{\"type\":\"put\",\"revision\":40,\"key\":\"app/a\",\"value\":\"1\\n2\\u001B[31m\",\"encoding\":\"utf8\","
                                + "\"version\":1,\"createRevision\":40,\"modRevision\":40,\"more\":true}",
                        "{\"type\":\"progress\",\"revision\":57}",
                        "{\"type\":\"put\",\"revision\":58,\"key\":\"app/\\r\\nb\",\"value\":\"/w==\",\"encoding\":\"base64\","
                                + "\"version\":2,\"createRevision\":50,\"modRevision\":58}",
                        "{\"type\":\"delete\",\"revision\":59,\"key\":\"app/a\"}");
    }

    @Test
    void onlyTheLastChangeOfATransactionLacksMore() {
        events = """
                {"type":"delete","revision":58,"key":"db/host","more":true}
                {"type":"delete","revision":58,"key":"db/port"}
                {"type":"delete","revision":59,"key":"db/user"}
                """;
        List<String> changes = events.lines().toList();
        events = STARTED + String.join("\n", changes) + "\n";
        assertThat(linesOf(3, "-o", "json")).isEqualTo(changes);
    }

    @Test
    void expiryIsMarkedExceptInPipedText() {
        String event = "{\"type\":\"delete\",\"revision\":59,\"key\":\"a\",\"expired\":true}";
        events = STARTED + event + "\n";
        assertThat(linesOf(1, "-o", "json")).containsExactly(event);
        assertThat(linesOf(1)).containsExactly("59  delete  a");
        isTerminal = true;
        assertThat(linesOf(1)).containsExactly("59  delete  a  (expired)");
    }

    @Test
    void previousValuesArePrintedOnRequest() {
        String event =
                "{\"type\":\"delete\",\"revision\":59,\"key\":\"a\",\"previous\":{\"key\":\"a\",\"value\":\"old\","
                        + "\"encoding\":\"utf8\",\"version\":1,\"createRevision\":40,\"modRevision\":40}}";
        events = event + "\n";
        assertThat(linesOf(1, "--previous")).containsExactly("59  delete  a  (was: old)");
        assertThat(linesOf(1, "--previous", "-o", "json")).containsExactly(event);
        assertThat(seen).containsOnly("/v1/watch?prefix=&previous");
    }

    @Test
    void gapIsBridgedWithTheNetChanges() {
        events = EVENTS.lines().findFirst().orElseThrow() + "\n" + STARTED + COMPACTED + STARTED.replace("57", "70");
        assertThat(linesOf(1, "app/")).containsExactly("70  delete  app/a");
        assertThat(linesOf(1, "app/", "-o", "json"))
                .containsExactly("{\"type\":\"delete\",\"revision\":70,\"key\":\"app/a\"}");
    }

    @Test
    void programThatKeepsACopyGetsAReset() {
        events = STARTED + COMPACTED + EVENTS;
        assertThat(linesOf(3, "--initial", "-o", "json"))
                .startsWith(STARTED.strip(), "{\"type\":\"reset\",\"revision\":57}");
    }

    @Test
    void compactedStartEndsTheCommand() {
        events = COMPACTED + STARTED;
        assertThat(run(OutputStream.nullOutputStream(), server.getAddress().getPort(), "--from", "12")
                        .join())
                .isEqualTo(ExitCodes.NOT_APPLIED);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains("has missed changes", "--initial")
                .doesNotContain("listener");
    }

    @Test
    void watchThatCannotStartFails() {
        int port = server.getAddress().getPort();
        server.stop(0);
        assertThat(run(OutputStream.nullOutputStream(), port, "app/", "--timeout", "200ms")
                        .join())
                .isNotZero();
        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains("no server has started the watch", "--initial")
                .doesNotContain("listener");
    }

    @Test
    void unreachableServerIsReportedAndTheWatchKeepsRetrying() {
        int port = server.getAddress().getPort();
        server.stop(0);
        CompletableFuture<Integer> exit = run(OutputStream.nullOutputStream(), port, "app/", "--initial");
        await().until(() -> err.size() > 0);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .startsWith("balsa: the watch is disconnected, retrying: http://127.0.0.1:" + port)
                .hasLineCount(1);
        assertThat(exit).isNotDone();
    }

    @Test
    void invalidArgumentsExitWithTwo() {
        assertThat(run(OutputStream.nullOutputStream(), 1, "a", "--from", "0").join())
                .isEqualTo(2);
        assertThat(run(OutputStream.nullOutputStream(), 1, "a", "b").join()).isEqualTo(2);
    }

    /** Reads so many lines and goes away, whereupon the command ends, with success and without a word. */
    private List<String> linesOf(int count, String... arguments) {
        err.reset();
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        OutputStream reader = new OutputStream() {
            private int lines;

            @Override
            public void write(int b) throws IOException {
                if (lines == count) {
                    throw new IOException("Broken pipe");
                }
                read.write(b);
                lines += b == '\n' ? 1 : 0;
                if (lines == count) {
                    throw new IOException("Broken pipe");
                }
            }
        };
        int port = server.getAddress().getPort();
        assertThat(run(reader, port, arguments).join()).isZero();
        return read.toString(StandardCharsets.UTF_8).lines().toList();
    }

    private CompletableFuture<Integer> run(OutputStream out, int port, String... arguments) {
        List<String> all = new ArrayList<>(List.of("watch", "--endpoints", "http://127.0.0.1:" + port));
        all.addAll(List.of(arguments));
        return CompletableFuture.supplyAsync(
                () -> Balsa.commandLine(
                                new ByteArrayInputStream(new byte[0]),
                                new StandardOutput(out),
                                new PrintStream(err, true, StandardCharsets.UTF_8),
                                () -> isTerminal)
                        .execute(all.toArray(String[]::new)),
                threads);
    }
}
