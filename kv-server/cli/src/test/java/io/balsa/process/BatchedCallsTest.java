package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.KeyValue;
import io.balsa.client.PutResult;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The Java client's batches against real servers: far fewer requests than calls, and every call for itself. */
@Tag("slow")
final class BatchedCallsTest {
    private static final int CALLS = 800;
    private static final int KEYS = 40;
    private static final int REQUESTS_MAX = CALLS / 10;
    private static final Pattern REQUESTS = Pattern.compile(
            "balsa_http_requests_seconds_count\\{method=\"(?:PUT|GET|POST)\",route=\"(?:/v1/kv/\\{key}|/v1/batch)\".* ([0-9.]+)");
    private static final Pattern REJECTED =
            Pattern.compile("balsa_http_requests_seconds_count\\{.*route=\"/v1/batch\",status=\"400\".* ([0-9.]+)");

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    @Timeout(120)
    void concurrentCallsAreBatchedIntoFewRequestsAndEachWriteIsAppliedOnce() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.startSteady("batched-calls");
                BalsaClient client = BalsaClient.builder()
                        .endpoints(cluster.servers().stream()
                                .map(server -> server.http().toString())
                                .toList())
                        .deadline(Duration.ofSeconds(30))
                        .build()) {
            double before = requests(cluster);
            List<CompletableFuture<PutResult>> puts = new ArrayList<>();
            for (int i = 0; i < CALLS; i++) {
                puts.add(client.putAsync("batched/" + i % KEYS, "value " + i));
            }
            Set<Long> revisions = new HashSet<>();
            for (CompletableFuture<PutResult> put : puts) {
                revisions.add(put.get().modRevision());
            }
            assertThat(revisions).hasSize(CALLS);
            assertThat(requests(cluster) - before).isBetween(2.0, (double) REQUESTS_MAX);
            assertThat(requests(cluster, REJECTED)).as("no fallback to JSON").isZero();
            List<Optional<KeyValue>> read = reads(client);
            assertThat(read)
                    .allSatisfy(
                            found -> assertThat(found.orElseThrow().version()).isEqualTo(CALLS / KEYS));
            assertThat(requests(cluster) - before).isLessThan(2 * REQUESTS_MAX);
            readsOfWhatHasNotChangedAnswerWhatTheCallerHas(
                    client, read.stream().flatMap(Optional::stream).toList());
        }
    }

    private static void readsOfWhatHasNotChangedAnswerWhatTheCallerHas(BalsaClient client, List<KeyValue> known)
            throws Exception {
        List<CompletableFuture<Optional<KeyValue>>> again = new ArrayList<>();
        for (KeyValue item : known) {
            again.add(client.refreshAsync(item));
        }
        for (int i = 0; i < known.size(); i++) {
            assertThat(again.get(i).get().orElseThrow()).isSameAs(known.get(i));
        }
        KeyValue first = known.get(0);
        assertThat(client.refresh(first).orElseThrow()).isSameAs(first);
        client.put(first.key(), "new");
        assertThat(client.refresh(first).orElseThrow().valueText()).isEqualTo("new");
    }

    private static List<Optional<KeyValue>> reads(BalsaClient client) throws Exception {
        List<CompletableFuture<Optional<KeyValue>>> gets = new ArrayList<>();
        for (int i = 0; i < CALLS; i++) {
            gets.add(client.getAsync("batched/" + i % KEYS));
        }
        List<Optional<KeyValue>> found = new ArrayList<>();
        for (CompletableFuture<Optional<KeyValue>> get : gets) {
            found.add(get.get());
        }
        return found;
    }

    /** For single keys and batches, of all servers. */
    private double requests(ProcessCluster cluster) throws IOException, InterruptedException {
        return requests(cluster, REQUESTS);
    }

    private double requests(ProcessCluster cluster, Pattern counter) throws IOException, InterruptedException {
        double sum = 0;
        for (ServerProcess server : cluster.servers()) {
            URI metrics = server.http().resolve("/metrics");
            String text = http.send(HttpRequest.newBuilder(metrics).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
            Matcher matcher = counter.matcher(text);
            while (matcher.find()) {
                sum += Double.parseDouble(matcher.group(1));
            }
        }
        return sum;
    }
}
