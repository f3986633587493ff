package io.balsa.client.internal.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.ClientInternals;
import io.balsa.client.Consistency;
import io.balsa.client.FakeServer;
import io.balsa.client.FakeServer.Response;
import io.balsa.client.ListQuery;
import io.balsa.client.Listing;
import io.balsa.client.NotAppliedException;
import io.balsa.client.internal.call.Calls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The requests by which a listing reaches one revision, and its limits. */
final class ConsistentListingTest {
    private static final Response COMPACTED = Response.problem(410, "compacted", "not_applied", false);

    private final FakeServer server = new FakeServer(request -> COMPACTED);
    private final BalsaClient client = BalsaClient.builder()
            .endpoints(server.url())
            .discovery(false)
            .deadline(Duration.ofHours(1))
            .build();

    ConsistentListingTest() throws Exception {}

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    @Test
    void unchangedStoreNeedsOnlyThePagesWhichGrow() {
        respond(page(7, "c", "a1"), page(7, "", "b2"));

        assertThat(list(ListQuery.all())).isEqualTo("7: a1 b2");
        assertThat(requests()).containsExactly("limit=100", "limit=1000&cursor=c&consistency=stale");
    }

    @Test
    void pageOfAServerThatIsBehindIsCorrectedByALinearizablePass() {
        respond(page(7, "d", "b7"), page(3, "", "d1", "e1"), page(7, "", "b7", "-d", "f6"));

        assertThat(list(ListQuery.all().withPageSize(2).from("a"))).isEqualTo("7: b7 e1 f6");
        assertThat(requests())
                .containsExactly(
                        "limit=2&cursor=a", "limit=2&cursor=d&consistency=stale", "limit=1000&cursor=a&since=3");
    }

    @Test
    void stalePageThatIsDeniedIsReadWithAQuorumLikeAllLaterOnes() {
        for (Response denial : List.of(
                Response.problem(401, "unauthenticated", "not_applied", false),
                Response.problem(403, "forbidden", "not_applied", false))) {
            respond(page(7, "c", "a1"), denial, page(7, "d", "c2"), page(7, "", "d3"));

            assertThat(list(ListQuery.all())).isEqualTo("7: a1 c2 d3");
            assertThat(requests())
                    .endsWith("limit=1000&cursor=c&consistency=stale", "limit=1000&cursor=c", "limit=1000&cursor=d");
        }
    }

    @Test
    void secondAttemptReadsNoStalePage() {
        respond(page(7, "c", "a7"), page(3, "", "d1"), COMPACTED, count(2, 7), page(7, "c", "a7"), page(7, "", "f6"));

        assertThat(list(ListQuery.all())).isEqualTo("7: a7 f6");
        assertThat(requests()).endsWith("count", "limit=1000", "limit=1000&cursor=c");
    }

    @Test
    void pagesOfLazyListingsGrowToo() {
        respond(page(7, "c", "a1"), page(7, "", "b2"));
        assertThat(client.scan(ListQuery.all())).hasSize(2);
        assertThat(requests()).containsExactly("limit=100", "limit=1000&cursor=c");

        respond(page(7, "c", "a1"), page(7, "", "b2"));
        assertThat(client.at(7).list(ListQuery.all())).hasSize(2);
        assertThat(requests()).endsWith("revision=7&limit=100", "revision=7&limit=1000&cursor=c");

        respond(page(7, "c", "a1"), page(7, "", "b2"));
        assertThat(client.scan(ListQuery.all().withPageSize(7))).hasSize(2);
        assertThat(requests()).endsWith("limit=7", "limit=7&cursor=c");
    }

    @Test
    void passesContinueFromTheOldestPageUntilOneHasASingleRevision() {
        respond(
                page(7, "c", "b1", "d1"),
                page(5, "", "f1", "h1"),
                page(8, "c", "a8", "-b", "c8"),
                page(9, "", "f9", "z9"),
                page(9, "", "b9", "-c", "-z"));

        assertThat(list(ListQuery.all().withPageSize(2), CallOption.consistency(Consistency.STALE)))
                .isEqualTo("9: a8 b9 d1 f9 h1");
        assertThat(requests())
                .containsExactly(
                        "limit=2&consistency=stale",
                        "limit=2&cursor=c&consistency=stale",
                        "limit=1000&since=5",
                        "limit=1000&cursor=c&since=5",
                        "limit=1000&since=8");
    }

    @Test
    void changesAreMergedInDescendingOrderToo() {
        respond(page(7, "c", "d1"), page(8, "", "b1"), page(9, "", "e9", "c9", "a9"));

        assertThat(list(ListQuery.all().reversed())).isEqualTo("9: e9 d1 c9 b1 a9");
    }

    @Test
    void countProvesThatTheKeysAreUnchangedIfTheChangesAreUnavailable() {
        for (Response failure : List.of(COMPACTED, Response.problem(400, "bad_request", "not_applied", false))) {
            respond(page(5, "c", "a1"), page(6, "", "b2"), failure, count(2, 7), page(8, "c", "a1"), page(9, "", "b7"));

            assertThat(list(ListQuery.all())).isEqualTo("7: a1 b7");
        }
    }

