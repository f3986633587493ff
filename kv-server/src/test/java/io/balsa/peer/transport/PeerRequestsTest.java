package io.balsa.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.NodeId;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Servers ask each other what Raft has no message for. */
@Timeout(60)
final class PeerRequestsTest extends TransportFixture {
    private static final int PATIENCE_MILLIS = 20_000;

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private Server connected(NodeId asking, NodeId asked) throws IOException {
        Server first = new Server(asking, "home");
        Server second = new Server(asked, "home");
        first.awaitConnected(asked);
        second.awaitConnected(asking);
        return second;
    }

    @Test
    void eachRequestGetsItsOwnResponse() throws Exception {
        connected(N1, N2).requestHandler = question -> bytes("to " + new String(question, StandardCharsets.UTF_8));
        TcpTransport asking = servers.get(0).transport;
        List<Future<byte[]>> answers = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            answers.add(asking.sendRequest(N2, bytes("question " + i), PATIENCE_MILLIS));
        }
        for (int i = 0; i < 20; i++) {
            assertThat(get(answers.get(i))).isEqualTo(bytes("to question " + i));
        }
    }

    /** Far more than a hello or a pong may measure. */
    @Test
    void largeResponsesAreDelivered() throws Exception {
        byte[] large = new byte[4 << 20];
        large[large.length - 1] = 1;
        connected(N1, N2).requestHandler = question -> large;
        assertThat(get(servers.get(0).transport.sendRequest(N2, new byte[0], PATIENCE_MILLIS)))
                .isEqualTo(large);
        servers.get(0).send(N2, 9);
        awaitLast(servers.get(1), N1, 9);
    }

    @Test
    void failedRequestReportsTheReason() throws Exception {
        Server asked = connected(N1, N2);
        TcpTransport asking = servers.get(0).transport;
        assertThatThrownBy(() -> get(asking.sendRequest(N3, bytes("?"), PATIENCE_MILLIS)))
                .hasMessageContaining("the server is not connected");
        asked.requestHandler = question -> {
            throw new IllegalArgumentException("no such question");
        };
        assertThatThrownBy(() -> get(asking.sendRequest(N2, bytes("?"), 50)))
                .hasMessageContaining("no response within 50 ms");
        assertThat(logLines.lines).anyMatch(line -> line.contains("cannot respond to a request from n1"));
        asked.requestHandler = question -> question;
        assertThat(get(asking.sendRequest(N2, bytes("again"), PATIENCE_MILLIS))).isEqualTo(bytes("again"));
    }

    @Test
    void lostConnectionFailsPendingRequests() throws Exception {
        CountDownLatch closed = new CountDownLatch(1);
        CountDownLatch asked = new CountDownLatch(1);
        connected(N1, N2).requestHandler = question -> {
            asked.countDown();
            awaitQuietly(closed);
            return question;
        };
        Future<byte[]> answer = servers.get(0).transport.sendRequest(N2, bytes("?"), PATIENCE_MILLIS);
        awaitQuietly(asked);
        get(servers.get(1).transport.close());
        assertThatThrownBy(() -> get(answer)).hasMessageContaining("the connection was lost");
        closed.countDown();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }
}
