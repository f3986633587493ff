package io.balsa.port.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.balsa.port.etcd.rpc.Method;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.tls.TestAuthority;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** A client for the etcd port, built on grpc-java and, for the JSON gateway, on the JDK. It shares no code with the server. */
public final class EtcdClient implements AutoCloseable {
    public static final Duration WAIT_MAX = Duration.ofMinutes(2);

    /** A response of the JSON gateway. */
    public record Reply(int status, String body) {}

    private final String url;
    private final ManagedChannel channel;
    private final @Nullable SSLContext tls;
    private final Map<String, String> headers;

    private EtcdClient(String url, ManagedChannel channel, @Nullable SSLContext tls, Map<String, String> headers) {
        this.url = url;
        this.channel = channel;
        this.tls = tls;
        this.headers = headers;
    }

    public static EtcdClient connect(int port) {
        return new EtcdClient(
                "http://127.0.0.1:" + port, builder(port).usePlaintext().build(), null, Map.of());
    }

    /** Connects with TLS, and presents {@code own} if it is not null. */
    public static EtcdClient connect(int port, TestAuthority authority, TestAuthority.@Nullable Issued own)
            throws IOException {
        var context = GrpcSslContexts.forClient()
                .trustManager(new ByteArrayInputStream(authority.pem().getBytes(StandardCharsets.UTF_8)));
        if (own != null) {
            context.keyManager(own.key(), new X509Certificate[] {own.certificate()});
        }
        return new EtcdClient(
                "https://127.0.0.1:" + port,
                builder(port).sslContext(context.build()).build(),
                authority.client(own),
                Map.of());
    }

    private static NettyChannelBuilder builder(int port) {
        return NettyChannelBuilder.forAddress(
                        new java.net.InetSocketAddress(java.net.InetAddress.getLoopbackAddress(), port))
                .overrideAuthority("127.0.0.1:" + port)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .flowControlWindow(1 << 20)
                .disableRetry();
    }

    /** Returns a view of the same connection that also sends this header, such as {@code token}, {@code :authority} or {@code grpc-encoding}. */
    public EtcdClient with(String header, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(header, value);
        return new EtcdClient(url, channel, tls, more);
    }

    /** Returns the response, or throws {@link StatusRuntimeException}. */
    public <Q extends Message, R extends Message> R call(Method<Q, R> method, Q request) {
        return ClientCalls.blockingUnaryCall(newCall(method, WAIT_MAX), request);
    }

    /** Sends an empty request. */
    public <Q extends Message, R extends Message> R call(Method<Q, R> method) {
        return call(method, method.request());
    }

    /** Returns the error of a call that must fail. */
    public <Q extends Message, R extends Message> RpcError failure(Method<Q, R> method, Q request) {
        try {
            throw new AssertionError("expected an error, but got: " + call(method, request));
        } catch (StatusRuntimeException failed) {
            return error(failed.getStatus());
        }
    }

    /** Starts a call of any kind without waiting for it. */
    public <Q extends Message, R extends Message> Exchange<Q, R> open(Method<Q, R> method) {
        return new Exchange<>(newCall(method, WAIT_MAX));
    }

    /** Starts a call that has only this request, without waiting for it. */
    public <Q extends Message, R extends Message> Exchange<Q, R> start(Method<Q, R> method, Q request) {
        Exchange<Q, R> exchange = open(method);
        exchange.send(request);
        exchange.halfClose();
        return exchange;
    }

