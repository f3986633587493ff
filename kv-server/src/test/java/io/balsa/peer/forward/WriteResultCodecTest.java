package io.balsa.peer.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kv.Outcome;
import io.balsa.node.Refusal;
import io.balsa.node.Uncertainty;
import io.balsa.node.WriteResult;
import io.balsa.raft.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What another server says of a write is what it knows: applied, not applied and unknown stay apart. */
class WriteResultCodecTest {
    private static List<WriteResult> results() {
        List<WriteResult> results = new ArrayList<>();
        results.add(new WriteResult.Applied(new Outcome.Written(7, 1, 7, null), 12, 3));
        results.add(new WriteResult.Applied(new Outcome.PreconditionFailed(9, 4), 0, 3));
        results.add(new WriteResult.Applied(new Outcome.Denied(9, true), 13, 3));
        for (Refusal reason : Refusal.values()) {
            results.add(new WriteResult.NotApplied(reason, null, 5));
        }
        for (Uncertainty reason : Uncertainty.values()) {
            results.add(new WriteResult.Unknown(reason, new NodeId(31), Long.MAX_VALUE));
        }
        return results;
    }

    @Test
    void everyResultRoundTrips() {
        for (WriteResult result : results()) {
            assertThat(WriteResultCodec.decode(WriteResultCodec.encode(result))).isEqualTo(result);
        }
    }

    @Test
    void truncatedOrUnknownEncodingIsRejected() {
        for (WriteResult result : results()) {
            byte[] bytes = WriteResultCodec.encode(result);
            for (int length = 0; length < bytes.length; length++) {
                byte[] part = Arrays.copyOf(bytes, length);
                assertThatThrownBy(() -> WriteResultCodec.decode(part)).isInstanceOf(IllegalArgumentException.class);
            }
            bytes[0] = 9;
            assertThatThrownBy(() -> WriteResultCodec.decode(bytes)).isInstanceOf(IllegalArgumentException.class);
        }
    }
}
