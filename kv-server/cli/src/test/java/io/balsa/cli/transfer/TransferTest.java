package io.balsa.cli.transfer;

import static io.balsa.cli.transfer.Samples.line;
import static io.balsa.cli.transfer.TransferServer.hex;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.Balsa;
import io.balsa.cli.transfer.TransferServer.Result;
import io.balsa.client.CallOption;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.testkit.HttpProxy;
import io.balsa.testkit.compatibility.Releases;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code balsa export} and {@code balsa import} against a real server. */
@Timeout(300)
final class TransferTest {
    private static final String HEADER = "{\"balsa\":\"export\",\"format\":1,\"prefix\":\"\"}\n";

    private static TransferServer server;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        server = new TransferServer(data);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void clear() {
        server.clear();
    }

    private String file(String name) {
        return directory.resolve(name).toString();
    }

    private static KeyValue get(String key) {
        return server.client.get(key).orElseThrow();
    }

    private static String lines(int count, String value) {
        return IntStream.range(0, count).mapToObj(i -> line("k" + i, value)).collect(Collectors.joining());
    }

    @Test
    @Tag("extended")
    void arbitraryKeysAndValuesSurviveARoundTrip() throws IOException {
        Random random = new Random(1);
        IntStream.range(0, 1_200)
                .mapToObj(i -> {
                    byte[] value = new byte[i == 0 ? 1 << 20 : random.nextInt(20)];
                    random.nextBytes(value);
                    return server.client.putAsync("random/" + i, value);
                })
                .toList()
                .forEach(CompletableFuture::join);
        for (String odd :
                List.of("\0\r\n\t", "..", "/a//b/", "%FF+ ?#\"\\", "\uFEFF\uD83D\uDE00\u2028", "é".repeat(240))) {
            server.client.put(odd, odd);
        }
        server.client.put(Key.of("escaped"), new byte[1 << 20]); // Six times as large in JSON.
        Map<String, String> before = server.contents();

        assertThat(server.balsa("export", file("all")).succeeded().out()).contains("exported 1,207 keys");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("all"))))
                .isEqualTo("rw-------");
        server.clear();
        assertThat(server.balsa("import", file("all"), "--non-atomic")
                        .succeeded()
                        .out())
                .isEqualTo("1,207 created, 0 overwritten, 0 unchanged, 0 skipped\n");
        assertThat(server.contents()).isEqualTo(before);
        assertThat(server.balsa("import", file("all")).succeeded().out()).contains("0 created", "1,207 unchanged");
        assertThat(get("..").version()).isOne();
    }

    @Test
    void recordedEtcdAndConsulOutputIsImportedAndExportedInTheDocumentedFormat() {
        Result etcd = server.load(Samples.read("etcd.json"), "--leased=skip", "-o", "json")
                .succeeded();
        assertThat(etcd.out())
                .isEqualTo("{\"format\":\"etcd\",\"dryRun\":false,\"created\":4,\"overwritten\":0,\"unchanged\":0,"
                        + "\"skipped\":1,\"conflicts\":0}\n");
        assertThat(etcd.err()).contains("skipping 1 key with a lease");
        assertThat(server.contents()).isEqualTo(Samples.COMMON);
        long revision = server.client.put("other", "x").modRevision();
        Result export = server.balsa("export", "--prefix", "app/").succeeded();
        String end = "\"keys\":4,\"revision\":" + revision + "}";
        assertThat(export.out()).isEqualTo(Samples.read("balsa.jsonl").replace("\"keys\":4}", end));
        assertThat(server.load(Samples.read("consul.json")).succeeded().out()).contains("2 created", "4 unchanged");
        assertThat(server.load(server.balsa("list", "-o", "json").out())
                        .succeeded()
                        .out())
                .contains("7 unchanged");
    }

    @Test
    void anErrorInTheLastLinePreventsAllWrites() {
        server.load(lines(2_000, "v") + "{\"key\":").failed(2, "standard input: line 2001", "truncated");
        server.load(HEADER + lines(3, "v")).failed(2, "no end record after 3 keys");
        assertThat(server.contents()).isEmpty();
    }

    @Test
    void importKeepsConflictingExistingValuesUnlessOverwriteIsRequested() {
        server.client.put("b", "old");
        server.client.put("c", "new");
        Map<String, String> before = server.contents();
        String file = line("a", "new") + line("b", "new") + line("c", "new");

        server.load(file).failed(3, "conflict at line 2 (entry 2), key 'b'", "nothing was written");
        Result dry = server.load(file, "--dry-run");
        dry.failed(3, "--overwrite");
        assertThat(dry.out()).isEqualTo("""
                create     a
                conflict   b
                dry run: 1 to create, 0 to overwrite, 1 unchanged, 0 skipped, 1 in conflict
                """);
        assertThat(server.load(file, "--dry-run", "--overwrite", "-o", "json")
                        .succeeded()
                        .out())
                .contains("{\"action\":\"overwrite\",\"key\":\"b\",\"line\":2}\n");
        assertThat(server.load(file, "--prefix", "z").succeeded().err()).contains("no key in the file has the prefix");
        assertThat(server.contents()).isEqualTo(before);

        assertThat(server.load(file, "--skip-existing").succeeded().out()).contains("1 created", "1 skipped");
        assertThat(get("b").valueText()).isEqualTo("old");
        assertThat(server.load(file, "--overwrite").succeeded().out()).contains("1 overwritten, 2 unchanged");
        assertThat(get("b").valueText()).isEqualTo("new");
    }

    /** Imports the key {@code a} through a proxy, which passes the first write to {@code firstWrite}. */
    private static Result loadThroughProxy(HttpProxy.Handler firstWrite, String... options) throws IOException {
        AtomicBoolean written = new AtomicBoolean();
        try (HttpProxy proxy = new HttpProxy((request, client) -> {
            if (!request.path().startsWith("/v1/kv")) {
                client.reject(404); // Prevents the client from discovering the server.
            } else if (request.method().equals("POST") && !written.getAndSet(true)) {
                firstWrite.handle(request, client);
            } else {
                client.forward(server.port, request);
            }
        })) {
            List<String> arguments =
                    Stream.concat(Stream.of("import", "-"), Stream.of(options)).toList();
            Result result =
                    TransferServer.run(proxy.url(), line("a", "imported").getBytes(UTF_8), arguments);
            assertThat(written).as("the write passed the proxy: %s", result).isTrue();
            return result;
        }
    }

    private static HttpProxy.Handler putFirst(String value) {
        return (request, client) -> {
            server.client.put("a", value);
            client.forward(server.port, request);
        };
    }

    @Test
    void importReplacesAConcurrentlyWrittenKeyOnlyWithTheOverwriteOption() throws IOException {
        loadThroughProxy(putFirst("concurrent")).failed(3, "written by another client during the import");
        assertThat(get("a").valueText()).isEqualTo("concurrent");
        assertThat(loadThroughProxy(putFirst("again"), "--overwrite")
                        .succeeded()
                        .out())
                .contains("1 overwritten");
        assertThat(get("a").valueText()).isEqualTo("imported");
    }

    @Test
    @Tag("extended")
    void importSucceedsWithoutWritingTwiceWhenAWriteResponseIsLost() throws IOException {
        Result result = loadThroughProxy((request, client) -> {
            client.send(server.port, request).close();
            client.close();
        });
        assertThat(result.succeeded().out()).contains("1 created");
        assertThat(get("a").version()).isOne();
    }

    @Test
    void importRejectsLeasedKeysUnlessToldWhatToDoWithThem() {
        server.client.put("worker", "7", CallOption.ttl(Duration.ofHours(1)));
        Result export = server.balsa("export").succeeded();
        assertThat(export.err()).contains("1 with a lease");
        server.load(export.out(), "--leased", "permanent").failed(3, "different value or lease");
        assertThat(server.load(line("worker", "7"), "--overwrite").succeeded().err())
                .contains("removed the lease of 1 key");
        server.clear();

        server.load(line("a", "x") + line("b", "x").replace("}", ",\"lease\":7}"))
                .failed(2, "key 'b'", "--leased 10m", "--leased permanent", "--leased skip");
        server.load(export.out(), "--prefix", "other/").succeeded();
        assertThat(server.load(export.out(), "--leased", "skip").succeeded().err())
                .contains("skipping 1 key with a lease");
        for (String invalid : List.of("0s", "999ms", "366d", "forever")) {
            server.load(export.out(), "--leased", invalid).failed(2, "between 1s and 365d");
        }
        assertThat(server.contents()).isEmpty();
        server.load(export.out() + line("z", "x"), "--leased", "2h", "--non-atomic")
                .succeeded();
        assertThat(server.client.leaseInfo(get("worker").lease()).ttl()).isEqualTo(Duration.ofHours(2));
        assertThat(get("z").lease()).isZero();
        assertThat(server.load(export.out(), "--leased", "2h").succeeded().out())
                .contains("1 unchanged");
        server.clear();
        server.load(export.out(), "--leased", "permanent").succeeded();
        assertThat(get("worker").lease()).isZero();
    }

    @Test
    void onePrefixIsRestoredFromABackup() throws IOException {
        server.client.history().enable(); // Its records in the backup must not be exported.
        // The first backup waits for a checkpoint, so the second contains obsolete records and removals.
        server.load(line("app/color", "obsolete") + line("app/empty", "obsolete") + line("app/gone", "x"))
                .succeeded();
        server.balsa("backup", file("first")).succeeded();
        server.clear();
        server.load(Samples.read("balsa.jsonl")).succeeded();
        server.client.put("app/worker", "7", CallOption.ttl(Duration.ofHours(1)), CallOption.exactlyOnce());
        long revision = server.client.put("other", "old").modRevision();
        server.balsa("backup", file("backup")).succeeded();
        server.client.history().disable();
        List<String> live = server.balsa("export").succeeded().out().lines().toList();
        server.clear();
        server.client.put("other", "new");

        assertThat(server.balsa("export", "--backup", file("backup"))
                        .succeeded()
                        .out()
                        .lines())
                .hasSameSizeAs(live)
                .containsSequence(live.subList(0, live.size() - 1))
                .endsWith("{\"balsa\":\"end\",\"keys\":6,\"revision\":" + revision + "}");
        server.load(
                        server.balsa("export", "--backup", file("backup"), "--prefix", "app/")
                                .out(),
                        "--leased=skip")
                .succeeded();
        assertThat(server.contents())
                .hasSize(5)
                .containsAllEntriesOf(Samples.COMMON)
                .containsEntry("other", hex("new"));

        server.balsa("import", file("backup")).failed(2, "this is a backup", "balsa export --backup");
        server.balsa("export", "--backup", file("backup"), file("backup"), "--force")
                .failed(2, "the backup itself");
        byte[] bytes = Files.readAllBytes(directory.resolve("backup"));
        Files.write(directory.resolve("short"), Arrays.copyOf(bytes, bytes.length - 1));
        server.balsa("export", "--backup", file("short"), file("out")).failed(4, "truncated");
        bytes[bytes.length - 30] ^= 1;
        Files.write(directory.resolve("corrupt"), bytes);
        server.balsa("export", "--backup", file("corrupt"), file("out")).failed(4, "invalid checksum");
        assertThat(directory).isDirectoryNotContaining("glob:**/out*");
    }

    /** Exports all keys, and runs the action while the first page is being written. */
    private static Result exportDuring(Runnable action) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int from, int length) {
                if (size() == 0) {
                    action.run();
                }
                super.write(bytes, from, length);
            }
        };
        int exit = Balsa.commandLine(
                        InputStream.nullInputStream(),
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8))
                .execute("export", "--endpoints", server.url, "--timeout", "1m");
        return new Result(exit, out.toString(UTF_8), err.toString(UTF_8));
    }

    @Test
    @Tag("extended")
    void multiPageExportReadsAtOneRevisionWithAndWithoutHistory() {
        server.load(lines(1_010, "v".repeat(100)), "--non-atomic").succeeded();
        long before = server.client.put("z", "before").modRevision();
        assertThat(exportDuring(() -> server.client.put("z", "first"))
                        .succeeded()
                        .out())
                .endsWith(line("z", "before") + "{\"balsa\":\"end\",\"keys\":1011,\"revision\":" + before + "}\n");
        server.balsa("export", "--revision", "1").failed(4, "balsa history on");
        long revision = server.client.history().enable().revision();
        try {
            String pinned = exportDuring(() -> server.client.put("z", "second"))
                    .succeeded()
                    .out();
            assertThat(pinned)
                    .endsWith(line("z", "first") + "{\"balsa\":\"end\",\"keys\":1011,\"revision\":" + revision + "}\n");
            assertThat(server.balsa("export", "--revision", Long.toString(revision))
                            .succeeded()
                            .out())
                    .isEqualTo(pinned);
            exportDuring(() -> server.client
                            .history()
                            .compact(server.client.put("z", "third").modRevision()))
                    .failed(4, "before the export finished");
        } finally {
            server.client.history().disable();
        }
    }

    @Test
    @Tag("extended")
    void backupsOfReleasedVersionsCanBeExported() throws IOException {
        for (String release : Releases.with("all.backup")) {
            String backup = Releases.folder(release).resolve("all.backup").toString();
            server.load(server.balsa("export", "--backup", backup).succeeded().out(), "--leased=skip")
                    .succeeded();
            assertThat(server.contents()).isNotEmpty();
            server.clear();
        }
    }

    @Test
    void importAndExportRejectInvalidPathsAndOptionsWithTheReason() throws IOException {
        server.balsa("import", file("missing")).failed(2, "does not exist");
        server.balsa("import", directory.toString()).failed(2, "is a directory");
        server.load("", "--overwrite", "--skip-existing").failed(2, "cannot be combined");
        server.balsa("export", "app/").failed(2, "use --prefix");
        server.balsa("export", file("missing/out")).failed(4, "directory does not exist");
        Files.writeString(directory.resolve("taken"), "x");
        server.balsa("export", file("taken")).failed(2, "--force");
        assertThat(server.balsa("export", file("taken"), "--force", "-o", "json")
                        .succeeded()
                        .out())
                .contains("\"keys\":0");
        assertThat(server.balsa("import", file("taken")).succeeded().out()).contains("0 created");
    }

    @Test
    void exportFailsWhenStandardOutputCannotBeWritten() throws IOException {
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int exit = Balsa.commandLine(
                        InputStream.nullInputStream(),
                        new PrintStream(closed, true, UTF_8),
                        new PrintStream(err, true, UTF_8))
                .execute("export", "--endpoints", server.url, "--timeout", "1m");
        new Result(exit, "", err.toString(UTF_8)).failed(4, "cannot write to standard output");
    }

    @Test
    @Tag("slow")
    void anImportStoppedByQuotaOrPermissionsContinuesWhenRunAgain() throws Exception {
        String value = "v".repeat(10_000);
        try (TransferServer small = new TransferServer(directory.resolve("data"), "--quota-mb=1")) {
            small.load(lines(10, value)).succeeded();
            small.client.put("ballast", "b".repeat(1 << 20));
            await().atMost(Duration.ofMinutes(2))
                    .until(() ->
                            small.balsa("put", "ballast", "b".repeat(1 << 20)).exit() == 4);
            small.load(lines(20, value), "--non-atomic").failed(4, "line 11", "the quota is", "run it again");
            small.load(lines(10, value)).succeeded();
            small.client.delete("ballast");
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> small.balsa("put", "k0", value).exit() == 0);
            assertThat(small.load(lines(20, value)).succeeded().out()).contains("10 created", "10 unchanged");

            Files.writeString(
                    directory.resolve("operator"),
                    small.client.access().enable().orElseThrow().secret());
            String operator = "--token-file=" + file("operator");
            small.balsa("role", "set", "app", "--grant=read,write:a", "--grant=read:b", operator)
                    .succeeded();
            small.balsa("user", "set", "app", "--role=app", operator).succeeded();
            Files.writeString(
                    directory.resolve("app"),
                    small.balsa("token", "new", "app", operator).succeeded().out());
            String app = "--token-file=" + file("app");
            small.load(line("a", "x") + line("c", "x"), app).failed(4, "key 'c'", "nothing was written");
            small.load(line("a", "x") + line("b", "x"), app, "--non-atomic").failed(4, "key 'b'", "run it again");
            assertThat(small.load(line("a", "x") + line("b", "x"), operator)
                            .succeeded()
                            .out())
                    .contains("1 created", "1 unchanged");
            assertThat(small.balsa("export", "--prefix=b", app).succeeded().out())
                    .contains(line("b", "x"));
            Result denied = small.balsa("export", app);
            assertThat(denied.exit()).isEqualTo(4);
            assertThat(small.load(denied.out(), operator).exit()).isEqualTo(2);
        }
    }
}
