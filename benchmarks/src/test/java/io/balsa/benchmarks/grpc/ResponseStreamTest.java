package io.balsa.benchmarks.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.etcd.proto.RangeResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ResponseStreamTest {
    private final List<String> outcomes = new ArrayList<>();

    @Test
    void messagesAreReassembledFromFramesOfAnySize() {
        for (int frameBytes = 1; frameBytes <= 30; frameBytes++) {
            outcomes.clear();
            ResponseStream<RangeResponse> stream = stream(false);
            ByteBuf data = messages(7, 0, 300, 0); // A count of 0 is an empty message.
            while (data.isReadable()) {
                stream.read(data.readSlice(Math.min(frameBytes, data.readableBytes())));
            }
            assertThat(outcomes).containsExactly("7", "0", "300", "0");
        }
    }

    @Test
    void unaryCallSucceedsOnlyWithAResponseAndStatusZero() {
        for (String status : List.of("0", "8")) {
            ResponseStream<RangeResponse> stream = stream(true);
            stream.read(messages(7));
            stream.end(status, "why");
            stream.fail("closed afterwards");
        }
        stream(true).end("0", "");
        assertThat(outcomes).containsExactly("7", "gRPC status 8: why", "the server ended the call");
    }

    private ResponseStream<RangeResponse> stream(boolean unary) {
        return new ResponseStream<>(
                unary, RangeResponse.parser(), page -> outcomes.add(Long.toString(page.getCount())), outcomes::add);
    }

    private static ByteBuf messages(int... counts) {
        ByteBuf data = Unpooled.buffer();
        for (int count : counts) {
            byte[] message = RangeResponse.newBuilder().setCount(count).build().toByteArray();
            data.writeByte(0).writeInt(message.length).writeBytes(message);
        }
        return data;
    }
}
