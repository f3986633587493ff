package io.balsa.port.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.FuzzTest;
import io.balsa.port.admission.ClientBudget;
import io.balsa.report.metrics.Metrics;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.Http1ServerConfig;
import io.vertx.core.http.impl.http1.VertxHttpRequestDecoder;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What arrives on a connection: the same requests wherever its packets end, and a head that is refused or makes sense. */
final class HeadFuzzTest implements FuzzTest {
    private static final Dispatcher DISPATCHER = new Dispatcher(
            new HttpServer(HttpConfig.localhost(0), new Metrics(), routes -> {}),
            Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setUseDaemonThread(true))
                    .getOrCreateContext());

    @Override
    public List<byte[]> examples() {
        return Stream.of(
                        "GET /v1/kv/a?raw HTTP/1.1\r\nHost: h:80\r\nAccept: text/html;q=0.5, */*;q=.1\r\n\r\n",
                        "PUT http://h/v1/kv/a HTTP/1.1\r\nHost: h\r\nIf-Match: \"5\"\r\nif-match: \"6\"\r\nContent-Length: 3\r\n\r\n\n a"
                                + "GET / HTTP/1.0\r\nX: a\r\n\tb\r\n\r\n",
                        "POST / HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n2;x=y\r\nab\r\n0\r\nT: 1\r\n\r\n",
                        "PUT / HTTP/1.1\r\nHost: h\r\nExpect: 100-continue\r\nIdempotency-Since: 9\r\nIf-Fence: job=5\r\n\r\n")
                .map(text -> text.getBytes(StandardCharsets.ISO_8859_1))
                .toList();
    }

    @Override
    public void check(byte[] input) {
        assertThat(read(input, 1 + input.length / 7)).isEqualTo(read(input, input.length + 1));
        String text = new String(input, StandardCharsets.ISO_8859_1);
        var _ = Accept.prefersBytes(text.repeat(Limits.HEADER_BYTES_MAX / Math.max(1, text.length())));
    }

    /** Each part costs time, and memory that no budget counts while its request waits. */
    @Test
    void chunkIsDecodedAsOnePartWhateverItsLines() {
        String chunk = "3E8;x\r\n" + "\r\n".repeat(500) + "\r\n";
        String request =
                "PUT / HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n" + chunk + chunk + "0\r\n\r\n";
        EmbeddedChannel channel = decode(request.getBytes(StandardCharsets.US_ASCII), request.length());
        assertThat(channel.inboundMessages())
                .as("the head, two chunks and the end")
                .hasSize(4);
        channel.finishAndReleaseAll();
    }

    private static EmbeddedChannel decode(byte[] input, int partBytes) {
        Http1ServerConfig config = new Http1ServerConfig()
                .setMaxInitialLineLength(Limits.REQUEST_LINE_BYTES_MAX)
                .setMaxHeaderSize(Limits.HEADER_BYTES_MAX);
        EmbeddedChannel channel = new EmbeddedChannel(new VertxHttpRequestDecoder(config));
        channel.pipeline().addLast("handler", new ChannelInboundHandlerAdapter());
        ClientBudget budget = Objects.requireNonNull(DISPATCHER.server.budgets().admit(new InetSocketAddress(0)));
        new Connection(DISPATCHER, channel, budget).open();
        for (int at = 0; at < input.length; at += partBytes) {
            channel.writeInbound(Unpooled.buffer().writeBytes(input, at, Math.min(partBytes, input.length - at)));
        }
        budget.close();
        return channel;
    }

    /** All requests, in words, up to the first that is no HTTP. */
    private static String read(byte[] input, int partBytes) {
        EmbeddedChannel channel = decode(input, partBytes);
        List<String> read = new ArrayList<>();
        boolean isHttp = true;
        for (HttpObject part = channel.readInbound(); part != null; part = channel.readInbound()) {
            isHttp &= part.decoderResult().isSuccess();
            if (part instanceof HttpRequest request) {
                read.add(isHttp ? "\n" + request.method() + " " + request.uri() + " " + head(request) + " " : "\nbad");
            }
            if (isHttp && part instanceof HttpContent content) {
                read.add(content.content().toString(StandardCharsets.ISO_8859_1));
            }
            ReferenceCountUtil.release(part);
            if (!isHttp) {
                break;
            }
        }
        channel.finishAndReleaseAll();
        return String.join("", read);
    }

    private static String head(HttpRequest request) {
        try {
            RequestHead head = new RequestHead(
                    (MultiMap) request.headers(), request.protocolVersion().equals(HttpVersion.HTTP_1_0));
            assertThat(head.contentLength()).isGreaterThanOrEqualTo(-1);
            assertThat(head.isChunked() && head.contentLength() >= 0).isFalse();
            assertThat(head.idempotencySince()).isGreaterThanOrEqualTo(-1);
            return "good";
        } catch (Refused refused) {
            return refused.problem().code().text();
        }
    }
}
