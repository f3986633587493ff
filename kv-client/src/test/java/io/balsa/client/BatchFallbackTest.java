package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Request;
import io.balsa.client.FakeServer.Response;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a binary batch is sent again as JSON, and when it must not be. */
@Timeout(30)
final class BatchFallbackTest extends BatchFixture {
    @ParameterizedTest
    @ValueSource(ints = {403, 415})
    void batchThatAProxyRejectsIsSentAgainAsJson(int status) throws Exception {
        FakeServer server =
                serverHoldingFirstResponse(request -> isBinary(request) ? Response.html(status) : allWritten(request));
        for (CompletableFuture<PutResult> put : twoBatchedPuts(server)) {
            assertThat(put.get().modRevision()).isEqualTo(57);
        }
        assertThat(formats(server)).containsExactly("single", "binary", "json");
    }

    @Test
    void operationsAreSentSeparatelyOnlyIfJsonIsRejectedToo() throws Exception {
        FakeServer server =
                serverHoldingFirstResponse(request -> request.method().equals("POST")
                        ? Response.problem(400, "bad_request", "not_applied", false)
                        : Response.written(57));
        for (CompletableFuture<PutResult> put : twoBatchedPuts(server)) {
            assertThat(put.get().modRevision()).isEqualTo(57);
        }
        assertThat(formats(server)).containsExactly("single", "binary", "json", "single", "single");
    }

    /** Status 0 closes the connection without a response. */
    @ParameterizedTest
    @ValueSource(ints = {0, 500, 502})
    void batchWithAnUnknownOutcomeIsNotSentAgain(int status) throws Exception {
        FakeServer server = serverHoldingFirstResponse(request -> Response.html(status));
        for (CompletableFuture<PutResult> put : twoBatchedPuts(server)) {
            failure(UnknownOutcomeException.class, put);
        }
        assertThat(formats(server)).containsExactly("single", "binary");
    }

    private List<CompletableFuture<PutResult>> twoBatchedPuts(FakeServer server) throws InterruptedException {
        BalsaClient client = client(server.url());
        awaitInFlight(client.putAsync("k", "v"));
        List<CompletableFuture<PutResult>> puts = List.of(client.putAsync("k1", "v"), client.putAsync("k2", "v"));
        releaseFirst.countDown();
        return puts;
    }

    private static List<String> formats(FakeServer server) {
        return server.requests().stream().map(BatchFallbackTest::format).toList();
    }

    private static String format(Request request) {
        if (!request.method().equals("POST")) {
            return "single";
        }
        return isBinary(request) ? "binary" : "json";
    }
}
