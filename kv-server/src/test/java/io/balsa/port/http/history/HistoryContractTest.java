package io.balsa.port.http.history;

import static io.balsa.port.http.TestServer.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.HistoryCommand;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Refusal;
import io.balsa.node.SpaceAlarm;
import io.balsa.node.WriteResult;
import io.balsa.port.http.EventReader;
import io.balsa.port.http.InProcessNode;
import io.balsa.port.http.TestServer;
import io.balsa.port.http.TestServer.Response;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Past reads, versions, previous values and the administration of history over HTTP. */
class HistoryContractTest {
    private static final String OFF = "{\"enabled\":false}";

    @RegisterExtension
    private static final TestServer server = new TestServer();

    @BeforeEach
    void startAnEmptyHistory() {
        server.put("/v1/history", OFF);
        server.put("/v1/history", "{\"enabled\":true,\"maxBytes\":268435456,\"maxAge\":\"24h\"}");
    }

    private static long put(String key, String value) {
        return server.put("/v1/kv/" + key, value).json().path("modRevision").asLong();
    }

    private static long delete(String target) {
        return server.delete("/v1/kv" + target).json().path("revision").asLong();
    }

    private static Response compact(Object revision) {
        return server.send("POST", "/v1/history/compact", utf8("{\"revision\":" + revision + "}"));
    }

    private static Response advance(Object revision) {
        return server.send("POST", "/v1/history/advance", utf8("{\"revision\":" + revision + "}"));
    }

    private static String cursor(String target) {
        return "&cursor=" + server.get(target).json().path("cursor").asString();
    }

    /** Returns the items of all pages. {@code betweenPages} runs after each page. */
    private static List<JsonNode> items(String target, Runnable betweenPages) {
        List<JsonNode> items = new ArrayList<>();
        String cursor = "";
        do {
            Response page = server.get(target + "&cursor=" + cursor);
            assertThat(page.status()).as(page.text()).isEqualTo(200);
            page.json().path("items").forEach(items::add);
            cursor = page.json().path("cursor").asString();
            betweenPages.run();
        } while (!cursor.isEmpty());
        return items;
    }

    private static List<String> pairs(List<JsonNode> items) {
        return items.stream()
                .map(item ->
                        item.path("key").asString() + "=" + item.path("value").asString("none"))
                .toList();
    }

    @Test
    void aKeyIsReadAsItWasAtEachRevision() {
        long created = put("get", "one");
        long updated = put("get", "two");
        long deleted = delete("/get");
        long again = put("get", "three");
        assertThat(server.get("/v1/kv/get?revision=" + (created - 1)).code()).isEqualTo("key_not_found");
        assertThat(server.get("/v1/kv?key=get&raw&revision=" + updated).text()).isEqualTo("two");
        assertThat(server.get("/v1/kv/get?revision=" + deleted).code()).isEqualTo("key_not_found");
        assertThat(server.get("/v1/kv/get?raw&revision=now").text()).isEqualTo("three");
        Response first = server.get("/v1/kv/get?revision=" + created);
        assertThat(first.json().path("value").asString()).isEqualTo("one");
        assertThat(first.header("etag")).isEqualTo("\"" + created + "\"");
        assertThat(first.header("kv-revision")).isEqualTo(Long.toString(again));
    }

    @Test
    void listAndCountParametersWorkAtAPastRevision() {
        put("past/a/1", "x");
        put("past/b", "y");
        long then = put("past/c", "z");
        delete("?prefix=past/");
        put("past/d", "new");
        String target = "/v1/kv?prefix=past/&revision=" + then;
        assertThat(server.get(target + "&count").text())
                .isEqualToIgnoringNewLines("{\"count\":3,\"capped\":false,\"revision\":" + then + "}");
        assertThat(pairs(items(target + "&reverse&limit=1", () -> {})))
                .containsExactly("past/c=z", "past/b=y", "past/a/1=x");
        JsonNode page = server.get(target + "&delimiter=/&keys&end=past/c").json();
        assertThat(page.path("folders").toString()).isEqualTo("[\"past/a/\"]");
        assertThat(page.path("items").findValuesAsString("key")).containsExactly("past/b");
        assertThat(page.path("revision").asLong()).isEqualTo(then);
    }

