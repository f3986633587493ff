package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Response;
import io.balsa.client.ScriptedCalls.Sent;
import io.balsa.client.internal.routing.RoutingInternals;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How a new or idle client writes when the status is slow, fails or is hidden. */
final class StatusCheckTest {
    private static final String STATUS = "/v1/status";
    private static final String PROBE = "/v1/kv/k?probe";
    private static final String PUT = "/v1/kv/k?timeout";
    private static final Response OFFER = Response.status(7, ScriptedCalls.SECOND);
    private static final Response FROM_BALSA = Response.problem(400, "bad_request", "not_applied", false);
    private static final Response FORGOTTEN =
            Response.problem(409, "write_forgotten", "unknown", false).with("Kv-Write-Since", "9");

    private final ScriptedCalls client = new ScriptedCalls(true, ScriptedCalls.FIRST);

    @AfterEach
    void close() {
        client.close();
    }

    private Sent writeAfterStatusFailsWith(int status) {
        assertThat(client.put("k")).isNotDone();
        client.next(STATUS).respond(Response.html(status));
        client.next(PROBE).respond(FROM_BALSA);
        client.next(STATUS).respond(Response.html(status));
        return client.next(PUT);
    }

    @Test
    void firstWritesShareOneQueryAndOneBatchInOrder() {
        var puts = List.of(client.put("one"), client.put("two"), client.put("three"));
        client.next(STATUS).respond(OFFER);
        assertThat(client.next("/v1/batch").body).containsSubsequence("one", "two", "three");
        assertThat(puts).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void writesThatWaitForALeaderSearchKeepTheirOrder() {
        try (ScriptedCalls fresh = new ScriptedCalls(true, ScriptedCalls.FIRST, ScriptedCalls.SECOND)) {
            var puts = List.of(fresh.put("one"), fresh.put("two"), fresh.put("three"));
            fresh.next(STATUS).respond(OFFER);
            fresh.next(STATUS).respond(OFFER);
            fresh.next("/v1/kv/one").respond(Response.written(1));
            assertThat(fresh.next("/v1/batch").body).containsSubsequence("two", "three");
            assertThat(puts.get(0)).isCompleted();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 302, 403, 404})
    void hiddenStatusTurnsSessionsOffUntilAnOfferAndWarnsOnce(int status) {
        try (Warnings warnings = new Warnings(BalsaClient.class)) {
            for (int idleMinutes = 0; idleMinutes < 2; idleMinutes++) {
                Sent first = writeAfterStatusFailsWith(status);
                assertThat(first.id()).isEqualTo("none");
                first.respond(Response.written(1).with("Kv-Write-Since", "7"));

                assertThat(client.put("k")).isNotDone();
                Sent second = client.next(PUT);
                assertThat(second.id()).endsWith("@7");
                second.respond(Response.written(2));
                client.advanceMillis(61_000);
            }
            Await.until(() -> warnings.containing("hides GET /v1/status") > 0);
            assertThat(warnings.containing("hides GET /v1/status")).isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 429, 503})
    void failingStatusKeepsSessionsOn(int status) {
        assertThat(writeAfterStatusFailsWith(status).id()).isEqualTo("1@0");
    }

    @Test
    void statusThatHasArrivedBeforeIsNotHidden() {
        var put = client.put("k");
        client.next(STATUS).respond(OFFER);
        client.next(PUT).respond(Response.written(1));
        assertThat(put).isCompleted();
        client.advanceMillis(61_000);
        assertThat(writeAfterStatusFailsWith(404).id()).isEqualTo("2@7");
    }

    @Test
    void errorPageDuringAnOutageKeepsSessionsOn() {
        assertThat(client.put("k")).isNotDone();
        client.next(STATUS).respond(Response.html(404));
        client.next(PROBE).respond(Response.html(404));
        assertThat(client.next(PUT).id()).isEqualTo("1@0");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 429, 502})
    void writeWaitsForTheEndOfAnOutage(int status) {
        assertThat(client.put("k")).isNotDone();
        for (int round = 0; round < 6; round++) {
            client.next(STATUS).respond(Response.html(status));
            client.next(PROBE).respond(Response.html(status));
            client.advanceMillis(500);
        }
        client.next(STATUS).respond(OFFER);
        assertThat(client.next(PUT).id()).isEqualTo("1@7");
    }

    @Test
    void slowStatusDelaysAWriteByAQuarterOfItsDeadline() {
        assertThat(client.put("k", CallOption.deadline(Duration.ofMinutes(1)))).isNotDone();
        assertThat(client.put("k", CallOption.deadline(Duration.ofSeconds(2)))).isNotDone();
        client.advanceMillis(490);
        assertThat(client.rest()).hasSize(1);
        client.advanceMillis(10);
        assertThat(client.next("/v1/batch").body).contains("put");
    }

    @ParameterizedTest
    @CsvSource({"400, 200", "600, 250"})
    void shortDeadlineWaitsLongerThanAQuarter(int deadlineMillis, int waitMillis) {
        assertThat(client.put("k", CallOption.deadline(Duration.ofMillis(deadlineMillis))))
                .isNotDone();
        client.next(STATUS);
        client.advanceMillis(waitMillis - 10);
        assertThat(client.rest()).isEmpty();
        client.advanceMillis(10);
        assertThat(client.next(PUT).id()).isEqualTo("1@0");
    }

