package io.balsa.port.http.batch;

import static io.balsa.port.http.TestServer.utf8;
import static io.balsa.port.http.batch.BinaryBodies.batch;
import static io.balsa.port.http.batch.BinaryBodies.operation;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.port.http.TestServer;
import io.balsa.port.http.TestServer.Response;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** The binary form of {@code /v1/batch}. After parsing, it is executed like JSON; see {@link BatchContractTest}. */
final class BinaryBatchContractTest {
    private static final byte[] PUT = operation("op", "put", "key", "m", "value", "x");

    @RegisterExtension
    private static final TestServer server = new TestServer();

    @Test
    void everyFieldYieldsTheSameOperationAsInJson() {
        String json = """
                {"operations":[
                  {"op":"put","key":"ü","value":"Yf8A","encoding":"base64","ifMatch":5,"idempotencyKey":"é","fence":"a=3"},
                  {"op":"put","key":"a","value":"","ifNoneMatch":"*","ttl":"15s"},
                  {"op":"put","key":"a","value":"x","ifMatch":"*","lease":7},
                  {"op":"put","key":"a","value":"x"},
                  {"op":"get","key":"a","ifMatch":4,"ifNoneMatch":9},
                  {"op":"delete","key":"a"},
                  {"op":"append","prefix":"q/","value":"x","ttl":"15s"},
                  {"op":"txn","txn":{"then":[{"incr":{"key":"n"}}]},"fence":"a=3"},
                  {"op":"grant","ttl":"15s"},
                  {"op":"revoke","lease":7},
                  {"op":"lock","name":"ü","ttl":"15s","value":"me","queue":true},
                  {"op":"lock","name":"a","ttl":"15s"},
                  {"op":"unlock","fence":"a=3"},
                  {"op":"keepalive","lease":7}]}""";
        byte[] bytes = {'a', -1, 0};
        byte[] binary = batch(List.of(
                operation(
                        "op", "put", "key", "ü", "value", bytes, "ifMatch", 5L, "idempotencyKey", "é", "fence", "a=3"),
                operation("ttl", "15s", "ifNoneMatch", "", "value", "", "key", "a", "op", "put"),
                operation("op", "put", "key", "a", "value", "x", "ifMatch", "", "lease", 7L),
                operation("op", "put", "key", "a", "value", "x"),
                operation("op", "get", "key", "a", "ifMatch", 4L, "ifNoneMatch", 9L),
                operation("op", "delete", "key", "a"),
                operation("op", "append", "prefix", "q/", "value", "x", "ttl", "15s"),
                operation("op", "txn", "txn", "{\"then\":[{\"incr\":{\"key\":\"n\"}}]}", "fence", "a=3"),
                operation("op", "grant", "ttl", "15s"),
                operation("op", "revoke", "lease", 7L),
                operation("op", "lock", "name", "ü", "ttl", "15s", "value", "me", "queue", ""),
                operation("op", "lock", "name", "a", "ttl", "15s"),
                operation("op", "unlock", "fence", "a=3"),
                operation("op", "keepalive", "lease", 7L)));
        List<BatchOperation> expected = BatchReader.read(new Arrival(0, false), ByteBuffer.wrap(utf8(json)));

        List<BatchOperation> actual = BinaryBatchReader.read(new Arrival(0, false), ByteBuffer.wrap(binary));
        Arrays.fill(binary, (byte) 0); // The server reuses the body's memory.

        assertThat(actual).allMatch(operation -> operation.problem == null);
        assertThat(actual.stream().map(BinaryBatchContractTest::fields))
                .containsExactlyElementsOf(
                        expected.stream().map(BinaryBatchContractTest::fields).toList());
    }

    private static List<Object> fields(BatchOperation of) {
        return Arrays.asList(of.command, of.key, of.condition, of.ifNoneMatch, of.write);
    }

    @Test
    void writeIsAppliedOnceAcrossBothForms() {
        byte[] value = {'a', -1, 0};
        Response binary =
                send(batch(List.of(operation("op", "put", "key", "once", "value", value, "idempotencyKey", "i"))));
        Response json = server.send("POST", "/v1/batch", utf8("""
                {"operations":[{"op":"put","key":"once","value":"Yf8A","encoding":"base64","idempotencyKey":"i"}]}"""));
        assertThat(statuses(binary)).containsExactly(201);
        assertThat(json.json()).isEqualTo(binary.json());
        assertThat(server.get("/v1/kv/once?raw").body()).isEqualTo(value);
    }

