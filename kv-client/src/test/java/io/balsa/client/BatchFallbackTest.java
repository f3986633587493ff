package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Response;
import io.balsa.client.ScriptedCalls.Sent;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens to writes when a server or proxy rejects their batch as a whole. */
final class BatchFallbackTest {
    private static final Response NO_RESULTS = Response.json(200, "{\"results\":[]}");

    private final List<CompletableFuture<PutResult>> puts = new ArrayList<>();

    /** Starts three puts, lets {@code batches} respond to the batch requests, and returns the requests' formats. */
    private String threePuts(ScriptedCalls client, Function<String, Response> batches) {
        puts.addAll(List.of(client.put("k0"), client.put("k1"), client.put("k2")));
        StringJoiner formats = new StringJoiner(", ");
        for (List<Sent> sent = client.rest(); !sent.isEmpty(); sent = client.rest()) {
            for (Sent request : sent) {
                String format = format(request);
                formats.add(format);
                request.respond(format.equals("single") ? Response.written(57) : batches.apply(format));
            }
            client.advanceMillis(10);
        }
        return formats.toString();
    }

    private static String format(Sent request) {
        if (!request.target.startsWith("/v1/batch")) {
            return "single";
        }
        return (request.body.contains("put") ? "" : "empty ") + (request.body.startsWith("#BB1") ? "binary" : "json");
    }

    private static Response accepted(String format) {
        return format.startsWith("empty")
                ? NO_RESULTS
                : Response.json(200, "{\"results\":[" + BatchFixture.WRITTEN + "," + BatchFixture.WRITTEN + "]}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | binary   | 415 | single, binary, single, single                   | single, json
            true  | binary   | 403 | single, binary, single, single                   | single, json
            true  | .*       | 404 | single, binary, single, single                   | single, single, single
            false | .*binary | 415 | single, empty binary, empty json, json           | single, json
            false | .*       | 403 | single, empty binary, empty json, single, single | single, single, single
            false | .*       | 404 | single, empty binary, single, single             | single, single, single
            false | nothing  | 404 | single, empty binary, binary                     | single, binary
            """)
    void proxyThatDeniesAFormatFailsNoWrite(
            boolean usesSessions, String denied, int status, String first, String next) {
        Function<String, Response> proxy = format -> format.matches(denied) ? Response.html(status) : accepted(format);
        try (ScriptedCalls client = ScriptedCalls.warm(usesSessions)) {
            assertThat(threePuts(client, proxy)).isEqualTo(first);
            assertThat(threePuts(client, proxy)).isEqualTo(next);
            assertThat(puts).allSatisfy(put -> assertThat(put).isCompleted());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {404, 415})
    void deniedFormatIsTestedAgainLater(int status) {
        try (ScriptedCalls client = ScriptedCalls.warm(false)) {
            assertThat(threePuts(client, format -> Response.html(status))).endsWith("single");
            client.advanceMillis(60_000);
            assertThat(threePuts(client, BatchFallbackTest::accepted)).isEqualTo("single, empty binary, binary");
        }
    }

    @Test
    void eachWriteOfAJsonBatchHasItsOwnId() {
        try (ScriptedCalls client = ScriptedCalls.warm(true)) {
            assertThat(threePuts(client, format -> Response.html(415))).contains("binary");
            puts.addAll(List.of(client.put("k0"), client.put("k1"), client.put("k2")));
            client.next("/v1/kv/k0").respond(Response.written(57));
            Matcher sessions = Pattern.compile("\"writeId\":\"(.{32})").matcher(client.next("/v1/batch").body);
            assertThat(sessions.results().map(found -> found.group(1)))
                    .hasSize(2)
                    .doesNotHaveDuplicates();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void proxysSizeLimitFailsNoWriteOfABatch(boolean usesSessions) {
        try (ScriptedCalls client = ScriptedCalls.warm(usesSessions)) {
            assertThat(threePuts(client, format -> format.equals("binary") ? Response.html(413) : NO_RESULTS))
                    .endsWith("binary, single, single");
            assertThat(puts).allSatisfy(put -> assertThat(put).isCompleted());
        }
    }

    @Test
    void rejectionOfTheFormatAllowsARetryOfWritesWithoutIds() {
        Response rejection = Response.problem(400, "bad_request", "not_applied", false);
        try (ScriptedCalls client = ScriptedCalls.warm(false)) {
            assertThat(threePuts(client, format -> rejection)).endsWith("empty binary, binary, single, single");
            assertThat(threePuts(client, BatchFallbackTest::accepted)).endsWith(", json");
        }
    }

    /** Status 0 closes the connection without a response. */
    @ParameterizedTest
    @ValueSource(ints = {0, 302, 400, 403, 404, 415, 429, 500, 502})
    void batchWithoutIdsIsNotSentAgainAfterAForeignResponse(int status) {
        try (ScriptedCalls client = ScriptedCalls.warm(false)) {
            assertThat(threePuts(client, format -> format.equals("binary") ? Response.html(status) : NO_RESULTS))
                    .isEqualTo("single, empty binary, binary");
            puts.subList(1, 3).forEach(put -> BatchFixture.failure(UnknownOutcomeException.class, put));
        }
    }

    /** Callers such as the release of a lock retry only an unknown outcome. */
    @Test
    void singleWriteHasAnUnknownOutcomeAfterAProxysSizeLimit() {
        try (ScriptedCalls client = ScriptedCalls.warm(false)) {
            CompletableFuture<PutResult> put = client.put("k");
            client.next("/v1/kv/k").respond(Response.html(413));
            BatchFixture.failure(UnknownOutcomeException.class, put);
        }
    }
}