    @Test
    void allPagesOfAPinnedListShowTheSameRevision() {
        List.of("a", "b", "c").forEach(name -> put("pin/" + name, "old"));
        Runnable changes = () -> {
            delete("/pin/b");
            put("pin/bb", "new");
            put("pin/c", "new");
        };
        assertThat(pairs(items("/v1/kv?prefix=pin/&limit=1&revision=now", changes)))
                .containsExactly("pin/a=old", "pin/b=old", "pin/c=old");
    }

    @Test
    void compactionInvalidatesOnlyListCursorsWithAFixedRevision() {
        put("cursor/a", "x");
        long pinnedAt = put("cursor/b", "old");
        String list = "/v1/kv?prefix=cursor/&limit=1";
        String pinned = list + cursor(list + "&revision=now");
        String plain = list + cursor(list);
        long later = put("cursor/b", "new");
        assertThat(server.get(pinned).text()).contains("\"old\"");
        assertThat(server.get(plain + "&revision=" + pinnedAt).text()).contains("\"old\"");
        assertThat(server.get(pinned + "&revision=" + later).code()).isEqualTo("bad_request");
        assertThat(server.get(pinned.replace("/v1/kv", "/v1/locks")).code()).isEqualTo("bad_request");
        compact(later);
        Response expired = server.get(pinned);
        assertThat(expired.code()).isEqualTo("compacted");
        assertThat(expired.json().path("oldest").asLong()).isEqualTo(later);
        assertThat(server.get(plain).text()).contains("\"new\"");
    }

    @Test
    void staleReadFailsWithFutureRevisionOnlyAfterALinearizableRecheck() {
        long now = put("future", "x");
        String stale = "/v1/kv/future?consistency=stale&revision=";
        Response refused = server.get(stale + (now + 1));
        assertThat(refused.code()).isEqualTo("future_revision");
        assertThat(refused.json().path("revision").asLong()).isEqualTo(now);
        assertThat(refused.header("raft-consistency")).isEqualTo("linearizable");
        assertThat(compact(now + 1).code()).isEqualTo("future_revision");
        server.node.refuse(Refusal.NO_LEADER, null);
        assertThat(server.get(stale + (now + 1)).code()).isEqualTo("no_leader");
        assertThat(server.get(stale + now).status()).isEqualTo(200);
    }

    @Test
    void requestsThatNeedHistoryExplainHowToEnableIt() {
        long revision = put("off", "x");
        assertThat(server.put("/v1/history", OFF).json().path("enabled").asBoolean(true))
                .isFalse();
        List<Response> answers = List.of(
                server.get("/v1/kv/off?revision=" + revision),
                server.get("/v1/kv?revision=now"),
                server.get("/v1/kv?count&revision=now"),
                server.get("/v1/versions/off"),
                server.get("/v1/watch?previous"),
                compact(revision));
        for (Response answer : answers) {
            assertThat(answer.code()).isEqualTo("history_off");
            assertThat(answer.json().path("detail").asString()).contains("balsa history on");
        }
        assertThat(server.get("/v1/watch?key=off&wait=20s&from=" + revision).text())
                .contains("\"key\":\"off\"");
    }

    @Test
    void keyVersionListIncludesDeletesAndLeasesRegardlessOfPageSize() {
        server.put("/v1/history", OFF);
        put("v", "dropped");
        put("v", "before");
        server.put("/v1/history", "{\"enabled\":true}");
        long leased = put("v?ttl=1s", "leased");
        server.node.advanceLeaseTime(1_100);
        put("v", "again");
        delete("/v");
        put("v?ttl=1h", "last");
        List<JsonNode> all = items("/v1/versions/v?limit=100", () -> {});
        assertThat(pairs(all)).containsExactly("v=last", "v=none", "v=again", "v=none", "v=leased", "v=before");
        assertThat(all.stream().map(item -> item.has("expired")))
                .containsExactly(false, false, false, true, false, false);
        assertThat(all.stream().map(item -> item.has("leaseEnded")))
                .containsExactly(false, false, false, false, true, false);
        assertThat(all.get(4).path("lease").asLong()).isEqualTo(leased);
        assertThat(items("/v1/versions?key=v&limit=1", () -> {})).isEqualTo(all);
        assertThat(items("/v1/versions/v?limit=1&revision=" + leased, () -> {})).isEqualTo(all.subList(4, 6));
        assertThat(server.get("/v1/versions/v?keys").text()).doesNotContain("value");
        assertThat(server.get("/v1/versions/unknown").json().path("items")).isEmpty();
        assertThat(server.get("/v1/versions/unknown?" + cursor("/v1/versions/v?limit=1"))
                        .code())
                .isEqualTo("bad_request");
        assertThat(server.get("/v1/versions").text()).contains("missing key");
    }

