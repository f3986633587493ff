package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Response;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls use the same connections, one after the other; how one ends is nothing to the next. */
@Timeout(60)
final class SharedConnectionTest {
    private static final CallOption PATIENT = CallOption.deadline(Duration.ofSeconds(40));

    @Test
    void callTimingOutAfterItsResponseArrivedDoesNotCloseAReusedConnection() throws Exception {
        BlockingQueue<Runnable> toBeTold = new LinkedBlockingQueue<>();
        CountDownLatch writeHasCome = new CountDownLatch(1);
        CountDownLatch writeMayEnd = new CountDownLatch(1);
        CountDownLatch otherIsAsked = new CountDownLatch(1);
        try (FakeServer server = new FakeServer(request -> {
                    if (request.method().equals("GET")) {
                        return Response.found("k", "v", 57);
                    }
                    writeHasCome.countDown();
                    writeMayEnd.await();
                    return Response.written(58);
                });
                FakeServer other = new FakeServer(request -> {
                            otherIsAsked.countDown();
                            return Response.json(200, "{}");
                        })
                        .scriptingEverything();
                BalsaClient client = BalsaClient.builder()
                        .endpoints(server.url())
                        .connectionsPerEndpointMax(1)
                        .callbackExecutor(toBeTold::add)
                        .build()) {
            CompletableFuture<?> read = client.getAsync("k", PATIENT);
            Runnable late = toBeTold.take();
            CompletableFuture<PutResult> write = client.putAsync("k", "v", PATIENT);
            writeHasCome.await();
            read.cancel(true); // It ends as at its deadline.
            // What that does to connections is done before the next request leaves.
            CompletableFuture<?> next = client.statusAsync(other.url(), PATIENT);
            otherIsAsked.await();
            assertThat(next).isNotDone();
            writeMayEnd.countDown();
            late.run();
            while (!write.isDone()) {
                toBeTold.take().run();
            }
            assertThat(write.get().modRevision()).isEqualTo(58);
        }
    }
}
