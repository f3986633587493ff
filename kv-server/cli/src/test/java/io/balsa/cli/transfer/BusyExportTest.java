package io.balsa.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.client.Txn;
import io.balsa.client.TxnOperation;
import io.balsa.process.Ports;
import io.balsa.testkit.HttpProxy;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Exports with history off, while more is written during a pass than the watch buffer holds. Before each request for keys, a
 * transaction gives the first key and the last the same new value.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class BusyExportTest {
    private static final int KEYS = 6_000;

    /** The buffer of 1 MiB holds two such values, but not one for each page. */
    private static final int MODERATE_BYTES = 250_000;

    private static final int EXTREME_BYTES = 900_000;

    private Path tokens;
    private TransferServer server;
    private BalsaClient operator;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        tokens = directory;
        // No server listens at the advertised address, so the command cannot bypass the proxy.
        String hidden = "--advertise-http=http://127.0.0.1:" + Ports.free();
        server = new TransferServer(directory, LocalNode.SOLE_VOTER, "--watch-mb=1", hidden);
        for (int first = 0; first < KEYS; first += 100) {
            server.client.commit(Txn.when()
                    .then(IntStream.range(first, first + 100)
                            .mapToObj(i -> Txn.put("app/m" + i, ""))
                            .toArray(TxnOperation[]::new)));
        }
        String token = server.client.access().enable().orElseThrow().secret();
        operator = BalsaClient.builder().endpoints(server.url).token(token).build();
        operator.access().putRole(Role.named("reader").with("app/", Right.READ));
        operator.access().putUser("reader", List.of("reader"));
        Files.writeString(tokens.resolve("operator"), token);
        Files.writeString(
                tokens.resolve("reader"), operator.access().newToken("reader").secret());
    }

    @AfterAll
    void stop() {
        operator.close();
        server.close();
    }

    @Test
    void readerExportsIfTheBufferSpansTwoRequests() throws IOException {
        assertOneRevision(export("reader", MODERATE_BYTES));
    }

    @Test
    void operatorExportsFromABackupOtherwise() throws IOException {
        assertOneRevision(export("operator", EXTREME_BYTES));
    }

    @Test
    void readerIsOtherwiseAdvisedOnlyWhatWorks() throws IOException {
        TransferServer.Result result = export("reader", EXTREME_BYTES);
        result.failed(4, "one revision", "--prefix", "'balsa history on'", "permission 'backup'");
        assertThat(result.err()).doesNotContain("scan", "--backup");
        assertThat(result.out()).isEmpty();
    }

    private void assertOneRevision(TransferServer.Result result) {
        String latest = operator.get("app/a").orElseThrow().valueText();
        assertThat(result.succeeded().err()).contains("exported 6,002 keys");
        assertThat(result.out().lines().filter(line -> line.contains(latest))).hasSize(2);
    }

    private TransferServer.Result export(String user, int bytesPerRequest) throws IOException {
        try (HttpProxy proxy = new HttpProxy((request, link) -> {
            if (request.path().equals("/v1/kv")) {
                String value = "after-"
                        + operator.put("other", new byte[bytesPerRequest]).modRevision();
                operator.commit(Txn.when().then(Txn.put("app/a", value), Txn.put("app/z", value)));
            }
            link.forward(server.port, request);
        })) {
            return TransferServer.run(
                    proxy.url(),
                    new byte[0],
                    List.of("export", "--prefix=app/", "--token-file=" + tokens.resolve(user)));
        }
    }
}