    @Test
    void resentWriteGetsTheRoundTripThatItsRejectionTook() {
        var put = client.put("k");
        client.next(STATUS).respond(Response.html(403));
        client.next(PROBE).respond(Response.drop());
        client.advanceMillis(1_700);
        client.next(PUT).respond(FORGOTTEN);
        client.advanceMillis(1_700);
        client.next(PUT).respond(Response.written(1));
        assertThat(put).isCompleted();
        assertThat(client.rest()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void queryIsRepeatedAndEitherResponseCounts(int winner) {
        assertThat(client.put("k", CallOption.deadline(Duration.ofSeconds(20)))).isNotDone();
        client.advanceMillis(1_200);
        client.rest().get(winner).respond(OFFER);
        assertThat(client.next(PUT).id()).isEqualTo("1@7");
    }

    @Test
    void writeWithALongDeadlineOutwaitsAHungServer() {
        assertThat(client.put("k", CallOption.deadline(Duration.ofMinutes(1)))).isNotDone();
        client.advanceMillis(10_500);
        List<Sent> queries = client.rest();
        assertThat(queries).hasSize(11).allMatch(sent -> sent.request.method().equals("GET"));
        queries.getLast().respond(OFFER);
        assertThat(client.next(PUT).id()).isEqualTo("1@7");
    }

    @Test
    void writeDoesNotWaitLongIfOnlyTheStatusHangs() {
        assertThat(client.put("k", CallOption.deadline(Duration.ofMinutes(1)))).isNotDone();
        client.advanceMillis(1_000);
        client.rest().get(2).respond(FROM_BALSA);
        client.advanceMillis(1_000);
        assertThat(client.rest()).extracting(Sent::id).contains("1@0");
    }

    @Test
    void gatewayThatPassesOnlyPostsGetsTheWrite() {
        assertThat(client.put("k")).isNotDone();
        client.next(STATUS).respond(Response.html(403));
        client.next(PROBE).respond(Response.drop());
        assertThat(client.next(PUT).id()).isEqualTo("1@0");
    }

    @Test
    void provisionalLogIndexIsReplacedOnce() {
        Sent first = writeAfterStatusFailsWith(503);
        first.respond(FORGOTTEN);
        Sent second = client.next(first.target.substring(0, first.target.length() - 1) + "9");
        second.respond(FORGOTTEN);
        client.advanceMillis(1_000);
        assertThat(client.rest()).isEmpty();
    }

    @Test
    void statusRenewsARejectedProvisionalIdBehindAGatewayThatRemovesOffers() {
        writeAfterStatusFailsWith(503).respond(FORGOTTEN.with("Kv-Write-Since", "-1"));
        client.next(STATUS).respond(OFFER.with("Kv-Write-Since", "-1"));
        assertThat(client.awaitNext(PUT).id()).isEqualTo("1@1");
    }

    @Test
    void writesContinueWhenAGatewayBeginsToRemoveOffers() {
        assertThat(client.put("k")).isNotDone();
        client.next(STATUS).respond(OFFER);
        client.next(PUT).respond(Response.written(1));
        client.advanceMillis(61_000);
        Response later = Response.json(200, OFFER.body().replace("\"commitIndex\":1", "\"commitIndex\":9"));

        var put = client.put("k");
        client.next(STATUS).respond(later);
        Sent outdated = client.awaitNext("/v1/");
        assertThat(outdated.id()).isEqualTo("2@7");
        outdated.respond(FORGOTTEN.with("Kv-Write-Since", "-1"));
        client.next(STATUS).respond(later);
        Sent retry = client.awaitNext(PUT);
        assertThat(retry.id()).isEqualTo("2@9");
        retry.respond(Response.written(2));

        assertThat(put).isCompleted();
        assertThat(client.put("k")).isNotDone();
        assertThat(client.next(PUT).id()).isEqualTo("none");
    }

    @Test
    void slowStatusSuppliesTheIndexThatReplacesAProvisionalOne() {
        assertThat(client.put("k", CallOption.deadline(Duration.ofSeconds(2)))).isNotDone();
        client.advanceMillis(600);
        client.next(STATUS).respond(OFFER);
        client.next(PUT).respond(FORGOTTEN);
        assertThat(client.next(PUT).id()).isEqualTo("1@7");
    }

    @Test
    void writeHasTheProxySafeFormWhateverVersionTheStatusShows() {
        assertThat(client.put("k")).isNotDone();
        client.next(STATUS).respond(Response.json(200, OFFER.body().replace("{", "{\"version\":\"0.5.0\",")));
        assertThat(client.next(PUT).request.method()).isEqualTo("POST");
    }

    @Test
    void writeThatFollowsAReplacementUsesTheNewClustersSessions() {
        assertThat(client.put("k")).isNotDone();
        client.next(STATUS).respond(Response.status(7, ScriptedCalls.FIRST));
        client.next(PUT).respond(Response.problem(503, "no_leader", "not_applied", true));
        RoutingInternals.replaceCluster(client.endpoints);
        client.advanceMillis(10);
        client.next(STATUS).respond(Response.status(3, ScriptedCalls.FIRST));
        assertThat(client.next(PUT).id()).isEqualTo("1@3");
    }
}