    @Test
    void replayedWatchEventsHaveTheSamePreviousValuesAsLiveEvents() {
        List<JsonNode> live = new ArrayList<>();
        long first;
        try (EventReader with = new EventReader(server, "/v1/watch?key=p&lock=p&previous");
                EventReader without = new EventReader(server, "/v1/watch?key=p")) {
            with.next();
            without.next();
            first = put("p", "one");
            put("p", "two");
            delete("/p");
            server.send("POST", "/v1/locks/p", utf8("{\"ttl\":\"1h\"}"));
            for (int i = 0; i < 4; i++) {
                live.add(Objects.requireNonNull(with.next()).data());
            }
            assertThat(Objects.requireNonNull(without.next()).data().has("previous"))
                    .isFalse();
        }
        assertThat(live.get(0).path("previous").isNull()).isTrue();
        assertThat(live.stream().map(event -> event.at("/previous/value").asString()))
                .containsExactly("", "one", "two", "");
        while (server.node.watches.oldestRevision() <= first + 4) {
            put("filler", "f".repeat(300_000));
        }
        try (EventReader replayed = new EventReader(server, "/v1/watch?key=p&lock=p&previous&from=" + first)) {
            for (JsonNode event : live) {
                assertThat(Objects.requireNonNull(replayed.next()).data()).isEqualTo(event);
            }
        }
        JsonNode poll = server.get("/v1/watch?key=p&lock=p&previous&wait=20s&from=" + first)
                .json();
        assertThat(poll.path("events")).containsExactlyElementsOf(live);
    }

    @Test
    void compactionWithdrawsTheValueThatItsOwnRevisionReplaced() {
        put("w", "secret");
        long replaced = put("w", "new");
        compact("\"now\"");
        put("w", "newer");
        String watch = "/v1/watch?key=w&previous&from=" + replaced;

        assertThat(server.get(watch + "&wait=20s").text()).contains("\"new\"").doesNotContain("secret");
        try (EventReader stream = new EventReader(server, watch)) {
            assertThat(Objects.requireNonNull(stream.next()).data().has("previous"))
                    .isFalse();
            assertThat(Objects.requireNonNull(stream.next()).data().has("previous"))
                    .isTrue();
        }
    }

    @Test
    void longPollOmitsPreviousValuesBeyondItsSizeLimit() {
        for (int i = 0; i < 5; i++) {
            put("large/" + i, "v".repeat(800_000));
        }
        long deleted = delete("?prefix=large/");
        JsonNode poll = server.get("/v1/watch?prefix=large/&previous&wait=20s&from=" + deleted)
                .json();
        assertThat(poll.path("events"))
                .map(event -> event.has("previous"))
                .containsExactly(true, true, true, false, false);
    }

    @Test
    void mvccRetentionLimitsCanBeChangedIndividuallyEvenOverTheStorageQuota() {
        long revision = put("limits", "x");
        server.spaceAlarm = new SpaceAlarm(SpaceAlarm.Kind.QUOTA, 100, 101);
        server.put("/v1/history", "{\"enabled\":true,\"maxBytes\":2097152}");
        JsonNode status = server.put("/v1/history", "{\"enabled\":true,\"maxAge\":\"90m\"}")
                .json();
        assertThat(status).isEqualTo(server.get("/v1/history").json());
        assertThat(status.path("maxBytes").asLong()).isEqualTo(2 << 20);
        assertThat(status.path("maxAgeMillis").asLong()).isEqualTo(90 * 60_000);
        assertThat(status.path("oldest").asLong()).isEqualTo(revision - 1);
        assertThat(compact("\"now\"").json().path("oldest").asLong()).isEqualTo(revision);
        assertThat(compact(0).json().path("oldest").asLong()).isEqualTo(revision);
    }

