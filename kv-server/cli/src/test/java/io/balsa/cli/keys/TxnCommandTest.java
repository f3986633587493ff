package io.balsa.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.balsa.cli.Balsa;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code balsa txn}: what people save is understood, or the message says where it is wrong. */
final class TxnCommandTest {
    private static final String FILE = """
            {
              "if": [{"key": "a", "modRevision": 57}, {"key": "é", "exists": false}],
              "then": [
                {"put": {"key": "a", "value": "x"}},
                {"put": {"encoding": "base64", "value": "/w==", "key": "b", "lease": 1233}},
                {"delete": {"key": "c"}},
                {"incr": {"key": "n", "by": -1}}
              ],
              "else": [{"get": {"key": "a"}}, {"get": {"key": "b"}}]
            }
            """;
    private static final String THEN = "{\"succeeded\":true,\"revision\":58,\"results\":["
            + "{\"key\":\"a\",\"version\":2,\"createRevision\":5,\"modRevision\":58},"
            + "{\"key\":\"b\",\"version\":1,\"createRevision\":58,\"modRevision\":58},{\"deleted\":0},{\"value\":41}]}";
    private static final String ELSE = "{\"succeeded\":false,\"revision\":60,\"results\":["
            + "{\"key\":\"a\",\"value\":\"now\\nhere\",\"encoding\":\"utf8\",\"version\":2,\"createRevision\":5,"
            + "\"modRevision\":59},null]}";

