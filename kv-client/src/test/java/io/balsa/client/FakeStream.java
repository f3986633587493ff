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

/** An HTTP server that sends scripted watch streams. */
public final class FakeStream implements AutoCloseable {
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool(new DaemonThreads("fake-stream"));
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final CountDownLatch closing = new CountDownLatch(1);

    /** Writes one stream, which is closed when the method returns. */
    public interface Script {
        void serve(String target, EventWriter out) throws Exception;
    }

    public final class EventWriter {
        private final OutputStream body;

        EventWriter(HttpExchange exchange) throws IOException {
            exchange.getResponseHeaders().set("Content-Type", "application/x-ndjson");
            exchange.sendResponseHeaders(200, 0);
            this.body = exchange.getResponseBody();
            body.flush();
        }

        /** Sends text immediately, as a separate chunk. */
        public EventWriter raw(String text) throws IOException {
            body.write(text.getBytes(StandardCharsets.UTF_8));
            body.flush();
            return this;
        }

        public EventWriter put(long revision, String key) throws IOException {
            return raw(putLine(revision, key, ""));
        }

        /** Sends a put event that is not the last of its revision. */
        public EventWriter putMore(long revision, String key) throws IOException {
            return raw(putLine(revision, key, ",\"more\":true"));
        }

        public EventWriter delete(long revision, String key) throws IOException {
            return raw("{\"type\":\"delete\",\"revision\":" + revision + ",\"key\":\"" + key + "\"}\n");
        }

        public EventWriter progress(long revision) throws IOException {
            return raw("{\"type\":\"progress\",\"revision\":" + revision + "}\n");
        }

        public EventWriter compacted() throws IOException {
            return raw("{\"type\":\"compacted\",\"oldest\":50}\n");
        }

        /** Blocks, keeping the stream open, until the server is closed. */
        public void hang() throws InterruptedException {
            closing.await();
        }
    }

    public FakeStream(Script script) throws IOException {
        this(script, null);
    }

    FakeStream(Script script, @Nullable FakeTls tls) throws IOException {
        server = FakeTls.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), tls);
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            String target = exchange.getRequestURI().toString();
            requests.add(target);
            try {
                script.serve(target, new EventWriter(exchange));
            } catch (Exception disconnected) {
                // The client may disconnect at any time.
            } finally {
                exchange.close();
            }
        });
        server.start();
    }

    public static String putLine(long revision, String key, String more) {
        return "{\"type\":\"put\",\"revision\":" + revision + ",\"key\":\"" + key + "\",\"value\":\"" + revision
                + "\",\"encoding\":\"utf8\",\"version\":1,\"createRevision\":1,\"modRevision\":" + revision + more
                + "}\n";
    }

    /** Returns the path and query of each request, in order. */
    public List<String> requests() {
        return List.copyOf(requests);
    }

    public String url() {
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