    @Test
    void countProvesNothingForANewerKeyAMissingKeyOrAnOlderPage() {
        respond(
                page(5, "c", "a1"),
                page(6, "", "b2"),
                COMPACTED,
                count(2, 7),
                page(8, "c", "a1"),
                page(9, "", "b8"),
                COMPACTED,
                count(3, 7),
                page(8, "c", "a1"),
                page(9, "", "b2"),
                COMPACTED,
                count(2, 7),
                page(6, "c", "a1"),
                page(9, "", "b2"),
                COMPACTED);

        assertFails("listing_too_busy", "cannot report what has changed");
    }

    @Test
    void lastAttemptReadsTheChangesAfterEveryPage() {
        List<Response> responses = new ArrayList<>();
        for (int attempt = 1; attempt <= ConsistentListing.ATTEMPTS_MAX; attempt++) {
            if (attempt > 1) {
                responses.add(count(9, 4));
            }
            responses.addAll(List.of(page(5, "c", "z1"), page(6, ""), COMPACTED));
        }
        responses.addAll(List.of(page(10, "c", "a1", "b1"), page(12, "", "a11", "-d")));
        responses.addAll(List.of(page(14, "d", "d13"), page(15, "", "-b", "d13")));
        responses.addAll(List.of(page(13, "", "e1"), page(16, "c", "a16"), page(17, ""), page(18, "", "e17")));
        respond(responses.toArray(Response[]::new));

        assertThat(list(ListQuery.all())).isEqualTo("18: a16 d13 e17");
        assertThat(requests().stream().filter(request -> request.matches(".*since=1.")))
                .map(request -> request.replaceFirst(".*since=", ""))
                .containsExactly("10", "12", "13", "13", "16");
    }

    @Test
    void keysThatChangeFasterThanTheyAreReadFailTheListing() {
        AtomicInteger revision = new AtomicInteger();
        server.script(
                request -> page(revision.incrementAndGet(), request.target().contains("cursor") ? "" : "c", "a1"));

        assertFails("listing_too_busy", "faster than they can be read");
        assertThat(revision).hasValue(2 * (1 + ConsistentListing.PASSES_MAX));
    }

    @Test
    void responseThatIgnoresSinceIsNotTakenForTheChanges() {
        respond(
                page(5, "c", "a1"),
                page(6, "", "b2"),
                Response.json(200, "{\"items\":[],\"more\":false,\"revision\":7}"));

        assertFails("bad_answer", "deleted");
    }

    @Test
    void memoryLimitCoversThePagesOnlyWithoutABuffer() {
        Calls calls = ClientInternals.calls(client);
        respond(page(5, "c", "a1", "b1"), page(5, "", "c1"));
        assertThatThrownBy(new ConsistentListing(calls, ListQuery.all(), calls.defaults(), null, 200)::read)
                .isInstanceOfSatisfying(
                        NotAppliedException.class,
                        failure -> assertThat(failure.code()).isEqualTo("listing_too_large"));
        assertThat(requests()).hasSize(1);

        respond(page(5, "c", "a1", "b1"), page(6, "", "c1"), page(7, "", "a7"));
        assertThat(new ConsistentListing(calls, ListQuery.all(), calls.defaults(), new ArrayList<>(), 200)
                        .read()
                        .entries())
                .hasSize(3);

        respond(page(5, "c", "a1"), page(6, "", "c1"), page(7, "", "a7", "b7"));
        assertThatThrownBy(
                        new ConsistentListing(calls, ListQuery.all(), calls.defaults(), new ArrayList<>(), 200)::read)
                .hasMessageContaining("of memory");
    }

    private void assertFails(String code, String text) {
        assertThatThrownBy(() -> client.list(ListQuery.all()))
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        NotAppliedException.class,
                        failure -> assertThat(failure.code()).isEqualTo(code));
    }

    private String list(ListQuery query, CallOption... options) {
        Listing listing = client.listWithBuffer(query, new ArrayList<>(), options);
        return listing.entries()
                .map(entry -> entry.key().toString() + entry.modRevision())
                .collect(Collectors.joining(" ", listing.revision() + ": ", ""));
    }

    private List<String> requests() {
        return server.requests().stream()
                .map(request -> request.target().replace("/v1/kv?", "").replaceAll("&timeout=\\w+", ""))
                .toList();
    }

    private void respond(Response... responses) {
        AtomicInteger next = new AtomicInteger();
        server.script(request -> responses[Math.min(next.getAndIncrement(), responses.length - 1)]);
    }

    private static Response count(int keys, long revision) {
        return Response.json(200, "{\"count\":" + keys + ",\"capped\":false,\"revision\":" + revision + "}");
    }

    /** Each key is a letter and its revision, or a minus sign and a letter. An empty cursor ends the listing. */
    private static Response page(long revision, String cursor, String... keys) {
        String items = Arrays.stream(keys)
                .filter(key -> !key.startsWith("-"))
                .map(key -> "{\"key\":\"" + key.charAt(0) + "\",\"version\":1,\"createRevision\":1,\"modRevision\":"
                        + key.substring(1) + "}")
                .collect(Collectors.joining(","));
        String deleted = Arrays.stream(keys)
                .filter(key -> key.startsWith("-"))
                .map(key -> "{\"key\":\"" + key.substring(1) + "\"}")
                .collect(Collectors.joining(","));
        return Response.json(
                200,
                "{\"items\":[" + items + "],\"deleted\":[" + deleted + "],\"more\":" + !cursor.isEmpty()
                        + ",\"cursor\":\"" + cursor + "\",\"revision\":" + revision + "}");
    }
}