    @Test
    void invalidOperationFailsWithoutAffectingTheOthers() {
        long before = server.node.writes();
        Response answer = send(batch(List.of(
                operation("op", "put", "key", "k".repeat(4_097), "value", "x"),
                operation("op", "put", "key", "", "value", "x"),
                operation("op", "put", "key", "own", "value", new byte[(1 << 20) + 1]),
                operation("op", "put", "key", "own", "value", "x", "ifMatch", 0L),
                operation("op", "put", "key", "own", "value", "x", "idempotencyKey", "i".repeat(129)),
                operation("op", "put", "key", "own", "value", "x"))));
        assertThat(statuses(answer)).containsExactly(413, 400, 413, 400, 400, 201);
        assertThat(server.node.writes()).isEqualTo(before + 1);
    }

    @Test
    void everyTruncatedBodyIsRejected() {
        byte[] body = batch(List.of(PUT, PUT));
        for (int length = 0; length < body.length; length++) {
            assertRejected(Arrays.copyOf(body, length), 400, "");
        }
    }

    @Test
    void malformedOperationRejectsTheEntireBatch() {
        assertMalformed(operation(), "requires 'op'");
        assertMalformed(operation("op", "fetch", "key", "m"), "'op' must be");
        assertMalformed(operation("op", "put", "key", "m"), "a put requires 'value'");
        assertMalformed(operation("op", "get", "key", "m", "value", "x"), "a get does not accept 'value'");
        assertMalformed(operation("op", "get", "key", "m", "key", "n"), "duplicate field 'key'");
        assertMalformed(operation("op", "get", "key", "m", "prev", ""), "unknown field tag 0");
        assertMalformed(operation("op", "get", "key", new byte[] {-1}), "'key' must be valid UTF-8");
        assertMalformed(operation("op", "get", "key", "m", "ifMatch", "*"), "'ifMatch' must be a modRevision");
        assertMalformed(operation("op", "get", "key", "m", "ifNoneMatch", "57"), "'ifNoneMatch' must be");
        assertMalformed(operation("op", "keepalive", "lease", "7"), "'lease' must be a lease id");
        assertMalformed(
                new byte[] {1, 2, 127, -1, -1, -1}, "'key' has a length of 2147483647 bytes, but only 0 remain");
        assertMalformed(new byte[] {1, 3, -1, -1, -1, -1}, "'value' has a length of 4294967295 bytes");
        byte[] body = batch(List.of(PUT));
        assertRejected(Arrays.copyOf(body, body.length + 1), 400, "unexpected content after the batch");
    }

    @Test
    void limitsAreThoseOfJson() {
        List<byte[]> most = Collections.nCopies(BatchService.OPERATIONS_MAX, PUT);
        assertThat(statuses(send(batch(most)))).hasSameSizeAs(most).containsOnly(200, 201);
        assertRejected(batch(Collections.nCopies(most.size() + 1, PUT)), 413, "operations");
        assertRejected(new byte[] {'#', 'B', 'B', '1', -1, -1, -1, -1}, 413, "operations");
        byte[] half = operation("op", "put", "key", "m", "value", new byte[BatchService.BYTES_MAX / 2]);
        assertRejected(batch(List.of(half, half)), 413, "the batch");
    }

    @Test
    void contentTypeAloneSelectsTheForm() {
        byte[] binary = batch(List.of(operation("op", "get", "key", "absent")));
        assertThat(statuses(
                        server.send("POST", "/v1/batch", binary, "Content-Type", "Application/VND.Balsa.Batch ; a=b")))
                .containsExactly(404);
        assertThat(server.send("POST", "/v1/batch", binary, "Content-Type", "application/octet-stream")
                        .text())
                .contains("not valid JSON");
        assertRejected(utf8("{\"operations\":[]}"), 400, "must start with \"#BB1\"");
    }

    private static void assertMalformed(byte[] operation, String detail) {
        assertThat(assertRejected(batch(List.of(PUT, operation)), 400, detail)).startsWith("operations[1]: ");
    }

    /** Returns the error's complete detail. */
    private static String assertRejected(byte[] body, int status, String detail) {
        long before = server.node.writes();
        Response answer = send(body);
        JsonNode problem = answer.json();
        assertThat(answer.status()).as(answer.text()).isEqualTo(status);
        assertThat(problem.path("outcome").asString()).isEqualTo("not_applied");
        assertThat(problem.path("detail").asString()).contains(detail);
        assertThat(server.node.writes()).isEqualTo(before);
        return problem.path("detail").asString();
    }

    private static List<Integer> statuses(Response answer) {
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        return answer.json().findValues("status").stream().map(JsonNode::asInt).toList();
    }

    private static Response send(byte[] body) {
        return server.send("POST", "/v1/batch", body, "Content-Type", BinaryBodies.CONTENT_TYPE);
    }
}
