package io.balsa.port.etcd.server;

import static io.balsa.port.etcd.server.EchoServer.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.etcd.proto.CampaignRequest;
import io.balsa.etcd.proto.LeaseKeepAliveRequest;
import io.balsa.etcd.proto.PutRequest;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.etcd.proto.WatchResponse;
import io.balsa.port.admission.ClientLimits;
import io.balsa.port.etcd.EtcdClient;
import io.balsa.port.etcd.Messages;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Method;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.StatusCode;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever the etcd port holds for a client is bounded or charged, and a client without progress loses it when it is scarce. */
final class ClientMemoryLimitsTest {
    private static final String IN_FLIGHT = "balsa_http_in_flight_bytes";
    private static final PutRequest SMALL = Messages.put("k", "v").build();
    private static final PutRequest LARGE =
            Messages.put("k", "v".repeat(1 << 20)).build();

    private static Vertx vertx;
    private static EchoServer echo;
    private static EtcdClient client;
    private static HttpClientAgent raw;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
        echo = new EchoServer(vertx, directory, ClientLimits.DEFAULT, 600_000);
        client = EtcdClient.connect(echo.port);
        raw = vertx.createHttpClient(
                new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2).setHttp2ClearTextUpgrade(false));
    }

    @AfterEach
    void everyBudgetIsFreeAgain() {
        echo.acceptsCallers.set(true);
        echo.awaitIdle();
    }

    @AfterAll
    static void stop() {
        client.close();
        echo.close();
        vertx.close().await();
    }

    private static HttpClientRequest rawRequest(Method<?, ?> method) {
        return raw.request(HttpMethod.POST, echo.port, "127.0.0.1", "/" + method.name())
                .await()
                .putHeader("content-type", "application/grpc")
                .setChunked(true)
                .exceptionHandler(reset -> {});
    }

    /** Sends the text, and returns everything up to the end of the connection. */
    private static String http1(String text) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), echo.port)) {
            socket.setSoTimeout((int) EtcdClient.WAIT_MAX.toMillis());
            socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void largeMessagesAreNotParsedForUnknownCallers() {
        echo.acceptsCallers.set(false);
        assertThat(client.failure(Methods.PUT, LARGE)).isEqualTo(Errors.NO_CREDENTIALS);
        assertThat(client.call(Methods.PUT, SMALL).hasPrevKv())
                .as("left to the handler")
                .isTrue();
    }

    @Test
    void compressedMessageCountsTowardsRequestMemoryWithItsDecompressedSize() throws InterruptedException {
        EtcdClient compressing = client.with("grpc-encoding", "gzip");
        try (var campaign = compressing.start(
                Methods.CAMPAIGN,
                CampaignRequest.newBuilder().setValue(LARGE.getValue()).build())) {
            Runnable written = echo.waiting.take();
            assertThat(echo.metric(IN_FLIGHT)).isGreaterThan(2 << 20);
            written.run();
            assertThat(campaign.poll(Duration.ZERO)).isNull();
        }
        echo.acceptsCallers.set(false);
        assertThat(compressing.failure(Methods.PUT, LARGE)).isEqualTo(Errors.NO_CREDENTIALS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "gzip"})
    void watchRequestAboveTheStreamMessageSizeLimitFailsWithResourceExhausted(String encoding) {
        var watch = client.with("grpc-encoding", encoding).open(Methods.WATCH);
        watch.send(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(LARGE.getValue()))
                .build());
        assertThat(String.valueOf(watch.awaitEnd()))
                .contains("RESOURCE_EXHAUSTED", "vs. " + RequestReader.STREAM_MESSAGE_BYTES_MAX);
    }

    @Test
    void queuedStreamRequestsCountTowardsRequestMemoryAndAreBounded() {
        HttpClientRequest watch = rawRequest(Methods.WATCH);
        watch.write(Frames.of(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(EchoServer.PAUSE))
                .build()
                .toByteArray()));
        watch.write(Buffer.buffer(Frames.repeated("0000000000", 200_000)));
        eventually(() -> assertThat(echo.metric(IN_FLIGHT)).isGreaterThanOrEqualTo(1_000_000));

        watch.write(Buffer.buffer(Frames.repeated("0000000000", 500_000)));
        assertThat(watch.response().await().getHeader("grpc-status")).isEqualTo("14");
    }

    @Test
    void waitingCampaignCallReleasesItsRequestMemoryOnceItsValueIsWritten() throws InterruptedException {
        try (var campaign = client.start(
                Methods.CAMPAIGN,
                CampaignRequest.newBuilder().setValue(LARGE.getValue()).build())) {
            Runnable written = echo.waiting.take();
            assertThat(echo.metric(IN_FLIGHT)).isGreaterThan(1 << 20);
            written.run();
            eventually(() -> assertThat(echo.metric(IN_FLIGHT)).isZero());
            assertThat(campaign.poll(Duration.ZERO)).isNull();
        }
    }

    @Test
    void callWithManyHeadersCountsAsSeveralCallsTowardsTheLimit() {
        HttpClientRequest watch = rawRequest(Methods.WATCH);
        IntStream.range(0, 200).forEach(i -> watch.putHeader("h" + i, ""));
        watch.writeHead();
        eventually(() -> assertThat(echo.metric("balsa_etcd_calls")).isGreaterThanOrEqualTo(10));
        watch.cancel();
    }

    @Test
    void onlyTheFirstOfManyPipelinedHttp1RequestsIsServed() throws Exception {
        String request = "POST /v3/kv/compaction HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n{}";
        CompletableFuture<Void> completed = CompletableFuture.runAsync(() -> {
            eventually(() -> assertThat(echo.waiting).isNotEmpty());
            echo.waiting.remove().run();
        });
        assertThat(http1(request.repeat(20))).containsOnlyOnce("HTTP/1.1 200 ");
        completed.get();
    }

    @Test
    void endlessHeaderLinesCloseTheConnection() throws IOException {
        assertThat(http1("POST /v3/kv/put HTTP/1.1\r\n" + "a:\r\n".repeat(1_000)))
                .isEmpty();
    }

    @Test
    @Tag("slow")
    void stalledUploadsAreDroppedWhenRequestMemoryIsLow() {
        List<HttpClientRequest> uploads = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            uploads.add(rawRequest(Methods.PUT));
            uploads.get(i).write(Buffer.buffer().appendByte((byte) 0).appendInt(1 << 20));
        }
        eventually(() -> assertThat(echo.metric(IN_FLIGHT)).isGreaterThan(EchoServer.REQUEST_BYTES * 0.75));
        eventually(() -> assertThat(echo.metric(IN_FLIGHT)).isLessThanOrEqualTo(EchoServer.REQUEST_BYTES * 0.5));
        assertThat(client.call(Methods.PUT, LARGE).hasPrevKv()).isTrue();
        uploads.forEach(HttpClientRequest::cancel);
    }

    @Test
    @Tag("slow")
    void streamsWithAPersistentBacklogAreClosedWhenRequestMemoryIsLow() {
        Buffer renewal = Frames.of(LeaseKeepAliveRequest.newBuilder()
                .setID(EchoServer.SLOW_LEASE)
                .build()
                .toByteArray());
        Buffer backlog = Buffer.buffer();
        while (backlog.length() < 1 << 20) {
            backlog.appendBuffer(renewal);
        }
        List<HttpClientRequest> streams = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            streams.add(rawRequest(Methods.LEASE_KEEP_ALIVE));
            streams.get(i).write(backlog);
        }
        eventually(() -> assertThat(echo.metric(IN_FLIGHT)).isGreaterThan(EchoServer.REQUEST_BYTES * 0.5));
        eventually(() -> assertThat(echo.metric(IN_FLIGHT)).isLessThanOrEqualTo(EchoServer.REQUEST_BYTES * 0.5));
        streams.forEach(HttpClientRequest::cancel);
    }

    @Test
    void streamReleasesMemoryOfProcessedRequestsWhileTheNextIsIncomplete() {
        HttpClientRequest watch = rawRequest(Methods.WATCH);
        watch.write(Buffer.buffer(Frames.repeated("0000000000", 2_000)).appendByte((byte) 0));
        watch.response().await();
        eventually(() -> assertThat(echo.metric(IN_FLIGHT)).isZero());
        assertThat(echo.openWatches).hasValue(1);
        watch.cancel();
    }

    @Test
    @Tag("slow")
    void concurrentCallLimitRejectsNewStreamsWithUnavailableAndClosesUnusedOnes() throws InterruptedException {
        try (var used = client.open(Methods.WATCH)) {
            used.send(WatchRequest.getDefaultInstance());
            used.next();
            List<EtcdClient.Exchange<WatchRequest, WatchResponse>> unused = IntStream.range(0, 1_100)
                    .mapToObj(i -> client.open(Methods.WATCH))
                    .toList();
            assertThat(unused.get(1_099).awaitEnd())
                    .isEqualTo(StatusCode.UNAVAILABLE.error("balsa: too many requests"));

            eventually(() -> assertThat(echo.metric("balsa_etcd_calls")).isLessThan(1_000));
            used.send(WatchRequest.getDefaultInstance());
            assertThat(used.next().getCreated()).isTrue();
            unused.forEach(EtcdClient.Exchange::close);
        }
    }
}
