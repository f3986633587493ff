package io.balsa.cli.transfer;

import static io.balsa.cli.transfer.Samples.etcdKey;
import static io.balsa.cli.transfer.Samples.line;
import static io.balsa.cli.transfer.TransferServer.hex;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.cli.support.Progress;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.SequenceInputStream;
import java.io.Writer;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Parsing and validation of the three formats, without a server. */
final class ImportFileTest {
    private final FileOptions options = new FileOptions();
    private final List<String> warnings = new ArrayList<>();

    ImportFileTest() {
        options.leased = LeasePolicy.SKIP; // The samples have leased keys.
    }

    private Map<String, String> load(byte[] bytes) throws IOException {
        Map<String, String> entries = new TreeMap<>();
        try (ImportFile file =
                new ImportFile(options, new Progress(new PrintWriter(Writer.nullWriter())), warnings::add)) {
            file.load(new ByteArrayInputStream(bytes));
            file.forEach(entry -> assertThat(
                            entries.put(entry.keyText(), HexFormat.of().formatHex(entry.value())))
                    .isNull());
            assertThat(entries).hasSize(file.size());
        }
        return entries;
    }

    private Map<String, String> load(String text) throws IOException {
        return load(text.getBytes(UTF_8));
    }

    private void assertRejected(String text, String... messages) {
        assertThatThrownBy(() -> load(text))
                .isInstanceOf(InvalidFileException.class)
                .hasMessageContainingAll(messages);
    }

