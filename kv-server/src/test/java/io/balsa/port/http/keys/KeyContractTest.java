package io.balsa.port.http.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.Refusal;
import io.balsa.node.Uncertainty;
import io.balsa.port.http.InProcessNode;
import io.balsa.port.http.TestServer;
import io.balsa.port.http.TestServer.Response;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What the API promises of one key, by way of a real client; each answer is also held against the OpenAPI document. */
class KeyContractTest {
    @RegisterExtension
    private static final TestServer server = new TestServer();

    @Test
    void aPutCreatesWith201AndUpdatesWith200() {
        Response created = server.put("/v1/kv/put/a", "1");
        assertThat(created.status()).isEqualTo(201);
        assertThat(created.json().path("key").asString()).isEqualTo("put/a");
        assertThat(created.json().path("version").asLong()).isEqualTo(1);
        Response updated = server.put("/v1/kv/put/a", "2");
        assertThat(updated.status()).isEqualTo(200);
        assertThat(updated.json().path("version").asLong()).isEqualTo(2);
        assertThat(updated.json().path("createRevision").asLong())
                .isEqualTo(created.json().path("modRevision").asLong());
        assertThat(updated.header("etag"))
                .isEqualTo("\"" + updated.json().path("modRevision").asLong() + "\"");
        assertThat(updated.header("kv-revision"))
                .isEqualTo(updated.json().path("modRevision").asString());
        assertThat(updated.header("raft-node")).isEqualTo("n1");
        assertThat(updated.header("raft-leader")).isEqualTo("n1");
        assertThat(updated.header("raft-term")).isEqualTo("7");
    }

    @Test
    void aGetShowsTextAsTextAndOtherBytesAsBase64() {
        server.put("/v1/kv/get/text", "line\n\"quoted\" \\ ü 🛶 \u0001");
        Response text = server.get("/v1/kv/get/text");
        assertThat(text.json().path("value").asString()).isEqualTo("line\n\"quoted\" \\ ü 🛶 \u0001");
        assertThat(text.json().path("encoding").asString()).isEqualTo("utf8");
        assertThat(text.header("raft-consistency")).isEqualTo("linearizable");
        server.send("PUT", "/v1/kv/get/bytes", new byte[] {'a', (byte) 0xff, 0});
        Response bytes = server.get("/v1/kv/get/bytes");
        assertThat(bytes.json().path("value").asString()).isEqualTo("Yf8A");
        assertThat(bytes.json().path("encoding").asString()).isEqualTo("base64");
    }

    @Test
    void emptyValueIsStoredAndReturned() {
        assertThat(server.put("/v1/kv/empty", "").status()).isEqualTo(201);
        assertThat(server.get("/v1/kv/empty").json().path("value").asString("absent"))
                .isEmpty();
    }

    @Test
    void rawParameterOrAcceptHeaderReturnsRawBytes() {
        byte[] value = new byte[300_000];
        new java.util.Random(7).nextBytes(value);
        server.send("PUT", "/v1/kv/raw", value);
        for (Response answer : List.of(
                server.get("/v1/kv/raw?raw"),
                server.get("/v1/kv/raw?raw=true"),
                server.get("/v1/kv/raw", "Accept", "application/octet-stream"))) {
            assertThat(answer.body()).isEqualTo(value);
            assertThat(answer.header("content-type")).isEqualTo("application/octet-stream");
            assertThat(answer.header("x-content-type-options")).isEqualTo("nosniff");
        }
        assertThat(server.get("/v1/kv/raw?raw=false").json().path("encoding").asString())
                .isEqualTo("base64");
    }

    @Test
    void headIsGetWithoutTheBody() {
        server.put("/v1/kv/head", "12345");
        Response head = server.send("HEAD", "/v1/kv/head?raw", null);
        assertThat(head.status()).isEqualTo(200);
        assertThat(head.body()).isEmpty();
        assertThat(head.header("content-length")).isEqualTo("5");
        assertThat(head.header("etag")).isNotEmpty();
        assertThat(server.send("HEAD", "/v1/kv/head/none", null).status()).isEqualTo(404);
    }