    @Test
    void compactionRedirectsToTheLeader() {
        server.node.refuse(Refusal.NOT_LEADER, InProcessNode.OTHER);
        assertThat(compact(1).header("location")).isEqualTo(TestServer.OTHER_URL + "/v1/history/compact");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {}                                              | the body must be
            {"enabled":1}                                   | the body must be
            {"enabled":true,"maxBytes":"1g"}                | the body must be
            {"enabled":true,"maxBytes":1e9}                 | the body must be
            {"enabled":true,"maxBytes":99999999999999999999}| the body must be
            {"enabled":true,"maxBytes":256}                 | (1 MiB) to 4294967296 (4 GiB), not 256
            {"enabled":true,"maxBytes":4294967297}          | (4 GiB)
            {"enabled":true,"maxAge":"0s"}                  | from 1s to 365d
            {"enabled":true,"maxAge":"366d"}                | from 1s to 365d
            {"enabled":false,"maxAge":"1h"}                 | require "enabled":true
            {"enabled":true,"size":1}                       | unknown field 'size'
            """)
    void invalidMvccHistorySettingsGet400WithTheReason(String body, String detail) {
        Response answer = server.put("/v1/history", body);
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.json().path("detail").asString()).contains(detail);
    }

    private static void stamp(String time) {
        CompletableFuture<WriteResult> applied = new CompletableFuture<>();
        HistoryCommand stamp = new HistoryCommand.Stamp(Instant.parse(time).toEpochMilli());
        server.node.write(CommandCodec.encode(stamp), 20_000, applied::complete);
        assertThat(applied.join()).isInstanceOf(WriteResult.Applied.class);
    }

    @Test
    void revisionIsFoundByTime() {
        String at = "/v1/history/revision?time=";
        put("timed", "untimed");
        assertThat(server.get(at + "2020-01-01T14:00:00Z").text()).contains("has no times");
        stamp("2020-01-01T13:00:00Z");
        long good = put("timed", "good");
        stamp("2020-01-01T14:00:01Z");
        put("timed", "bad");

        assertThat(server.get("/v1/versions/timed").json().findValuesAsString("time"))
                .containsExactly("2020-01-01T14:00:01Z", "2020-01-01T13:00:00Z");
        assertThat(server.get(at + "2020-01-01T15:00:00%2B01:00").text())
                .isEqualToIgnoringNewLines("{\"revision\":" + good + ",\"time\":\"2020-01-01T13:00:00Z\"}");
        assertThat(server.get(at + "2020-01-01T12:00:00Z").text()).contains("earliest time is 2020-01-01T13:00:00Z");
        assertThat(server.get(at + "9999-01-01T00:00:00Z").code()).isEqualTo("future_revision");
        for (String malformed :
                List.of("", "14:00", "%2B999999999-01-01T00:00:00Z", "2020-01-01T14:00:00Z&revision=1")) {
            assertThat(server.get(at + malformed).code()).isEqualTo("bad_request");
        }
    }

    @Test
    void invalidRevisionsAreRejected() {
        for (String revision : List.of("", "-1", "1.5", "latest", "9".repeat(19))) {
            assertThat(server.get("/v1/kv/a?revision=" + revision).text()).contains("a revision number or 'now'");
        }
        for (String revision : List.of("null", "-1", "\"7\"", "true")) {
            assertThat(compact(revision).code()).isEqualTo("bad_request");
        }
        assertThat(server.delete("/v1/kv/a?revision=1").code()).isEqualTo("bad_request");
    }

    @Test
    void advancingRaisesTheRevisionButNeverLowersIt() {
        long before = put("advanced", "old");
        assertThat(advance(before + 100).json().path("revision").asLong()).isEqualTo(before + 100);
        assertThat(advance(before).json().path("revision").asLong()).isEqualTo(before + 100);
        assertThat(put("advanced", "new")).isEqualTo(before + 101);
        assertThat(server.get("/v1/kv/advanced?revision=" + (before + 50))
                        .json()
                        .path("value")
                        .asString())
                .isEqualTo("old");

        server.put("/v1/history", OFF);
        assertThat(advance(before + 200).json().path("enabled").asBoolean()).isFalse();
        assertThat(put("advanced", "newer")).isEqualTo(before + 201);
        for (Object invalid : List.of(
                -1,
                "null",
                "\"now\"",
                HistoryCommand.Advance.REVISION_MAX,
                (System.currentTimeMillis() + 3_600_000) * 1_000)) {
            assertThat(advance(invalid).status()).as("%s", invalid).isEqualTo(400);
        }
    }
}
