package io.balsa.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class StallNoticesTest extends TransportFixture {
    private static final long STALLED_MILLIS = 1_500;

    @Test
    void serverThatStartedDuringTheStallAcceptsTheNotice() throws IOException {
        Server observer = new Server(N1, "home");
        await().until(() -> stalledMillisAfterNotice(observer, N2) == STALLED_MILLIS);
    }

    @Test
    void noticeOfANonMemberIsIgnored() throws IOException {
        assertThat(stalledMillisAfterNotice(new Server(N1, "home"), N3)).isZero();
    }

    @Test
    void noticeOfASecondProcessIsIgnored() throws IOException {
        Server observer = new Server(N1, "home");
        new Server(N2, "home").awaitConnected(N1);
        await().until(() -> !observer.handshakes.isEmpty());
        assertThat(stalledMillisAfterNotice(observer, N2)).isZero();
    }

    private static long stalledMillisAfterNotice(Server observer, NodeId sender) {
        StallNotices notices = observer.transport.stallNotices();
        notices.receive(ByteBuffer.allocate(64)
                .put(Frame.VERSION)
                .put(Frame.STALLED)
                .putInt(sender.value())
                .putLong(STALLED_MILLIS)
                .put("unknown process".getBytes(StandardCharsets.UTF_8))
                .flip());
        return notices.stalledMillisOf(sender);
    }
}
