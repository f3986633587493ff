package io.balsa.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import io.balsa.client.internal.support.DaemonThreads;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** A server of watches whose streams a test writes. */
final class FakeStream implements AutoCloseable {
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool(new DaemonThreads("fake-stream"));
    private final List<String> seen = new CopyOnWriteArrayList<>();
    private final CountDownLatch closing = new CountDownLatch(1);

    /** Writes one stream; when it returns the connection is cut. */
    interface Script {
        void serve(String target, Out out) throws Exception;
    }

    /** A stream under way. */
    final class Out {
        private final OutputStream body;

        Out(HttpExchange exchange) throws IOException {
            exchange.getResponseHeaders().set("Content-Type", "application/x-ndjson");
            exchange.sendResponseHeaders(200, 0);
            this.body = exchange.getResponseBody();
            body.flush();
        }

        /** Sends it at once, as a chunk of its own. */
        Out raw(String text) throws IOException {
            body.write(text.getBytes(StandardCharsets.UTF_8));
            body.flush();
            return this;
        }

        Out put(long revision, String key) throws IOException {
            return raw(putLine(revision, key, ""));
        }

        /** One that others of the same revision follow. */
        Out putMore(long revision, String key) throws IOException {
            return raw(putLine(revision, key, ",\"more\":true"));
        }

        Out delete(long revision, String key) throws IOException {
            return raw("{\"type\":\"delete\",\"revision\":" + revision + ",\"key\":\"" + key + "\"}\n");
        }

        Out progress(long revision) throws IOException {
            return raw("{\"type\":\"progress\",\"revision\":" + revision + "}\n");
        }

        Out compacted() throws IOException {
            return raw("{\"type\":\"compacted\",\"oldest\":50}\n");
        }

        /** Ends the answer as a server does that stops. */
        void end() throws IOException {
            body.close();
        }

        /** Says nothing more until the test is over. */
        void hang() throws InterruptedException {
            closing.await();
        }
    }

    FakeStream(Script script) throws IOException {
        this(script, null);
    }

    FakeStream(Script script, @Nullable FakeTls tls) throws IOException {
        server = FakeTls.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), tls);
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            String target = exchange.getRequestURI().toString();
            seen.add(target);
            try {
                script.serve(target, new Out(exchange));
            } catch (Exception clientIsGone) {
                // It may leave whenever it likes.
            } finally {
                exchange.close();
            }
        });
        server.start();
    }

    static String putLine(long revision, String key, String more) {
        return "{\"type\":\"put\",\"revision\":" + revision + ",\"key\":\"" + key + "\",\"value\":\"" + revision
                + "\",\"encoding\":\"utf8\",\"version\":1,\"createRevision\":1,\"modRevision\":" + revision + more
                + "}\n";
    }

    /** What was asked, in order: path and query. */
    List<String> seen() {
        return List.copyOf(seen);
    }

    String url() {
        return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + server.getAddress().getPort();
    }

    @Override
    public void close() {
        closing.countDown();
        server.stop(0);
        threads.shutdownNow();
    }
}
