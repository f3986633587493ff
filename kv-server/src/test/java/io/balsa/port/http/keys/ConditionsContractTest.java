package io.balsa.port.http.keys;

import static io.balsa.port.http.TestServer.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.port.http.TestServer;
import io.balsa.port.http.TestServer.Response;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Conditions and representations as RFC 9110 has them, since proxies, caches and libraries rely on it. */
class ConditionsContractTest {
    private static final String BYTES = "application/octet-stream";

    @RegisterExtension
    private static final TestServer server = new TestServer();

    private static long revision(Response answer) {
        return answer.json().path("modRevision").asLong();
    }

    @Test
    void aClientThatHasTheCurrentValueGets304() {
        String tag = server.put("/v1/kv/cached", "x").header("etag");
        for (String header : List.of(tag, "*", "W/" + tag, "\"1000000\", " + tag, "\"a,b\" ,, \t" + tag + ",")) {
            Response answer = server.get("/v1/kv/cached", "If-None-Match", header);
            assertThat(answer.status()).as(header).isEqualTo(304);
            assertThat(answer.header("etag")).isEqualTo(tag);
            assertThat(answer.header("vary")).isEqualTo("Accept");
            assertThat(answer.header("cache-control")).isEqualTo("no-cache");
        }
        assertThat(server.send("HEAD", "/v1/kv/cached", null, "If-None-Match", tag)
                        .status())
                .isEqualTo(304);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"\"1000000\"", "\"1-gzip\"", "\"abc\"", "\"\"", "\"01\"", "W/\"x\"", "\"9999999999999999999\""})
    void getWithAMismatchedEtagReturns200ForIfNoneMatchAnd412ForIfMatch(String tag) {
        server.put("/v1/kv/other", "x");
        assertThat(server.get("/v1/kv/other", "If-None-Match", tag).status()).isEqualTo(200);
        assertThat(server.get("/v1/kv?prefix=other", "If-None-Match", tag).status())
                .isEqualTo(200);
        assertThat(server.get("/v1/kv/other", "If-Match", tag).status()).isEqualTo(412);
    }

    @Test
    void jsonAndRawRepresentationsHaveDistinctEtags() {
        long revision = revision(server.put("/v1/kv/two", "x"));
        String json = server.get("/v1/kv/two").header("etag");
        String bytes = server.get("/v1/kv/two", "Accept", BYTES).header("etag");
        assertThat(json).isEqualTo("\"" + revision + "\"");
        assertThat(bytes).isEqualTo("\"" + revision + "-raw\"");
        assertThat(server.get("/v1/kv/two?raw").header("etag")).isEqualTo(json);
        Response wanted = server.get("/v1/kv/two", "Accept", BYTES, "If-None-Match", json);
        assertThat(wanted.status()).isEqualTo(200);
        assertThat(wanted.text()).isEqualTo("x");
        assertThat(server.get("/v1/kv/two", "If-None-Match", bytes).status()).isEqualTo(200);
        assertThat(server.get("/v1/kv/two?raw", "If-None-Match", "W/" + json).status())
                .isEqualTo(304);
    }

    /** Whichever it got: a client that changes what it has read names what it has read. */
    @Test
    void jsonAndRawEtagsBothWorkForCompareAndSet() {
        server.put("/v1/kv/either", "1");
        for (String accepted : List.of(BYTES, "application/json")) {
            String tag = server.get("/v1/kv/either", "Accept", accepted).header("etag");
            assertThat(server.get("/v1/kv/either", "If-Match", tag).status()).isEqualTo(200);
            assertThat(server.get("/v1/kv/either?raw", "If-Match", tag).status())
                    .isEqualTo(200);
            assertThat(server.put("/v1/kv/either", "2", "If-Match", tag).status())
                    .isEqualTo(200);
            assertThat(server.put("/v1/kv/either", "3", "If-Match", tag).status())
                    .isEqualTo(412);
        }
        String tag = server.get("/v1/kv/either", "Accept", BYTES).header("etag");
        assertThat(server.delete("/v1/kv/either", "If-Match", tag).status()).isEqualTo(200);
    }

    @Test
    void writeSucceedsWhenAnyListedEtagMatches() {
        long first = revision(server.put("/v1/kv/list", "1"));
        String list = "\"" + (first + 1_000) + "\", \"x\", W/\"" + first + "\",\"" + first + "\"";
        Response second = server.put("/v1/kv/list", "2", "If-Match", list);
        assertThat(second.status()).isEqualTo(200);
        assertThat(server.put("/v1/kv/list", "3", "If-Match", list).status()).isEqualTo(412);
        assertThat(server.get("/v1/kv/list?raw").text()).isEqualTo("2");
        assertThat(server.delete("/v1/kv/list", "If-Match", list + "," + second.header("etag"))
                        .json()
                        .path("deleted")
                        .asInt())
                .isEqualTo(1);
        // A retry must find the very same request in the log.
        assertThat(server.put("/v1/kv/list", "4", "If-Match", list, "Idempotency-Key", "list")
                        .json()
                        .path("detail")
                        .asString())
                .contains("a single revision");
    }

    @ParameterizedTest
    @ValueSource(strings = {"W/\"%d\"", "\"%d-gzip\"", "\"0%d\"", "\"a\"", "\"\"", "\"9999999999999999999\""})
    void writeWithAWeakOrUnrecognizedIfMatchEtagGets412(String pattern) {
        long revision = revision(server.put("/v1/kv/weak", "1"));
        String tag = pattern.replace("%d", Long.toString(revision));
        Response refused = server.put("/v1/kv/weak", "2", "If-Match", tag);
        assertThat(refused.status()).isEqualTo(412);
        assertThat(revision(refused)).isEqualTo(revision);
        assertThat(refused.header("etag")).isEqualTo("\"" + revision + "\"");
        assertThat(refused.json().path("detail").asString())
                .contains(tag.startsWith("W/") ? "a weak entity tag" : "the key is at modRevision " + revision);
        assertThat(server.delete("/v1/kv/weak", "If-Match", tag).status()).isEqualTo(412);
        assertThat(server.get("/v1/kv/weak?raw").text()).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"57", "\"1", "", ",", "\"1\" \"2\"", "*, \"1\"", "w/\"1\""})
    void malformedEtagListIsRejected(String header) {
        server.put("/v1/kv/tag", "x");
        assertThat(server.put("/v1/kv/tag", "x", "If-Match", header).status()).isEqualTo(400);
        assertThat(server.delete("/v1/kv/tag", "If-Match", header).status()).isEqualTo(400);
        assertThat(server.get("/v1/kv/tag", "If-Match", header).status()).isEqualTo(400);
        assertThat(server.get("/v1/kv/tag", "If-None-Match", header).status()).isEqualTo(400);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"0\"", "0"})
    void ifMatchZeroIsRejectedWithAHintToUseIfNoneMatch(String header) {
        Response answer = server.put("/v1/kv/zero", "x", "If-Match", header);
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.json().path("detail").asString()).contains("If-None-Match: *");
        String batch = "{\"operations\":[{\"op\":\"put\",\"key\":\"zero\",\"value\":\"x\",\"ifMatch\":0}]}";
        assertThat(server.send("POST", "/v1/batch", utf8(batch)).text()).contains("ifNoneMatch \\\"*\\\"");
    }

    @Test
    void missingKeyReturns404RegardlessOfPreconditions() {
        for (String condition : List.of("*", "\"1\"")) {
            assertThat(server.get("/v1/kv/none", "If-Match", condition).status())
                    .isEqualTo(404);
            assertThat(server.get("/v1/kv/none", "If-None-Match", condition).status())
                    .isEqualTo(404);
        }
        String batch = "{\"operations\":[{\"op\":\"get\",\"key\":\"none\",\"ifMatch\":1}]}";
        JsonNode results = server.send("POST", "/v1/batch", utf8(batch)).json().path("results");
        assertThat(results.path(0).path("status").asInt()).isEqualTo(404);
    }

    @Test
    void ifMatchIsEvaluatedBeforeIfNoneMatch() {
        String tag = server.put("/v1/kv/order", "x").header("etag");
        assertThat(server.get("/v1/kv/order", "If-Match", "\"1000000\"", "If-None-Match", tag)
                        .status())
                .isEqualTo(412);
        assertThat(server.get("/v1/kv/order", "If-Match", tag, "If-None-Match", tag)
                        .status())
                .isEqualTo(304);
    }

    @Test
    void membershipChangeAcceptsAListOfEtags() {
        String members = "/v1/cluster/members/n3";
        assertThat(server.delete(members, "If-Match", "\"56\", \"57\"").status())
                .isEqualTo(200);
        assertThat(server.delete(members, "If-Match", "W/\"57\"").status()).isEqualTo(412);
        assertThat(server.delete(members, "If-Match", "57").status()).isEqualTo(400);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "application/octet-stream | true",
                "APPLICATION/Octet-Stream | true",
                "application/octet-stream;q=0, application/json | false",
                "application/octet-stream;q=0.4, application/json;q=0.5 | false",
                "application/octet-stream;q=0.5, application/json;q=0.4 | true",
                "text/plain, application/octet-stream | true",
                "application/json;q=0, */* | true",
                "application/json;q=0 | false",
                "application/*;q=0.5, application/json;q=0.1 | true",
                "application/octet-stream;q=0.2, */* | false",
                "application/octet-stream, */* | true",
                "application/json, text/plain, */* | false",
                "text/html, image/gif, *; q=.2, */*; q=.2 | false",
                "text/html;x=\",application/octet-stream\" | false",
                "*/* | false"
            })
    void contentNegotiationUsesTheEntireAcceptHeader(String accept, boolean bytes) {
        server.put("/v1/kv/accept", "x");
        Response answer = server.get("/v1/kv/accept", "Accept", accept);
        assertThat(answer.header("content-type")).isEqualTo(bytes ? BYTES : "application/json");
        assertThat(answer.header("vary")).isEqualTo("Accept");
    }

    @Test
    void metricsFormatFollowsAcceptQualityValues() {
        String open = "application/openmetrics-text;version=1.0.0;q=0.5,text/plain;version=0.0.4;q=";
        assertThat(server.get("/metrics", "Accept", open + "0.3").header("content-type"))
                .startsWith("application/openmetrics-text");
        assertThat(server.get("/metrics", "Accept", open + "0.7").header("content-type"))
                .startsWith("text/plain");
    }
}
