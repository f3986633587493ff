package io.balsa.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.Main;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClientBuilder;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A server in this process, with authentication enabled, that can be restarted and restored at the same address. */
final class RecipeServer implements AutoCloseable {
    static final Duration LONG = Duration.ofSeconds(60);

    final int port;
    final String url;
    final String operatorToken;
    private Path data;
    private String cluster;
    private final LocalNode node;

    RecipeServer(Path directory) throws Exception {
        node = new LocalNode(directory, "n1");
        port = node.httpPort;
        url = node.url;
        data = node.data;
        cluster = LocalNode.peers(node);
        start();
        try (BalsaClient anonymous = client().build()) {
            operatorToken = anonymous.access().enable().orElseThrow().secret();
        }
    }

    static void eventually(Callable<Boolean> condition) {
        await().atMost(LONG)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(40))
                .until(condition);
    }

    static <T> CompletableFuture<T> inThread(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, runnable -> new Thread(runnable).start());
    }

    void start() throws Exception {
        // A single server has no election to lose, and leases must outlast its restart.
        node.start("--data-dir=" + data, cluster, "--preset=standard");
    }

    void stop() {
        node.stop();
    }

    void backUpAndRestore() throws Exception {
        Path backup = data.resolveSibling("backup");
        try (BalsaClient operator = operator();
                OutputStream out = Files.newOutputStream(backup)) {
            operator.backup(out);
        }
        close();
        data = data.resolveSibling("restored");
        cluster = "--cluster-id=restored";
        int exit = Main.commandLine()
                .setOut(new PrintWriter(new StringWriter()))
                .execute(
                        "restore",
                        backup.toString(),
                        "--data-dir=" + data,
                        "--raft=" + node.raft,
                        "--new-cluster-id=restored");
        assertThat(exit).isZero();
        start();
    }

    ClientBuilder client() {
        return BalsaClient.builder().endpoints(url).connectTimeout(LONG).deadline(LONG);
    }

    BalsaClient operator() {
        return client().token(operatorToken).build();
    }

    /** Counts the open watches and the requests that wait for a lock. */
    long waiters() throws IOException {
        return sum("balsa_watches", "balsa_lock_waits");
    }

    long leases() throws IOException {
        return sum("balsa_leases");
    }

    long logEntries() throws IOException {
        return sum("balsa_raft_commit_index");
    }

    /** Returns the body of an operator's request. */
    String get(String target) throws IOException {
        URLConnection request = URI.create(url + target).toURL().openConnection();
        request.setRequestProperty("Authorization", "Bearer " + operatorToken);
        try (InputStream in = request.getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private long sum(String... gauges) throws IOException {
        List<String> lines = get("/metrics")
                .lines()
                .filter(line -> Stream.of(gauges).anyMatch(gauge -> line.startsWith(gauge + " ")))
                .toList();
        assertThat(lines).hasSameSizeAs(gauges);
        return (long) lines.stream()
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                .sum();
    }

    @Override
    public void close() {
        node.close();
    }
}
