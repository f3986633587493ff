package io.balsa.cli.keys;

import static io.balsa.cli.Terminal.GREETING;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.Terminal;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code balsa list}. */
final class ListCommandTest {
    @RegisterExtension
    private final Terminal terminal = new Terminal();

    @Test
    void listPrintsATableOrKeysOrJson() {
        terminal.respond(
                200,
                "{\"items\":[{" + GREETING
                        + ",\"value\":\"two\\nlines\",\"encoding\":\"utf8\"}],\"more\":false,\"revision\":57}");
        assertThat(terminal.run("list", "--prefix", "g")).isZero();
        assertThat(terminal.out())
                .isEqualTo("KEY       REVISION  VERSION  VALUE\ngreeting  57        3        two\\nlines\n");
        terminal.clear();
        assertThat(terminal.run("list", "--keys-only", "--limit", "7")).isZero();
        assertThat(terminal.out()).isEqualTo("greeting\n");
        terminal.clear();
        assertThat(terminal.run("list", "--keys-only", "--output", "json")).isZero();
        assertThat(terminal.out()).isEqualTo("{" + GREETING + "}\n");
        assertThat(terminal.requests().get(0)).isEqualTo("GET /v1/kv?prefix=g&limit=1000 ");
        assertThat(terminal.requests().get(1)).isEqualTo("GET /v1/kv?limit=7&keys ");
    }

    @Test
    void prefixMayBeAParameter() {
        terminal.respond(200, "{\"items\":[],\"more\":false,\"revision\":57}");
        assertThat(terminal.run("list", "app")).isZero();
        assertThat(terminal.run("list", "app", "--prefix", "other")).isEqualTo(2);
        assertThat(terminal.requests()).containsExactly("GET /v1/kv?prefix=app&limit=1000 ");
    }

    @Test
    void binaryValueIsShownInHexadecimal() {
        terminal.respond(
                200,
                "{\"items\":[{" + GREETING
                        + ",\"value\":\"/wA=\",\"encoding\":\"base64\"}],\"more\":false,\"revision\":57}");
        assertThat(terminal.run("list")).isZero();
        assertThat(terminal.out()).endsWith("  (binary, 2 bytes: ff00)\n");
    }

    @Test
    void jsonIncludesTheLeaseOfAKey() {
        String leased = "{" + GREETING + ",\"lease\":41}";
        terminal.respond(200, "{\"items\":[" + leased + "],\"more\":false,\"revision\":57}");
        assertThat(terminal.run("list", "--keys-only", "-o", "json")).isZero();
        assertThat(terminal.out()).isEqualTo(leased + "\n");
    }

    @Test
    void scanFetchesPagesUntilItsLimitAndPrintsTheTableHeaderOnce() {
        terminal.respondOnce(page("c1", "a", "b"));
        terminal.respondOnce(page("c2", "c", "d"));
        assertThat(terminal.run("list", "--scan", "--reverse", "--limit", "3")).isZero();
        assertThat(terminal.out()).hasLineCount(4).startsWith("KEY ").contains("\na ", "\nb ", "\nc ");
        assertThat(terminal.requests())
                .hasSize(2)
                .allSatisfy(request -> assertThat(request).contains("reverse"));
        assertThat(terminal.requests().get(0)).doesNotContain("cursor=");
        assertThat(terminal.requests().get(1)).contains("cursor=c1");
    }

    @Test
    void longCellsAreTruncatedAndColumnsFitTheWidestCell() {
        terminal.respond(
                200,
                "{\"items\":[{\"key\":\"long-key\",\"version\":1,\"createRevision\":1,\"modRevision\":1,\"value\":\""
                        + "x".repeat(81) + "\",\"encoding\":\"utf8\"},{\"key\":\"k\",\"version\":1,"
                        + "\"createRevision\":1,\"modRevision\":1,\"value\":\"y\",\"encoding\":\"utf8\"}],"
                        + "\"more\":false,\"revision\":57}");
        assertThat(terminal.run("list")).isZero();
        assertThat(terminal.out().lines())
                .containsExactly(
                        "KEY       REVISION  VERSION  VALUE",
                        "long-key  1         1        " + "x".repeat(80) + "…",
                        "k         1         1        y");
    }

    @Test
    void truncatedValueEndsAtACharacterBoundary() {
        terminal.respond(
                200,
                page("c", "k").replace("\"v\"", "\"" + "x".repeat(79) + "😀y\"").replace("true", "false"));
        assertThat(terminal.run("list")).isZero();
        assertThat(terminal.out()).endsWith(" " + "x".repeat(79) + "…\n");
    }

    private static String page(String cursor, String... keys) {
        List<String> items = new ArrayList<>();
        for (String key : keys) {
            items.add("{\"key\":\"" + key + "\",\"version\":1,\"createRevision\":1,\"modRevision\":1,"
                    + "\"value\":\"v\",\"encoding\":\"utf8\"}");
        }
        return "{\"items\":[" + String.join(",", items) + "],\"more\":true,\"cursor\":\"" + cursor
                + "\",\"revision\":57}";
    }
}
