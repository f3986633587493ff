package io.balsa.etcd.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.balsa.etcd.proto.Event;
import io.balsa.etcd.proto.KeyValue;
import io.balsa.etcd.proto.WatchResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonPrinterTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 100, 2_048, 12_287, 12_288, 12_289, 100_000})
    void writesTheSameTextAsProtobuf(int valueBytes) throws Exception {
        byte[] value = new byte[valueBytes];
        new Random(valueBytes).nextBytes(value);
        KeyValue pair = KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("key"))
                .setValue(ByteString.copyFrom(value))
                .setModRevision(7)
                .setLease(-1)
                .build();
        WatchResponse response = WatchResponse.newBuilder()
                .setCanceled(true)
                .setCancelReason("\"größe\" <1>")
                .addEvents(Event.newBuilder().setKv(pair))
                .addEvents(Event.getDefaultInstance())
                .addEvents(Event.newBuilder().setType(Event.EventType.DELETE).setPrevKv(pair))
                .build();
        ByteBuf out = Unpooled.buffer();

        JsonPrinter.write(response, out);

        assertThat(out.toString(StandardCharsets.UTF_8))
                .isEqualTo(JsonFormat.printer()
                        .preservingProtoFieldNames()
                        .omittingInsignificantWhitespace()
                        .print(response));
    }
}
