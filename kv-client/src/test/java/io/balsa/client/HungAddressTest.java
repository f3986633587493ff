package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Response;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** One of a host name's addresses accepts connections, but does not respond. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs the loopback address 127.0.0.3")
final class HungAddressTest {
    private static final FakeServer.Script HANGS = request -> {
        new CountDownLatch(1).await();
        return Response.drop();
    };

    private final ManualClock clock = new ManualClock();
    private FakeServer first;
    private FakeServer second;

    @BeforeEach
    void start() throws IOException {
        first = new FakeServer(request -> Response.found("k", "first", 1));
        second = new FakeServer(
                request -> Response.found("k", "second", 2), new InetSocketAddress("127.0.0.3", first.port()));
    }

    @AfterEach
    void stop() {
        first.close();
        second.close();
    }

    private ClientBuilder client() throws IOException {
        InetAddress[] addresses = {InetAddress.getAllByName("127.0.0.1")[0], InetAddress.getAllByName("127.0.0.3")[0]};
        return clock.client("http://balsa:" + first.port()).discovery(false).resolver(host -> addresses);
    }

    @Test
    void firstWriteIsNotSentToIt() throws IOException {
        first.script(HANGS);
        try (BalsaClient client = client().connectTimeout(Duration.ofSeconds(1)).build()) {
            assertThat(client.putAsync("k", "v").join().modRevision()).isEqualTo(2);
            assertThat(first.requests()).allMatch(request -> request.method().equals("GET"));
        }
    }

    @Test
    void retryLeavesTheAddressThatWorkedBeforeEvenIfThePoolIsFull() throws IOException {
        try (BalsaClient client = client().connectionsPerEndpointMax(1).build()) {
            assertThat(client.getAsync("k").join().map(KeyValue::valueText)).contains("first");
            first.script(HANGS);
            int before = first.requests().size();

            CompletableFuture<Optional<KeyValue>> read = client.getAsync("k");
            Await.until(() -> first.requests().size() > before);
            clock.advance(Duration.ofSeconds(3));
            clock.advance(clock.awaitBackoff());

            assertThat(read.join().map(KeyValue::valueText)).contains("second");
        }
    }
}
