package io.balsa.port.http.txn;

import static io.balsa.port.http.TestServer.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.Refusal;
import io.balsa.node.SpaceAlarm;
import io.balsa.port.http.InProcessNode;
import io.balsa.port.http.TestServer;
import io.balsa.port.http.TestServer.Response;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** What {@code /v1/txn} and appends promise; each answer is also held against the OpenAPI document. */
class TxnContractTest {
    @RegisterExtension
    private static final TestServer server = new TestServer();

    private static Response txn(String body, String... headers) {
        return server.send("POST", "/v1/txn", utf8(body.replace('\'', '"')), headers);
    }

    @Test
    void thenAndElseBranchesReturnResultsInTheFormatOfSingleKeyRequests() {
        long revision =
                server.put("/v1/kv/t/a", "old").json().path("modRevision").asLong();
        String body = "{'if':[{'key':'t/a','modRevision':" + revision + "},{'key':'t/b','exists':false}],"
                + "'then':[{'put':{'key':'t/a','value':'x'}},{'incr':{'key':'t/n','by':41}},{'get':{'key':'t/a'}},"
                + "{'get':{'key':'t/none'}},{'delete':{'key':'t/none'}}],'else':[{'get':{'key':'t/a'}}]}";
        Response first = txn(body);
        assertThat(first.status()).isEqualTo(200);
        long next = revision + 1;
        assertThat(first.text().strip())
                .isEqualTo(("{'succeeded':true,'revision':N,'results':["
                                + "{'key':'t/a','version':2,'createRevision':O,'modRevision':N},"
                                + "{'value':41,'key':'t/n','version':1,'createRevision':N,'modRevision':N},"
                                + "{'key':'t/a','value':'x','encoding':'utf8','version':2,'createRevision':O,'modRevision':N},"
                                + "null,{'deleted':0,'revision':N}]}")
                        .replace('\'', '"')
                        .replace("N", Long.toString(next))
                        .replace("O", Long.toString(revision)));
        assertThat(first.header("kv-revision")).isEqualTo(Long.toString(next));
        JsonNode second = txn(body).json();
        assertThat(second.path("succeeded").asBoolean()).isFalse();
        assertThat(second.path("revision").asLong()).isEqualTo(next);
        assertThat(second.at("/results/0/value").asString()).isEqualTo("x");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "'key':'cmp/a','version':0,'compare':'>' | true",
                "'key':'cmp/a','value':'b','compare':'<' | true",
                "'key':'cmp/a','value':'a','compare':'!=' | false",
                "'key':'cmp/b','value':'z','compare':'>' | true",
                "'key':'cmp/none','value':'a','compare':'!=' | false",
                "'key':'cmp/none','modRevision':1,'compare':'<' | true",
                "'prefix':'cmp/','value':'a' | false",
                "'prefix':'cmp/','createRevision':0,'compare':'>' | true",
                "'prefix':'cmp/','exists':false | false",
                "'prefix':'cmp/none','exists':false | true",
                "'prefix':'cmp/none','exists':true | false"
            })
    void conditionsCompareKeysAndPrefixes(String condition, boolean holds) {
        server.put("/v1/kv/cmp/a", "a");
        server.put("/v1/kv/cmp/b", "é");
        Response answer = txn("{'if':[{" + condition + "}],'then':[]}");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.json().path("succeeded").asBoolean()).isEqualTo(holds);
    }

    @Test
    void prefixOperationsSeeEarlierWritesOfTheTransactionAndAreNotRerunOnRetry() {
        server.put("/v1/kv/r/old/1", "1");
        server.put("/v1/kv/r/old/2", "2");
        server.put("/v1/kv/r/z", "z");
        String body =
                "{'then':[{'delete':{'prefix':'r/old/'}},{'put':{'key':'r/a','value':'a'}},{'list':{'prefix':'r/','limit':1}}]}";
        JsonNode first = txn(body, "Idempotency-Key", "ranges").json();
        assertThat(first.at("/results/0/deleted").asLong()).isEqualTo(2);
        assertThat(first.at("/results/2/count").asLong()).isEqualTo(2);
        assertThat(first.at("/results/2/items").findValuesAsString("value")).containsExactly("a");
        assertThat(txn(body, "Idempotency-Key", "ranges").json()).isEqualTo(first);

        Response conflict = txn("{'then':[{'delete':{'prefix':'r/'}},{'put':{'key':'r/a','value':'b'}}]}");
        assertThat(conflict.status()).isEqualTo(400);
        assertThat(conflict.text()).contains("is written twice");
    }

    @Test
    void valueVersionExistsAndCreateRevisionConditionsHoldOnlyOnAnExactMatch() {
        server.send("PUT", "/v1/kv/t/c", new byte[] {'a', (byte) 0xff, 0});
        server.put("/v1/kv/t/d", "d");
        assertThat(txn("{'if':[{'key':'t/c','value':'Yf8A','encoding':'base64'},{'key':'t/c','version':1},"
                                + "{'key':'t/d','value':'d'},{'key':'t/d','exists':true},{'key':'t/x','createRevision':0}],"
                                + "'then':[]}")
                        .json()
                        .path("succeeded")
                        .asBoolean())
                .isTrue();
        for (String wrong : new String[] {"'version':2", "'value':'x'", "'exists':false", "'createRevision':0"}) {
            assertThat(txn("{'if':[{'key':'t/d'," + wrong + "}],'then':[]}")
                            .json()
                            .path("succeeded")
                            .asBoolean())
                    .as(wrong)
                    .isFalse();
        }
    }

    @Test
    void incrementOfANonNumericValueAbortsTheTransaction() {
        server.put("/v1/kv/t/word", "one");
        Response refused = txn("{'then':[{'put':{'key':'t/new','value':'x'}},{'incr':{'key':'t/word'}}]}");
        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.code()).isEqualTo("not_a_number");
        assertThat(refused.json().path("outcome").asString()).isEqualTo("not_applied");
        assertThat(server.get("/v1/kv/t/new").status()).isEqualTo(404);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "[] | expected a JSON object",
                "{ | invalid JSON",
                "{'if':[]} | 'then' or 'else'",
                "{'then':[],'than':[]} | unknown field 'than'",
                "{'then':[],'then':[]} | duplicate field 'then'",
                "{'then':[]}{} | unexpected content after",
                "{'then':{}} | 'then' must be an array",
                "{'then':[7]} | then[0]: expected an operation",
                "{'then':[{}]} | then[0]: expected an operation",
                "{'then':[{'get':{'key':'a'}},{'push':{'key':'a'}}]} | then[1]: unknown operation 'push'",
                "{'then':[{'get':{'key':'a'},'put':{'key':'b','value':''}}]} | then[0]: each operation must be",
                "{'then':[{'get':'a'}]} | then[0]: expected an object",
                "{'then':[{'get':{}}]} | then[0]: missing field 'key'",
                "{'then':[{'get':{'key':''}}]} | then[0]: the key is empty",
                "{'then':[{'get':{'key':7}}]} | then[0]: 'key' must be a string",
                "{'then':[{'get':{'key':null}}]} | then[0]: 'key' must be a string",
                "{'then':[{'get':{'key':'a','by':1}}]} | then[0]: unknown field 'by'",
                "{'then':[{'put':{'key':'a'}}]} | then[0]: missing field 'value'",
                "{'then':[{'put':{'key':'a','value':'?','encoding':'base64'}}]} | then[0]: 'value' is not valid base64",
                "{'then':[{'put':{'key':'a','value':'?','encoding':'hex'}}]} | then[0]: 'encoding' must be",
                "{'then':[{'incr':{'key':'a','by':1.5}}]} | then[0]: 'by' must be an integer",
                "{'then':[{'incr':{'key':'a','by':9223372036854775808}}]} | then[0]: 'by' is out of range",
                "{'else':[{'incr':{'key':'a'}},{'delete':{'key':'a'}}]} | else[1]: the key 'a' is written twice",
                "{'if':[{'key':'a'}],'then':[]} | if[0]: a condition requires one of",
                "{'if':[{'key':'a','version':1,'exists':true}],'then':[]} | if[0]: 'version' and 'exists' must be",
                "{'if':[{'key':'a','version':-1}],'then':[]} | if[0]: 'version' must not be negative",
                "{'if':[{'key':'a','exists':1}],'then':[]} | if[0]: 'exists' must be true or false",
                "{'if':[{'key':'a','exists':true,'encoding':'utf8'}],'then':[]} | if[0]: 'encoding' is allowed only",
                "{'then':[{'put':{'key':'a','value':'','lease':0}}]} | then[0]: 'lease' must be a lease ID",
            })
    void validationErrorNamesTheOffendingElement(String body, String detail) {
        long before = server.node.writes();
        Response answer = txn(body);
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.json().path("detail").asString()).contains(detail).doesNotContain("Exception");
        assertThat(server.node.writes()).isEqualTo(before);
    }

    @Test
    void validationErrorIncludesTheLineNumber() {
        assertThat(txn("{'then':[\r\n{'incr':{\r\n'by':'x',\r\n'key':'a'}}]}")
                        .json()
                        .path("detail")
                        .asString())
                .isEqualTo("then[0]: 'by' must be an integer (line 3)");
    }

    @Test
    void enforcedLimitsMatchTheAdvertisedLimits() {
        JsonNode limits = server.get("/v1/limits").json();
        int entriesMax = limits.path("txnEntries").asInt();
        String get = "{'get':{'key':'t/limit'}}";
        String most = String.join(",", Collections.nCopies(entriesMax, get));
        assertThat(txn("{'then':[" + most + "]}").json().path("results")).hasSize(entriesMax);
        Response many = txn("{'else':[" + most + "," + get + "]}");
        assertThat(many.status()).isEqualTo(413);
        assertThat(many.json().path("limit").asInt()).isEqualTo(entriesMax);
        assertThat(server.send(
                                "POST",
                                "/v1/txn",
                                new byte[limits.path("txnBytes").asInt() + 1])
                        .json()
                        .path("limit")
                        .asInt())
                .isEqualTo(limits.path("txnBytes").asInt());
        Response longKey = txn("{'then':[{'get':{'key':'" + "k".repeat(4_097) + "'}}]}");
        assertThat(longKey.json().path("detail").asString())
                .startsWith("then[0]: the key is 4097 bytes long; the limit is 4096");
        server.send("PUT", "/v1/kv/t/limit", new byte[1 << 20]);
        Response large = txn("{'then':[{'put':{'key':'t/new','value':'x'}}," + get + "," + get + "]}");
        assertThat(large.status()).isEqualTo(413);
        assertThat(large.json().path("limit").asInt())
                .isEqualTo(limits.path("txnAnswerBytes").asInt());
    }

    @Test
    void aTransactionThatIsSentAgainIsNotAppliedAgain() {
        String body = "{'then':[{'incr':{'key':'t/once'}}]}";
        Response first = txn(body, "Idempotency-Key", "t-once");
        assertThat(txn(body, "Idempotency-Key", "t-once").text()).isEqualTo(first.text());
        assertThat(txn(body, "Idempotency-Key", "t-late", "Idempotency-Since", "57")
                        .status())
                .isEqualTo(200);
        assertThat(server.node.lastSince()).isEqualTo(57);
        assertThat(server.get("/v1/kv/t/once").json().path("value").asString()).isEqualTo("2");
        assertThat(txn(body, "If-Match", "*").status()).isEqualTo(400);
    }

    @Test
    void followerRedirectsTransactionsAndAppendsToTheLeader() {
        server.node.refuse(Refusal.NOT_LEADER, InProcessNode.OTHER);
        assertThat(txn("{'then':[]}").header("location")).isEqualTo(TestServer.OTHER_URL + "/v1/txn");
        assertThat(server.send("POST", "/v1/kv/t/", utf8("x")).header("location"))
                .isEqualTo(TestServer.OTHER_URL + "/v1/kv/t/");
        server.node.refuse(Refusal.NOT_KNOWN_TO_ALL, InProcessNode.OWN);
        assertThat(txn("{'then':[]}").code()).isEqualTo("not_known_to_all");
    }

    @Test
    void exceededQuotaAllowsOnlyTransactionsThatAddNoData() {
        server.spaceAlarm = new SpaceAlarm(SpaceAlarm.Kind.QUOTA, 100, 101);
        assertThat(txn("{'then':[{'delete':{'key':'t/x'}}]}").status()).isEqualTo(200);
        assertThat(txn("{'then':[{'incr':{'key':'t/x'}}]}").status()).isEqualTo(507);
        assertThat(server.send("POST", "/v1/kv/t/", utf8("x")).status()).isEqualTo(507);
    }

    @Test
    void valuesAppendedUnderAPrefixGetSequentialKeysAndAreListedInOrder() {
        for (String value : new String[] {"one", "two"}) {
            Response added = server.send("POST", "/v1/kv/queue%20%C3%BC/", utf8(value));
            assertThat(added.status()).isEqualTo(201);
            String key = added.json().path("key").asString();
            assertThat(key).matches("queue ü/[0-9]{20}").endsWith(added.header("kv-revision"));
            assertThat(server.get(added.header("location")).json().path("value").asString())
                    .isEqualTo(value);
        }
        Response named = server.send("POST", "/v1/kv?key=queue%20%C3%BC/", utf8("three"), "Idempotency-Key", "q-3");
        assertThat(server.get(named.header("location")).json().path("value").asString())
                .isEqualTo("three");
        assertThat(server.send("POST", "/v1/kv?key=queue%20%C3%BC/", utf8("three"), "Idempotency-Key", "q-3")
                        .text())
                .isEqualTo(named.text());
        assertThat(server.get("/v1/kv?prefix=queue").json().path("items"))
                .extracting(item -> item.path("value").asString())
                .containsExactly("one", "two", "three");
    }

    @Test
    void postToAKeyAppendsOnlyIfThatIsMeant() {
        String form = "application/x-www-form-urlencoded";
        for (String target :
                new String[] {"/v1/kv/typo/a", "/v1/kv/typo/a1", "/v1/kv/typo/%C3%A4", "/v1/kv?key=typo/a"}) {
            assertThat(server.send("POST", target, utf8("x")).text()).contains("bad_request", "-X PUT", "'append'");
            assertThat(server.send("POST", target, utf8("x"), "Idempotency-Key", "typo", "Content-Type", form)
                            .text())
                    .contains("-X PUT");
        }
        assertThat(server.get("/v1/kv?prefix=typo/").json().path("items")).isEmpty();

        for (String target : new String[] {"/v1/kv/meant/", "/v1/kv/meant-", "/v1/kv/meant?append"}) {
            assertThat(server.send("POST", target, utf8("x"), "Content-Type", form)
                            .status())
                    .isEqualTo(201);
        }
        assertThat(server.send("POST", "/v1/kv/meant", utf8("x"), "Idempotency-Key", "meant")
                        .status())
                .isEqualTo(201);
    }

    @Test
    void postOfBytesWithAnIdempotencyKeyAppendsToAnyPrefix() {
        String[] headers = {"Idempotency-Key", "bytes", "Content-Type", "application/octet-stream"};
        assertThat(server.send("POST", "/v1/kv/bytes", utf8("x"), headers).status())
                .isEqualTo(201);
    }

    @Test
    void appendRejectsAPrefixTooLongToFitTheGeneratedKeySuffix() {
        int most = server.get("/v1/limits").json().path("appendPrefixBytes").asInt();
        assertThat(most).isEqualTo(4_076);
        assertThat(server.send("POST", "/v1/kv/" + "p".repeat(most) + "?append", utf8("x"))
                        .status())
                .isEqualTo(201);
        Response longer = server.send("POST", "/v1/kv/" + "p".repeat(most + 1), utf8("x"));
        assertThat(longer.status()).isEqualTo(413);
        assertThat(longer.json().path("limit").asInt()).isEqualTo(most);
        assertThat(server.send("POST", "/v1/kv/", utf8("x")).status()).isEqualTo(400);
    }

    @Test
    void nullIsAnEmptyList() {
        assertThat(txn("{'if':null,'then':[{'incr':{'key':'null'}}],'else':null}")
                        .json()
                        .at("/results/0/value")
                        .asInt())
                .isOne();
        assertThat(txn("{'then':null}").json().path("succeeded").asBoolean()).isTrue();
    }
}