    private HttpServer server;
    private volatile String answer = THEN;
    private final List<String> seen = new ArrayList<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 16);
        server.createContext("/v1/txn", exchange -> {
            if (exchange.getRequestMethod().equals("POST")) {
                seen.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            }
            byte[] bytes = answer.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void comparisonsAndPrefixOperationsAreSentUnchangedAndTheirResultsArePrinted() {
        String txn = ("{'if':[{'prefix':'a/','modRevision':58,'compare':'<'},{'key':'b','value':'x','compare':'!='},"
                        + "{'key':'c','version':1,'compare':'>'}],"
                        + "'then':[{'list':{'prefix':'a/','limit':1}},{'delete':{'prefix':'b/'}}],'else':[]}")
                .replace('\'', '"');
        answer = ("{'succeeded':true,'revision':58,'results':[{'items':[{'key':'a/1','value':'one','encoding':'utf8',"
                        + "'version':1,'createRevision':5,'modRevision':5}],'count':7},{'deleted':3,'revision':58}]}")
                .replace('\'', '"');
        assertThat(run(txn.getBytes(StandardCharsets.UTF_8))).isZero();
        assertThat(seen).containsExactly(txn);
        assertThat(out.toString(StandardCharsets.UTF_8))
                .containsSubsequence("7 found", "a/1", "one", "b/", "3 deleted");
    }

    @Test
    void thenBranchExitsWithZeroAndPrintsEachResult() {
        assertThat(run(FILE.getBytes(StandardCharsets.UTF_8))).isZero();
        assertThat(seen).containsExactly(FILE);
        assertThat(text(out)).isEqualTo("""
                then at revision 58
                put     a  updated
                put     b  created
                delete  c  no such key
                incr    n  41
                """);
    }

    @Test
    void elseBranchExitsWithThreeAndPrintsEachValueOnOneLine() {
        answer = ELSE;
        assertThat(run(FILE.getBytes(StandardCharsets.UTF_8))).isEqualTo(3);
        assertThat(text(out)).isEqualTo("""
                else at revision 60
                get  a  now\\nhere
                get  b  no such key
                """);
    }

    @Test
    void jsonOutputIsTheServersResponseUnchanged() {
        assertThat(run(FILE.getBytes(StandardCharsets.UTF_8), "-o", "json")).isZero();
        assertThat(text(out)).isEqualTo(THEN + "\n");
        out.reset();
        answer = ELSE;
        assertThat(run(FILE.getBytes(StandardCharsets.UTF_8), "-o", "json")).isEqualTo(3);
        assertThat(text(out)).isEqualTo(ELSE + "\n");
    }

    @Test
    void fileIsSentWithoutItsByteOrderMark(@TempDir Path directory) throws IOException {
        String text = FILE.replace("\n", "\r\n");
        Path file = Files.writeString(directory.resolve("été.json"), "\uFEFF" + text);
        assertThat(run(new byte[0], file.toString())).as(text(err)).isZero();
        assertThat(seen).containsExactly(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE"})
    void fileInUtf16IsRejected(String encoding, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("txn.json"), FILE, Charset.forName(encoding));
        assertThat(run(new byte[0], file.toString())).isEqualTo(2);
        assertThat(text(err)).isEqualTo("balsa: " + file + ": line 1 is not UTF-8 text; save the file as UTF-8\n");
        assertThat(seen).isEmpty();
    }

    @Test
    void missingKeyKeepsTheResultsInOrder() {
        answer = "{'succeeded':false,'revision':60,'results':[null,{'key':'b','value':'/w==','encoding':'base64'}]}"
                .replace('\'', '"');
        assertThat(run(FILE.getBytes(StandardCharsets.UTF_8))).isEqualTo(3);
        assertThat(text(out)).endsWith("get  a  no such key\nget  b  (binary, 1 byte: ff)\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"<html>Welcome</html>", "{}"})
    void foreignResponseIsNotTakenForAFailedCondition(String page) {
        answer = page;
        assertThat(run(FILE.getBytes(StandardCharsets.UTF_8), "--timeout", "2s"))
                .isNotIn(0, 3);
        assertThat(text(out)).isEmpty();
    }

    @Test
    void validationErrorsIncludeTheLineNumber() {
        assertMistake("line 3: then[0]: missing field 'value'", "{", "'then': [", "{'put': {'key': 'a'", "}}", "]}");
        assertMistake("line 2: if[0]: unknown field 'modRevison'", "{'if': [", "{'key': 'a', 'modRevison': 57}]}");
        assertMistake(
                "line 3: if[0]: 'modRevision' must not be negative",
                "{'if': [{",
                "'key': 'a',",
                "'modRevision': -1",
                "}]}");
        assertMistake(
                "line 1: if[0]: 'version' and 'exists' must be separate",
                "{'if': [{'key': 'a', 'version': 5, 'exists': true}]}");
        assertMistake("line 2: then[0]: 'by' must be an integer", "{'then': [", "{'incr': {'key': 'a', 'by': 'x'}}]}");
        assertMistake("line 2: then[0]: 'by' must be an integer", "{'then': [", "{'incr': {'key': 'a', 'by': 1.5}}]}");
        assertMistake(
                "line 2: then[0]: 'value' must be a string",
                "{'then': [",
                "{'put': {'value': [null, {}], 'key': 'a'}}]}");
        assertMistake(
                "line 1: then[0]: unknown operation 'set'; expected one of: put", "{'then': [{'set': {'key': 'a'}}]}");
        assertMistake("line 1: a transaction requires 'then' or 'else'", "{'if': []}");
        assertMistake("line 2: unknown field 'when'", "{", "'when': []}");
        assertMistake("line 2: 'then' must be an array", "{", "'then': {}}");
        assertMistake(
                "line 1: then[0]: each operation must be", "{'then': [{'get': {'key': 'a'}, 'delete': {'key': 'b'}}]}");
        assertMistake("line 3: invalid JSON: Unexpected character ('}'", "{'then': [", "{'get': {'key': 'a'}},", "}");
        assertMistake("line 2: then[0]: duplicate field 'key'", "{'then': [", "{'get': {'key': 'a', 'key': 'b'}}]}");
        assertMistake("line 3: unexpected content", "{'then': [", "]}", "{}");
        assertMistake("line 2: invalid JSON: Unexpected end-of-input", "{'then': [", "{'get': {'key': 'a'}");
        assertMistake("line 1: expected a JSON object such as {\"if\":", "[]");
        assertMistake(
                "line 1: then[0]: 'value' is not valid base64",
                "{'then': [{'put': {'key': 'a', 'value': 'x', 'encoding': 'base64'}}]}");
        assertMistake(
                "line 2: else[1]: the key 'a' is written twice",
                "{'else': [{'incr': {'key': 'a'}},",
                "{'delete': {'key': 'a'}}",
                "]}");
        assertMistake("standard input is empty; expected a transaction", "", " ");
        assertThat(seen).isEmpty();
    }

    @Test
    void branchWithTooManyOperationsExitsWithFourAndReportsTheLineNumber() {
        String get = "{\"get\":{\"key\":\"a\"}}";
        String file = "{\"then\":[" + (get + ",\n").repeat(128) + get + "]}";
        assertThat(run(file.getBytes(StandardCharsets.UTF_8))).isEqualTo(4);
        assertThat(text(err)).isEqualTo("balsa: standard input: line 129: 'then' can have at most 128 entries\n");
        assertThat(seen).isEmpty();
    }

    @Test
    void jsonSyntaxErrorMessagesDoNotMentionJacksonFeatureFlags() {
        for (String value : List.of("NaN", "-Infinity", "+1", "/* one */ 1", "1]", "1", "\u001e1", "1".repeat(2_000))) {
            assertMistake("line 2: ", "{'then': [", "{'incr': {'key': 'a', 'by': " + value + " ");
            assertThat(text(err)).doesNotContain("Feature", "`", "Source", "enabl");
        }
    }

    @Test
    void invalidUtf8IsReportedWithItsLineNumber() {
        assertThat(run("{\n\"then\": [{\"get\": {\"key\": \"é\"}}]}".getBytes(StandardCharsets.ISO_8859_1)))
                .isEqualTo(2);
        assertThat(text(err)).isEqualTo("balsa: standard input: line 2 is not UTF-8 text; save the file as UTF-8\n");
    }

    @Test
    void missingTransactionFileExitsWithTwoAndPrintsItsPath() {
        assertThat(run(new byte[0], "/does/not/exist.json")).isEqualTo(2);
        assertThat(text(err)).isEqualTo("balsa: cannot read /does/not/exist.json\n");
    }

    private void assertMistake(String expected, String... lines) {
        err.reset();
        String file = String.join("\r\n", lines).replace('\'', '"');
        assertThat(run(file.getBytes(StandardCharsets.UTF_8))).as(file).isEqualTo(2);
        assertThat(text(err))
                .startsWith("balsa: standard input")
                .contains(expected)
                .hasLineCount(1);
    }

    private int run(byte[] stdin, String... arguments) {
        List<String> all = new ArrayList<>(List.of("txn", "--endpoints"));
        all.add("http://127.0.0.1:" + server.getAddress().getPort());
        all.addAll(List.of(arguments));
        return Balsa.commandLine(
                        new ByteArrayInputStream(stdin),
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        "txn")
                .execute(all.toArray(String[]::new));
    }

    private static String text(ByteArrayOutputStream stream) {
        return stream.toString(StandardCharsets.UTF_8);
    }
}
