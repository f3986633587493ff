package io.balsa.benchmarks.jmh;

import io.balsa.benchmarks.load.Keys;
import io.balsa.node.DiskUsage;
import io.balsa.node.LeaderTransfer;
import io.balsa.node.Node;
import io.balsa.node.SpaceStatus;
import io.balsa.port.http.Api;
import io.balsa.port.http.cluster.ElectionJournals;
import io.balsa.port.http.cluster.MemberProbe;
import io.balsa.port.http.cluster.RemoteServers;
import io.balsa.port.http.cluster.StartupReplay;
import io.balsa.port.http.server.HttpConfig;
import io.balsa.port.http.server.HttpServer;
import io.balsa.port.http.support.ClusterView;
import io.balsa.port.http.support.LocalSettings;
import io.balsa.port.watch.Watches;
import io.balsa.process.Ports;
import io.balsa.raft.NodeId;
import io.balsa.report.elections.Election;
import io.balsa.report.elections.JournalQuery;
import io.balsa.report.health.Location;
import io.balsa.report.health.Vitals;
import io.balsa.report.locks.LockHistory;
import io.balsa.report.metrics.Metrics;
import io.balsa.report.metrics.StoreSizes;
import io.balsa.report.metrics.StoreView;
import io.balsa.storage.backup.Backups;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures HTTP handling within one process, using a real socket and the real API in front of a node that applies
 * writes immediately. One operation sends a request and reads its response.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(2)
@Warmup(iterations = 4, time = 1)
@Measurement(iterations = 4, time = 1)
public class HttpBenchmark {
    private static final int READ_BYTES = 1 << 16;
    private static final long WAIT_SECONDS = 20;

    private @Nullable Vertx vertx;
    private @Nullable Metrics metrics;
    private static final Backups NO_BACKUPS = new Backups() {
        @Override
        public long requestCheckpoint() {
            return 0;
        }

        @Override
        public @Nullable Reading open() {
            return null;
        }
    };

    private static final ElectionJournals NO_JOURNALS = new ElectionJournals() {
        @Override
        public List<Election> localElections() {
            return List.of();
        }

        @Override
        public void queryPeer(NodeId peer, JournalQuery question, Consumer<ElectionJournals.Result> reply) {
            reply.accept(new ElectionJournals.Result.Unreachable("alone"));
        }
    };

    private static final RemoteServers NO_OTHERS = new RemoteServers() {
        @Override
        public void requestReport(NodeId server, Consumer<RemoteServers.Result> reply) {
            reply.accept(new RemoteServers.Result.Unreachable("alone"));
        }

        @Override
        public Node forwardingNode() {
            throw new IllegalStateException("alone");
        }

        @Override
        public LeaderTransfer forwardingTransfer() {
            throw new IllegalStateException("alone");
        }
    };

    private @Nullable Socket socket;
    private byte[] puts = new byte[0];
    private byte[] gets = new byte[0];
    private final byte[] answers = new byte[READ_BYTES];

    @Setup(Level.Trial)
    public void open() throws Exception {
        vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
        Metrics meters = new Metrics();
        metrics = meters;
        InstantNode node = new InstantNode();
        meters.raft().node(node::status);
        HttpServer server = new HttpServer(
                HttpConfig.localhost(Ports.free()),
                meters,
                new Api(
                        new ClusterView(
                                () -> "benchmark",
                                () -> "",
                                node,
                                id -> null,
                                () -> null,
                                () -> null,
                                () -> Vitals.INITIAL),
                        new LocalSettings(
                                "",
                                false,
                                false,
                                () -> -1,
                                () -> null,
                                null,
                                Location.UNKNOWN,
                                Map.of(),
                                () -> 0,
                                HttpConfig.CONNECTIONS_DEFAULT),
                        new StoreView(
                                () -> new StoreSizes(0, 0, 0, 0, 1 << 30, 0, DiskUsage.UNKNOWN), SpaceStatus.UNLIMITED),
                        (target, timeoutMillis, reply) -> reply.accept(new LeaderTransfer.Result.NoTarget("alone")),
                        (id, address, timeoutMillis, reply) -> reply.accept(new MemberProbe.Result.Unusable("alone")),
                        () -> 0,
                        new StartupReplay(node.status()),
                        () -> false,
                        NO_JOURNALS,
                        NO_OTHERS,
                        meters,
                        new Watches(1 << 20, 1_000, () -> 0),
                        new LockHistory(() -> 0, () -> false),
                        NO_BACKUPS,
                        "benchmark"));
        int port =
                server.start(vertx, 1).toCompletionStage().toCompletableFuture().get(WAIT_SECONDS, TimeUnit.SECONDS);
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        String value = StandardCharsets.US_ASCII.decode(Samples.value()).toString();
        String path = "/v1/kv/" + Keys.text(42);
        String put = "PUT " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: " + value.length() + "\r\n\r\n"
                + value;
        String get = "GET " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n";
        puts = put.getBytes(StandardCharsets.US_ASCII);
        exchange(puts);
        gets = get.getBytes(StandardCharsets.US_ASCII);
    }

    @TearDown(Level.Trial)
    public void close() throws Exception {
        if (socket != null && vertx != null && metrics != null) {
            socket.close();
            vertx.close().toCompletionStage().toCompletableFuture().get(WAIT_SECONDS, TimeUnit.SECONDS);
            metrics.close();
        }
    }

    @Benchmark
    public int put() throws IOException {
        return exchange(puts);
    }

    @Benchmark
    public int get() throws IOException {
        return exchange(gets);
    }

    private int exchange(byte[] requests) throws IOException {
        Socket open = socket;
        if (open == null) {
            throw new IllegalStateException("not open");
        }
        OutputStream out = open.getOutputStream();
        out.write(requests);
        InputStream in = open.getInputStream();
        return ResponseReader.read(in, answers);
    }
}
