package io.balsa.port.etcd.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.balsa.etcd.proto.Compare;
import io.balsa.etcd.proto.RequestOp;
import io.balsa.etcd.proto.TxnRequest;
import io.balsa.port.etcd.Messages;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcException;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A request of a legal size must not become a far larger graph of objects. */
final class RequestDecoderTest {
    private static <Q extends Message> Q parse(RequestDecoder decoder, Buffer bytes, Q prototype) {
        InputBuffer input = new InputBuffer();
        input.append(bytes);
        return decoder.parse(input.take(decoder.nextLength(input)), prototype);
    }

    private static <Q extends Message> Q grpc(byte[] message, Q prototype) {
        return parse(new GrpcDecoder(GrpcDecoder.MESSAGE_BYTES_MAX, null), Frames.of(message), prototype);
    }

    private static TxnRequest json(String text) {
        return parse(new JsonDecoder(JsonDecoder.MESSAGE_BYTES_MAX), Buffer.buffer(text), Methods.TXN.request());
    }

    @Test
    void unknownFieldsAreNotKept() {
        assertThat(grpc(Frames.repeated("f80101", 500_000), Methods.RANGE.request()))
                .isEqualTo(Methods.RANGE.request());
        // This type is parsed by reflection, and the unknown field is in a nested message.
        assertThat(grpc(HexFormat.of().parseHex("0a03f80101"), Methods.RESIGN.request())
                        .getLeader()
                        .getSerializedSize())
                .isZero();
    }

    @Test
    void transactionWithTooManyOperationsIsRejectedDuringProtobufOrJsonDecoding() {
        assertThatThrownBy(() -> grpc(Frames.repeated("1200", 1_000_000), Methods.TXN.request()))
                .isInstanceOfSatisfying(
                        RpcException.class,
                        failure -> assertThat(failure.error()).isEqualTo(Errors.TOO_MANY_OPERATIONS));
        String elements = "\"success\":[" + "{},".repeat(900_000) + "{}]";
        // The parser accepts single quotes, which could hide the elements from the splitter.
        for (String text : List.of("{" + elements + "}", "{'\"':0,success:[" + "{},".repeat(900_000) + "{}],'\"':0}")) {
            assertThatThrownBy(() -> json(text))
                    .isInstanceOfSatisfying(
                            RpcException.class,
                            failure -> assertThat(failure.error()).isEqualTo(Errors.TOO_MANY_OPERATIONS));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'compare':[{'target':'value'}]}",
                "{'unknown':{},'compare':[{'target':'VALUE'},{'result':'=='}]}",
                "{'compare':[{'target':true}]}",
                "{'compare':[{'target':1.5}]}",
                "{'success':[{'request_txn':{'failure':[{'requestRange':{'sortOrder':'DESC'}}]}}]}"
            })
    void unknownEnumValueInJsonIsRejected(String text) {
        assertThatThrownBy(() -> json(text.replace('\'', '"')))
                .isInstanceOf(RpcException.class)
                .hasMessageContaining("invalid JSON request")
                .hasMessageContaining("expected one of");
    }

    @Test
    void jsonMayHaveUnknownFieldsAndEnumNumbers() {
        String text = "{'target':'x','compare':[{'target':3,'other':{'target':'x'}},{'target':'VALUE','result':null}]}";
        assertThat(json(text.replace('\'', '"')).getCompareList())
                .extracting(Compare::getTarget)
                .containsExactly(Compare.CompareTarget.VALUE, Compare.CompareTarget.VALUE);
    }

    @Test
    void theLargestLegalTransactionIsAccepted() throws IOException {
        RequestOp range =
                RequestOp.newBuilder().setRequestRange(Messages.prefix("a")).build();
        TxnRequest inner = TxnRequest.newBuilder()
                .addAllSuccess(Collections.nCopies(63, range))
                .build();
        TxnRequest outer = TxnRequest.newBuilder()
                .addAllSuccess(Collections.nCopies(
                        16, RequestOp.newBuilder().setRequestTxn(inner).build()))
                .build();

        assertThat(grpc(outer.toByteArray(), Methods.TXN.request())).isEqualTo(outer);
        assertThat(json(JsonFormat.printer().alwaysPrintFieldsWithNoPresence().print(outer)))
                .isEqualTo(outer);
    }
}