    private <Q extends Message, R extends Message> ClientCall<Q, R> newCall(Method<Q, R> method, Duration deadline) {
        CallOptions options = CallOptions.DEFAULT
                .withCompression(headers.get("grpc-encoding"))
                .withAuthority(headers.get(":authority"));
        Metadata metadata = new Metadata();
        headers.forEach((name, value) -> {
            if (!name.startsWith(":")) {
                metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
            }
        });
        MethodDescriptor<Q, R> descriptor = MethodDescriptor.newBuilder(
                        marshaller(method.request()), marshaller(method.response()))
                .setFullMethodName(method.name())
                .setType(
                        method.kind().streamsResponses()
                                ? MethodDescriptor.MethodType.BIDI_STREAMING
                                : MethodDescriptor.MethodType.UNARY)
                .build();
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(metadata))
                .newCall(descriptor, options.withDeadlineAfter(deadline));
    }

    private static <M extends Message> MethodDescriptor.Marshaller<M> marshaller(M prototype) {
        return new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(M message) {
                return new ByteArrayInputStream(message.toByteArray());
            }

            @Override
            @SuppressWarnings("unchecked")
            public M parse(InputStream bytes) {
                try {
                    return (M) prototype.getParserForType().parseFrom(bytes);
                } catch (InvalidProtocolBufferException invalid) {
                    throw new UncheckedIOException(invalid);
                }
            }
        };
    }

    private static RpcError error(Status status) {
        return StatusCode.valueOf(status.getCode().name()).error(String.valueOf(status.getDescription()));
    }

    public Reply get(String path) throws IOException {
        return read(request(path));
    }

    public Reply options(String path) throws IOException {
        HttpURLConnection connection = request(path);
        connection.setRequestMethod("OPTIONS");
        return read(connection);
    }

    public Reply post(String path, String json) throws IOException {
        return read(send(path, json));
    }

    /** Posts to the JSON gateway, and leaves reading the response to the caller. */
    public HttpURLConnection send(String path, String json) throws IOException {
        HttpURLConnection connection = request(path);
        connection.setDoOutput(true);
        try (OutputStream out = connection.getOutputStream()) {
            out.write(json.getBytes(StandardCharsets.UTF_8));
        }
        return connection;
    }

    private HttpURLConnection request(String path) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url + path).toURL().openConnection();
        if (tls != null) {
            ((HttpsURLConnection) connection).setSSLSocketFactory(tls.getSocketFactory());
        }
        connection.setReadTimeout((int) WAIT_MAX.toMillis());
        headers.forEach(connection::setRequestProperty);
        return connection;
    }

    private static Reply read(HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        try (InputStream body = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            return new Reply(status, new String(body.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    /** One call in progress. It reads a response only when {@link #next} asks for it, so it can act as a stalled reader. */
    public static final class Exchange<Q, R> implements AutoCloseable {
        private final ClientCall<Q, R> call;
        private final BlockingQueue<Optional<R>> responses = new LinkedBlockingQueue<>();
        private final CompletableFuture<Status> status = new CompletableFuture<>();

        private Exchange(ClientCall<Q, R> call) {
            this.call = call;
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onMessage(R response) {
                            responses.add(Optional.of(response));
                        }

                        @Override
                        public void onClose(Status closed, Metadata trailers) {
                            status.complete(closed);
                            responses.add(Optional.empty());
                        }
                    },
                    new Metadata());
        }

        public void send(Q request) {
            call.sendMessage(request);
        }

        public void halfClose() {
            call.halfClose();
        }

        /** Waits for the next response, and fails if the call ends instead. */
        public R next() throws InterruptedException {
            call.request(1);
            return responses.take().orElseThrow(() -> new AssertionError("the call ended with " + status.join()));
        }

        /** Like {@link #next}, but returns null after this time. The response is then read whenever it arrives. */
        public @Nullable R poll(Duration timeout) throws InterruptedException {
            call.request(1);
            Optional<R> response = responses.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return response == null
                    ? null
                    : response.orElseThrow(() -> new AssertionError("the call ended with " + status.join()));
        }

        /** Waits for the end of the call, and returns its {@link RpcError}, or else its first response. */
        public Object result() throws InterruptedException {
            RpcError error = awaitEnd();
            return error != null ? error : responses.take().orElseThrow();
        }

        /** Discards the remaining responses, and returns the call's error, or null if it succeeded. */
        public @Nullable RpcError awaitEnd() {
            call.request(Integer.MAX_VALUE);
            Status ended = status.join();
            return ended.isOk() ? null : error(ended);
        }

        /** Cancels the call. */
        @Override
        public void close() {
            call.cancel("closed by the test", null);
        }
    }
}
