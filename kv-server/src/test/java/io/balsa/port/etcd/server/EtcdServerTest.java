package io.balsa.port.etcd.server;

import static io.balsa.port.etcd.server.EchoServer.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.balsa.etcd.proto.CompactionRequest;
import io.balsa.etcd.proto.LeaseKeepAliveRequest;
import io.balsa.etcd.proto.PutRequest;
import io.balsa.etcd.proto.PutResponse;
import io.balsa.etcd.proto.RangeRequest;
import io.balsa.etcd.proto.WatchCancelRequest;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.etcd.proto.WatchResponse;
import io.balsa.port.admission.ClientLimits;
import io.balsa.port.etcd.EtcdClient;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Method;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.StatusCode;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Scanner;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The protocols and limits of the etcd port, with handlers that only echo. After every test, all budgets must be free again. */
final class EtcdServerTest {
    private static final long NEVER_MILLIS = 600_000;
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();
    private static final WatchRequest FLOOD = WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(EchoServer.FLOOD))
            .build();

    private static Path directory;
    private static Vertx vertx;
    private static EchoServer echo;
    private static EtcdClient client;
    /** Sends what a gRPC library would not. */
    private static HttpClientAgent raw;

    @BeforeAll
    static void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        vertx = Vertx.vertx(new io.vertx.core.VertxOptions().setEventLoopPoolSize(2));
        echo = new EchoServer(vertx, directory, ClientLimits.DEFAULT, NEVER_MILLIS);
        client = EtcdClient.connect(echo.port);
        raw = vertx.createHttpClient(
                new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2).setHttp2ClearTextUpgrade(false));
    }

    @AfterEach
    void nothingLeaks() {
        echo.awaitIdle();
    }

    @AfterAll
    static void stop() {
        client.close();
        echo.close();
        vertx.close().await();
    }

    private static HttpClientRequest rawRequest(int port, Method<?, ?> method) {
        return raw.request(HttpMethod.POST, port, "127.0.0.1", "/" + method.name())
                .await()
                .putHeader("content-type", "application/grpc")
                .setChunked(true)
                .exceptionHandler(reset -> {});
    }

    /** Returns the status of a call that fails before its first response. */
    private static String rawStatus(HttpClientRequest request) {
        MultiMap headers = request.response().await().headers();
        return headers.get("grpc-status") + " " + headers.get("grpc-message");
    }

    private static Socket socket(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) EtcdClient.WAIT_MAX.toMillis());
        return socket;
    }

    private static byte[] post(String path, String body) {
        return ("POST " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)
                .getBytes(StandardCharsets.US_ASCII);
    }

    @ParameterizedTest
    @CsvSource({"1.1, 0, 400", "1.1, 1, 200", "1.1, 2, 400", "1.0, 0, 200", "1.0, 2, 400"})
    void missingOrRepeatedHostHeaderIsRejected(String version, int hosts, String status) throws IOException {
        String request = "POST /v3/kv/range HTTP/" + version + "\r\n" + "Host: a\r\n".repeat(hosts)
                + "Content-Length: 2\r\n\r\n{}";
        try (Socket socket = socket(echo.port)) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream().readNBytes(12)).asString().endsWith(status);
        }
    }

    private static byte[] busyRequest() {
        String key = Base64.getEncoder().encodeToString(EchoServer.BUSY.toByteArray());
        return post("/v3/watch", "{\"create_request\":{\"key\":\"" + key + "\"}}");
    }

    @Test
    @Tag("slow")
    void connectionSurvivesARejectedUploadThatABusyServerDoesNotRead(@TempDir Path own) throws IOException {
        List<Socket> sockets = new ArrayList<>();
        int uploader = 100;
        try (EchoServer busy = new EchoServer(vertx, own, ClientLimits.DEFAULT, 600_000)) {
            for (int i = 0; i < 700; i++) {
                sockets.add(socket(busy.port));
                sockets.get(i)
                        .getOutputStream()
                        .write(i == uploader ? post("/unknown", " ".repeat(200_000)) : busyRequest());
            }
            for (int i = 0; i < sockets.size(); i++) {
                assertThat(sockets.get(i).getInputStream().readNBytes(12))
                        .asString()
                        .endsWith(i == uploader ? "404" : "200");
            }
            sockets.get(uploader).getOutputStream().write(busyRequest());
            try (Scanner responses = new Scanner(sockets.get(uploader).getInputStream(), StandardCharsets.US_ASCII)) {
                assertThat(responses.findWithinHorizon("HTTP/1.1 200", 0)).isNotNull();
            }
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    @Tag("extended")
    void headerTimeoutExcludesTheTimeThatABusyServerDoesNotRead(@TempDir Path own) throws IOException {
        byte[] request = busyRequest();
        List<Socket> sockets = new ArrayList<>();
        // The requests keep both event loops busy for 6 s, which is twice the timeout.
        try (EchoServer busy = new EchoServer(vertx, own, ClientLimits.DEFAULT, 3_000)) {
            for (int i = 0; i < 600; i++) {
                sockets.add(socket(busy.port));
                sockets.get(i).getOutputStream().write(request);
            }
            for (Socket socket : sockets) {
                assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
            }
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"#initially=[http://127.0.0.1:2379]", "127.0.0.1:1,127.0.0.1:2", "127.0.0.1:1%2C127.0.0.1:2"})
    void anyHttp2AuthorityHeaderIsAccepted(String authority) {
        assertThat(client.with(":authority", authority)
                        .call(Methods.PUT, PUT)
                        .getPrevKv()
                        .getKey())
                .isEqualTo(KEY);
    }

    @ParameterizedTest
    @CsvSource({
        "snappy, 0, 0, 12, only supported grpc-encoding is gzip",
        "gzip, 2097153, 2097153, 8, after decompression larger than max (2097153 vs. 2097152)",
        "gzip, 20000000, 100, 13, size that it declares",
        "gzip, 100, 101, 13, malformed request"
    })
    @Tag("extended")
    void gzipMessageSizeLimitIsEnforcedRegardlessOfTheSizeInTheGzipTrailer(
            String encoding, int size, int declared, int code, String reason) {
        Buffer frame = Frames.gzip(new byte[size]);
        HttpClientRequest request = rawRequest(echo.port, Methods.PUT).putHeader("grpc-encoding", encoding);
        request.end(frame.setIntLE(frame.length() - Integer.BYTES, declared));
        assertThat(rawStatus(request)).startsWith(code + " ").contains(reason);
        assertThat(request.response().await().getHeader("grpc-accept-encoding")).isEqualTo("gzip");
    }

    @Test
    @Tag("extended")
    void manyEmptyGzipMembersDoNotOverflowTheStack() {
        Buffer empty = Frames.gzip(new byte[0]);
        byte[] member = empty.getBytes(GrpcWire.PREFIX_BYTES, empty.length());
        Buffer frame = Frames.of(Frames.repeated(HexFormat.of().formatHex(member), 100_000))
                .setByte(0, (byte) 1);
        HttpClientRequest request = rawRequest(echo.port, Methods.PUT).putHeader("grpc-encoding", "gzip");
        request.end(frame.setIntLE(frame.length() - Integer.BYTES, 1));
        assertThat(rawStatus(request)).startsWith("13 ").contains("malformed request");
    }

    @Test
    @Tag("extended")
    void eventLoopDoesOtherWorkBetweenCompressedRequestsThatArriveTogether() {
        Buffer frame = Frames.gzip(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(EchoServer.BUSY)
                        .setRangeEnd(ByteString.copyFrom(new byte[15_000])))
                .build()
                .toByteArray());
        HttpClientRequest request = rawRequest(echo.port, Methods.WATCH).putHeader("grpc-encoding", "gzip");
        BlockingQueue<Buffer> chunks = new LinkedBlockingQueue<>();
        request.response().onSuccess(response -> response.handler(chunks::add).exceptionHandler(reset -> {}));
        request.write(frame.copy().appendBuffer(frame));
        // The first response is empty, because the loop has made no pass yet.
        Buffer expected = Frames.of(new byte[0])
                .appendBuffer(Frames.of(
                        WatchResponse.newBuilder().setWatchId(1).build().toByteArray()));
        Buffer received = Buffer.buffer();
        while (received.length() < 2 * GrpcWire.PREFIX_BYTES) {
            received.appendBuffer(await().atMost(EtcdClient.WAIT_MAX).until(chunks::poll, Objects::nonNull));
        }
        request.reset();
        assertThat(received.getBytes()).isEqualTo(expected.getBytes());
    }

    @Test
    void streamOutlivesTheSessionWithWhichItWasOpened() throws InterruptedException {
        EtcdClient user = client.with("token", EchoServer.SESSION);
        try (var opened = user.open(Methods.WATCH)) {
            opened.send(Methods.WATCH.request());
            assertThat(opened.next().getCancelReason()).isEqualTo("SERVER");
            echo.hasSession.set(false);
            opened.send(Methods.WATCH.request());
            assertThat(opened.next().getCancelReason()).isEqualTo("SERVER");
        }
        try (var later = user.start(Methods.WATCH, Methods.WATCH.request())) {
            assertThat(later.next().getCancelReason()).isEqualTo("TOKEN");
        }
    }

    @Test
    void compressedRequestsOfAStreamKeepTheirOrder() throws InterruptedException {
        UnknownFieldSet padding = UnknownFieldSet.newBuilder()
                .addField(
                        99,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(ByteString.copyFrom(new byte[15_000]))
                                .build())
                .build();
        var renewals = client.with("grpc-encoding", "gzip").open(Methods.LEASE_KEEP_ALIVE);
        for (int id = 1; id <= 1_000; id++) {
            renewals.send(LeaseKeepAliveRequest.newBuilder()
                    .setID(id)
                    .setUnknownFields(padding)
                    .build());
        }
        renewals.halfClose();
        for (int id = 1; id <= 1_000; id++) {
            assertThat(renewals.next().getID()).isEqualTo(id);
        }
        assertThat(renewals.awaitEnd()).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "gzip"})
    @Tag("extended")
    void messagesOfEverySizeRoundTrip(String encoding) {
        Random random = new Random(1);
        for (int size : new int[] {0, 1, 16_384, 32_760, 32_768, 262_144, 700_001, GrpcDecoder.MESSAGE_BYTES_MAX - 7}) {
            byte[] value = new byte[size];
            for (int i = 0; i < size; i++) {
                value[i] = (byte) random.nextInt(64);
            }
            PutRequest request =
                    PUT.toBuilder().setValue(ByteString.copyFrom(value)).build();
            assertThat(client.with("grpc-encoding", encoding)
                            .call(Methods.PUT, request)
                            .getPrevKv()
                            .getValue()
                            .equals(request.getValue()))
                    .as("%d bytes", size)
                    .isTrue();
        }
    }

    @Test
    void concurrentCallsOnOneConnectionGetTheirOwnResponses() throws InterruptedException {
        List<EtcdClient.Exchange<PutRequest, PutResponse>> calls = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            calls.add(client.open(Methods.PUT));
            calls.get(i).send(PUT.toBuilder().setLease(i).build());
        }
        calls.forEach(EtcdClient.Exchange::halfClose);
        for (int i = 0; i < calls.size(); i++) {
            assertThat(calls.get(i).next().getPrevKv().getLease()).isEqualTo(i);
        }
        assertThat(
                        echo.metric(
                                "balsa_http_requests_seconds_count{method=\"GRPC\",route=\"/etcdserverpb.KV/Put\",status=\"200\"}"))
                .isGreaterThanOrEqualTo(300);
    }

    @Test
    void errorsKeepTheirCodeAndText() throws InterruptedException {
        assertThat(client.failure(Methods.PUT, PutRequest.getDefaultInstance())).isEqualTo(Errors.EMPTY_KEY);
        RpcError bug = client.failure(Methods.PUT, PUT.toBuilder().setLease(-1).build());
        assertThat(bug.code()).isEqualTo(StatusCode.INTERNAL);
        assertThat(bug.message()).contains("server's log").doesNotContain("planted");

        var watch = client.open(Methods.WATCH);
        watch.send(WatchRequest.getDefaultInstance());
        assertThat(watch.next().getCreated()).isTrue();
        watch.send(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.getDefaultInstance())
                .build());
        assertThat(watch.awaitEnd()).isEqualTo(StatusCode.OUT_OF_RANGE.error("100% grün"));
    }

    @ParameterizedTest
    @CsvSource({
        "etcdserverpb.Maintenance/Downgrade, maintenance/downgrade, upgrade.md",
        "etcdserverpb.Cluster/MemberAdd, cluster/member/add, balsa member add",
        "etcdserverpb.KV/RangeStream, kv/rangestream, does not implement"
    })
    void unsupportedMethodsReturnUnimplementedAndSuggestAnAlternative(String name, String path, String advice)
            throws IOException {
        var method = new Method<>(name, List.of(), Method.Kind.UNARY, Method.Effect.READ, PUT, PUT);
        RpcError error = client.failure(method, PUT);
        assertThat(error.code()).isEqualTo(StatusCode.UNIMPLEMENTED);
        assertThat(error.message()).contains(advice);
        EtcdClient.Reply reply = client.post("/v3/" + path, "{}");
        assertThat(reply.status()).isEqualTo(501);
        assertThat(reply.body()).contains("\"code\":12", advice);
    }

    @ParameterizedTest
    @CsvSource({
        "'', 13, no request message",
        "000000, 13, ends inside a message",
        "00000000030a01, 13, ends inside a message",
        "00000000020a05, 13, malformed request",
        "00000000030a016b00000000030a016b, 13, only one message",
        "01000000030a016b, 13, without grpc-encoding",
        "07000000030a016b, 13, compression flag",
        "0000200001, 8, larger than max (2097153 vs. 2097152)",
        "00ffffffff, 8, larger than max (4294967295 vs."
    })
    void badFramesFailOnlyTheirOwnCall(String hex, int code, String reason) {
        HttpClientRequest request = rawRequest(echo.port, Methods.PUT);
        Buffer ping = Buffer.buffer("12345678");
        // On the client's event loop: from another thread, Vert.x may register for the acknowledgement after it has
        // arrived.
        Future<Buffer> pong =
                request.response().compose(response -> request.connection().ping(ping));
        request.end(Buffer.buffer(HexFormat.of().parseHex(hex)));
        assertThat(rawStatus(request)).startsWith(code + " ").contains(reason);
        assertThat(pong.await()).isEqualTo(ping);
    }

    @Test
    @Tag("extended")
    void anOversizedMessageIsRejectedWhileItIsStillBeingSent() throws IOException {
        PutRequest large = PUT.toBuilder()
                .setValue(ByteString.copyFrom(new byte[10 << 20]))
                .build();
        assertThat(client.failure(Methods.PUT, large).code()).isEqualTo(StatusCode.RESOURCE_EXHAUSTED);
        assertThat(client.call(Methods.PUT, PUT).hasPrevKv()).isTrue();
        assertThat(client.post("/v3/kv/put", "{\"value\":\"" + "A".repeat(JsonDecoder.MESSAGE_BYTES_MAX) + "\"}")
                        .body())
                .contains(Errors.REQUEST_TOO_LARGE.message());
    }

    @Test
    @Tag("extended")
    void burstOfRequestsOnOneStreamIsAnsweredInOrder() throws InterruptedException {
        var stream = client.open(Methods.LEASE_KEEP_ALIVE);
        IntStream.range(0, 500)
                .forEach(id ->
                        stream.send(LeaseKeepAliveRequest.newBuilder().setID(id).build()));
        stream.halfClose();
        for (int id = 0; id < 500; id++) {
            assertThat(stream.next().getID()).isEqualTo(id);
        }
        assertThat(stream.awaitEnd()).isNull();
    }

    @Test
    void messagesMayBeSplitAtAnyByte() {
        HttpClientRequest request = rawRequest(echo.port, Methods.LEASE_KEEP_ALIVE);
        byte[] frames = HexFormat.of().parseHex("00000000020801" + "00000000020802");
        Future<Buffer> body = request.response().compose(response -> response.body());
        for (byte next : frames) {
            request.write(Buffer.buffer(new byte[] {next})).await();
        }
        request.end();
        assertThat(HexFormat.of().formatHex(body.await().getBytes())).isEqualTo("00000000021001" + "00000000021002");
    }

    @Test
    void deadlinesReachTheHandlerAndEndStreams() {
        assertThat(client.call(Methods.RANGE).getCount()).as("capped").isBetween(7_000L, 7_100L);
        HttpClientRequest watch = rawRequest(echo.port, Methods.WATCH).putHeader("grpc-timeout", "50000u");
        watch.writeHead();
        assertThat(rawStatus(watch)).isEqualTo("4 context deadline exceeded");
        HttpClientRequest malformed = rawRequest(echo.port, Methods.WATCH).putHeader("grpc-timeout", "-5S");
        malformed.writeHead();
        assertThat(rawStatus(malformed)).startsWith("13 ").contains("grpc-timeout");
    }

    @Test
    void aCancelledCallStaysInFlightUntilItsWorkEndsAndIsAudited() throws InterruptedException {
        Runnable complete;
        try (var call = client.open(Methods.COMPACT)) {
            call.send(CompactionRequest.getDefaultInstance());
            call.halfClose();
            complete = echo.waiting.take();
        }
        eventually(() -> assertThat(directory.resolve("audit.log"))
                .content()
                .contains("\"what\":\"GRPC /etcdserverpb.KV/Compact\",\"on\":null,\"status\":499"));
        assertThat(echo.metric("balsa_http_in_flight_requests")).isEqualTo(1);
        complete.run();
    }

    @Test
    @Tag("extended")
    void stalledStreamGetsBackpressureWithoutBlockingOtherCallsOrLosingMessages() throws InterruptedException {
        try (var watch = client.open(Methods.WATCH)) {
            long before = echo.floodResponses.get();
            watch.send(FLOOD);
            // The eleventh response exhausts the client's window of 1 MiB. Whether more are queued depends on timing.
            eventually(() -> assertThat(echo.floodResponses.get() - before).isGreaterThanOrEqualTo(11));
            for (int i = 0; i < 50; i++) {
                assertThat(client.call(Methods.PUT, PUT).hasPrevKv()).isTrue();
            }
            assertThat(echo.floodResponses.get() - before)
                    .as("the client's window and the high water mark")
                    .isLessThan(20);
            assertThat(watch.next().getCreated()).isTrue();
            for (int sequence = 1; sequence <= 60; sequence++) {
                assertThat(watch.next().getWatchId()).isEqualTo(sequence);
            }
        }
    }

    @Test
    @Tag("slow")
    void unreadResponseOfAStalledClientIsDroppedWhenResponseMemoryIsLow() {
        RangeRequest large = RangeRequest.newBuilder()
                .setLimit(EchoServer.RESPONSE_BYTES * 11 / 16)
                .build();
        HttpClientRequest stalled = rawRequest(echo.port, Methods.RANGE);
        stalled.response()
                .onSuccess(response -> response.exceptionHandler(reset -> {}).pause());
        stalled.end(Buffer.buffer()
                .appendByte((byte) 0)
                .appendInt(large.getSerializedSize())
                .appendBytes(large.toByteArray()));
        stalled.response().await();
        echo.awaitIdle();
        assertThat(client.failure(
                        Methods.RANGE,
                        large.toBuilder().setLimit(EchoServer.RESPONSE_BYTES).build()))
                .isEqualTo(Errors.TOO_MANY_REQUESTS);
        assertThat(client.call(
                                Methods.RANGE,
                                large.toBuilder().setLimit(4 << 20).build())
                        .getKvs(0)
                        .getValue()
                        .size())
                .isEqualTo(4 << 20);
    }

    @Test
    @Tag("extended")
    void incompleteUploadsThatExhaustRequestMemoryCauseOnlyLargeRequestsToBeRejected() {
        List<HttpClientRequest> uploads = new ArrayList<>();
        for (int i = 0; i < EchoServer.REQUEST_BYTES / (2 << 20); i++) {
            // The announced length is admitted in full, with one copy.
            HttpClientRequest upload = rawRequest(echo.port, Methods.PUT);
            upload.write(Buffer.buffer().appendByte((byte) 0).appendInt((1 << 20) - 5));
            uploads.add(upload);
        }
        eventually(() ->
                assertThat(echo.metric("balsa_http_in_flight_bytes")).isEqualTo((double) EchoServer.REQUEST_BYTES));
        PutRequest large =
                PUT.toBuilder().setValue(ByteString.copyFrom(new byte[1 << 20])).build();
        assertThat(client.failure(Methods.PUT, large)).isEqualTo(Errors.TOO_MANY_REQUESTS);
        assertThat(client.call(Methods.PUT, PUT).hasPrevKv())
                .as("small requests have a reserve")
                .isTrue();
        uploads.forEach(HttpClientRequest::cancel);
    }

    @Test
    void memoryForAMessageAndItsParsingIsReservedBeforeItArrives() throws IOException {
        int length = 100_000;
        try (Socket upload = socket(echo.port)) {
            String head = "POST /v3/kv/put HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: " + length;
            upload.getOutputStream().write((head + "\r\n\r\n{").getBytes(StandardCharsets.UTF_8));
            eventually(
                    () -> assertThat(echo.metric("balsa_http_in_flight_bytes")).isEqualTo(3.0 * length));
            String rest = "\"key\":\"aw==\"}";
            upload.getOutputStream()
                    .write((" ".repeat(length - 1 - rest.length()) + rest).getBytes(StandardCharsets.UTF_8));
            assertThat(new String(upload.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 200 ");
        }
    }

    @Test
    @Tag("slow")
    void callsThatRequireALeaderFailWithoutOne() throws InterruptedException {
        EtcdClient strict = client.with("hasleader", "true");
        try (var required = strict.open(Methods.WATCH);
                var tolerant = client.open(Methods.WATCH)) {
            required.send(WatchRequest.getDefaultInstance());
            required.next();
            echo.hasLeader.set(false);
            assertThat(strict.failure(Methods.PUT, PUT)).isEqualTo(Errors.NO_LEADER);
            try (var reopened = strict.open(Methods.WATCH)) {
                reopened.send(WatchRequest.getDefaultInstance());
                assertThat(reopened.next().getCreated()).isTrue();
                assertThat(reopened.awaitEnd()).isEqualTo(Errors.NO_LEADER);
            }
            assertThat(required.awaitEnd()).isEqualTo(Errors.NO_LEADER);
            tolerant.send(WatchRequest.getDefaultInstance());
            assertThat(tolerant.next().getCreated()).isTrue();
        } finally {
            echo.hasLeader.set(true);
        }
    }

    @Test
    void theGatewayUsesProtobufsJsonMapping() throws IOException {
        EtcdClient.Reply expected =
                new EtcdClient.Reply(200, "{\"prev_kv\":{\"key\":\"aw==\",\"lease\":\"9007199254740993\"}}");
        assertThat(client.post("/v3/kv/put", "{\"key\":\"aw==\",\"lease\":9007199254740993,\"unknown\":[\"}\\\"\"]}"))
                .isEqualTo(expected);
        assertThat(client.post(
                        "/v3beta/kv/put", "\r\n{\"key\":\"aw==\",\"lease\":\"9007199254740993\",\"prevKv\":true}\r\n"))
                .isEqualTo(expected);
        assertThat(client.post("/v3/kv/put", ""))
                .isEqualTo(
                        new EtcdClient.Reply(
                                400,
                                "{\"code\":3,\"message\":\"etcdserver: key is not provided\",\"error\":\"etcdserver: key is not provided\"}"));
        assertThat(client.post("/v3/kv/range", "{\"limit\":600000}").body()).contains("A".repeat(800_000));
        assertThat(client.get("/v3/kv/put").status()).isEqualTo(501);
        assertThat(client.get("/v1/kv/a").status()).isEqualTo(404);
    }

    @Test
    void theGatewayRejectsMalformedJson() throws IOException {
        for (String json : List.of(
                "x",
                "[]",
                "{",
                "{\"key\":\"*\"}",
                "{\"lease\":\"x\"}",
                "{\"lease\":1e999999999}",
                "{\"key\":{}}",
                "{}{}",
                "{]",
                "\ufeff{}",
                "{\"a\":" + "[".repeat(100_000))) {
            EtcdClient.Reply reply = client.post("/v3/kv/put", json);
            assertThat(reply.status()).as(reply.body()).isEqualTo(400);
            assertThat(reply.body()).contains("invalid JSON request").hasSizeLessThan(1_000);
        }
    }

    @Test
    void gatewayStreamsJsonLinesEvenAfterTheRequestBodyEnds() throws IOException {
        assertThat(client.post("/v3/lease/keepalive", "{\"ID\":1} {\"ID\":\"2\"}")
                        .body())
                .isEqualTo("{\"result\":{\"ID\":\"1\"}}\n{\"result\":{\"ID\":\"2\"}}\n");
        assertThat(client.post("/v3/watch", "{}{\"cancel_request\":{}}").body().lines())
                .containsExactly(
                        "{\"result\":{\"created\":true}}",
                        "{\"error\":{\"code\":11,\"message\":\"100% grün\",\"grpc_code\":11,\"http_code\":400,\"http_status\":\"Bad Request\"}}");

        HttpURLConnection watch = client.send("/v3/watch", "{\"create_request\":{\"key\":\"Zmxvb2Q=\"}}");
        BufferedReader lines =
                new BufferedReader(new InputStreamReader(watch.getInputStream(), StandardCharsets.UTF_8));
        assertThat(lines.readLine()).isEqualTo("{\"result\":{\"created\":true}}");
        for (int sequence = 1; sequence <= 10; sequence++) {
            assertThat(lines.readLine()).startsWith("{\"result\":{\"watch_id\":\"" + sequence + "\"");
        }
        watch.disconnect();
    }

    /** A proxy would see other request boundaries than the server, which allows request smuggling. */
    @Test
    void misspelledContentLengthDoesNotDeclareABody() throws IOException {
        assertThat(putWithLengthIn("Content-Length")).contains("aw==");
        assertThat(putWithLengthIn("Content-Xength")).startsWith("HTTP/1.1 ").doesNotContain("aw==");
    }

    private String putWithLengthIn(String header) throws IOException {
        try (Socket socket = socket(echo.port)) {
            String head = "POST /v3/kv/put HTTP/1.1\r\nHost: a\r\nConnection: close\r\n" + header + ": 14\r\n\r\n";
            socket.getOutputStream().write((head + "{\"key\":\"aw==\"}").getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void webPagesOfOtherSitesCannotPost() throws IOException {
        for (String headers : List.of(
                "Origin: http://other.test\r\nContent-Type: text/plain",
                "Origin: http://other.test\r\nContent-Type: application/csp-report",
                "Content-Type: text/ping",
                "Sec-Fetch-Site: cross-site\r\nContent-Type: application/json")) {
            assertThat(putWithLengthIn(headers + "\r\nContent-Length"))
                    .as(headers)
                    .startsWith("HTTP/1.1 403");
        }
        assertThat(putWithLengthIn("Origin: http://a\r\nContent-Length")).startsWith("HTTP/1.1 200");
    }

    @Test
    @Tag("slow")
    void silentConnectionsAndIncompleteRequestsTimeOut() throws IOException {
        try (EchoServer impatient = new EchoServer(vertx, directory, ClientLimits.DEFAULT, 1_000);
                Socket silent = socket(impatient.port);
                Socket partial = socket(impatient.port)) {
            partial.getOutputStream()
                    .write("POST /v3/kv/put HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\n{"
                            .getBytes(StandardCharsets.UTF_8));
            assertThat(silent.getInputStream().read()).isEqualTo(-1);
            // On a busy machine, the timeout for the headers may expire first, and then there is no response.
            assertThat(new String(partial.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .matches("(?s)(HTTP/1.1 504 .*)?");
            eventually(
                    () -> assertThat(impatient.metric("balsa_http_connections")).isZero());
            impatient.awaitIdle();
        }
    }

    @Test
    @Tag("slow")
    void perClientLimitsRejectCallsAndConnectionsButOnlySlowDownStreams() throws Exception {
        try (EchoServer limited = new EchoServer(vertx, directory, new ClientLimits(1, 0, 1 << 20), NEVER_MILLIS);
                EtcdClient only = EtcdClient.connect(limited.port)) {
            only.call(Methods.RANGE, RangeRequest.newBuilder().setLimit(3 << 19).build());
            try (var watch = only.open(Methods.WATCH)) {
                watch.send(WatchRequest.getDefaultInstance());
                assertThat(watch.next().getCreated()).isTrue();
            }
            try (Socket second = socket(limited.port)) {
                assertThat(second.getInputStream().read()).isEqualTo(-1);
            }
        }
        try (EchoServer limited = new EchoServer(vertx, directory, new ClientLimits(1, 0, 100), NEVER_MILLIS);
                EtcdClient only = EtcdClient.connect(limited.port)) {
            only.call(Methods.RANGE, RangeRequest.newBuilder().setLimit(1 << 20).build());
            assertThat(only.failure(Methods.PUT, PUT)).isEqualTo(Errors.TOO_MANY_REQUESTS);
            limited.awaitIdle();
        }
    }

    @Test
    void probeIsServedAboveTheRateLimit() throws Exception {
        try (EchoServer limited = new EchoServer(vertx, directory, new ClientLimits(1, 0, 100), NEVER_MILLIS);
                EtcdClient only = EtcdClient.connect(limited.port)) {
            only.call(Methods.RANGE, RangeRequest.newBuilder().setLimit(1 << 20).build());
            assertThat(only.failure(Methods.PUT, PUT)).isEqualTo(Errors.TOO_MANY_REQUESTS);
            assertThat(only.call(Methods.HEALTH_CHECK, Methods.HEALTH_CHECK.request()))
                    .isEqualTo(Methods.HEALTH_CHECK.response());
            limited.awaitIdle();
        }
    }

    @Test
    void probeIsServedWhileOtherCallsTakeAllSlots() throws Exception {
        int slots = (int) (EchoServer.RESPONSE_BYTES / (8 << 10));
        int calls = slots / 3 + slots % 3;
        try (EchoServer full = new EchoServer(vertx, directory, ClientLimits.DEFAULT, NEVER_MILLIS);
                EtcdClient only = EtcdClient.connect(full.port)) {
            EtcdClient threeSlots = only.with("padding", "x".repeat(5_000));
            for (int i = 0; i < calls; i++) {
                var _ = (i < slots / 3 ? threeSlots : only)
                        .start(Methods.COMPACT, CompactionRequest.getDefaultInstance());
            }
            eventually(() -> assertThat(full.waiting).hasSize(calls));
            assertThat(only.failure(Methods.PUT, PUT)).isEqualTo(Errors.TOO_MANY_REQUESTS);
            assertThat(only.call(Methods.HEALTH_CHECK, Methods.HEALTH_CHECK.request()))
                    .isEqualTo(Methods.HEALTH_CHECK.response());
            full.waiting.forEach(Runnable::run);
            full.awaitIdle();
        }
    }

    @Test
    void admittedConnectionsDoNotStopThePortFromAccepting() throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try (EchoServer crowded = new EchoServer(vertx, directory, ClientLimits.DEFAULT, NEVER_MILLIS)) {
            for (int open = 10; open <= 60; open += 10) {
                while (sockets.size() < open) {
                    sockets.add(socket(crowded.port));
                }
                eventually(() ->
                        assertThat(crowded.metric("balsa_http_connections")).isEqualTo(sockets.size()));
            }
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void aShutdownEndsStreamsAndCompletesOtherCalls() throws Exception {
        try (EchoServer stopping = new EchoServer(vertx, directory, ClientLimits.DEFAULT, NEVER_MILLIS);
                EtcdClient other = EtcdClient.connect(stopping.port);
                var watch = other.open(Methods.WATCH);
                var write = other.open(Methods.COMPACT)) {
            watch.send(WatchRequest.getDefaultInstance());
            watch.next();
            write.send(CompactionRequest.getDefaultInstance());
            write.halfClose();
            Runnable complete = stopping.waiting.take();
            Future<Void> stopped = stopping.server.stop();
            assertThat(watch.awaitEnd()).isEqualTo(Errors.STOPPED);
            complete.run();
            assertThat(write.awaitEnd()).isNull();
            stopped.await();
            stopping.awaitIdle();
        }
    }
}
