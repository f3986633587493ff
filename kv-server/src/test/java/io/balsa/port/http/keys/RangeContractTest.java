package io.balsa.port.http.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.port.http.TestServer;
import io.balsa.port.http.TestServer.Response;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What the API promises of listings and of ranges that are deleted; as {@link KeyContractTest}. */
class RangeContractTest {
    @RegisterExtension
    private static final TestServer server = new TestServer();

    @Test
    void aListingPagesThroughAllKeysInOrder() {
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 25; i++) {
            String key = String.format("page/%02d", i);
            expected.add(key);
            server.put("/v1/kv/" + key, "v" + i);
        }
        for (boolean reverse : new boolean[] {false, true}) {
            List<String> found = new ArrayList<>();
            String cursor = "";
            int pages = 0;
            do {
                JsonNode page = server.get("/v1/kv?prefix=page/&limit=10&keys&reverse=" + reverse + "&cursor=" + cursor)
                        .json();
                page.path("items").forEach(item -> found.add(item.path("key").asString()));
                assertThat(page.at("/items/0").has("value")).isFalse();
                cursor = page.path("cursor").asString();
                pages++;
            } while (!cursor.isEmpty());
            if (reverse) {
                java.util.Collections.reverse(found);
            }
            assertThat(found).isEqualTo(expected);
            assertThat(pages).isEqualTo(3);
        }
        JsonNode bounded =
                server.get("/v1/kv?prefix=page/&start=page/03&end=page/05").json();
        assertThat(bounded.path("items")).hasSize(2);
        assertThat(bounded.at("/items/0/value").asString()).isEqualTo("v3");
        assertThat(bounded.path("more").asBoolean()).isFalse();
        assertThat(server.get("/v1/kv?start=b&end=a").json().path("items")).isEmpty();
        assertThat(server.get("/v1/kv?prefix=page/&count").json().path("count").asInt())
                .isEqualTo(25);
    }

    @Test
    void aPageIsBinaryOnRequest() {
        server.put("/v1/kv/binary/a", "value");
        Response page = server.get("/v1/kv?prefix=binary/", "Accept", "application/vnd.balsa.page, */*;q=0.5");
        assertThat(page.header("Content-Type")).isEqualTo("application/vnd.balsa.page");
        assertThat(page.header("Vary")).isEqualToIgnoringCase("Accept");
        assertThat(page.text()).startsWith("#BP1").contains("binary/a\0\0\0\5value");
        Response folders = server.get("/v1/kv?prefix=binary&delimiter=/", "Accept", "application/vnd.balsa.page");
        assertThat(folders.json().at("/folders/0").asString()).isEqualTo("binary/");
    }

    @Test
    void sinceListsTheCurrentStateOfTheChangedKeys() {
        for (String key : List.of("since/gone", "since/kept", "since/twice")) {
            server.put("/v1/kv/" + key, "old");
        }
        String changes = "/v1/kv?prefix=since/&since="
                + server.get("/v1/kv?prefix=since/").json().path("revision").asLong();
        server.put("/v1/kv/since/twice", "overwritten");
        server.delete("/v1/kv/since/gone");
        server.put("/v1/kv/since-other", "x");
        long last = server.put("/v1/kv/since/twice", "new")
                .json()
                .path("modRevision")
                .asLong();

        JsonNode all = server.get(changes).json();
        assertThat(all.findValuesAsString("key")).containsExactly("since/twice", "since/gone");
        assertThat(all.findValuesAsString("value")).containsExactly("new");
        assertThat(all.path("revision").asLong()).isEqualTo(last);
        JsonNode first = server.get(changes + "&limit=1").json();
        assertThat(first.path("deleted").findValuesAsString("key")).containsExactly("since/gone");
        assertThat(first.path("items")).isEmpty();
        JsonNode second = server.get(
                        changes + "&limit=1&keys&cursor=" + first.path("cursor").asString())
                .json();
        assertThat(second.findValuesAsString("key")).containsExactly("since/twice");
        assertThat(second.findValues("value")).isEmpty();
        assertThat(second.path("more").asBoolean()).isFalse();
    }

    @Test
    void sinceIsRejectedWhereItHasNoMeaning() {
        for (String other : List.of("count", "delimiter=/", "revision=now")) {
            assertThat(server.get("/v1/kv?since=0&" + other)
                            .json()
                            .path("detail")
                            .asString())
                    .contains("'since'", "cannot be combined");
        }
        assertThat(server.get("/v1/kv?since=999999999").json().path("code").asString())
                .isEqualTo("future_revision");
    }

    @Test
    void listingWithADelimiterGroupsNestedKeysIntoFolders() {
        for (String key : List.of("dir/a/1", "dir/a/2", "dir/b", "dir/c/1")) {
            server.put("/v1/kv/" + key, "x");
        }
        JsonNode listing = server.get("/v1/kv?prefix=dir/&delimiter=/").json();
        assertThat(listing.path("folders").toString()).isEqualTo("[\"dir/a/\",\"dir/c/\"]");
        assertThat(listing.path("items")).hasSize(1);
        assertThat(server.get("/v1/kv?prefix=dir/&delimiter=" + "x".repeat(17)).status())
                .isEqualTo(413);
    }

    @Test
    void cursorIsValidOnlyForItsOriginalQuery() {
        for (int i = 0; i < 3; i++) {
            server.put("/v1/kv/cursor/" + i, "x");
        }
        String cursor = server.get("/v1/kv?prefix=cursor/&limit=1")
                .json()
                .path("cursor")
                .asString();
        assertThat(server.get("/v1/kv?prefix=cursor/&limit=2&cursor=" + cursor).status())
                .isEqualTo(200);
        for (String bad : List.of(
                "prefix=curso&cursor=" + cursor,
                "prefix=cursor/&start=cursor/0&cursor=" + cursor,
                "prefix=cursor/&end=cursor/9&cursor=" + cursor,
                "prefix=cursor/&reverse&cursor=" + cursor,
                "prefix=cursor/&delimiter=/&cursor=" + cursor,
                "prefix=cursor/&cursor=" + cursor.substring(1),
                "prefix=cursor/&cursor=B" + cursor.substring(1),
                "prefix=cursor/&cursor=!")) {
            Response answer = server.get("/v1/kv?" + bad);
            assertThat(answer.status()).as(bad).isEqualTo(400);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "limit=0",
                "limit=1001",
                "limit=x",
                "limit=",
                "count&limit=1",
                "consistency=strong",
                "wait=1s",
                "cursor=%FF"
            })
    void malformedListQueryIsRejected(String query) {
        assertThat(server.get("/v1/kv?" + query).status()).isEqualTo(400);
    }

    @Test
    void rangeDeleteRemovesTheRangeAndRejectsInvalidQueries() {
        for (int i = 0; i < 3; i++) {
            server.put("/v1/kv/range/" + i, "x");
        }
        assertThat(server.delete("/v1/kv").status()).isEqualTo(400);
        assertThat(server.delete("/v1/kv?prefix=").status()).isEqualTo(400);
        assertThat(server.delete("/v1/kv?prefix=range/&prev").status()).isEqualTo(400);
        assertThat(server.delete("/v1/kv?start=range/1&end=range/2")
                        .json()
                        .path("deleted")
                        .asInt())
                .isEqualTo(1);
        assertThat(server.delete("/v1/kv?prefix=range/").json().path("deleted").asInt())
                .isEqualTo(2);
    }
}
