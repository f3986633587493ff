package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.FakeServer.Request;
import io.balsa.client.FakeServer.Response;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Who has a value gets it again only when it has changed. */
@Timeout(30)
final class RefreshTest extends BatchFixture {
    private static final KeyValue KNOWN = new KeyValue(Key.of("k"), ByteBuffer.wrap(new byte[] {'v'}), 1, 57, 57, 0);

    /** As a server answers a conditional read (RFC 9110, 13.1.2). */
    private static Response ifChanged(Request request, String value, long revision) {
        return request.header("If-None-Match").equals("\"" + revision + "\"")
                ? new Response(304, Map.of("ETag", "\"" + revision + "\""), "")
                : Response.found("k", value, revision);
    }

    @Test
    void conditionalGetOfAnUnchangedKeyReturnsTheSameKeyValueInstance() throws Exception {
        FakeServer server = server(request -> ifChanged(request, "v", 57));
        BalsaClient client = client(server.url());
        assertThat(client.refresh(KNOWN).orElseThrow()).isSameAs(KNOWN);
        assertThat(client.refreshAsync(KNOWN).get().orElseThrow()).isSameAs(KNOWN);
        assertThat(server.requests()).hasSize(2).allMatch(seen -> seen.target().equals("/v1/kv/k"));
    }

    @Test
    void conditionalGetOfAChangedKeyReturnsTheNewValue() throws Exception {
        BalsaClient client =
                client(server(request -> ifChanged(request, "new", 58)).url());
        KeyValue now = client.refresh(KNOWN).orElseThrow();
        assertThat(now.valueText()).isEqualTo("new");
        assertThat(client.refresh(now).orElseThrow()).isSameAs(now);
    }

    @Test
    void conditionalGetOfADeletedKeyReturnsEmpty() throws Exception {
        FakeServer server = server(request -> Response.problem(404, "key_not_found", "not_applied", false));
        assertThat(client(server.url()).refresh(KNOWN)).isEmpty();
    }

    @Test
    void batchedConditionalGetsSendIfNoneMatchPerOperationAndGetSeparateResults() throws Exception {
        FakeServer server = serverHoldingFirstResponse(request -> Response.json(
                200,
                "{\"results\":[{\"status\":304},{\"status\":200,\"key\":\"k\",\"value\":\"new\",\"encoding\":\"utf8\","
                        + "\"version\":2,\"createRevision\":57,\"modRevision\":58},"
                        + result(404, "key_not_found", "not_applied", false) + "]}"));
        BalsaClient client = client(server.url());
        awaitInFlight(client.getAsync("k"));
        CompletableFuture<Optional<KeyValue>> same = client.refreshAsync(KNOWN);
        CompletableFuture<Optional<KeyValue>> changed = client.refreshAsync(KNOWN);
        CompletableFuture<Optional<KeyValue>> gone = client.refreshAsync(KNOWN);
        releaseFirst.countDown();
        assertThat(same.get().orElseThrow()).isSameAs(KNOWN);
        assertThat(changed.get().orElseThrow().valueText()).isEqualTo("new");
        assertThat(gone.get()).isEmpty();
        assertThat(server.requests().get(1).body())
                .startsWith("{\"operations\":[{\"op\":\"get\",\"key\":\"k\",\"ifNoneMatch\":57},");
    }

    /** Something between may keep answers for itself; whoever asked without a condition can do nothing with this one. */
    @Test
    void notModifiedResponseToAnUnconditionalGetOrPutFailsTheCall() throws Exception {
        BalsaClient client =
                client(server(request -> new Response(304, Map.of(), "")).url());
        assertThatThrownBy(() -> client.get("k")).isInstanceOf(NotAppliedException.class);
        assertThatThrownBy(() -> client.put("k", "v")).isInstanceOf(UnknownOutcomeException.class);
    }
}
