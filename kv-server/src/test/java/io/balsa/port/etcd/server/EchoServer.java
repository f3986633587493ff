package io.balsa.port.etcd.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.balsa.etcd.proto.CompactionResponse;
import io.balsa.etcd.proto.KeyValue;
import io.balsa.etcd.proto.LeaseKeepAliveRequest;
import io.balsa.etcd.proto.LeaseKeepAliveResponse;
import io.balsa.etcd.proto.PutResponse;
import io.balsa.etcd.proto.RangeResponse;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.etcd.proto.WatchResponse;
import io.balsa.kv.Credential;
import io.balsa.port.admission.Budgets;
import io.balsa.port.admission.ClientLimits;
import io.balsa.port.admission.PortLimits;
import io.balsa.port.admission.ProtectedMode;
import io.balsa.port.etcd.EtcdClient;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.CallCounts;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Handlers;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RequestStream;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.ServerState;
import io.balsa.port.etcd.rpc.Service;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.process.Ports;
import io.balsa.report.audit.AuditLog;
import io.balsa.report.metrics.Metrics;
import io.vertx.core.Vertx;
import io.vertx.core.net.HostAndPort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An {@link EtcdServer} without a store, whose handlers do what their request asks for. */
final class EchoServer implements Service, ServerState, AutoCloseable {
    static final long REQUEST_BYTES = 10 << 20;
    static final long RESPONSE_BYTES = 16 << 20;
    /** A watch for this key receives large responses for as long as it is writable. */
    static final ByteString FLOOD = ByteString.copyFromUtf8("flood");

    /** A watch for this key pauses its stream permanently. */
    static final ByteString PAUSE = ByteString.copyFromUtf8("pause");

    /** A watch for this key occupies the event loop for longer than a time slice. Its watch ID counts the loop's passes since then. */
    static final ByteString BUSY = ByteString.copyFromUtf8("busy");

    /** A token that is valid while {@link #hasSession} is true. The response to a watch names the kind of the caller's credential. */
    static final String SESSION = "session";

    /** A renewal of this lease takes 100 ms. */
    static final int SLOW_LEASE = 1 << 30;

    private static final long BUSY_NANOS = 20_000_000;
    private static final String FLOOD_TEXT = "x".repeat(100_000);

    final int port = Ports.free();
    final AtomicInteger openWatches = new AtomicInteger();
    final AtomicLong floodResponses = new AtomicLong();
    final AtomicBoolean acceptsCallers = new AtomicBoolean(true);

    final AtomicBoolean hasSession = new AtomicBoolean(true);
    final AtomicBoolean hasLeader = new AtomicBoolean(true);
    /** Completes the calls of Compact and Campaign, which wait as if for the node. */
    final BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();

    final EtcdServer server;
    private final Metrics metrics = new Metrics();
    private final AuditLog audit;

    EchoServer(Vertx vertx, Path directory, ClientLimits perClient, long arrivalMillisMax) throws IOException {
        this(vertx, directory, perClient, arrivalMillisMax, ProtectedMode.OFF);
    }

    EchoServer(Vertx vertx, Path directory, ClientLimits perClient, long arrivalMillisMax, ProtectedMode mode)
            throws IOException {
        PortLimits limits = new PortLimits(
                1_000, 1_000, REQUEST_BYTES, RESPONSE_BYTES, arrivalMillisMax, arrivalMillisMax, 600_000, perClient);
        audit = new AuditLog(directory.resolve("audit.log"), "n1", directory);

        server = new EtcdServer(
                new ServerEnvironment(new Budgets(limits, metrics), mode, null, audit, metrics, new CallCounts(), this),
                this);
        server.start(vertx, HostAndPort.create("127.0.0.1", port), 2).await();
    }

