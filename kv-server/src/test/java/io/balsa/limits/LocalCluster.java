package io.balsa.limits;

import io.balsa.client.BalsaClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The three servers that {@code deploy/local/cluster} has started in a directory, as seen from outside. */
final class LocalCluster {
    private static final int SIZE = 3;
    private static final Pattern TURN_BUCKET =
            Pattern.compile("balsa_raft_turn_seconds_bucket\\{le=\"([0-9.]+)\"} (\\d+)");

    private final Path directory;
    private final int basePort;
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NORMAL)
            .build();

    LocalCluster(Path directory, int basePort) {
        this.directory = directory;
        this.basePort = basePort;
    }

    BalsaClient connect() {
        return BalsaClient.builder()
                .endpoints(IntStream.range(0, SIZE)
                        .mapToObj(i -> "http://127.0.0.1:" + (basePort + i))
                        .toList())
                .deadline(Duration.ofSeconds(60))
                .build();
    }

    /** Returns the response's body. */
    String request(int port, String method, String target, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + target))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .timeout(Duration.ofSeconds(60))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    /** Returns the number that follows {@code label} in {@code text}. */
    static long number(String text, String label) {
        Matcher found = Pattern.compile(Pattern.quote(label) + "\\s*(\\d+)").matcher(text);
        if (!found.find()) {
            throw new IllegalStateException("no " + label + " in " + text);
        }
        return Long.parseLong(found.group(1));
    }

    int leaderPort() throws IOException, InterruptedException {
        for (int attempt = 0; attempt < 1_000; attempt++) {
            int port = basePort + attempt % SIZE;
            if (request(port, "GET", "/v1/status", "").contains("\"role\":\"leader\"")) {
                return port;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
        throw new IOException("the cluster has no leader");
    }

    long term() throws IOException, InterruptedException {
        return number(request(leaderPort(), "GET", "/v1/status", ""), "\"term\":");
    }

    /** Returns how many turns of that server took at most so many milliseconds. */
    NavigableMap<Double, Long> turns(int port) throws IOException, InterruptedException {
        TreeMap<Double, Long> buckets = new TreeMap<>();
        TURN_BUCKET
                .matcher(request(port, "GET", "/metrics", ""))
                .results()
                .forEach(bucket ->
                        buckets.put(1_000 * Double.parseDouble(bucket.group(1)), Long.parseLong(bucket.group(2))));
        return buckets;
    }

    /** Returns the largest resident memory of a server, without file mappings, which the kernel reclaims. Throws if one has exited. */
    long residentMebibytes() {
        long largest = 0;
        for (int i = 1; i <= SIZE; i++) {
            try {
                long pid = number(Files.readString(directory.resolve("n" + i + "/pid")), "");
                largest = Math.max(largest, number(Files.readString(Path.of("/proc/" + pid + "/status")), "RssAnon:"));
            } catch (IOException | IllegalStateException gone) {
                throw new IllegalStateException("n" + i + " has exited", gone);
            }
        }
        return largest >> 10;
    }
}
