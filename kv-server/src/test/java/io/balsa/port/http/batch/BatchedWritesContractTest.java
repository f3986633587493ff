package io.balsa.port.http.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.port.http.TestServer;
import io.balsa.port.http.TestServer.Response;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Every write has the same result in a batch as in a request of its own. */
class BatchedWritesContractTest {
    @RegisterExtension
    private static final TestServer server = new TestServer();

    /** A write as a request, and as an operation of a batch. */
    private record Forms(String method, String target, String body, String operation) {}

    private static Response batch(TestServer to, String... operations) {
        return to.send("POST", "/v1/batch", json("{'operations':[" + String.join(",", operations) + "]}"));
    }

    private static byte[] json(String singleQuoted) {
        return TestServer.utf8(singleQuoted.replace('\'', '"'));
    }

    private static JsonNode result(String operation) {
        return batch(server, operation).json().at("/results/0");
    }

    @Test
    void twoServersThatGetTheSameWritesInEitherFormGiveTheSameResults() {
        String txn = "{'if':[{'lock':'a','fence':1}],'then':[{'incr':{'key':'n'}},{'get':{'key':'n'}}]}";
        List<Forms> writes = List.of(
                new Forms(
                        "POST",
                        "/v1/locks/a",
                        "{'ttl':'99s','value':'me'}",
                        "{'op':'lock','name':'a','ttl':'99s','value':'me'}"),
                new Forms("POST", "/v1/locks/a", "{'ttl':'99s'}", "{'op':'lock','name':'a','ttl':'99s'}"),
                new Forms(
                        "POST",
                        "/v1/locks/a?queue",
                        "{'ttl':'99s'}",
                        "{'op':'lock','name':'a','ttl':'99s','queue':true}"),
                new Forms("POST", "/v1/leases", "{'ttl':'99s'}", "{'op':'grant','ttl':'99s'}"),
                new Forms("POST", "/v1/leases", "{'ttl':'0s'}", "{'op':'grant','ttl':'0s'}"),
                new Forms("POST", "/v1/kv/q/?lease=3", "x", "{'op':'append','prefix':'q/','value':'x','lease':3}"),
                new Forms("POST", "/v1/kv/q/?ttl=99s", "x", "{'op':'append','prefix':'q/','value':'x','ttl':'99s'}"),
                new Forms("POST", "/v1/kv/q/?lease=99", "x", "{'op':'append','prefix':'q/','value':'x','lease':99}"),
                new Forms("POST", "/v1/txn", txn, "{'op':'txn','txn':" + txn + "}"),
                new Forms("POST", "/v1/txn", "{'then':[{'incr':{}}]}", "{'op':'txn','txn':{'then':[{'incr':{}}]}}"),
                new Forms("DELETE", "/v1/leases/3", "", "{'op':'revoke','lease':3}"),
                new Forms("DELETE", "/v1/leases/3", "", "{'op':'revoke','lease':3}"),
                new Forms("DELETE", "/v1/locks/a?fence=2", "", "{'op':'unlock','fence':'a=2'}"),
                new Forms("DELETE", "/v1/locks/a?fence=1", "", "{'op':'unlock','fence':'a=1'}"));
        List<Integer> statuses = new ArrayList<>();
        try (TestServer alone = new TestServer();
                TestServer batched = new TestServer()) {
            for (Forms write : writes) {
                Response expected =
                        alone.send(write.method, write.target, write.body.isEmpty() ? null : json(write.body));
                statuses.add(expected.status());
                assertThat(batch(batched, write.operation).json().at("/results/0"))
                        .isEqualTo(((ObjectNode) expected.json()).put("status", expected.status()));
            }
        }
        assertThat(statuses).containsExactly(201, 409, 202, 201, 400, 201, 201, 404, 200, 400, 200, 404, 409, 200);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "'op':'grant'|lease",
                "'op':'lock','name':'free'|fence",
                "'op':'lock','name':'held','queue':true|lease"
            })
    void aRetryGetsTheFirstLeaseWithItsFullTtlUnlessItHasExpired(String fields, String idField) {
        result("{'op':'lock','name':'held','ttl':'9999s'}");
        String operation = "{" + fields + ",'ttl':'15s','idempotencyKey':'" + fields.hashCode() + "'}";
        long lease = result(operation).required(idField).asLong();
        server.node.advanceLeaseTime(10_000);

        assertThat(result(operation).required(idField).asLong()).isEqualTo(lease);
        assertThat(server.get("/v1/leases/" + lease)
                        .json()
                        .path("remainingMillis")
                        .asLong())
                .isEqualTo(15_000);

        server.node.advanceLeaseTime(10_000);
        server.node.advanceLeaseTime(10_000);
        assertThat(result(operation).path("code").asString()).isEqualTo("lease_not_found");
    }

    @Test
    void aRetryInTheOtherFormIsAppliedOnce() {
        String txn = "{'then':[{'incr':{'key':'once'}}]}";
        server.send("POST", "/v1/txn", json(txn), "Idempotency-Key", "both");
        assertThat(result("{'op':'txn','idempotencyKey':'both','txn':" + txn + "}")
                        .at("/results/0/value")
                        .asInt())
                .isEqualTo(1);
    }

    @Test
    void transactionsThatWouldOverfillTheResponseAreNotApplied() {
        server.put("/v1/kv/large", "x".repeat(1 << 20));
        String operation = "{'op':'txn','txn':{'then':[{'get':{'key':'large'}},{'incr':{'key':'reads'}}]}}";
        JsonNode results = batch(server, Collections.nCopies(4, operation).toArray(String[]::new))
                .json()
                .path("results");

        assertThat(results.findValuesAsString("status")).containsExactly("200", "200", "503", "503");
        assertThat(results.at("/3/code").asString()).isEqualTo("batch_full");
        assertThat(server.get("/v1/kv/reads?raw").text()).isEqualTo("2");
    }

    @Test
    void aReleaseWaitsForTheWritesBeforeIt() {
        String fence = "'fence':'last="
                + result("{'op':'lock','name':'last','ttl':'99s'}").path("fence") + "'";
        Response response = batch(
                server,
                "{'op':'txn'," + fence + ",'txn':{'then':[{'get':{'key':'a'}}]}}",
                "{'op':'unlock'," + fence + "}",
                "{'op':'lock','name':'last','ttl':'99s'}");
        assertThat(response.json().findValuesAsString("status")).containsExactly("200", "200", "201");
    }

    @Test
    void aTransactionIsFoundAfterAByteOrderMark() {
        byte[] body = json("\uFEFF{'operations':[{'op':'txn','txn':{'then':[{'put':{'key':'ü','value':'}'}}]}}]}");
        assertThat(server.send("POST", "/v1/batch", body)
                        .json()
                        .at("/results/0/succeeded")
                        .asBoolean())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'op':'lock','name':'a'}",
                "{'op':'lock','name':'a','ttl':'9s','queue':'yes'}",
                "{'op':'lock','name':'a','ttl':'9s','fence':'a=1'}",
                "{'op':'grant','ttl':'9s','writeId':'0000000000000000000000000000000000000000000000000000000000000001'}",
                "{'op':'append','key':'q/','value':'x'}",
                "{'op':'txn','txn':[]}",
                "{'op':'unlock','lease':1}"
            })
    void anOperationWithAWrongFieldRejectsTheBatch(String operation) {
        assertThat(batch(server, operation).status()).isEqualTo(400);
    }
}
