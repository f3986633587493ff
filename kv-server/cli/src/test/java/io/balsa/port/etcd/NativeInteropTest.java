package io.balsa.port.etcd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.balsa.cli.Balsa;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Change;
import io.balsa.client.Changes;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.Txn;
import io.balsa.client.Watch;
import io.balsa.client.WatchListener;
import io.balsa.client.Watched;
import io.balsa.etcd.proto.LeaseGrantRequest;
import io.balsa.etcd.proto.PutRequest;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The native API and its tools on data that etcd clients write: binary keys, larger values and any lease ID. */
final class NativeInteropTest {
    private static EtcdCluster cluster;
    private static EtcdClient etcd;
    private static LocalNode node;
    private static BalsaClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new EtcdCluster(directory, 1);
        etcd = cluster.peer(0).connect();
        node = cluster.peer(0).node();
        client = BalsaClient.builder()
                .endpoints(List.of("http://" + node.http))
                .deadline(EtcdClient.WAIT_MAX)
                .build();
    }

    @AfterAll
    static void stop() {
        client.close();
        etcd.close();
        cluster.close();
    }

    private static byte[] bytes(String latin1) {
        return latin1.getBytes(ISO_8859_1);
    }

    private static long put(Key key, byte[] value, long lease) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFrom(key.bytes()))
                .setValue(ByteString.copyFrom(value))
                .setLease(lease)
                .build();
        return etcd.call(Methods.PUT, request).getHeader().getRevision();
    }

    private static String balsa(int exit, String... command) {
        String[] arguments = Stream.concat(
                        Stream.of(command), Stream.of("--endpoints=http://" + node.http, "--timeout=1m"))
                .toArray(String[]::new);
        LocalNode.Run run = LocalNode.run(Balsa.commandLine(Map.of(), arguments), arguments);
        assertThat(run.exit()).as(run.output()).isEqualTo(exit);
        return run.output();
    }

    private static String get(String target) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.http + target))
                .version(HttpClient.Version.HTTP_1_1)
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static List<Change> changes(Watched what, int count) {
        List<Change> seen = new CopyOnWriteArrayList<>();
        WatchListener listener = new WatchListener() {
            @Override
            public void changed(Changes changes) {
                seen.addAll(changes.changes());
            }

            @Override
            public void reset(long revision) {
                seen.clear();
            }
        };
        Watch watch = client.watch(what, listener);
        try (watch) {
            await().atMost(EtcdClient.WAIT_MAX).until(() -> seen.size() >= count);
        }
        return seen;
    }

    @Test
    void binaryKeysAreListedWatchedWrittenAndDeleted() throws Exception {
        Key key = Key.of(bytes("b/\u00ff/\0"));
        Key prefix = Key.of(bytes("b/\u00ff"));
        Key other = Key.of(bytes("b/\u00fe/\0"));
        long first = put(key, bytes("1"), 0);
        client.put(other, bytes("other"));

        assertThat(get("/v1/kv/b/%FF/%00"))
                .startsWith("{\"key\":\"Yi//LwA=\",\"keyEncoding\":\"base64\",\"value\":\"1\"");
        assertThat(get("/v1/kv?prefix=b/&delimiter=/"))
                .contains("\"folders\":[],\"binaryFolders\":[\"Yi/+Lw==\",\"Yi//Lw==\"]");
        assertThat(get("/v1/locks/%FF")).contains("the lock name is not valid UTF-8");
        assertThat(client.list(ListQuery.prefix("b/").withPageSize(1)).map(KeyValue::key))
                .containsExactly(other, key);
        assertThat(balsa(0, "list", "--prefix=b/", "-o", "json"))
                .contains("\"key\":\"Yi//LwA=\",\"keyEncoding\":\"base64\"");

        assertThat(client.commit(Txn.when(Txn.modRevision(key, first)).then(Txn.put(key, bytes("2"))))
                        .succeeded())
                .isTrue();
        assertThat(client.deletePrefix(prefix)).isEqualTo(1);
        assertThat(client.history().versions(key)).hasSize(3);
        assertThat(changes(Watched.prefix(prefix).from(first), 3))
                .extracting(Change::key)
                .containsExactly(key, key, key);
        assertThat(client.delete(other)).isTrue();
    }

    @Test
    void binaryKeysSurviveExportImportRollbackAndTransactionFiles(@TempDir Path directory) throws IOException {
        Key key = Key.of(bytes("e/\u00ff"));
        Key lookalike = Key.of("e/\ufffd");
        put(key, bytes("\u00fe"), 0);
        long revision = put(lookalike, bytes("text"), 0);
        Path export = directory.resolve("export");
        Path backup = directory.resolve("backup");
        Path fromBackup = directory.resolve("from-backup");
        balsa(0, "export", "--prefix=e/", export.toString());
        balsa(0, "backup", backup.toString());
        balsa(0, "export", "--prefix=e/", "--backup=" + backup, fromBackup.toString());
        for (Path file : List.of(export, fromBackup)) {
            client.deletePrefix("e/");
            balsa(0, "import", file.toString());
            assertThat(client.list(ListQuery.prefix("e/")).map(KeyValue::key)).containsExactly(lookalike, key);
        }

        Path txn = Files.writeString(
                directory.resolve("txn"), "{\"then\":[{\"delete\":{\"key\":\"ZS//\",\"keyEncoding\":\"base64\"}}]}");
        balsa(0, "txn", txn.toString());
        assertThat(client.list(ListQuery.prefix("e/")).map(KeyValue::key)).containsExactly(lookalike);
        assertThat(balsa(0, "diff", "--prefix=e/", "--from=" + revision, "-o", "json"))
                .contains("\"key\":\"ZS//\"");
        assertThat(balsa(0, "rollback", "--prefix=e/", "--to=" + revision, "--yes"))
                .contains("0x652fff");
        assertThat(client.get(key).orElseThrow().valueBytes()).containsExactly(0xfe);
    }

    @Test
    @Tag("extended")
    void etcdValuesAboveTheNativeLimitAreReadableButRejectedByImportAndRollback(@TempDir Path directory)
            throws IOException {
        Key key = Key.of("large/z");
        byte[] value = new byte[(3 << 19) - 100]; // Zeros take six times their size in JSON.
        put(Key.of("large/a"), bytes("old"), 0);
        put(key, value, 0);
        long revision = put(key, value, 0);

        assertThat(client.get(key).orElseThrow().valueBytes()).isEqualTo(value);
        assertThat(client.list(ListQuery.prefix("large/"))).hasSize(2);
        assertThat(client.history().versions(key)).hasSize(2);
        assertThat(client.commit(Txn.when().then(Txn.get(key))).get(0)).isPresent();
        Change change =
                changes(Watched.key(key).from(revision).withPrevious(), 1).get(0);
        assertThat(change.previous().orElseThrow().valueBytes()).isEqualTo(value);

        Path export = directory.resolve("export");
        balsa(0, "export", "--prefix=large/", export.toString());
        client.deletePrefix("large/");
        assertThat(balsa(2, "import", export.toString())).contains("the limit is 1048576");
        assertThat(balsa(4, "rollback", "--prefix=large/", "--to=" + revision, "--yes"))
                .contains("'large/z'", "1048576", "nothing was rolled back");
        assertThat(client.list(ListQuery.prefix("large/"))).isEmpty();
    }

    @Test
    void extremeEtcdLeaseIdsAreShownAndRollbackNeverRestoresAKeyWithoutItsLease(@TempDir Path directory)
            throws Exception {
        long revision = 0;
        for (long id : List.of(Long.MIN_VALUE, Long.MAX_VALUE - 1, Long.MAX_VALUE)) {
            etcd.call(
                    Methods.LEASE_GRANT,
                    LeaseGrantRequest.newBuilder().setID(id).setTTL(3_600).build());
            revision = put(Key.of("leased/" + id), bytes("v"), id);
            assertThat(client.get("leased/" + id).orElseThrow().lease()).isEqualTo(id);
        }
        Path export = directory.resolve("export");
        balsa(0, "export", "--prefix=leased/", export.toString());
        assertThat(Files.readString(export)).contains("\"lease\":" + Long.MIN_VALUE, "\"lease\":" + Long.MAX_VALUE);
        assertThat(balsa(0, "import", "--leased=skip", export.toString())).contains("skipping 3 keys with a lease");
        assertThat(balsa(0, "lease", "list")).contains(String.valueOf(Long.MAX_VALUE));
        assertThat(get("/v1/leases?cursor=" + (Long.MAX_VALUE - 1))).contains("\"lease\":" + Long.MAX_VALUE);

        client.deletePrefix("leased/");
        assertThat(balsa(0, "rollback", "--prefix=leased/", "--to=" + revision, "--yes"))
                .contains("negative ID", "(1 skipped)");
        client.put("leased/new", "v", CallOption.lease(Long.MAX_VALUE));
        assertThat(client.list(ListQuery.prefix("leased/")).map(KeyValue::lease))
                .containsExactly(Long.MAX_VALUE - 1, Long.MAX_VALUE, Long.MAX_VALUE);
    }
}
