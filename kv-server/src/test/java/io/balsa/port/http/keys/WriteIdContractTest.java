package io.balsa.port.http.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.SpaceAlarm;
import io.balsa.port.http.TestServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

final class WriteIdContractTest {
    @RegisterExtension
    static final TestServer server = new TestServer();

    private static String id(int session, int sequence) {
        return "%032x%016x%016x".formatted(session, sequence, 0);
    }

    @Test
    void batchCompletesWhatWasPartlyApplied() {
        server.put("/v1/kv/part?writeId=" + id(1, 1), "v");
        String put = "{\"op\":\"put\",\"key\":\"part\",\"value\":\"v\",\"writeId\":\"";
        String batch = "{\"operations\":[" + put + id(1, 1) + "\"}," + put + id(2, 1) + "\"}]}";
        JsonNode results =
                server.send("POST", "/v1/batch", TestServer.utf8(batch)).json();
        assertThat(results.findValuesAsString("version")).containsExactly("1", "2");
    }

    @Test
    void acknowledgedWriteIsForgotten() {
        server.put("/v1/kv/late?writeId=" + id(3, 1), "old");
        server.put("/v1/kv/late?writeId=" + id(3, 2), "new");
        TestServer.Response late = server.put("/v1/kv/late?writeId=" + id(3, 1), "old");
        assertThat(late.code()).isEqualTo("write_forgotten");
        assertThat(late.json().path("outcome").asString()).isEqualTo("unknown");
        assertThat(server.get("/v1/kv/late?raw").text()).isEqualTo("new");
    }

    @Test
    void fullStoreServesRetriesAndDeletes() {
        String first = server.put("/v1/kv/full?writeId=" + id(4, 1), "v").text();
        server.spaceAlarm = new SpaceAlarm(SpaceAlarm.Kind.QUOTA, 1, 2);
        assertThat(server.put("/v1/kv/full?writeId=" + id(4, 1), "v").text()).isEqualTo(first);
        assertThat(server.put("/v1/kv/full?writeId=" + id(4, 2), "v").code()).isEqualTo("space_quota");
        assertThat(server.delete("/v1/kv/full?writeId=" + id(5, 1)).status()).isEqualTo(200);
    }

    @Test
    void invalidUsesAreRejected() {
        String target = "/v1/kv/invalid?writeId=";
        assertThat(server.put(target + id(6, 1) + "00", "").status()).isEqualTo(400);
        assertThat(server.put(target + "x".repeat(64), "").status()).isEqualTo(400);
        assertThat(server.put(target + id(6, 1), "", "Idempotency-Key", "k").status())
                .isEqualTo(400);
        assertThat(server.put(target + id(6, 1), "", "If-Match", "\"1\", \"2\"").status())
                .isEqualTo(400);
    }

    @Test
    void statusOffersSessions() {
        assertThat(server.get("/v1/status").headers()).containsKey("kv-write-since");
    }
}