    @ParameterizedTest
    @ValueSource(strings = {"balsa.jsonl", "etcd.json", "consul.json"})
    void encodingsLineEndsAndBlankLinesMakeNoDifference(String name) throws IOException {
        String sample = Samples.read(name);
        Map<String, String> expected = load(sample);
        assertThat(expected).containsAllEntriesOf(Samples.COMMON);
        for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            for (String mark : List.of("", "\uFEFF")) {
                for (String end : List.of("\n", "\r\n", "\r", " \r\n\r\n\t\n")) {
                    String text = mark + end + sample.replace("\n", end);
                    assertThat(load(text.getBytes(charset))).isEqualTo(expected);
                    assertThat(load(text.stripTrailing().getBytes(charset))).isEqualTo(expected);
                    assertThat(load((text + text).getBytes(charset))).isEqualTo(expected);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"balsa.jsonl", "etcd.json", "consul.json"})
    void truncationAtAnyByteIsDetected(String name) {
        byte[] whole = Samples.read(name).strip().getBytes(UTF_8);
        for (int length = 0; length < whole.length; length++) {
            byte[] part = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> load(part))
                    .as("the first %d bytes", length)
                    .isInstanceOf(InvalidFileException.class)
                    .hasMessageMatching(".*(truncated|empty).*");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"balsa.jsonl", "etcd.json", "consul.json"})
    void fileWithACorruptByteEitherParsesOrIsRejectedWithALineNumber(String name) {
        byte[] sample = Samples.read(name).getBytes(UTF_8);
        byte[] likely = "{}[]\",:0\\n \n".getBytes(UTF_8);
        Random random = new Random(1);
        for (int i = 0; i < 500; i++) {
            byte[] corrupt = sample.clone();
            corrupt[random.nextInt(corrupt.length)] =
                    random.nextBoolean() ? likely[random.nextInt(likely.length)] : (byte) random.nextInt();
            Throwable failure = catchThrowable(() -> load(corrupt));
            if (failure != null) {
                assertThat(failure).isInstanceOf(InvalidFileException.class).hasMessageStartingWith("line ");
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"key":"b"}                                  | "value" is missing
            {"value":"b"}                                | "key" is missing
            {"key":"","value":"b"}                       | the key is empty
            {"key":"b","value":7}                        | "value" must be a string
            {"key":"b","value":"x","ttl":"5s"}           | unknown field "ttl"
            {"key":"b","value":"x","value":"y"}          | Duplicate field 'value'
            {"key":"b","value":"\\ud800"}                | unpaired surrogate
            {"key":"b","value":"!","encoding":"base64"}  | not valid base64
            {"key":"b","value":"x","encoding":"hex"}     | "encoding" must be
            {"key":"b","value":"x",}                     | invalid JSON
            ["b"]                                        | expected a JSON object
            {"key":"a","value":"other"}                  | a different value at line 1
            {"balsa":"end","keys":1}                     | first line is missing
            {"balsa":"export","format":2}                | unsupported export format 2
            """)
    void validationErrorIncludesTheLineNumber(String third, String message) {
        assertRejected(line("a", "x") + "\r\n" + third + "\n" + line("c", "x"), "line 3", message);
    }

    @Test
    void aWrongEncodingIsReportedAtItsLineFarIntoTheFile() {
        byte[] latin1 = (line("a", "x").repeat(5_000) + line("b", "grüße")).getBytes(ISO_8859_1);
        assertThatThrownBy(() -> load(latin1))
                .hasMessageStartingWith("line 5001, column 24: this is not UTF-8 text; save the file as UTF-8");
    }

    /** Jackson alone would read the overlong forms as an 'a', and replace the unpaired surrogate. */
    @ParameterizedTest
    @CsvSource({"UTF-8, c1a1", "UTF-8, e081a1", "UTF-8, eda080", "UTF-8, f4908080", "UTF-16LE, 00dc"})
    void malformedTextIsNeitherAcceptedNorReplaced(String charset, String hex) {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        file.writeBytes("{\"key\":\"a\",\"value\":\"".getBytes(Charset.forName(charset)));
        file.writeBytes(HexFormat.of().parseHex(hex));
        file.writeBytes("\"}".getBytes(Charset.forName(charset)));
        assertThatThrownBy(() -> load(file.toByteArray()))
                .isInstanceOf(InvalidFileException.class)
                .hasMessageContaining("is not UTF-8 text");
    }

    @ParameterizedTest
    @ValueSource(strings = {"balsa.jsonl", "etcd.json", "consul.json"})
    void malformedByteIsRejectedAnywhere(String name) {
        byte[] sample = Samples.read(name).getBytes(UTF_8);
        for (int at = 0; at < sample.length; at++) {
            byte[] corrupt = sample.clone();
            corrupt[at] = (byte) 0xc0;
            assertThatThrownBy(() -> load(corrupt)).as("byte %d", at).isInstanceOf(InvalidFileException.class);
        }
    }

    @Test
    void unsupportedByteOrderIsRejected() {
        assertRejected("\0\0{\0", "line 1: this is not UTF-8 text");
    }

    @Test
    void parserLimitsAreReportedAsErrorsOfTheFile() {
        assertRejected("{\"header\":{\"other\":" + "[".repeat(2_000), "invalid JSON", "nesting depth");
        assertRejected("1".repeat(2_000), "does not start with a JSON object or array");
    }

    @ParameterizedTest
    @ValueSource(strings = {"    ", "{\"key\":\"a"})
    void failureOfTheInputIsNotASyntaxError(String start) throws IOException {
        InputStream closed = InputStream.nullInputStream();
        closed.close();
        byte[] readable = (" ".repeat(100) + start).getBytes(UTF_8);
        try (ImportFile file =
                new ImportFile(options, new Progress(new PrintWriter(Writer.nullWriter())), warnings::add)) {
            assertThatThrownBy(() -> file.load(new SequenceInputStream(new ByteArrayInputStream(readable), closed)))
                    .isExactlyInstanceOf(IOException.class)
                    .hasMessage("Stream closed");
        }
    }

    @Test
    void charactersSurviveBufferBoundaries() throws IOException {
        String value = "é世\uD83D\uDE00\uFEFF".repeat(20_000);
        for (Charset charset : List.of(UTF_8, UTF_16LE)) {
            assertThat(load(line("a", value).getBytes(charset))).isEqualTo(Map.of("a", hex(value)));
        }
    }

    @Test
    void exportWithMissingLinesIsRejected() throws IOException {
        String sample = Samples.read("balsa.jsonl");
        String edited = sample.replace(line("app/empty", ""), "");
        assertRejected(edited, "line 5", "declares 4 keys but contains 3");
        List<String> lines = edited.lines().toList();
        assertThat(load(String.join("\n", lines.subList(1, 4)))).hasSize(3);
        assertRejected(lines.get(0) + "\n" + sample, "line 1", "truncated");
    }

    @Test
    void etcdctlOutputProducedWithLimitCountOnlyOrKeysOnlyIsRejected() throws IOException {
        String sample = Samples.read("etcd.json");
        String page = sample.replace("\"count\"", "\"more\":true,\"count\"");
        assertRejected(page, "--limit");
        assertThat(load(page + sample)).isEqualTo(Samples.COMMON);
        assertRejected("{\"header\":{},\"count\":5}", "--count-only");
        assertThat(load("{\"header\":{\"revision\":1}}")).isEmpty();
        String keysOnly = sample.replaceAll(",\"value\":\"[^\"]*\"", "");
        assertRejected(keysOnly, "--keys-only");
        options.allowEmptyValues = true;
        assertThat(load(keysOnly).values()).hasSize(4).containsOnly("");
    }

    @Test
    void binaryKeysArePreserved() throws IOException {
        String binary = etcdKey(new byte[] {'a', '%', (byte) 0xff, 1}, new byte[] {1});
        assertThat(load("{\"kvs\":[" + binary + "]}")).isEqualTo(Map.of("0x6125ff01", "01"));
        String line = "{\"key\":\"YSX/AQ==\",\"keyEncoding\":\"base64\",\"value\":\"1\"}";
        assertThat(load(line)).isEqualTo(Map.of("0x6125ff01", "31"));
        assertRejected(line.replace("YSX", "?"), "line 1", "\"key\" is not valid base64");
        assertRejected(line.replace("base64", "hex"), "line 1", "\"keyEncoding\" must be");
    }

    @Test
    void consulLockSemaphoreAndSessionKeysAreSkippedLikeLeasedKeys() throws IOException {
        assertThat(load("""
                [{"key":"lock","flags":3304740253564472344,"value":""},
                 {"key":"semaphore","flags":16210313421097356768,"value":""},
                 {"LockIndex":1,"Key":"session","Flags":0,"Value":null,"Session":"adf4238a"},
                 {"LockIndex":0,"Key":"stays","Flags":42,"Value":null}]
                """)).containsOnlyKeys("stays");
        assertThat(String.join("\n", warnings))
                .contains("skipping 3 keys with a lease", "flags; the file has them on 1 key", "omits sessions");
        assertRejected("[{\"key\":\"a\",\"value\":\"blue\"}]", "one object per line", "jq 'map({flags: 0} + .)'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"hello, world\"", "8080", "true", "{\"flags\":[1]}"})
    void arrayWithPlainValuesIsNotMistakenForACorruptConsulExport(String value) {
        assertRejected("[{\"key\":\"a\",\"value\":" + value + "}]", "line 1", "one object per line");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void arrayOfBalsaRecordsGetsNoAdviceAboutConsul(int skippedHeaders) throws IOException {
        List<String> records =
                Samples.read("balsa.jsonl").lines().skip(skippedHeaders).toList();
        assertThatThrownBy(() -> load("[" + String.join(",", records) + "]"))
                .hasMessageContaining("jq -c '.[]'")
                .hasMessageNotContainingAny("Consul", "consul", "flags");
    }

    @Test
    void consulExportWithAPlainValueIsRejected() {
        assertRejected("[{\"key\":\"a\",\"value\":\"a b\",\n\"flags\":0}]", "line 1", "not valid base64");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/registry/pods/a", "app/config", "2026", "true", "größe", "-"})
    void etcdctlTextOutputIsRejectedWithTheMissingOption(String firstKey) {
        assertRejected(firstKey + "\n{\"a\":1}\nother\nvalue\n", "line ", "Without -w json, etcdctl prints text");
    }

    @Test
    void compressedFileIsRejectedWithTheCommandThatImportsIt() throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(file)) {
            gzip.write(line("a", "x").getBytes(UTF_8));
        }
        assertThatThrownBy(() -> load(file.toByteArray()))
                .isInstanceOf(InvalidFileException.class)
                .hasMessage("the file is compressed with gzip; run 'gzip -dc FILE | balsa import -'");
    }

    @Test
    void oversizedEntriesAreRejectedOrSkipped() throws IOException {
        String longKey = line("é".repeat(2_048) + "k", "x");
        String longValue = line("b", "v".repeat((1 << 20) + 1));
        assertRejected(line("a", "x") + longKey, "line 2", "the key has 4097 bytes, and the limit is 4096");
        assertRejected(longValue, "line 1", "the value has 1048577 bytes", "--skip-oversized");
        options.skipOversized = true;
        assertThat(load(longKey + longValue + line("c", "x"))).containsOnlyKeys("c");
        assertThat(warnings).hasSize(2);
    }

    @Test
    void duplicatesAreFoundFarApartInAnUnsortedFile() throws IOException {
        StringBuilder file = new StringBuilder();
        for (int i = 50_000; i > 0; i--) {
            file.append(line("k" + i, "v"));
        }
        assertThat(load(file + line("k49999", "v") + line("k7", "v"))).hasSize(50_000);
        assertThat(warnings).containsExactly("identical duplicate entries ignored: 2");
        assertRejected(file + line("k49999", "w"), "line 50001", "a different value at line 2 ");
    }
}