    @Test
    void theContentTypeOfAPutIsIgnored() {
        String form = "application/x-www-form-urlencoded";
        assertThat(server.put("/v1/kv/type", "a=b&c", "Content-Type", form).status())
                .isEqualTo(201);
        assertThat(server.get("/v1/kv/type?raw").text()).isEqualTo("a=b&c");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/kv/esc%2Fa+b%20c",
                "/v1/kv/esc/a+b%20c",
                "/v1/kv?key=esc/a+b%20c",
                "/v1/kv?key=esc%2fa%2Bb%20c"
            })
    void everyUrlEncodingOfAKeyAddressesTheSameKey(String target) {
        server.put("/v1/kv/esc%2Fa+b%20c", "here");
        assertThat(server.get(target).json().path("key").asString()).isEqualTo("esc/a+b c");
        assertThat(server.put(target, "there").status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/v1/kv/a%F0%9F%9B%B6", "/v1/kv/%00%01", "/v1/kv/%25", "/v1/kv/a%3Fb%23", "/v1/kv?key=%2E%2E/"})
    void unusualKeysRoundTrip(String target) {
        assertThat(server.put(target, "x").status()).isBetween(200, 201);
        assertThat(server.get(target).json().path("value").asString()).isEqualTo("x");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/kv/",
                "/v1/kv?key=",
                "/v1/kv/a?key=b",
                "/v1/kv/a?ttl=30",
                "/v1/kv/a?lease=x",
                "/v1/kv/a?expires=30s",
                "/v1/kv/a?timeout=1",
                "/v1/kv/a?timeout=0s",
                "/v1/kv/a?timeout=61s",
                "/v1/kv/a?timeout=1s&timeout=1s",
                "/v1/kv/a?prev=maybe",
                "/v1/kv/a?prefix=b",
                "/v1/kv/a?prev=%FF"
            })
    void malformedPutIsRejectedAndNotApplied(String target) {
        long before = server.node.writes();
        Response answer = server.put(target, "x");
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.code()).isEqualTo("bad_request");
        assertThat(answer.json().path("outcome").asString()).isEqualTo("not_applied");
        assertThat(server.node.writes()).isEqualTo(before);
    }

    @Test
    void unknownParameterIsRejectedAndValidOnesAreListed() {
        assertThat(server.put("/v1/kv/a?expires=30s", "x").json().path("detail").asString())
                .contains("unknown parameter 'expires'")
                .contains("supported parameters: forward, keepLease, key, lease, prev, timeout, ttl");
        assertThat(server.get("/v1/kv/a", "If-Fence", "lock=7")
                        .json()
                        .path("detail")
                        .asString())
                .contains("does not accept If-Fence");
    }

    @Test
    void parametersAndPathsOfOtherSystemsAreRejectedWithTheirEquivalent() {
        assertRejected(server.get("/v1/kv/app/?recurse"), 400, "GET /v1/kv?prefix=PREFIX;");
        assertRejected(server.get("/v1/kv/?keys"), 400, "GET /v1/kv?prefix=PREFIX&keys");
        assertRejected(server.get("/v1/kv/a?index=7&wait=1s"), 400, "GET /v1/watch?key=KEY&from=");
        assertRejected(server.put("/v1/kv/a?cas=0", "x"), 400, "If-None-Match: *");
        assertRejected(server.delete("/v1/kv/a?cas=7"), 400, "If-Match");
        assertRejected(server.delete("/v1/kv/app/?recurse"), 400, "DELETE /v1/kv?prefix=PREFIX");
        assertRejected(server.get("/health"), 404, "/readyz");
        assertRejected(server.get("/healthz?verbose"), 404, "/readyz");
    }

    private static void assertRejected(Response response, int status, String advice) {
        assertThat(response.status()).isEqualTo(status);
        assertThat(response.json().path("detail").asString()).contains(advice);
    }

    @Test
    void aKeyHasAtMost4096Bytes() {
        assertThat(server.put("/v1/kv/" + "k".repeat(4_096), "x").status()).isBetween(200, 201);
        Response tooLong = server.put("/v1/kv/" + "k".repeat(4_097), "x");
        assertThat(tooLong.status()).isEqualTo(413);
        assertThat(tooLong.json().path("limit").asInt()).isEqualTo(4_096);
        assertThat(tooLong.json().path("actual").asInt()).isEqualTo(4_097);
        // It is bytes that count: 2,048 letters of two bytes, escaped to six.
        assertThat(server.put("/v1/kv/" + "%C3%BC".repeat(2_048), "x").status()).isBetween(200, 201);
        assertThat(server.put("/v1/kv/" + "%C3%BC".repeat(2_049), "x").status()).isEqualTo(413);
    }

    @Test
    void aValueHasAtMostOneMebibyte() {
        assertThat(server.send("PUT", "/v1/kv/big", new byte[1 << 20]).status()).isEqualTo(201);
        Response tooLarge = server.send("PUT", "/v1/kv/big", new byte[(1 << 20) + 1]);
        assertThat(tooLarge.status()).isEqualTo(413);
        assertThat(tooLarge.code()).isEqualTo("too_large");
        assertThat(tooLarge.json().path("limit").asInt()).isEqualTo(1 << 20);
        assertThat(tooLarge.json().path("actual").asInt()).isEqualTo((1 << 20) + 1);
    }

    @Test
    void preconditionsSupportCompareAndSetCreateOnlyAndUpdateOnly() {
        assertThat(server.put("/v1/kv/cas", "x", "If-Match", "*").status()).isEqualTo(412);
        Response created = server.put("/v1/kv/cas", "1", "If-None-Match", "*");
        assertThat(created.status()).isEqualTo(201);
        Response again = server.put("/v1/kv/cas", "2", "If-None-Match", "*");
        assertThat(again.status()).isEqualTo(412);
        assertThat(again.code()).isEqualTo("precondition_failed");
        assertThat(again.json().path("modRevision").asLong())
                .isEqualTo(created.json().path("modRevision").asLong());
        assertThat(server.put("/v1/kv/cas", "3", "If-Match", created.header("etag"))
                        .status())
                .isEqualTo(200);
        assertThat(server.put("/v1/kv/cas", "4", "If-Match", created.header("etag"))
                        .status())
                .isEqualTo(412);
        assertThat(server.put("/v1/kv/cas", "5", "If-Match", "*").status()).isEqualTo(200);
        assertThat(server.delete("/v1/kv/cas", "If-Match", created.header("etag"))
                        .status())
                .isEqualTo(412);
        assertThat(server.get("/v1/kv/cas").json().path("value").asString()).isEqualTo("5");
    }

    @Test
    void contradictoryOrInapplicablePreconditionsAreRejected() {
        assertThat(server.put("/v1/kv/c", "x", "If-Match", "*", "If-None-Match", "*")
                        .status())
                .isEqualTo(400);
        assertThat(server.put("/v1/kv/c", "x", "If-None-Match", "\"1\"").status())
                .isEqualTo(400);
        assertThat(server.delete("/v1/kv/c", "If-None-Match", "*").status()).isEqualTo(400);
        assertThat(server.delete("/v1/kv?prefix=c", "If-Match", "*").status()).isEqualTo(400);
        assertThat(server.delete("/v1/kv?prefix=c", "If-None-Match", "\"1\"").status())
                .isEqualTo(400);
    }

    @Test
    void prevParameterReturnsThePreviousValue() {
        assertThat(server.put("/v1/kv/prev?prev=true", "1").json().path("prev").isNull())
                .isTrue();
        JsonNode prev = server.put("/v1/kv/prev?prev", "2").json().path("prev");
        assertThat(prev.path("value").asString()).isEqualTo("1");
        assertThat(server.put("/v1/kv/prev", "3").json().has("prev")).isFalse();
        assertThat(server.delete("/v1/kv/prev?prev=true")
                        .json()
                        .at("/prev/value")
                        .asString())
                .isEqualTo("3");
        assertThat(server.delete("/v1/kv/prev?prev=true").json().path("prev").isNull())
                .isTrue();
    }

    @Test
    void deleteReturnsTheNumberOfDeletedKeys() {
        server.put("/v1/kv/del", "x");
        assertThat(server.delete("/v1/kv/del").json().path("deleted").asInt()).isEqualTo(1);
        Response absent = server.delete("/v1/kv/del");
        assertThat(absent.status()).isEqualTo(200);
        assertThat(absent.json().path("deleted").asInt()).isZero();
        Response gone = server.get("/v1/kv/del");
        assertThat(gone.status()).isEqualTo(404);
        assertThat(gone.code()).isEqualTo("key_not_found");
    }

    @Test
    void anIdempotencyKeyAppliesAWriteOnce() {
        Response first = server.put("/v1/kv/once", "1", "Idempotency-Key", "order-17");
        server.put("/v1/kv/once", "2");
        Response retry = server.put("/v1/kv/once", "1", "Idempotency-Key", "order-17");
        assertThat(retry.status()).isEqualTo(201);
        assertThat(retry.json()).isEqualTo(first.json());
        assertThat(server.get("/v1/kv/once").json().path("value").asString()).isEqualTo("2");
        Response reused = server.put("/v1/kv/once", "3", "Idempotency-Key", "order-17");
        assertThat(reused.status()).isEqualTo(422);
        assertThat(reused.code()).isEqualTo("idempotency_key_reused");
        assertThat(server.put("/v1/kv/once", "3", "Idempotency-Key", "k".repeat(129))
                        .status())
                .isEqualTo(400);
        assertThat(server.put("/v1/kv/once", "3", "Idempotency-Key", "").status())
                .isEqualTo(400);
    }

    @Test
    void writeGets409IfItsIdempotencyKeyMayHaveBeenEvicted() {
        Response first = server.put("/v1/kv/since", "1", "Idempotency-Key", "since-1", "Idempotency-Since", "57");
        assertThat(first.status()).isEqualTo(201);
        assertThat(server.node.lastSince()).isEqualTo(57);
        server.node.loseOutcomes(Uncertainty.KEY_FORGOTTEN);
        Response late = server.put("/v1/kv/since", "1", "Idempotency-Key", "since-1", "Idempotency-Since", "58");
        assertThat(late.status()).isEqualTo(409);
        assertThat(late.code()).isEqualTo("idempotency_key_forgotten");
        assertThat(late.json().path("outcome").asString()).isEqualTo("unknown");
        assertThat(late.json().path("retryable").asBoolean())
                .as("it would be told the same again")
                .isFalse();
        server.node.heal();
        for (String wrong : new String[] {"-1", "now", "1.5", "9".repeat(19)}) {
            assertThat(server.put("/v1/kv/since", "1", "Idempotency-Key", "k", "Idempotency-Since", wrong)
                            .status())
                    .as(wrong)
                    .isEqualTo(400);
        }
    }

    @Test
    void followerRedirectsWritesPreservingPathAndQuery() {
        server.node.refuse(Refusal.NOT_LEADER, InProcessNode.OTHER);
        Response answer = server.put("/v1/kv/a%2Fb//c?prev=true&timeout=2s", "x");
        assertThat(answer.status()).isEqualTo(307);
        assertThat(answer.header("location")).isEqualTo(TestServer.OTHER_URL + "/v1/kv/a%2Fb//c?prev=true&timeout=2s");
        assertThat(answer.code()).isEqualTo("not_leader");
        assertThat(answer.json().path("leader").asString()).isEqualTo("n2");
        assertThat(answer.header("raft-leader")).isEqualTo("n2");
        server.otherUrl = null;
        Response unknown = server.put("/v1/kv/a", "x");
        assertThat(unknown.status()).isEqualTo(503);
        assertThat(unknown.code()).isEqualTo("no_leader");
        assertThat(unknown.header("retry-after")).isEqualTo("1");
    }

    @Test
    void writeToARemovedMemberFailsWithAnErrorSayingTheServerWasRemoved() {
        server.node.refuse(Refusal.NO_LEADER, null);
        server.removedBy = InProcessNode.OTHER;
        Response answer = server.put("/v1/kv/removed", "x");
        assertThat(answer.status()).isEqualTo(503);
        assertThat(answer.code()).isEqualTo("no_leader");
        assertThat(answer.json().path("detail").asString()).contains("n2 reports that this server was removed");
        server.removedBy = null;
    }

    /** No read is ever refused for want of room, of which {@code SpaceContractTest} tells, or for being new. */
    @ParameterizedTest
    @EnumSource(
            value = Refusal.class,
            mode = EnumSource.Mode.EXCLUDE,
            names = {"SPACE_QUOTA", "NOT_KNOWN_TO_ALL"})
    void everyRejectionReportsNotAppliedWithTheRightStatus(Refusal refusal) {
        server.node.refuse(refusal, null);
        Response answer = server.put("/v1/kv/refused", "x");
        assertThat(answer.json().path("outcome").asString()).isEqualTo("not_applied");
        assertThat(answer.json().path("retryable").asBoolean()).isTrue();
        assertThat(answer.status())
                .isEqualTo(
                        switch (refusal) {
                            case NOT_LEADER, NO_LEADER, TRANSFERRING, STOPPING -> 503;
                            case BUSY -> 429;
                            case TIMEOUT -> 504;
                            case SPACE_QUOTA -> 507;
                            case NOT_KNOWN_TO_ALL -> 501;
                        });
        assertThat(answer.headers().containsKey("retry-after")).isEqualTo(answer.status() != 504);
        assertThat(server.get("/v1/kv/refused").status()).isEqualTo(answer.status());
        assertThat(server.get("/v1/kv/refused?consistency=stale").header("raft-consistency"))
                .isEqualTo("stale");
    }

    @Test
    void leaseReadReportsLinearizableConsistencyWhenTheLeaderHoldsNoReadLease() {
        server.put("/v1/kv/lease", "x");
        assertThat(server.get("/v1/kv/lease?consistency=lease").header("raft-consistency"))
                .isEqualTo("linearizable");
        server.node.acquireReadLease();
        assertThat(server.get("/v1/kv/lease?consistency=lease").header("raft-consistency"))
                .isEqualTo("lease");
        Response unknown = server.get("/v1/kv/lease?consistency=fresh");
        assertThat(unknown.status()).isEqualTo(400);
        assertThat(unknown.json().path("detail").asString()).contains("linearizable, lease or stale");
    }

    @ParameterizedTest
    @EnumSource(value = Uncertainty.class, mode = EnumSource.Mode.EXCLUDE, names = "KEY_FORGOTTEN")
    void anUnknownOutcomeIsRetryableOnlyWhenASecondAttemptIsHarmless(Uncertainty uncertainty) {
        String target = "/v1/kv/unknown/" + uncertainty;
        server.put(target, "0");
        server.node.loseOutcomes(uncertainty);
        Response plain = server.put(target, "1");
        assertThat(plain.status()).isEqualTo(uncertainty == Uncertainty.COMMIT_TIMEOUT ? 504 : 503);
        assertThat(plain.json().path("outcome").asString()).isEqualTo("unknown");
        assertThat(plain.json().path("retryable").asBoolean()).isFalse();
        assertThat(server.put(target, "2", "If-Match", "*")
                        .json()
                        .path("retryable")
                        .asBoolean())
                .isFalse();
        assertThat(server.put(target, "3", "Idempotency-Key", "u" + uncertainty)
                        .json()
                        .path("retryable")
                        .asBoolean())
                .isTrue();
        assertThat(server.put(target, "4", "If-Match", "\"1\"")
                        .json()
                        .path("retryable")
                        .asBoolean())
                .isTrue();
        assertThat(server.put(target, "5", "If-None-Match", "*")
                        .json()
                        .path("retryable")
                        .asBoolean())
                .isTrue();
    }

    @Test
    void internalErrorReturns500WithUnknownOutcomeAndNoStackTrace() {
        server.node.throwOnCalls();
        Response write = server.put("/v1/kv/bug", "x");
        assertThat(write.status()).isEqualTo(500);
        assertThat(write.json().path("outcome").asString()).isEqualTo("unknown");
        assertThat(write.text()).doesNotContain("IllegalState").doesNotContain("the test asked");
    }

    @Test
    void flagsAreCaseInsensitive() {
        server.put("/v1/kv/python", "x");
        assertThat(server.get("/v1/kv/python?raw=True").text()).isEqualTo("x");
        assertThat(server.get("/v1/kv/python?raw=False").json().path("value").asString())
                .isEqualTo("x");
    }
}
