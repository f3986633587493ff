package io.balsa.port.http.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.port.http.TestServer;
import io.balsa.port.http.TestServer.Response;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Conditions on locks and counts, and appends in transactions. */
class LockConditionsContractTest {
    @RegisterExtension
    private static final TestServer server = new TestServer();

    private static Response post(String target, String singleQuoted) {
        return server.send("POST", target, TestServer.utf8(singleQuoted.replace('\'', '"')));
    }

    private static boolean holds(String... conditions) {
        return post("/v1/txn", "{'if':[" + String.join(",", conditions) + "],'then':[]}")
                .json()
                .required("succeeded")
                .asBoolean();
    }

    private static long queue(String lock, String value) {
        JsonNode entry = post("/v1/locks/" + lock + "?queue", "{'ttl':'99s','value':'" + value + "'}")
                .json();
        return entry.required(entry.has("fence") ? "fence" : "lease").asLong();
    }

    private static String held(String lock, long fence) {
        return "{'lock':'" + lock + "','fence':" + fence + "}";
    }

    @Test
    void aTransactionCanRequireSeveralLocks() {
        assertThat(holds(held("a", 0))).isTrue();
        long a = queue("a", "");
        long b = queue("b", "");
        long waiter = queue("b", "");
        assertThat(holds(held("a", a), held("b", b))).isTrue();
        assertThat(holds(held("a", 0))).isFalse();
        assertThat(holds(held("a", b))).isFalse();
        assertThat(holds(held("b", waiter))).isFalse();
        server.delete("/v1/leases/" + b);
        assertThat(holds(held("a", a), held("b", b))).isFalse();
        assertThat(holds(held("b", waiter))).isTrue();
    }

    @Test
    void aValueMustMatchEveryEntryUpToTheGivenOne() {
        String all = "{'lock':'rw','value':'r'}";
        assertThat(holds(all)).isTrue();
        queue("rw", "r");
        long early = queue("rw", "r");
        assertThat(holds(all)).isTrue();
        queue("rw", "w");
        long late = queue("rw", "r");
        assertThat(holds(all)).isFalse();
        assertThat(holds("{'lock':'rw','value':'r','fence':" + early + "}")).isTrue();
        assertThat(holds("{'lock':'rw','value':'r','fence':" + late + "}")).isFalse();
        server.delete("/v1/leases/" + early);
        assertThat(holds("{'lock':'rw','value':'r','fence':" + early + "}")).isFalse();
    }

    @Test
    void aReleaseIsAtomicWithItsWrites() {
        long first = queue("u", "");
        long second = queue("u", "");
        String txn = "{'then':[{'unlock':" + held("u", first) + "},{'incr':{'key':'u'}}]}";
        server.put("/v1/kv/attached?lease=" + first, "");
        assertThat(post("/v1/txn", txn).code()).isEqualTo("precondition_failed");
        server.delete("/v1/kv/attached");

        assertThat(post("/v1/txn", txn).status()).isEqualTo(200);
        assertThat(holds(held("u", second))).isTrue();
        assertThat(post("/v1/txn", txn).code()).isEqualTo("fence_lost");
        assertThat(server.get("/v1/kv/u?raw").text()).isEqualTo("1");
    }

    @Test
    void aCountBoundsAQueue() {
        String push =
                "{'if':[{'prefix':'c/','count':2,'compare':'<'}],'then':[{'append':{'prefix':'c/','value':'x'}}]}";
        for (int i = 0; i < 4; i++) {
            assertThat(post("/v1/txn", push).json().path("succeeded").asBoolean())
                    .isEqualTo(i < 2);
        }
        assertThat(holds("{'prefix':'c/','count':2}", "{'prefix':'c/','count':0,'compare':'>'}"))
                .isTrue();
        assertThat(holds("{'prefix':'c/','count':1}")).isFalse();
        assertThat(holds("{'prefix':'c/','count':2,'value':'x'}", "{'prefix':'none/','count':0,'value':'x'}"))
                .isTrue();
        assertThat(holds("{'prefix':'c/','count':2,'value':'y'}")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"ttl,404", "grant,200"})
    void anAppendCreatesALeaseThatOutlivesItsKeyOnlyIfItIsGranted(String field, int statusAfterDelete) {
        JsonNode done = post("/v1/txn", "{'then':[{'append':{'prefix':'t/','value':'x','" + field + "':'9s'}}]}")
                .json();
        long revision = done.path("revision").asLong();
        String key = done.at("/results/0/key").asString();
        assertThat(key).isEqualTo("t/%020d", revision);
        assertThat(done.at("/results/0/lease").asLong()).isEqualTo(revision);
        assertThat(server.get("/v1/leases/" + revision).json().path("keys").asInt())
                .isEqualTo(1);
        server.delete("/v1/kv/" + key);
        assertThat(server.get("/v1/leases/" + revision).status()).isEqualTo(statusAfterDelete);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "'if':[{'lock':'a'}],'then':[]|requires 'fence'",
                "'if':[{'lock':'','fence':0}],'then':[]|the lock name is empty",
                "'if':[{'lock':'a','fence':-1}],'then':[]|must not be negative",
                "'if':[{'lock':'a','fence':1,'compare':'>'}],'then':[]|cannot be combined",
                "'if':[{'key':'a','fence':1}],'then':[]|only with 'lock'",
                "'if':[{'key':'a','count':1}],'then':[]|prefix",
                "'then':[{'append':{'prefix':'a','value':'','ttl':'9'}}]|must be a duration",
                "'then':[{'append':{'prefix':'a','value':'','ttl':'9s','lease':1}}]|cannot be combined",
                "'then':[{'append':{'prefix':'a','value':''}},{'append':{'prefix':'a','value':''}}]|only once",
                "'then':[{'append':{'prefix':'a','value':'','ttl':'9s'}},{'append':{'prefix':'b','value':'','ttl':'9s'}}]|only one append",
                "'then':[{'append':{'prefix':'a','value':''}},{'delete':{'prefix':'a'}}]|delete the prefix first"
            })
    void anInvalidTransactionIsRejectedWithItsCause(String fields, String cause) {
        Response response = post("/v1/txn", "{" + fields + "}");
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().path("detail").asString()).contains(cause);
    }
}
