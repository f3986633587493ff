package io.balsa.cli.keys;

import static io.balsa.cli.Terminal.GREETING;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code balsa get}, {@code put} and {@code del}. */
final class KeyCommandsTest {
    @RegisterExtension
    private final Terminal terminal = new Terminal();

    @Test
    void getPrintsTheValueAndANewline() {
        terminal.respond(200, "{" + GREETING + ",\"value\":\"h\\u00e9llo\",\"encoding\":\"utf8\"}");
        assertThat(terminal.run("get", "greeting")).isZero();
        assertThat(terminal.out()).isEqualTo("héllo\n");
    }

    @Test
    void waitingForInputIsExplainedOnlyOnATerminal() {
        terminal.respond(200, "{" + GREETING + "}");
        assertThat(terminal.run("put", "greeting")).isZero();
        terminal.interactive(true);
        assertThat(terminal.run("put", "greeting", "hello")).isZero();
        assertThat(terminal.err()).isEmpty();

        assertThat(terminal.run("put", "greeting")).isZero();
        terminal.run("txn");
        assertThat(terminal.err()).contains("reading the value from", "reading the transaction from", "Ctrl-D");
    }

    @Test
    void getRawPrintsTheBytesAndNothingElse() {
        terminal.respond(200, "{" + GREETING + ",\"value\":\"/wAB\",\"encoding\":\"base64\"}");
        assertThat(terminal.run("get", "greeting", "--raw")).isZero();
        assertThat(terminal.outBytes()).containsExactly(0xff, 0, 1);
    }

    @Test
    void getAsJsonIncludesValueVersionAndRevisions() {
        terminal.respond(200, "{" + GREETING + ",\"value\":\"a\\\"b\",\"encoding\":\"utf8\"}");
        assertThat(terminal.run("get", "greeting", "-o", "json")).isZero();
        assertThat(terminal.out())
                .isEqualTo("{\"key\":\"greeting\",\"value\":\"a\\\"b\",\"encoding\":\"utf8\",\"version\":3,"
                        + "\"createRevision\":42,\"modRevision\":57}\n");
    }

    @Test
    void getOfAnAbsentKeyExitsWithOne() {
        terminal.problem(404, "key_not_found", "not_applied");
        assertThat(terminal.run("get", "greeting")).isEqualTo(1);
        assertThat(terminal.err()).isEqualTo("balsa: no such key: greeting\n");
        assertThat(terminal.out()).isEmpty();
    }

    @Test
    void putTakesTheValueFromTheArgumentFromStandardInputOrFromAFile(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("value");
        Files.writeString(file, "from a file\n");
        terminal.type("from standard input\n");
        terminal.respond(200, "{" + GREETING + "}");
        assertThat(terminal.run("put", "greeting", "from the argument")).isZero();
        assertThat(terminal.run("put", "greeting", "-")).isZero();
        assertThat(terminal.run("put", "greeting")).isZero();
        assertThat(terminal.run("put", "greeting", "--file", file.toString())).isZero();
        assertThat(terminal.requests())
                .containsExactly(
                        "PUT /v1/kv/greeting from the argument",
                        "PUT /v1/kv/greeting from standard input\n",
                        "PUT /v1/kv/greeting from standard input\n",
                        "PUT /v1/kv/greeting from a file\n");
        assertThat(terminal.out()).startsWith("updated at revision 57\n");
    }

    @Test
    void putSendsTheValueArgumentVerbatimWithoutExpandingAtFilesOrVariables(@TempDir Path directory)
            throws IOException {
        Path note = directory.resolve("note");
        Files.writeString(note, "the content of a file");
        terminal.respond(200, "{" + GREETING + "}");
        for (String value : List.of("@" + note, "@@handle", "\"quoted\"", " a b ", "${sys:user.dir}", "%n", "-5", "")) {
            terminal.requests().clear();
            assertThat(terminal.run("put", "greeting", value)).as(value).isZero();
            assertThat(terminal.requests()).containsExactly("PUT /v1/kv/greeting " + value);
        }
        terminal.requests().clear();
        assertThat(terminal.execute(
                        "put", "--endpoints", terminal.url(), "--timeout", "2m", "--", "greeting", "--note"))
                .isZero();
        assertThat(terminal.requests()).endsWith("PUT /v1/kv/greeting --note");
    }

    @Test
    void valueThatLooksLikeAnOptionIsRejectedWithAHint() {
        assertThat(terminal.run("put", "k", "--note")).isEqualTo(2);
        assertThat(terminal.err()).contains("'--note'").contains("put -- before");
    }

    @Test
    void ifRevisionZeroIsRejectedWithAHintToUseCreateOnly() {
        assertThat(terminal.run("put", "k", "v", "--if-revision", "0")).isEqualTo(2);
        assertThat(terminal.err()).contains("--create-only");
        assertThat(terminal.run("del", "k", "--if-revision", "0")).isEqualTo(2);
    }

    @Test
    void putConditionsAreSentAsHeaders() {
        terminal.respond(201, "{" + GREETING + "}");
        assertThat(terminal.run("put", "k", "v", "--if-revision", "57")).isZero();
        assertThat(terminal.run("put", "k", "v", "--create-only")).isZero();
        assertThat(terminal.run("put", "k", "v", "--update-only")).isZero();
        assertThat(terminal.requests())
                .containsExactly(
                        "PUT /v1/kv/k v If-Match=\"57\"",
                        "PUT /v1/kv/k v If-None-Match=*",
                        "PUT /v1/kv/k v If-Match=*");
        assertThat(terminal.out()).startsWith("created at revision 57\n");
    }