    @Override
    public void register(Handlers handlers) {
        handlers.unary(Methods.PUT, (request, call) -> {
            if (request.getKey().isEmpty()) {
                throw new RpcException(Errors.EMPTY_KEY);
            }
            if (request.getLease() < 0) {
                throw new IllegalStateException("a planted bug");
            }
            KeyValue.Builder echo = KeyValue.newBuilder()
                    .setKey(request.getKey())
                    .setValue(request.getValue())
                    .setLease(request.getLease());
            call.reply(PutResponse.newBuilder().setPrevKv(echo).build());
        });
        handlers.unary(
                Methods.RANGE,
                (request, call) -> call.reply(RangeResponse.newBuilder()
                        .setCount(call.timeoutMillis())
                        .addKvs(KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[(int) request.getLimit()])))
                        .build()));
        handlers.unary(Methods.COMPACT, (request, call) -> {
            Consumer<CompactionResponse> reply = call.then(call::reply);
            waiting.add(() -> reply.accept(CompactionResponse.getDefaultInstance()));
        });
        handlers.unary(Methods.CAMPAIGN, (request, call) -> {
            Consumer<Boolean> written = call.then(applied -> {});
            waiting.add(() -> written.accept(true));
        });
        handlers.unary(Methods.HEALTH_CHECK, (request, call) -> call.reply(Methods.HEALTH_CHECK.response()));
        handlers.stream(Methods.WATCH, call -> watch(call, handlers.loop()));
        handlers.stream(Methods.LEASE_KEEP_ALIVE, EchoServer::keepAlive);
    }

    private static RequestStream<LeaseKeepAliveRequest> keepAlive(Call<LeaseKeepAliveResponse> call) {
        return new RequestStream<>() {
            @Override
            public void onRequest(LeaseKeepAliveRequest request) {
                call.pause();
                call.<Long>then(id -> {
                            call.send(LeaseKeepAliveResponse.newBuilder()
                                    .setID(id)
                                    .build());
                            if (id == SLOW_LEASE) {
                                call.after(100, call::resume);
                            } else {
                                call.resume();
                            }
                        })
                        .accept(request.getID());
            }

            @Override
            public void onHalfClose() {
                call.finish();
            }
        };
    }

    private RequestStream<WatchRequest> watch(Call<WatchResponse> call, Executor loop) {
        openWatches.incrementAndGet();
        call.onClose(openWatches::decrementAndGet);
        AtomicLong sequence = new AtomicLong();
        Runnable flood = () -> {
            while (call.isWritable()) {
                floodResponses.incrementAndGet();
                call.send(WatchResponse.newBuilder()
                        .setWatchId(sequence.incrementAndGet())
                        .setCancelReason(FLOOD_TEXT)
                        .build());
            }
        };
        return request -> {
            if (request.hasCancelRequest()) {
                throw new RpcException(StatusCode.OUT_OF_RANGE.error("100% grün"));
            }
            if (request.getCreateRequest().getKey().equals(PAUSE)) {
                call.pause();
                return;
            }
            if (request.getCreateRequest().getKey().equals(BUSY)) {
                call.send(WatchResponse.newBuilder().setWatchId(sequence.get()).build());
                loop.execute(sequence::incrementAndGet);
                long start = System.nanoTime();
                while (System.nanoTime() - start < BUSY_NANOS) {
                    Thread.onSpinWait();
                }
                return;
            }
            Credential credential = call.credential();
            String caller = credential.equals(Credential.ANONYMOUS) ? "" : credential.kind.name();
            call.send(WatchResponse.newBuilder()
                    .setCreated(true)
                    .setCancelReason(caller)
                    .build());
            if (request.getCreateRequest().getKey().equals(FLOOD)) {
                call.onWritable(flood);
                flood.run();
            }
        };
    }

    @Override
    public @Nullable String userOf(Credential credential) {
        return null;
    }

    @Override
    public @Nullable Credential sessionOf(String token, boolean acceptsExpired) {
        return token.equals(SESSION) && hasSession.get() ? Credential.SERVER : null;
    }

    @Override
    public boolean accepts(Call<?> call) {
        return acceptsCallers.get();
    }

    @Override
    public void authenticate(Call<?> call, Runnable next) {
        call.fail(Errors.NO_CREDENTIALS);
    }

    @Override
    public boolean hasLeader() {
        return hasLeader.get();
    }

    @Override
    public boolean isRemoved() {
        return false;
    }

    double metric(String name) {
        return metrics.scrape(null)
                .text()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
                .sum();
    }

    static void eventually(org.awaitility.core.ThrowingRunnable assertion) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(EtcdClient.WAIT_MAX)
                .untilAsserted(assertion);
    }

    /** Waits until every budget has been returned. */
    void awaitIdle() {
        for (String gauge : List.of(
                "balsa_etcd_calls",
                "balsa_http_in_flight_requests",
                "balsa_http_in_flight_bytes",
                "balsa_http_results_bytes",
                "balsa_http_unsent_bytes")) {
            assertThat(metrics.scrape(null).text()).contains("\n" + gauge + " ");
            eventually(() -> assertThat(metric(gauge)).as(gauge).isZero());
        }
        assertThat(openWatches).hasValue(0);
    }

    @Override
    public void close() {
        server.stop().await();
        audit.close();
        metrics.close();
    }
}
