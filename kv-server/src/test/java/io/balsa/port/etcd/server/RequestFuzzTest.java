package io.balsa.port.etcd.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.balsa.etcd.proto.Compare;
import io.balsa.etcd.proto.RequestOp;
import io.balsa.etcd.proto.TxnRequest;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.fuzz.FuzzTest;
import io.balsa.port.etcd.AllMethods;
import io.balsa.port.etcd.Messages;
import io.balsa.port.etcd.rpc.Method;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcException;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The framing and parsing of requests on the etcd port. The first byte selects the method and the encoding, and the second the size
 * of the chunks in which the rest arrives. The result is messages or an {@link RpcException}, whatever the chunks are.
 */
final class RequestFuzzTest implements FuzzTest {
    private static final List<Method<?, ?>> METHODS = AllMethods.list();
    private static final int MESSAGE_BYTES_MAX = 1 << 16;

    @Override
    public List<byte[]> examples() {
        RequestOp put =
                Messages.operation(Messages.put("key", "v".repeat(9_000)).setLease(7));
        TxnRequest inner = TxnRequest.newBuilder()
                .addSuccess(put)
                .addCompare(Compare.newBuilder().setKey(Messages.bytes("k")).setVersion(1))
                .build();
        return List.of(
                grpc(Methods.RANGE, Messages.prefix("a").setLimit(5).build()),
                grpc(
                        Methods.TXN,
                        TxnRequest.newBuilder()
                                .addFailure(RequestOp.newBuilder().setRequestTxn(inner))
                                .build()),
                grpc(
                        Methods.WATCH,
                        WatchRequest.newBuilder()
                                .setCreateRequest(
                                        WatchCreateRequest.newBuilder().addFiltersValue(1))
                                .build()),
                json(
                        Methods.TXN,
                        "{\"compare\":[{\"key\":\"aw==\",\"target\":\"MOD\",\"mod_revision\":\"1e2\"}],\"success\":[{\"request_put\":{}}]}"),
                input(2 * METHODS.indexOf(Methods.TXN), Frames.gzip(inner.toByteArray())),
                json(Methods.AUTHENTICATE, "{\"name\":\"\\u00fc\\\"}\",\"unknown\":[null,{}]}"),
                json(Methods.LEASE_KEEP_ALIVE, "{\"ID\":1}\r\n {\"ID\":\"-2\"}"));
    }

    private static byte[] grpc(Method<?, ?> method, Message message) {
        return input(2 * METHODS.indexOf(method), Frames.of(message.toByteArray()));
    }

    private static byte[] json(Method<?, ?> method, String text) {
        return input(2 * METHODS.indexOf(method) + 1, Buffer.buffer(text));
    }

    private static byte[] input(int selector, Buffer body) {
        return Buffer.buffer()
                .appendByte((byte) selector)
                .appendByte((byte) 2)
                .appendBuffer(body)
                .getBytes();
    }

    @Override
    public void check(byte[] input) {
        if (input.length < 3 || input.length > MESSAGE_BYTES_MAX) {
            return;
        }
        assertThat(decode(input, 1 + Byte.toUnsignedInt(input[1]))).isEqualTo(decode(input, input.length));
    }

    /** Returns the messages, followed by the error that ends the call, if any. */
    private static List<Object> decode(byte[] input, int chunkBytes) {
        int selector = Byte.toUnsignedInt(input[0]);
        Message prototype = METHODS.get(selector / 2 % METHODS.size()).request();
        RequestDecoder decoder =
                selector % 2 == 0 ? new GrpcDecoder(MESSAGE_BYTES_MAX, "gzip") : new JsonDecoder(MESSAGE_BYTES_MAX);
        InputBuffer buffer = new InputBuffer();
        List<Object> decoded = new ArrayList<>();
        try {
            for (int at = 2; at < input.length; at += chunkBytes) {
                buffer.append(Buffer.buffer(Arrays.copyOfRange(input, at, Math.min(input.length, at + chunkBytes))));
                for (int length = decoder.nextLength(buffer); length >= 0; length = decoder.nextLength(buffer)) {
                    assertThat(decoder.inflatedLength(buffer, length)).isBetween(0, MESSAGE_BYTES_MAX);
                    Message message = decoder.parse(buffer.take(length), prototype);
                    assertThat(message.getUnknownFields().asMap()).isEmpty();
                    decoded.add(message);
                }
            }
        } catch (RpcException rejected) {
            assertThat(rejected.error().message()).hasSizeLessThan(500);
            // Protobuf words the reason differently for a message that is in several buffers.
            decoded.add(rejected.error().code());
            decoded.add(rejected.error().message().replaceFirst("(?s)(malformed request): .*", "$1"));
        }
        return decoded;
    }
}