    @Test
    void keepLeaseIsSentUnlessAnotherOptionContradictsIt() {
        terminal.respond(200, "{" + GREETING + "}");
        assertThat(terminal.run("put", "k", "v", "--keep-lease", "--ttl", "1m")).isEqualTo(2);
        assertThat(terminal.run("put", "k", "v", "--keep-lease", "--create-only"))
                .isEqualTo(2);
        assertThat(terminal.run("put", "k", "v", "--keep-lease")).isZero();
        assertThat(terminal.requests()).containsExactly("PUT /v1/kv/k?keepLease=true v");
    }

    @Test
    void putAsJsonIncludesVersionAndRevisions() {
        terminal.respond(201, "{" + GREETING + "}");
        assertThat(terminal.run("put", "greeting", "v", "-o", "json")).isZero();
        assertThat(terminal.out())
                .isEqualTo("{\"key\":\"greeting\",\"created\":true,\"version\":3,\"createRevision\":42,"
                        + "\"modRevision\":57}\n");
    }

    @Test
    void putWithATtlOrLeasePrintsTheLeaseId() {
        terminal.respond(201, "{" + GREETING + "}");
        assertThat(terminal.run("put", "k", "v", "--ttl", "24h", "-o", "json")).isZero();
        assertThat(terminal.run("put", "k", "v", "--lease", "1233", "--create-only", "-o", "json"))
                .isZero();
        assertThat(terminal.requests())
                .containsExactly("PUT /v1/kv/k?ttl=86400s v", "PUT /v1/kv/k?lease=1233 v If-None-Match=*");
        assertThat(terminal.out().lines())
                .satisfiesExactly(
                        ttl -> assertThat(ttl).endsWith("\"modRevision\":57,\"lease\":57}"),
                        lease -> assertThat(lease).endsWith("\"modRevision\":57,\"lease\":1233}"));
        assertThat(terminal.run("put", "k", "v", "--ttl", "1s", "--lease", "7")).isEqualTo(2);
        assertThat(terminal.run("put", "k", "v", "--ttl", "30")).isEqualTo(2);
        assertThat(terminal.run("put", "k", "v", "--ttl", "999ms")).isEqualTo(2);
        assertThat(terminal.run("put", "k", "v", "--lease", "0")).isEqualTo(2);
        assertThat(terminal.requests()).hasSize(2);
        terminal.problem(404, "lease_not_found", "not_applied");
        assertThat(terminal.run("put", "k", "v", "--lease", "1233")).isEqualTo(1);
    }

    @Test
    void idempotencyKeyIsSentOnlyWithTheExactlyOnceFlag() {
        terminal.respond(200, "{" + GREETING + ",\"deleted\":1}");
        terminal.run("put", "k", "v", "--exactly-once");
        terminal.run("del", "k", "--exactly-once");
        terminal.run("put", "k", "v");
        terminal.run("del", "k");
        assertThat(terminal.requests())
                .containsExactly(
                        "PUT /v1/kv/k v Idempotency-Key",
                        "DELETE /v1/kv/k  Idempotency-Key",
                        "PUT /v1/kv/k v",
                        "DELETE /v1/kv/k ");
    }

    @Test
    void putRejectsAValueFileAbove16MibWithoutSendingARequest(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("large");
        Files.write(file, new byte[(16 << 20) + 1]);
        assertThat(terminal.run("put", "k", "--file", file.toString())).isEqualTo(2);
        assertThat(terminal.err()).contains("large is larger than 16777216 bytes");
        assertThat(terminal.requests()).isEmpty();
    }

    @Test
    void consistencyIsSentWithReadsAndBinaryValuesAreBase64InJson() {
        terminal.respond(200, "{" + GREETING + ",\"value\":\"/wAB\",\"encoding\":\"base64\"}");
        assertThat(terminal.run("get", "greeting", "--consistency", "stale", "-o", "json"))
                .isZero();
        assertThat(terminal.requests().get(0)).contains("consistency=stale");
        assertThat(terminal.out()).contains("\"value\":\"/wAB\",\"encoding\":\"base64\"");
    }

    @Test
    void delPrintsTheCountAndExitsWithOneForAMissingKey() {
        terminal.respond(200, "{\"deleted\":1}");
        assertThat(terminal.run("del", "k")).isZero();
        assertThat(terminal.run("del", "k", "--if-revision", "57")).isZero();
        assertThat(terminal.run("del", "--prefix", "a/")).isZero();
        terminal.respond(200, "{\"deleted\":0}");
        assertThat(terminal.run("del", "k")).isEqualTo(1);
        assertThat(terminal.run("del", "--prefix", "a/", "-o", "json")).isZero();
        assertThat(terminal.requests().subList(0, 3))
                .containsExactly("DELETE /v1/kv/k ", "DELETE /v1/kv/k  If-Match=\"57\"", "DELETE /v1/kv?prefix=a%2F ");
        assertThat(terminal.out()).isEqualTo("deleted 1\ndeleted 1\ndeleted 1\n{\"deleted\":0}\n");
    }
}
