package io.balsa.port.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class ClientLimitersTest {
    private final ClientLimiters limiters = new ClientLimiters(new ClientLimits(1, 1, 1));

    private ClientLimiter connect(int client) throws UnknownHostException {
        return limiters.acquire(new InetSocketAddress(
                InetAddress.getByAddress(ByteBuffer.allocate(4).putInt(client).array()), 1));
    }

    private ClientLimiter visit(int client, int requests, int bytes) throws UnknownHostException {
        ClientLimiter limiter = connect(client);
        limiter.countMoreRequests(requests);
        limiter.countBytes(bytes);
        limiters.release(limiter);
        return limiter;
    }

    @Test
    void rateLimitsSurviveAReconnectionAndManyOtherClients() throws UnknownHostException {
        visit(-1, 1_000, 0);
        visit(-2, 0, 1_000);
        for (int client = 0; client < 2 * ClientLimiters.DISCONNECTED_MAX; client++) {
            visit(client, 0, 0);
        }
        assertThatThrownBy(connect(-1)::countRequest).hasMessageContaining("requests per second");
        assertThatThrownBy(connect(-2)::countRequest).hasMessageContaining("bytes per second");
    }

    @Test
    void onlyTheOldestDisconnectedClientsAreForgottenAtTheLimit() throws UnknownHostException {
        ClientLimiter connected = connect(-2);
        ClientLimiter oldest = visit(-1, 1_000, 0);
        for (int client = 1; client <= ClientLimiters.DISCONNECTED_MAX; client++) {
            visit(client, 1_000, 0);
        }
        assertThat(connect(-1)).isNotSameAs(oldest);
        assertThat(connect(-2)).isSameAs(connected);
        assertThatThrownBy(connect(ClientLimiters.DISCONNECTED_MAX / 2)::countRequest)
                .isInstanceOf(OverloadException.class);
    }
}
