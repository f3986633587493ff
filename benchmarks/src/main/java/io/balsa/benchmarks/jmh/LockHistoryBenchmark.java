package io.balsa.benchmarks.jmh;

import io.balsa.InProcess;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseEnd;
import io.balsa.lockhistory.LockHistory;
import io.balsa.process.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Compares the time that the lock history takes for one acquisition and release with the time that a real server takes
 * for them at full load. The server has no peers, which makes the history's share larger.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(
        value = 2,
        jvmArgsPrepend = {"--add-opens=java.base/java.nio=ALL-UNNAMED", "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED"})
@Warmup(iterations = 4, time = 1)
@Measurement(iterations = 5, time = 1)
public class LockHistoryBenchmark {
    private static final int CLIENTS = 256;
    private static final String VALUE = "10.0.0.7:8080";
    private static final String BODY = "{\"ttl\":\"1m\",\"value\":\"" + VALUE + "\"}";
    private static final String HEAD = " HTTP/1.1\r\nHost: 127.0.0.1\r\n";
    private static final Pattern GRANT = Pattern.compile("\"name\":\"([^\"]+)\",\"fence\":(\\d+)");

    @Param({"256", "1000000"})
    public int names;

    private final ByteBuffer value = StandardCharsets.UTF_8.encode(VALUE);
    // A server reads both clocks for each event.
    private final LockHistory history = new LockHistory(System::currentTimeMillis, () -> System.nanoTime() != 0);
    private long next;

    /** A single server in this process, and the connections to it. */
    @State(Scope.Thread)
    public static class Clients {
        private final List<Socket> sockets = new ArrayList<>();
        private final byte[] buffer = new byte[1 << 16];
        private Path directory = Path.of(".");
        private @Nullable InProcess server;

        @Setup(Level.Trial)
        public void open() throws IOException, InterruptedException {
            directory = TemporaryDirectory.create();
            int port = Ports.free();
            server = InProcess.start(
                    "--id=n1",
                    "--data-dir=" + directory,
                    "--http=127.0.0.1:" + port,
                    "--raft=127.0.0.1:" + Ports.free());
            server.awaitReady();
            for (int i = 0; i < CLIENTS; i++) {
                sockets.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
        }

        @TearDown(Level.Trial)
        public void close() throws IOException {
            for (Socket socket : sockets) {
                socket.close();
            }
            if (server != null) {
                server.close();
                TemporaryDirectory.delete(directory);
            }
        }

        /** Sends one request on each connection. Each response ends with its only closing brace. */
        List<String> exchange(IntFunction<String> requests) throws IOException {
            for (int i = 0; i < CLIENTS; i++) {
                sockets.get(i).getOutputStream().write(requests.apply(i).getBytes(StandardCharsets.US_ASCII));
            }
            List<String> responses = new ArrayList<>();
            for (Socket socket : sockets) {
                String response = "";
                while (!response.endsWith("}\n")) {
                    response += new String(buffer, 0, socket.getInputStream().read(buffer), StandardCharsets.US_ASCII);
                }
                if (!response.startsWith("HTTP/1.1 20")) {
                    throw new IOException(response);
                }
                responses.add(response);
            }
            return responses;
        }
    }

    @Benchmark
    public void historyOnly() {
        Key name = Key.of(nextName());
        history.acquired(name, next, value, null);
        history.ended(new LeaseEnd(next, null, name, value, LeaseEnd.Reason.RELEASED, null, null, null));
    }

    @Benchmark
    @Warmup(iterations = 25, time = 1)
    @OperationsPerInvocation(CLIENTS)
    public List<String> wholeServer(Clients clients) throws IOException {
        List<String> grants = clients.exchange(
                i -> "POST /v1/locks/" + nextName() + HEAD + "Content-Length: " + BODY.length() + "\r\n\r\n" + BODY);
        return clients.exchange(i -> {
            MatchResult grant =
                    GRANT.matcher(grants.get(i)).results().findFirst().orElseThrow();
            return "DELETE /v1/locks/" + grant.group(1) + "?fence=" + grant.group(2) + HEAD + "\r\n";
        });
    }

    private String nextName() {
        return "orders/" + (++next % names);
    }
}
