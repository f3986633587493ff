package io.balsa.base.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.NoRouteToHostException;
import org.junit.jupiter.api.Test;

final class SocketFailureTest {
    @Test
    void syscallNameAndErrnoAreStrippedFromTheMessage() {
        assertThat(reason("bind(..) failed with error(-98): Address already in use"))
                .isEqualTo("Address already in use");
        assertThat(reason("finishConnect(..) failed with error(-111): Connection refused: /127.0.0.1:9"))
                .isEqualTo("Connection refused: /127.0.0.1:9");
    }

    @Test
    void errorMessageWithoutALeadingSyscallNameIsUnchanged() {
        assertThat(reason("Connection refused: /127.0.0.1:9")).isEqualTo("Connection refused: /127.0.0.1:9");
        assertThat(reason("it said: bind(..) failed with error(-98): no")).startsWith("it said: bind");
        assertThat(SocketFailure.reason(new IOException())).isEqualTo("null");
    }

    @Test
    void unreachableHostIsExplainedAlthoughNettyGivesNoReason() {
        assertThat(SocketFailure.reason(new NoRouteToHostException("null: /10.0.0.2:9081")))
                .isEqualTo("No route to host: /10.0.0.2:9081");
    }

    private static String reason(String message) {
        return SocketFailure.reason(new IOException(message));
    }
}
